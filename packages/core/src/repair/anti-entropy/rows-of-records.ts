import { INDEXED_ROW_BYTES } from '../../digest/kernel.ts';

/** The record count of each indexed row, by row index. */
export function recordsOfRows(rows: Uint8Array): Map<number, number> {
  const view = new DataView(rows.buffer, rows.byteOffset, rows.byteLength);
  const records = new Map<number, number>();
  for (let at = 0; at < rows.length; at += INDEXED_ROW_BYTES) {
    const index = Number(view.getBigUint64(at, true));
    records.set(index, Number(view.getBigUint64(at + INDEXED_ROW_BYTES - 8, true)));
  }
  return records;
}
