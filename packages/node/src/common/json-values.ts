/** Finds where a JSON value ends, without building it. */

export const [QUOTE, COMMA, ARRAY, OBJECT] = [0x22, 0x2c, 0x5b, 0x7b] as const;
const BACKSLASH = 0x5c;
/** In ASCII, each closing bracket is this far after its opening one. */
export const TO_CLOSING = 2;
const SCALAR = /^(?:-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)$/;
const SCALAR_BYTES_MAX = 4096;

export function isSpace(byte: number | undefined): boolean {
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
