/** The cells of a sketch in the oracle (the reference kernel): three bigints each, added modulo 2^64. */
import { bytesView, readU64 } from './bytes.ts';
import { itemHash } from './mapping.ts';

export interface Cell {
  /** 256 times the sum of the counters, which thus wraps at 56 bits. */
  readonly counters: bigint;
  readonly tags: bigint;
  /**
   * The sum of one word per item, which has the item's checksum in its high half and 1 in its low half. So the low half
   * of the sum counts the items.
   */
  readonly seals: bigint;
}

export const EMPTY_CELL: Cell = { counters: 0n, tags: 0n, seals: 0n };

/** The cell that holds one item alone. */
export function cellOf(counter: bigint, tagPrefix: bigint): Cell {
  return {
    counters: counter << 8n,
    tags: tagPrefix,
    seals: ((itemHash(counter, tagPrefix) >> 32n) << 32n) | 1n,
  };
}

/** `left` plus `factor` times `right`. */
export function addCells(left: Cell, right: Cell, factor: bigint): Cell {
  return {
    counters: BigInt.asUintN(64, left.counters + factor * right.counters),
    tags: BigInt.asUintN(64, left.tags + factor * right.tags),
    seals: BigInt.asUintN(64, left.seals + factor * right.seals),
  };
}

/** The number of items in a cell. Items from the right side of a difference count as negative. */
export function countOf(cell: Cell): bigint {
  return BigInt.asIntN(32, cell.seals);
}

export function equalCells(left: Cell, right: Cell): boolean {
  return left.counters === right.counters && left.tags === right.tags && left.seals === right.seals;
}

export function readCell(bytes: Uint8Array): Cell {
  return { counters: readU64(bytes, 0), tags: readU64(bytes, 8), seals: readU64(bytes, 16) };
}

export function writeCell(bytes: Uint8Array, cell: Cell): void {
  const view = bytesView(bytes);
  view.setBigUint64(0, cell.counters, true);
  view.setBigUint64(8, cell.tags, true);
  view.setBigUint64(16, cell.seals, true);
}
