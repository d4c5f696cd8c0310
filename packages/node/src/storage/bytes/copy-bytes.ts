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
  to.setInt32(at, from.getInt32(start, true), true);
  to.setInt32(at + 4, from.getInt32(start + 4, true), true);
  to.setInt32(at + 8, from.getInt32(start + 8, true), true);
  to.setInt32(at + 12, from.getInt32(start + 12, true), true);
}

export function isSame16(one: DataView, at: number, other: DataView, start: number): boolean {
  return (
    one.getInt32(at, true) === other.getInt32(start, true) &&
    one.getInt32(at + 4, true) === other.getInt32(start + 4, true) &&
    one.getInt32(at + 8, true) === other.getInt32(start + 8, true) &&
    one.getInt32(at + 12, true) === other.getInt32(start + 12, true)
  );
}
