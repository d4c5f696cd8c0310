/**
 * Reads the records that have arrived since an alert's last check, and matches them against the rule in this process. A
 * query on the cluster cannot find them, because it selects by event time and not by arrival.
 */
import { bytesCodec, type ReadRecord, type ScanOptions } from '@mendlog/client';
import { type CompiledPlan, planQuery, type Reading, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { matcherInput } from '../records/matcher-input.ts';
import type { ClusterCalls } from './cluster-calls.ts';
import type { Arrival, LateLines, Run } from './late-lines.ts';
import type { AlertRule } from './rule.ts';

/** How far a partition has been read. */
export interface Position {
  /** The highest counter and the latest write time that were read. A record is new if it is beyond either. */
  counter: number;
  writtenMs: number;
  /**
   * The partition's highest counter and size at the last complete scan. `isSettled` means that the scan before found
   * the same, so the partition need not be scanned again until they change.
   */
  scanned?: Head & { readonly isSettled: boolean };
  run?: Run | undefined;
}

/** A partition's highest counter and its size. The size also reveals a new record that has a lower counter. */
interface Head {
  readonly head: number;
  readonly bytes: number;
}

export type Heads = ReadonlyMap<string, Head>;

type Batch = ReadRecord<Uint8Array>[];

interface Pass {
  readonly late: LateLines;
  /** The write time at which reading starts in a partition that has no position yet. */
  readonly sinceMs: number;
  /** The deadline for reading, on the `performance.now()` clock. */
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
    this.#plan = loadMatcher().compilePlan(planQuery(rule.query));
  }

  /** Fetches each partition's highest counter and size. The result may include partitions outside the rule. */
  heads(timeoutMs: number): Promise<Heads> {
    const { patterns } = this.#rule;
    return this.#calls.send(async (client, { signal }) => {
      const heads = new Map<string, Head>();
      const partitions = patterns.some((name) => name.endsWith('*'))
        ? client.partitions({ signal })
        : await Promise.all(patterns.map((name) => client.partition(name).details({ signal })));
      for await (const one of partitions)
        if (one !== undefined) heads.set(one.name, { head: one.head, bytes: one.bytes });
      return heads;
    }, timeoutMs);
  }

  /**
   * Reads each partition's new records up to its head (highest counter), and passes the matches to `pass.late`.
   * Resolves to whether it finished before the deadline. If a partition fails, it rejects after reading the others.
   */
  async read(heads: Heads, pass: Pass): Promise<boolean> {
    const { positions } = this;
    for (const name of heads.keys())
      if (!positions.has(name)) positions.set(name, { counter: 0, writtenMs: pass.sinceMs });
    const failures: unknown[] = [];
    for (const [name, position] of [...positions]) {
      if (performance.now() > pass.untilMs) break;
      // Move the partition to the end of the map, so that a busy partition cannot starve the others.
      positions.delete(name);
      const head = heads.get(name);
      if (head === undefined) continue;
      positions.set(name, position);
      if (!(position.scanned?.isSettled && isUnchanged(position, head)))
        await this.#readPartition(name, position, { ...pass, ...head }).catch((thrown) =>
          failures.push(thrown),
        );
    }
    if (failures.length > 0) throw failures[0];
    return performance.now() <= pass.untilMs;
  }

  #readPartition(
    name: string,
    position: Position,
    { head, bytes, late, untilMs }: Pass & Head,
  ): Promise<void> {
    return this.#calls.send(async (client, how) => {
      const partition = client.partition(name, { codec: bytesCodec });
      const reading = readingOf(await partition.details({ signal: how.signal }));
      // Counters start over in a partition that was restored or created again.
      if (head < position.counter) position.counter = 0;
      for (const range of unreadRanges(position, head))
        for await (const batch of batchesOf(partition.scan({ ...range, ...how }))) {
          for (const arrival of this.#matchesIn(name, reading, batch))
            position.run = late.add(name, position.run, arrival);
          for (const { id, timeMs } of batch) {
            position.counter = Math.max(position.counter, id);
            position.writtenMs = Math.max(position.writtenMs, timeMs);
          }
          if (performance.now() > untilMs) return;
        }
      // A partition is settled only after two scans with the same head and size: the first may miss writes in flight.
      position.scanned = { head, bytes, isSettled: isUnchanged(position, { head, bytes }) };
    });
  }

  *#matchesIn(name: string, reading: Reading, batch: Batch): Generator<Arrival> {
    const { positions, timesMs } = this.#plan.on(name, reading).match(matcherInput(batch, name));
    for (const [match, index] of positions.entries()) {
      const [record, eventMs] = [batch[index], timesMs[match]];
      if (record === undefined || eventMs === undefined) continue;
      const row = () => this.#plan.rows(matcherInput([record], name), reading).rows[0] ?? {};
      yield { writtenMs: record.timeMs, eventMs, row };
    }
  }
}

function isUnchanged({ scanned }: Position, { head, bytes }: Head): boolean {
  return scanned?.head === head && scanned.bytes === bytes;
}

function unreadRanges({ counter, writtenMs }: Position, head: number): ScanOptions[] {
  if (head === 0) return [];
  const later = { fromTimeMs: writtenMs + 1, to: counter || head };
  return counter > 0 && counter < head ? [later, { from: counter + 1, to: head }] : [later];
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
