/** Cuts a line that is too long for one record, without cutting a character. */
import { LIMITS } from './limits.js';

/** Cuts a value that exceeds the size limit of a record into several. */
export function partsOf(value: Uint8Array): Uint8Array[] {
  const parts: Uint8Array[] = [];
  let rest = value;
  while (rest.length > LIMITS.valueBytesMax) {
    const cut = characterStart(rest, LIMITS.valueBytesMax);
    parts.push(rest.subarray(0, cut));
    rest = rest.subarray(cut);
  }
  return [...parts, rest];
}

/** Moves an index back to the start of its UTF-8 character, so that a split there leaves both parts valid. */
export function characterStart(bytes: Uint8Array, index: number): number {
  for (let at = index; at > index - 4; at--) if (((bytes[at] ?? 0) & 0xc0) !== 0x80) return at;
  return index;
}
