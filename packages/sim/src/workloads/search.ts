/**
 * Searches and queries, and appends records with event times of their own. I19: a search returns every match
 * that was acknowledged before it began, once and in order, and nothing that had been replaced by then. I40: a query
 * counts a key once, even if it is overwritten meanwhile.
 */

import { type SearchHit, textCodec } from '@mendlog/client';
import { compareVersions, decodeFrame, formatVersion, framePutKey } from '@mendlog/core';
import { compareClaims, type LedgerRecord } from '../invariants/record-ledger.ts';
import { kindOfPartition } from '../scenario.ts';
import { versionOf } from './recorder.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

/** The test queries, each with an equivalent predicate that does not depend on the production matcher. */
const QUERIES: readonly (readonly [query: string, matches: (value: string) => boolean])[] = [
  ['', () => true],
  ['level:error', (value) => value.includes('"error"')],
  ['NOT 2', (value) => !value.split(/\W/).includes('2')],
];
const BACKFILL_MS = 20_000;

interface Search {
  readonly patterns: readonly string[];
  readonly query: string;
  readonly window: { readonly fromTimeMs?: number; readonly toTimeMs?: number };
  readonly startedMs: number;
  readonly matches: (record: LedgerRecord) => boolean;
}

export class SearchWorkload extends ClientWorkload {
  readonly #number: number;
  /** The partitions to search: those that clients write only with majority quorums. */
  readonly #partitions: readonly string[];
  #values = 0;

  constructor(number: number, context: WorkloadContext) {
    super(context, `client${number}`);
    this.#number = number;
    this.#partitions = context.cluster.scenario.partitions.filter((one) => kindOfPartition(one) !== 'loose');
  }

  async step(): Promise<void> {
    const { world, random } = this;
    await world.scheduler.sleep(random.below(200));
    const operations = {
      append: () => this.#append(),
      search: () => this.#search(),
      query: () => this.#query(),
    };
    await operations[random.weighted({ append: 2, search: 2, query: 2 })]();
  }

  async read(): Promise<boolean> {
    return (await this.#search()) && (await this.#query());
  }

  async #append(): Promise<void> {
    const { cluster, recorder, random } = this;
    const partition = random.of(this.#partitions);
    // Whole seconds, so that times are often equal.
    const time = Math.floor((cluster.world.trueMs - random.below(BACKFILL_MS)) / 1000) * 1000;
    const id = `${this.#number}.${++this.#values}`;
    const value = JSON.stringify({ time, level: random.of(['error', 'info']), id });
    await recorder.record(
      { client: this.#number, op: 'append', partition, key: null, value, isRetried: true },
      () => this.client.partition(partition, { codec: textCodec }).append(value),
    );
  }

  #begin(): Search {
    const { scheduler, trueMs } = this.world;
    const random = this.random;
    const [query, isMatch] = random.of(QUERIES);
    const fromTimeMs = Math.floor(trueMs) - random.below(BACKFILL_MS);
    const window = random.chance(0.5) ? {} : { fromTimeMs, toTimeMs: fromTimeMs + random.below(BACKFILL_MS) };
    const matches = (record: LedgerRecord): boolean => {
      const { value, eventTimeMs } = contentOf(record);
      const isInWindow =
        eventTimeMs >= (window.fromTimeMs ?? 0) && eventTimeMs <= (window.toTimeMs ?? eventTimeMs);
      return !record.isTombstone && isInWindow && isMatch(value);
    };
    const patterns = random.chance(0.5) ? this.#partitions : ['strict*', 'trimmed-*'];
    return { patterns, query, window, startedMs: scheduler.nowMs, matches };
  }

  async #search(): Promise<boolean> {
    const { cluster, recorder, monitors } = this;
    const search = this.#begin();
    const hits: SearchHit<string>[] = [];
    const { outcome } = await recorder.attempt('scan', async () => {
      const options = { ...search.window, codec: textCodec };
      for await (const hit of this.client.search(search.patterns, search.query, options)) hits.push(hit);
    });
    cluster.world.count(`search ${outcome}`);
    const found = new Set<LedgerRecord | undefined>();
    for (const [i, hit] of hits.entries()) {
      const record = monitors.ledger.find(hit.partition, versionOf(hit.version));
      const problem = problemOf(search, { hit, record, previous: hits[i - 1] });
      if (problem !== undefined) this.#violated(search, `returns ${hit.version}, ${problem}`, hit.partition);
      found.add(record);
      cluster.world.count('search hit');
    }
    if (outcome !== 'ok') return false;
    const missed = this.#owed(search).find((record) => !found.has(record));
    if (missed !== undefined)
      this.#violated(search, `misses ${formatVersion(missed.version)}`, missed.partition);
    return true;
  }

  /**
   * Runs and checks a `stats` query. It groups by version, to reveal which records the merged partial results counted.
   */
  async #query(): Promise<boolean> {
    const { cluster, recorder, monitors } = this;
    const search = this.#begin();
    const query = `${search.query} | stats by (_partition, _version) count() n`;
    const { outcome, result } = await recorder.attempt('scan', () =>
      this.client.query<{ _partition: string; _version: string; n: number }>(
        search.patterns,
        query,
        search.window,
      ),
    );
    cluster.world.count(`query ${outcome}`);
    if (result === undefined) return false;
    const counted = new Set<LedgerRecord>();
    for (const { _partition: partition, _version: version, n } of result.rows) {
      const record = monitors.ledger.find(partition, versionOf(version));
      if (record === undefined || n !== 1 || !search.matches(record) || wasReplaced(record, search))
        this.#violated(search, `wrongly aggregates ${version} ${n} times in`, partition);
      else if (
        decodeFrame(record.frame).key === undefined &&
        record.rivals.some((rival) => counted.has(rival))
      )
        this.#violated(search, `aggregates ${version} and another attempt of that append in`, partition);
      else counted.add(record);
    }
    const missed = this.#owed(search).find((record) => !counted.has(record));
    if (missed !== undefined)
      this.#violated(search, `does not aggregate ${formatVersion(missed.version)} of`, missed.partition);
    for (const { partition, name, rivals } of this.#owedKeys(search)) {
      const times = rivals.filter((rival) => counted.has(rival)).length;
      if (times !== 1)
        cluster.world.violated('I40', `a query counts the key of ${name} ${times} times`, partition);
    }
    return true;
  }

  /** The matches that were acknowledged before the search began, and that nothing has removed since. */
  #owed({ startedMs, matches }: Search): LedgerRecord[] {
    return this.#partitions
      .flatMap((partition) => this.monitors.ledger.live(partition, this.cluster.trimmedTo(partition)))
      .filter((record) => record.acknowledgedMs < startedMs && matches(record));
  }

  /** The puts that were acknowledged before the search began, and whose keys have matched ever since. */
  #owedKeys({ startedMs, matches }: Search): LedgerRecord[] {
    return this.#partitions
      .flatMap((partition) => this.monitors.ledger.all(partition))
      .filter(({ acknowledgedMs, frame }) => acknowledgedMs < startedMs && framePutKey(frame))
      .filter((put) => put.rivals.every((rival) => compareClaims(rival, put) < 0 || matches(rival)))
      .filter(({ partition, version }) => version.counter > this.cluster.trimmedTo(partition));
  }

  #violated({ query, window }: Search, what: string, partition: string): void {
    const message = `a search for '${query}' in ${JSON.stringify(window)} ${what} ${partition}`;
    this.world.violated('I19', message, partition);
  }
}

function contentOf({ frame }: LedgerRecord): { value: string; eventTimeMs: number } {
  const { value: bytes, timeMs } = decodeFrame(frame);
  const value = Buffer.from(bytes).toString();
  return { value, eventTimeMs: value.startsWith('{') ? JSON.parse(value).time : timeMs };
}

function wasReplaced(record: LedgerRecord, { startedMs }: Search): boolean {
  return record.rivals.some((rival) => rival.acknowledgedMs < startedMs && compareClaims(rival, record) > 0);
}

interface Returned {
  readonly hit: SearchHit<string>;
  readonly record: LedgerRecord | undefined;
  readonly previous: SearchHit<string> | undefined;
}

function problemOf(search: Search, { hit, record, previous }: Returned): string | undefined {
  if (record === undefined || !search.matches(record)) return 'which is no match, in';
  const { value, eventTimeMs } = contentOf(record);
  if (hit.value !== value || hit.eventTimeMs !== eventTimeMs) return 'with another value or time, from';
  if (wasReplaced(record, search)) return 'which had been replaced, from';
  return previous === undefined || isBefore(previous, hit) ? undefined : 'out of order, from';
}

/** Whether hit `a` sorts before `b`. This duplicates the rule in core, so that a mutation planted there is detected. */
function isBefore(a: SearchHit<string>, b: SearchHit<string>): boolean {
  if (a.eventTimeMs !== b.eventTimeMs) return a.eventTimeMs > b.eventTimeMs;
  if (a.partition !== b.partition) return a.partition < b.partition;
  return compareVersions(versionOf(a.version), versionOf(b.version)) > 0;
}
