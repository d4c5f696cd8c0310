/** Cuts a line that is too long for one record, without cutting a character. */
import { concat } from './bytes.ts';
import { LIMITS } from './limits.ts';

const [QUOTE, BACKSLASH, OPEN, CLOSE, U] = [0x22, 0x5c, 0x7b, 0x7d, 0x75];
/** The first two digits of an escape for the second half of a surrogate pair. */
const LOW_SURROGATE = /^d[c-f]$/i;

/**
 * Cuts a value that exceeds the size limit of a record into several. A JSON object is cut within its longest string, and
 * each part repeats the rest. So the parts can be decoded, and a query or an erasure by a field finds them all.
 */
export function partsOf(value: Uint8Array, valueBytesMax: number = LIMITS.valueBytesMax): Uint8Array[] {
  if (value.length <= valueBytesMax) return [value];
  const text = value[0] === OPEN && value.at(-1) === CLOSE ? longestString(value) : undefined;
  const isJson = text !== undefined && value.length - (text.to - text.from) <= valueBytesMax / 2;
  const { from, to } = isJson ? text : { from: 0, to: value.length };
  const room = valueBytesMax - (value.length - (to - from));
  const parts: Uint8Array[] = [];
  for (let start = from, end = from; end < to; start = end) {
    end = start + room >= to ? to : characterStart(value, start + room);
    if (isJson && end < to) end = escapeStart(value, start, end);
    const piece = value.subarray(start, end);
    parts.push(isJson ? concat(value.subarray(0, from), piece, value.subarray(to)) : piece);
  }
  return parts;
}

/** The range between the quotes of the longest JSON string. */
function longestString(json: Uint8Array): { from: number; to: number } {
  let longest = { from: 0, to: 0 };
  for (let from = json.indexOf(QUOTE) + 1, to = 0; from > 0; from = json.indexOf(QUOTE, to + 1) + 1) {
    for (to = from; to < json.length && json[to] !== QUOTE;) to += json[to] === BACKSLASH ? 2 : 1;
    if (to < json.length && to - from > longest.to - longest.from) longest = { from, to };
  }
  return longest;
}

/** Moves `end` back out of an escape, or a pair of them. `start` is in the same JSON string, and not within one. */
function escapeStart(json: Uint8Array, start: number, end: number): number {
  let safe = end;
  for (let at = start; at <= end; at += json[at] !== BACKSLASH ? 1 : json[at + 1] === U ? 6 : 2) {
    const isEscape = json[at] === BACKSLASH && json[at + 1] === U;
    if (!isEscape || !LOW_SURROGATE.test(String.fromCharCode(...json.subarray(at + 2, at + 4)))) safe = at;
  }
  return safe > start ? safe : end;
}

/** Moves an index back to the start of its UTF-8 character, so that a split there leaves both parts valid. */
export function characterStart(bytes: Uint8Array, index: number): number {
  for (let at = index; at > index - 4; at--) if (((bytes[at] ?? 0) & 0xc0) !== 0x80) return at;
  return index;
}
