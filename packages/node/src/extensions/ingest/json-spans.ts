/**
 * Finds the values in a JSON text without building them. JSON.parse would round large numbers, refuse the whole
 * body for one bad byte, and take twenty times its size in memory. Only the level that is iterated is checked.
 */
import { malformedBody } from './events.js';

/** A part of the body that holds one JSON value. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

const [QUOTE, BACKSLASH, COMMA, COLON] = [0x22, 0x5c, 0x2c, 0x3a] as const;
export const [ARRAY, OBJECT] = [0x5b, 0x7b] as const;
/** In ASCII, each closing bracket is this far after its opening one. */
const TO_CLOSING = 2;
const SCALAR = /^(?:-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)$/;
const SCALAR_BYTES_MAX = 4096;

function isSpace(byte: number | undefined): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

export function skipSpace(bytes: Buffer, from: number): number {
  let at = from;
  while (isSpace(bytes[at])) at++;
  return at;
}

/** Returns the end of the value at `start`, or -1 if there is none. */
export function valueEnd(bytes: Buffer, start: number): number {
  const first = bytes[start];
  if (first !== QUOTE && first !== ARRAY && first !== OBJECT) return scalarEnd(bytes, start);
  let depth = 0;
  for (let at = start; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      for (at++; at < bytes.length && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
      if (at >= bytes.length) break;
    } else if (byte === ARRAY || byte === OBJECT) depth++;
    else if (byte === ARRAY + TO_CLOSING || byte === OBJECT + TO_CLOSING) depth--;
    if (depth === 0) return at + 1;
  }
  return -1;
}

function scalarEnd(bytes: Buffer, start: number): number {
  const limit = Math.min(bytes.length, start + SCALAR_BYTES_MAX);
  let text = '';
  for (let at = start; at < limit; at++) {
    const byte = bytes[at] as number;
    if (byte === COMMA || byte === ARRAY + TO_CLOSING || byte === OBJECT + TO_CLOSING || isSpace(byte)) break;
    text += String.fromCharCode(byte);
  }
  return SCALAR.test(text) ? start + text.length : -1;
}

/** Returns the span of the whole text without surrounding whitespace. childrenOf() checks that it is one value. */
export function rootOf(bytes: Buffer): Span {
  let end = bytes.length;
  while (isSpace(bytes[end - 1])) end--;
  return { start: skipSpace(bytes, 0), end };
}

/** Yields the elements of an array, or the keys and values of an object in turn. Throws BAD_REQUEST. */
export function* childrenOf(
  bytes: Buffer,
  span: Span | undefined,
  kind: typeof ARRAY | typeof OBJECT,
): Generator<Span> {
  if (span === undefined) return;
  const expected = (what: string, at: number) => malformedBody(`expected ${what} at byte ${at} of the JSON`);
  if (bytes[span.start] !== kind) throw expected(kind === ARRAY ? 'an array' : 'an object', span.start);
  let at = skipSpace(bytes, span.start + 1);
  for (let isKey = kind === OBJECT, hasMore = bytes[at] !== kind + TO_CLOSING; hasMore; ) {
    const end = isKey && bytes[at] !== QUOTE ? -1 : valueEnd(bytes, at);
    if (end === -1) throw expected(isKey ? 'a key' : 'a complete value', at);
    yield { start: at, end };
    at = skipSpace(bytes, end);
    hasMore = bytes[at] === (isKey ? COLON : COMMA);
    if (hasMore) at = skipSpace(bytes, at + 1);
    else if (isKey) throw expected('a colon', at);
    isKey = kind === OBJECT && !isKey;
  }
  if (bytes[at] !== kind + TO_CLOSING) throw expected('a comma or a closing bracket', at);
  if (at + 1 !== span.end) throw expected('the end', at + 1);
}

/**
 * Returns the values of an object's members with these names, in the order of `names`. A null value counts as absent.
 * Yields after each member, so that the caller can pause. Throws BAD_REQUEST.
 */
export function* membersOf(
  bytes: Buffer,
  object: Span,
  names: readonly string[],
  onOther?: (name: string) => void,
): Generator<undefined, (Span | undefined)[]> {
  const found = names.map((): Span | undefined => undefined);
  let key: Span | undefined;
  for (const child of childrenOf(bytes, object, OBJECT)) {
    if (key === undefined) {
      key = child;
      continue;
    }
    const name = bytes.toString('latin1', key.start + 1, Math.min(key.end - 1, key.start + 100));
    const index = names.indexOf(name);
    if (index === -1) onOther?.(name);
    else if (bytes[child.start] !== 0x6e) found[index] = child;
    key = undefined;
    yield;
  }
  return found;
}

export function bytesOf(bytes: Buffer, span: Span | undefined): Buffer {
  return bytes.subarray(span?.start ?? 0, span?.end ?? 0);
}

/** Removes the whitespace between the tokens of a value that spans several lines. */
export function onOneLine(value: Buffer): Buffer {
  if (!value.includes(0x0a) && !value.includes(0x0d)) return value;
  const out = Buffer.allocUnsafe(value.length);
  let length = 0;
  for (let at = 0, stringEnd = 0; at < value.length; at++) {
    if (at >= stringEnd && value[at] === QUOTE) stringEnd = Math.max(valueEnd(value, at), at + 1);
    if (at < stringEnd || !isSpace(value[at])) out[length++] = value[at] as number;
  }
  return out.subarray(0, length);
}
