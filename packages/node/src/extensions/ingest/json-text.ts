/** Builds the JSON text of records without losing a byte or a digit. */
import { isUtf8 } from 'node:buffer';

/** Matches one valid multi-byte UTF-8 sequence (RFC 3629), or else one invalid byte, in text decoded as Latin-1. */
const NON_ASCII =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf]|[\x80-\xff]/g;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d[\d.eE+-]*/g;
/** Matches a JSON number of 16 or more characters, which may lose precision: a double keeps only 15 digits exactly. */
const LONG_NUMBER = /[:,[]\s*-?[\d.]{16}/;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

/** Decodes UTF-8. An invalid byte becomes the lone surrogate U+DC00 + byte, as in Python's surrogateescape. */
export function losslessText(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes
    .toString('latin1')
    .replace(NON_ASCII, (found) =>
      found.length === 1
        ? String.fromCharCode(0xdc00 + found.charCodeAt(0))
        : Buffer.from(found, 'latin1').toString(),
    );
}

/** Parses JSON, but returns long numbers as strings. Empty input is an empty object. Throws SyntaxError. */
export function parseExactly(bytes: Buffer): unknown {
  const text = losslessText(bytes) || '{}';
  const quoteLong = (token: string) => (token.length < 16 || token[0] === '"' ? token : `"${token}"`);
  return JSON.parse(LONG_NUMBER.test(text) ? text.replace(STRING_OR_NUMBER, quoteLong) : text);
}

/** Returns an object's own field, or undefined if it is absent or null, or `from` is no object. */
export function fieldOf(from: unknown, name: string): unknown {
  const isPresent = typeof from === 'object' && from !== null && Object.hasOwn(from, name);
  return isPresent ? (Reflect.get(from, name) ?? undefined) : undefined;
}

/** Converts a decoded value to a string. Protobuf strings arrive as bytes, because they may not be valid UTF-8. */
export function stringOf(value: unknown): string {
  return Buffer.isBuffer(value) ? losslessText(value) : String(value ?? '');
}

/**
 * Formats a number as JSON, keeping all its digits. A value that is not a JSON number, such as NaN, becomes a string.
 */
export function numberJson(value: unknown): string {
  const text = String(value);
  return NUMBER.test(text) ? text : JSON.stringify(text);
}

/** Returns `,"name":json`, or nothing for an absent or empty value. */
export function member(name: string, json: string | undefined): string {
  return json === undefined || json === '{}' || json === '""' ? '' : `,"${name}":${json}`;
}

/**
 * Joins the output of member() into a JSON object: the record's `own` members, then those `shared` with other records,
 * which are concatenated without being copied. `own` must not be empty if there are shared members.
 */
export function objectJson(own: string, shared = ''): string {
  return `{${own.slice(1)}${shared}}`;
}
