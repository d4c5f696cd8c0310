/** For short ranges, where creating a view for set() would cost more than the loop. */
export function copyBytes(
  to: Uint8Array,
  at: number,
  { from, start, length }: { from: Uint8Array; start: number; length: number },
): void {
  for (let i = 0; i < length; i++) to[at + i] = from[start + i] as number;
}

/** Copies 16 bytes, such as a version or a record hash, four at a time. */
export function copy16(to: DataView, at: number, from: DataView, start: number): void {
  for (let i = 0; i < 16; i += 4) to.setInt32(at + i, from.getInt32(start + i, true), true);
}

export function isSame16(one: DataView, at: number, other: DataView, start: number): boolean {
  for (let i = 0; i < 16; i += 4)
    if (one.getInt32(at + i, true) !== other.getInt32(start + i, true)) return false;
  return true;
}
