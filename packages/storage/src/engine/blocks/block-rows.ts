/** The serialization of block rows. A block's row in the database lists its records and says where it is stored. */

import type { TimeWindow } from '@mendlog/core';
import { NO_TIME } from '@mendlog/query';
import { BYTES_FORMAT, NUMBER_KEYS, tupleFormat } from '../tables/row-format.ts';
import type { RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import { type Block, NONE_DEAD, RECORD_KINDS, type RecordKind, type Run, type StoredBlock } from './block.ts';

/**
 * Encodes a block's runs as four numbers each: position, counter, record count, and origin with kind. The first two are
 * relative to the end of the previous run, so that most numbers take one byte.
 */
function packRuns({ id, runs }: Block) {
  const origins = new Map<string, number>();
  const numbers: number[] = [];
  const placeholders: [number, Uint8Array][] = [];
  let [position, counter] = [id, 0];
  for (const run of runs) {
    const origin = origins.getOrInsertComputed(run.origin, () => origins.size);
    if (run.placeholder !== undefined) placeholders.push([run.position, run.placeholder]);
    numbers.push(
      run.position - position,
      run.counter - counter,
      run.records,
      origin * RECORD_KINDS.length + RECORD_KINDS.indexOf(run.kind),
    );
    position = run.position + run.records;
    counter = run.counter + run.records;
  }
  return [numbers, [...origins.keys()], placeholders] as const;
}

function unpackRuns(id: number, [numbers, origins, placeholders]: ReturnType<typeof packRuns>): Run[] {
  const tags = placeholders.length === 0 ? undefined : new Map(placeholders);
  const runs: Run[] = [];
  for (let at = 0, position = id, counter = 0; at < numbers.length; at += 4) {
    position += numbers[at] as number;
    counter += numbers[at + 1] as number;
    const records = numbers[at + 2] as number;
    const code = numbers[at + 3] as number;
    const origin = origins[Math.floor(code / RECORD_KINDS.length)] as string;
    const kind = RECORD_KINDS[code % RECORD_KINDS.length] as RecordKind;
    runs.push({ counter, origin, position, kind, records, placeholder: tags?.get(position) });
    position += records;
    counter += records;
  }
  return runs;
}

type PackedTimes = readonly [fromMs: number, toMs: number] | undefined;

function packTimes({ fromMs, toMs }: TimeWindow): PackedTimes {
  return fromMs > toMs ? undefined : [fromMs, toMs];
}

function unpackTimes(packed: PackedTimes): TimeWindow {
  return packed === undefined ? NO_TIME : { fromMs: packed[0], toMs: packed[1] };
}

function packStored({ file, offset, encoding, bytes, checksum, summary, eventTimes }: StoredBlock) {
  const packed =
    summary &&
    ([
      summary.rules,
      summary.times.fromMs,
      summary.times.toMs,
      summary.filterBytes,
      summary.filterChecksum,
      summary.head,
      packTimes(summary.detectedTimes.absolute),
      packTimes(summary.detectedTimes.local),
    ] as const);
  return [file, offset, encoding, bytes, checksum, packed, eventTimes] as const;
}

function unpackStored([file, offset, encoding, bytes, checksum, packed, eventTimes]: ReturnType<
  typeof packStored
>): StoredBlock {
  if (packed === undefined)
    return { file, offset, encoding, bytes, checksum, summary: undefined, eventTimes };
  const [rules, fromMs, toMs, filterBytes, filterChecksum, head, absolute, local] = packed;
  const detectedTimes = { absolute: unpackTimes(absolute), local: unpackTimes(local) };
  const summary = { rules, times: { fromMs, toMs }, detectedTimes, filterBytes, filterChecksum, head };
  return { file, offset, encoding, bytes, checksum, summary };
}

export const BLOCK_ROWS: RowsFormat<number, Block> = {
  table: TABLES.blocks,
  keys: NUMBER_KEYS,
  values: tupleFormat(
    (block: Block) => {
      const { id, records, frameBytes, dead, deadRecords, deadBytes, written, stored } = block;
      return [
        id,
        packRuns(block),
        records,
        frameBytes,
        deadRecords > 0 ? dead : null,
        deadRecords,
        deadBytes,
        stored && packStored(stored),
        written && ([written.fromMs, written.toMs - written.fromMs] as const),
        ...(block.formerBytes === undefined ? [] : [block.formerBytes]),
      ] as const;
    },
    ([id, runs, records, frameBytes, dead, deadRecords, deadBytes, stored, written, formerBytes]) => ({
      id,
      runs: unpackRuns(id, runs),
      records,
      frameBytes,
      dead: dead ?? NONE_DEAD,
      deadRecords,
      deadBytes,
      written: written && { fromMs: written[0], toMs: written[0] + written[1] },
      formerBytes,
      stored: stored && unpackStored(stored),
    }),
  ),
  cachedBytes: ({ runs }) => 620 + 80 * runs.length,
};

export const CONTENT_ROWS: RowsFormat<number, Uint8Array> = {
  table: TABLES.contents,
  keys: NUMBER_KEYS,
  values: BYTES_FORMAT,
};
