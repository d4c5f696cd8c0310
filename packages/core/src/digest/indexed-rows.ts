/** The wire format of digest rows. */

import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import { INDEXED_ROW_BYTES, ROW_BYTES } from './kernel.ts';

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

/** Decodes the output of packIndexedRows() into a map by index. The rows are views of `packed`. */
export function unpackIndexedRows(packed: Uint8Array): Map<number, Uint8Array> {
  const view = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const rows = new Map<number, Uint8Array>();
  for (let at = 0, end = INDEXED_ROW_BYTES; end <= packed.length; at = end, end += INDEXED_ROW_BYTES)
    rows.set(Number(view.getBigUint64(at, true)), packed.subarray(end - ROW_BYTES, end));
  return rows;
}

export function isSameRow(a: Uint8Array, b: Uint8Array): boolean {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return a.length === b.length;
}

export function tooManyRows(): MendlogError {
  return new MendlogError('TOO_LARGE', `more than ${LIMITS.rowsMax} digest rows; request a smaller range`);
}
