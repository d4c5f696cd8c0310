/** Verifies everything on disk in small steps: every row, then every block and the digests of its records. */

import type { CheckScope, IntegrityFinding, IntegrityStep } from '@mendlog/core';
import { type Block, hasPutKey, type Located, liveRecords, versionOf } from '../blocks/block.ts';
import { addSum, type DigestSum, segmentOf } from '../indexes/digest-tree.ts';
import { frameOf, recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import { keyNameOf } from '../indexes/put-index.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { Database } from '../ports/database.ts';
import { isIntactRow, TABLES, type TableSchema } from '../tables/schema.ts';
import { recount } from '../writes/recount.ts';

const STEP_ROWS = 1024;
const STEP_PARTITIONS = 128;
/** The cursor before the first block. */
const START = '0 0';

/**
 * Yields the steps of a scrub. Its cursor consists of a partition ID and a block ID. A resumed scrub skips the database
 * rows, which every start verifies.
 */
export function* scrubSteps(
  state: StoreState,
  { after, includes = () => true }: CheckScope,
): Generator<IntegrityStep> {
  for (const table of after === undefined ? Object.values(TABLES) : [])
    for (const name of table.copies) {
      if (yield* scrubTable(state.tables.database, table, name)) continue;
      return yield indexFinding(state.tables.corruption(name).message);
    }
  const [lastPartition = 0, lastBlock = 0] = (after ?? START).split(' ').map(Number);
  const partitions = [...state.partitionsById.values()].filter(
    ({ id, row }) => !row.isDiscarded && id >= lastPartition && includes(row.name),
  );
  for (const [index, partition] of partitions.sort((a, b) => a.id - b.id).entries()) {
    const { lastPosition } = partition.row;
    for (const [id, block] of partition.blocks.entries(partition.id === lastPartition ? lastBlock + 1 : 0)) {
      if (id > lastPosition) break;
      yield { ...checkBlock(state, partition, block), cursor: `${partition.id} ${id}` };
      if (state.needsRebuild) return;
    }
    // One that was packed meanwhile may live on as another object, which has the current root.
    const isCurrent = state.partitionsById.get(partition.id) === partition;
    if (isCurrent && !hasRightRoot(partition)) return yield wrongIndex(state, partition);
    // Partitions without blocks have no steps of their own.
    if ((index + 1) % STEP_PARTITIONS === 0)
      yield { records: 0, bytes: 0, findings: [], cursor: `${partition.id} ${lastPosition}` };
  }
}

/** Checks the blocks that share a file with a damaged one. */
export function* suspectSteps(state: StoreState): Generator<IntegrityStep> {
  const { suspects } = state.storage;
  for (const [id, partition] of suspects) {
    const block = partition.blocks.get(id);
    if (block === undefined) suspects.delete(id);
    else yield checkBlock(state, partition, block);
  }
}

function checkBlock(state: StoreState, partition: Partition, block: Readonly<Block>): IntegrityStep {
  const records = liveRecords(block, partition.visible);
  const step = scrubBlock(partition, block, records);
  state.storage.suspects.delete(block.id);
  return hasRightDigests(state, partition, records) && isIndexed(partition, records)
    ? step
    : wrongIndex(state, partition);
}

/** Whether the digest tree and the put index have entries for these records. Checksums cannot reveal a missing row. */
function isIndexed(partition: Partition, records: readonly Located[]): boolean {
  return records.every((record) => {
    if (partition.digests.segments.get(segmentOf(record.counter))?.blocks.includes(record.block.id) !== true)
      return false;
    const frame = hasPutKey(record.run) ? frameOf(partition, record, 'scan') : undefined;
    return frame === undefined || partition.puts.get(keyNameOf(frame)) !== undefined;
  });
}

function hasRightRoot({ digests, row }: Partition): boolean {
  const excess: DigestSum = [...row.root];
  for (const [, { sum }] of digests.spans.entries(0)) addSum(excess, sum, -1);
  return excess.every((number) => number === 0);
}

function wrongIndex(state: StoreState, { row }: Partition): IntegrityStep {
  state.needsRebuild = true;
  state.tables.corruption(TABLES.segments.copies[0]);
  return indexFinding(`the index of ${row.name} does not match its blocks`);
}

export function indexFinding(what: string): IntegrityStep {
  return { records: 0, bytes: 0, findings: [{ kind: 'index', what }] };
}

/** Verifies a table's rows in steps, and returns whether all are intact. */
function* scrubTable(
  database: Database,
  table: TableSchema,
  name: string,
): Generator<IntegrityStep, boolean> {
  for (let from = Buffer.alloc(1), rows = STEP_ROWS; rows === STEP_ROWS;) {
    let bytes = 0;
    rows = 0;
    for (const key of database.keys(name, from, 1)) {
      const value = database.get(name, key);
      if (value === undefined || key.compare(from) < 0 || !isIntactRow(table, { key, value })) return false;
      from = Buffer.concat([key], key.length + 1);
      bytes += value.length;
      if (++rows === STEP_ROWS) break;
    }
    yield { records: 0, bytes, findings: [], cursor: START };
  }
  return true;
}

function scrubBlock(
  partition: Partition,
  block: Readonly<Block>,
  records: readonly Located[],
): IntegrityStep {
  const { reader, toRewrite } = partition.storage;
  const { name } = partition.row;
  reader.evict(block.id);
  const findings: IntegrityFinding[] = records
    .filter((record) => frameOf(partition, record, 'scan') === undefined)
    .map((record) => ({ kind: 'record', partition: name, version: versionOf(record) }));
  // Rewriting clears damage that has spared the live records, and renews an outdated summary.
  if (block.stored !== undefined) {
    const isIntact =
      reader.contents(partition, block, 'scan').all !== undefined &&
      reader.filter(partition, block) !== undefined;
    if (!isIntact || partition.storage.isOutdated(block)) toRewrite.set(block.id, partition);
  }
  return { records: records.length, bytes: block.frameBytes, findings };
}

/**
 * Recomputes the digest segments of one block's records, and returns whether their rows were right. A segment is
 * checked only with its last block, or with a damaged block, whose record hashes may now be unknown.
 */
function hasRightDigests(state: StoreState, partition: Partition, records: readonly Located[]): boolean {
  const { id = 0 } = records[0]?.block ?? {};
  return [...new Set(records.map(({ counter }) => segmentOf(counter)))]
    .filter(
      (segment) =>
        partition.corrupt.blocks.has(id) || recordsOfSegment(partition, segment).at(-1)?.block.id === id,
    )
    .every((segment) => recount(state, partition, segment));
}
