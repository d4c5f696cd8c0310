/**
 * Finds the values in a JSON text without building them. JSON.parse would round large numbers, refuse the whole
 * body for one bad byte, and take twenty times its size in memory. Only the level that is iterated is checked.
 */
import {
  ARRAY,
  COMMA,
  isSpace,
  OBJECT,
  QUOTE,
  skipSpace,
  TO_CLOSING,
  valueEnd,
} from '../../common/json-values.ts';
import { malformedBody } from './events.ts';

/** A part of the body that holds one JSON value. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

const COLON = 0x3a;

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
  for (let isKey = kind === OBJECT, hasMore = bytes[at] !== kind + TO_CLOSING; hasMore;) {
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
