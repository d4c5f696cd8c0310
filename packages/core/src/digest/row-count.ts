/** The record count in a row: its last eight bytes, little-endian. */
import { ROW_BYTES } from './kernel.ts';

export function rowCount(row: Uint8Array): number {
  let count = 0;
  for (let at = ROW_BYTES - 1; at >= ROW_BYTES - 8; at--) count = count * 256 + (row[at] as number);
  return count;
}
