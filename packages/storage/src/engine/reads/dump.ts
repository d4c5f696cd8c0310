/** Reads a whole store, for its conversion to another format. */

import type { Placeholder } from '@mendlog/core';
import { liveRecords, positionOf } from '../blocks/block.js';
import { tagAt } from '../encoding/frames.js';
import { frameOf, hashesOf } from '../index/records.js';
import type { StoreState } from '../index/store-state.js';
import { placeholdersOf } from './placeholders.js';

export interface DumpedBlock {
  readonly partition: string;
  readonly corruptRecords: number;
  /** The block's live records. A corrupt record is represented by the frame of a placeholder. */
  readonly records: readonly {
    readonly position: number;
    readonly frame: Uint8Array;
    readonly tag: Uint8Array;
  }[];
}

/**
 * Yields the live records of every block. The order is only roughly that of arrival, since the blocks of different
 * partitions overlap.
 */
export function* dumpBlocks({ partitions }: StoreState): Generator<DumpedBlock> {
  const all = [...partitions.values()].flatMap((partition) =>
    partition.blocks.keys(0, Number.POSITIVE_INFINITY).map((id) => ({ partition, id })),
  );
  for (const { partition, id } of all.sort((a, b) => a.id - b.id)) {
    const live = liveRecords(partition.blocks.expect(id), partition.visible);
    const frames = live.map((record) => frameOf(partition, record, 'scan'));
    const placeholders = placeholdersOf(
      partition,
      live.filter((_, i) => frames[i] === undefined),
    );
    const corruptRecords = placeholders.length;
    const { tags } = hashesOf(partition, live);
    const records = live.map((record, i) => ({
      position: positionOf(record),
      frame: frames[i] ?? (placeholders.shift() as Placeholder).frame,
      tag: tagAt(tags, i),
    }));
    yield { partition: partition.row.name, corruptRecords, records };
  }
}
