/** Finds the blocks that a search has to read: see Store.compressedRanges(). */

import {
  type AgreedRow,
  type CompressedBlock,
  type CompressedRange,
  candidatesFor,
  type IndexRange,
  isSameDigest,
  itemAt,
  joinTimes,
  type PackedGroup,
  packItems,
  type RequiredTokens,
  segmentCounters,
  type TimeWindow,
} from '@mendlog/core';
import { type Block, liveRecords } from '../blocks/block.js';
import { mayHaveToken, SUMMARY_RULES } from '../encoding/token-filter.js';
import { SUM_RECORDS } from '../index/digest-sum.js';
import { overlapOf } from '../index/digest-tree.js';
import type { Partition } from '../index/partition.js';
import { countersOfRow, digestRows } from './digest-reads.js';

interface Stretch {
  readonly counters: { readonly from: number; to: number };
  records: number;
  readonly blocks: Map<number, Candidate>;
}

interface Candidate {
  readonly block: Readonly<Block>;
  readonly times: TimeWindow;
  readonly counters: { readonly from: number; to: number };
}

export function searchableRanges(
  partition: Partition,
  { level, index, digest }: AgreedRow,
  tokens: RequiredTokens,
): CompressedRange[] {
  const held = digestRows(partition, level, [{ from: index, to: index }]).get(index);
  if (!isSameDigest(digest, held)) return [];
  const hasToken = (token: number, { block }: Candidate): boolean => {
    const filter = partition.storage.reader.filter(partition, block);
    return filter === undefined || mayHaveToken(filter, token);
  };
  return stretchesOf(partition, countersOfRow(level, index)).map(({ counters, records, blocks }) => {
    const all = [...blocks.values()];
    const kept = candidatesFor(tokens, all, (token, left) => left.filter((one) => hasToken(token, one)));
    const times = all.map((one) => one.times).reduce(joinTimes);
    return {
      counters,
      records,
      times,
      blocks: kept.map((one) => readable(partition, one)).sort(latestFirst),
    };
  });
}

/** Joins the consecutive segments all of whose blocks have a current summary. */
function stretchesOf({ digests, blocks, row, visible }: Partition, wanted: IndexRange): Stretch[] {
  const stretches: Stretch[] = [];
  for (const [segment, { blocks: ids, sum, isPartial }] of digests.within(overlapOf(visible, wanted))) {
    const { from, to } = segmentCounters(segment);
    if (isPartial || (row.cleanedTo < row.trimmedTo && from <= row.trimmedTo)) continue;
    const own = ids.map((id) => blocks.expect(id));
    if (own.some(({ stored }) => stored?.summary?.rules !== SUMMARY_RULES)) continue;
    if (stretches.at(-1)?.counters.to !== from - 1)
      stretches.push({ counters: { from, to }, records: 0, blocks: new Map() });
    const stretch = stretches.at(-1) as Stretch;
    stretch.counters.to = to;
    stretch.records += sum[SUM_RECORDS];
    for (const block of own) {
      const [known, times] = [stretch.blocks.get(block.id), block.stored?.summary?.times];
      if (known !== undefined) known.counters.to = to;
      else if (times !== undefined) stretch.blocks.set(block.id, { block, times, counters: { from, to } });
    }
  }
  return stretches;
}

function readable(
  partition: Partition,
  { block: { id, stored, deadRecords }, counters, times }: Candidate,
): CompressedBlock {
  const read = (): PackedGroup | undefined => {
    const block = partition.blocks.get(id);
    if (block?.deadRecords !== deadRecords || block.stored?.checksum !== stored?.checksum) return undefined;
    const { all } = partition.storage.contents(partition, block, 'scan');
    if (all === undefined) return undefined;
    const { name } = partition.row;
    const isWhole =
      deadRecords === 0 &&
      block.runs.every((run) => run.counter >= counters.from && run.counter + run.records - 1 <= counters.to);
    return isWhole
      ? { partition: name, ...all }
      : packItems(
          name,
          liveRecords(block, counters).map(({ place }) => itemAt(all, place)),
        );
  };
  return { counters, times, read };
}

function latestFirst(a: CompressedBlock, b: CompressedBlock): number {
  return b.times.toMs - a.times.toMs || b.counters.to - a.counters.to;
}
