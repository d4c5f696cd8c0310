/**
 * The records of a partition that were found to be corrupt, as a bitmap for each damaged block. They stay in listings,
 * because this replica did accept them, but their bytes are never returned, so readers fall back to another replica. A
 * record that is received again is rewritten.
 */
import type { DamagedBlock } from '@mendlog/core';
import type { Block, Located } from '../blocks/block.ts';

type Place = Pick<Located, 'block' | 'place'>;

export interface BlockMarks {
  bits: Uint8Array;
  count: number;
  /** A cached description of the block's damage, for reads/damage-reads.ts. Every change of the bitmap clears it. */
  described: { readonly trimmedTo: number; readonly damage: DamagedBlock | undefined } | undefined;
}

export class CorruptRecordSet {
  /** The bitmap of each damaged block, by block ID. */
  readonly blocks = new Map<number, BlockMarks>();
  readonly #onDamagedBlock: (block: Readonly<Block>) => void;

  /** Calls `onDamagedBlock` for the first corrupt record of each block. */
  constructor(onDamagedBlock: (block: Readonly<Block>) => void) {
    this.#onDamagedBlock = onDamagedBlock;
  }

  get isEmpty(): boolean {
    return this.blocks.size === 0;
  }

  add({ block, place }: Place): void {
    this.addPlaces(block, [place, place + 1]);
  }

  /**
   * Marks live records of a block as corrupt. `places` lists ranges of record indexes, as pairs of start and exclusive
   * end.
   */
  addPlaces(block: Readonly<Block>, places: readonly number[]): void {
    if (places.length === 0) return;
    const marks = this.blocks.get(block.id) ?? this.#addBlock(block);
    // Extend the bitmap, because a block in the memtable can still gain records.
    if (8 * marks.bits.length < block.records) {
      const known = marks.bits;
      marks.bits = new Uint8Array(Math.ceil(block.records / 8));
      marks.bits.set(known);
    }
    for (let i = 0; i < places.length; i += 2)
      for (let place = places[i] as number; place < (places[i + 1] as number); place++)
        if (!isMarked(marks, place)) toggle(marks, place, 1);
  }

  has({ block, place }: Place): boolean {
    const marks = this.isEmpty ? undefined : this.blocks.get(block.id);
    return marks !== undefined && isMarked(marks, place);
  }

  delete({ block, place }: Place): void {
    const marks = this.isEmpty ? undefined : this.blocks.get(block.id);
    if (marks === undefined || !isMarked(marks, place)) return;
    toggle(marks, place, -1);
    if (marks.count === 0) this.blocks.delete(block.id);
  }

  #addBlock(block: Readonly<Block>): BlockMarks {
    const marks = { bits: new Uint8Array(0), count: 0, described: undefined };
    this.blocks.set(block.id, marks);
    this.#onDamagedBlock(block);
    return marks;
  }
}

export function isMarked({ bits }: BlockMarks, place: number): boolean {
  return ((bits[place >> 3] ?? 0) & (1 << (place & 7))) !== 0;
}

function toggle(marks: BlockMarks, place: number, change: 1 | -1): void {
  marks.bits[place >> 3] = (marks.bits[place >> 3] as number) ^ (1 << (place & 7));
  marks.count += change;
  marks.described = undefined;
}
