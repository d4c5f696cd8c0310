/** Reads the records that have arrived since the last check, and matches them here: a query selects only by event time. */
import { bytesCodec, type ReadRecord } from '@mendlog/client';
import { encodeFrame, packItems, parseRecordId, VERSION_LOWEST } from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import { type CompiledPlan, planQuery, type TimeZone, timeZoneNamed } from '@mendlog/query';
import type { ClusterCalls } from './cluster-calls.js';
import type { Arrival, LateLines, Run } from './late-lines.js';
import type { AlertRule } from './rule.js';

/** How far a partition has been read. */
export interface Position {
  /** If it is 0, reading starts after `writtenMs`. */
  counter: number;
  writtenMs: number;
  /** The head up to which the last complete scan went. */
  head?: number;
  run?: Run | undefined;
}

/** The highest counter of each partition. */
export type Heads = ReadonlyMap<string, number>;

type Batch = ReadRecord<Uint8Array>[];

interface Pass {
  readonly late: LateLines;
  /** The write time from which a partition without a position is read. */
  readonly sinceMs: number;
  /** By `performance.now()`. */
  readonly untilMs: number;
}

const BATCH_RECORDS_MAX = 4096;
const BATCH_BYTES_MAX = 1024 * 1024;

export class Arrivals {
  readonly positions: Map<string, Position>;
  readonly #rule: AlertRule;
  readonly #calls: ClusterCalls;
  readonly #plan: CompiledPlan;

  constructor(rule: AlertRule, calls: ClusterCalls, positions: Iterable<[string, Position]>) {
    this.positions = new Map(positions);
    this.#rule = rule;
    this.#calls = calls;
    this.#plan = loadMatcher().compilePlan(planQuery(`${rule.query} | fields _raw`));
  }

  /** May include partitions that the rule does not name. */
  heads(timeoutMs: number): Promise<Heads> {
    const { patterns } = this.#rule;
    return this.#calls.send(async (client, { signal }) => {
      const heads = new Map<string, number>();
      const partitions = patterns.some((name) => name.endsWith('*'))
        ? client.partitions({ signal })
        : await Promise.all(patterns.map((name) => client.partition(name).details({ signal })));
      for await (const one of partitions) if (one !== undefined) heads.set(one.name, one.head);
      return heads;
    }, timeoutMs);
  }

  /** Resolves to whether it reached all heads in time. If a partition fails, it rejects after reading the others. */
  async read(heads: Heads, pass: Pass): Promise<boolean> {
    const { positions } = this;
    for (const name of heads.keys())
      if (!positions.has(name)) positions.set(name, { counter: 0, writtenMs: pass.sinceMs });
    const failures: unknown[] = [];
    for (const [name, position] of [...positions]) {
      if (performance.now() > pass.untilMs) break;
      // It moves to the end, so that a busy partition cannot starve the others.
      positions.delete(name);
      const head = heads.get(name);
      if (head === undefined) continue;
      positions.set(name, position);
      if (head !== position.counter)
        await this.#readPartition(name, position, { ...pass, head }).catch((thrown) => failures.push(thrown));
    }
    if (failures.length > 0) throw failures[0];
    return performance.now() <= pass.untilMs;
  }

  #readPartition(
    name: string,
    position: Position,
    { head, late, untilMs }: Pass & { head: number },
  ): Promise<void> {
    return this.#calls.send(async (client, how) => {
      const partition = client.partition(name, { codec: bytesCodec });
      const zone = timeZoneNamed((await partition.details({ signal: how.signal }))?.timeZone);
      // Counters start over in a partition that was restored or created again.
      if (head < position.counter) position.counter = 0;
      const start =
        position.counter > 0 ? { from: position.counter + 1 } : { fromTimeMs: position.writtenMs + 1 };
      for await (const batch of batchesOf(partition.scan({ ...start, to: head, ...how }))) {
        for (const arrival of this.#matchesIn(name, zone, batch))
          position.run = late.add(name, position.run, arrival);
        const last = batch.at(-1);
        if (last !== undefined) [position.counter, position.writtenMs] = [last.id, last.timeMs];
        if (performance.now() > untilMs) return;
      }
      // Counters without a record are passed only by the second scan, because their writes may have been in flight.
      if (position.head === head) position.counter = head;
      position.head = head;
    });
  }

  *#matchesIn(name: string, zone: TimeZone, batch: Batch): Generator<Arrival> {
    const { positions, timesMs } = this.#plan.on(name, zone).match(packItems(name, batch.map(frameOf)));
    for (const [match, index] of positions.entries()) {
      const [record, eventMs] = [batch[index], timesMs[match]];
      if (record === undefined || eventMs === undefined) continue;
      const text = () =>
        String(this.#plan.rows(packItems(name, [frameOf(record)]), zone).rows[0]?._raw ?? '');
      yield { writtenMs: record.timeMs, eventMs, text };
    }
  }
}

function frameOf({ version, timeMs, value }: ReadRecord<Uint8Array>): Uint8Array {
  return encodeFrame({ version: { ...VERSION_LOWEST, ...parseRecordId(version) }, timeMs, value });
}

async function* batchesOf(records: AsyncIterable<ReadRecord<Uint8Array>>): AsyncGenerator<Batch> {
  const batch: Batch = [];
  let bytes = 0;
  for await (const record of records) {
    bytes += record.value.length;
    if (batch.push(record) < BATCH_RECORDS_MAX && bytes < BATCH_BYTES_MAX) continue;
    bytes = 0;
    yield batch.splice(0);
  }
  if (batch.length > 0) yield batch;
}
