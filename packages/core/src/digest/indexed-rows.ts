/** The wire format of digest rows. */
import { MendlogError } from '../error-codes.js';
import { LIMITS } from '../limits.js';
import { INDEXED_ROW_BYTES, ROW_BYTES } from './kernel.js';

/** Encodes ascending rows, each after its little-endian u64 index. Throws TOO_LARGE above LIMITS.rowsMax. */
export function packIndexedRows(rows: ReadonlyMap<number, Uint8Array>): Uint8Array {
  if (rows.size > LIMITS.rowsMax) throw tooManyRows();
  const packed = new Uint8Array(rows.size * INDEXED_ROW_BYTES);
  const view = new DataView(packed.buffer);
  let at = 0;
  for (const [index, row] of [...rows].sort(([a], [b]) => a - b)) {
    view.setBigUint64(at, BigInt(index), true);
    packed.set(row, at + INDEXED_ROW_BYTES - ROW_BYTES);
    at += INDEXED_ROW_BYTES;
  }
  return packed;
}

export function tooManyRows(): MendlogError {
  return new MendlogError('TOO_LARGE', `more than ${LIMITS.rowsMax} digest rows; request a smaller range`);
}
