/**
 * One workload client: makes one call at a time on a few keys shared by all clients. Results go into the history, and
 * scan results to the ScanJudge, which checks them against the writes. In the serial partition, conditional puts race
 * each other and the plain calls.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type KeyConditions, MendlogError, type Partition, textCodec } from '@mendlog/client';
import { formatVersion, parseRecordId, toMendlogError, type Version } from '@mendlog/core';
import type { Seeded } from '@mendlog/engine/conformance';
import type { Operation, OperationKind, ScanJudge, ScannedRecord } from '@mendlog/sim';
import { type CalledKind, isExpected, outcomeOf } from '@mendlog/sim';
import type { Recorder } from './recorder.ts';

const SERIAL = 'p3@serial';
export const PARTITIONS = ['p1', 'p2', SERIAL] as const;
export const KEYS = ['a', 'b', 'c'] as const;

const WEIGHTS: readonly (readonly [kind: OperationKind | 'scan', weight: number])[] = [
  ['put', 30],
  ['get', 36],
  ['delete', 8],
  ['append', 22],
  ['scan', 4],
];
/** The share of the serial partition's turns that are conditional puts. */
const CONDITIONAL_PERCENT = 60;
/** The share of conditional puts that read their key first. The others expect what the client saw last. */
const FRESH_PERCENT = 75;
/** Maximum pause between calls, to leave CPU time for the nodes. */
const THINKING_MS_MAX = 3;
/** Pause after a failure, so that a cluster without a quorum is not flooded with requests. */
const PAUSE_AFTER_FAILURE_MS = 50;
/** How many appends back a scan may start, unless it reads the whole partition. */
const RECENT_APPENDS_MAX = 400;
/** The size of the client's first scan page. */
const PAGE_RECORDS = 1000;
/** One in this many scans reads the whole partition. */
const FULL_SCAN_EVERY = 25;

export interface ChaosClientOptions {
  readonly number: number;
  readonly client: Client;
  readonly seeded: Seeded;
  readonly recorder: Recorder;
  readonly judge: ScanJudge;
  readonly tally: Tally;
}

interface Target {
  readonly name: string;
  readonly key: string;
  /** Makes a put conditional. Null expects the key to be absent. */
  readonly expectedVersion?: Version | null;
}

/** Statistics of all clients, kept alongside the history. */
export class Tally {
  scans = 0;
  failedScans = 0;
  /** Number of failed calls by error code. */
  readonly codes = new Map<string, number>();
  /** Number of acknowledged partition changes by kind. */
  readonly changes = new Map<string, number>();
  /** The first few errors that no fault explains. */
  readonly unexpected: string[] = [];
  readonly #isRolling: boolean;

  /** With `isRolling` (a rolling restart), every failed read or write of records counts as unexpected. */
  constructor(isRolling = false) {
    this.#isRolling = isRolling;
  }

  failed(kind: CalledKind, error: MendlogError): void {
    this.codes.set(error.code, (this.codes.get(error.code) ?? 0) + 1);
    const isExplained = isExpected(kind, error.code) && (!this.#isRolling || kind === 'change');
    if (!isExplained && this.unexpected.length < UNEXPECTED_KEPT_MAX)
      this.unexpected.push(`${kind}: ${error.code}: ${error.message}`);
  }
}

const UNEXPECTED_KEPT_MAX = 20;

export class ChaosClient {
  readonly #options: ChaosClientOptions;
  /** The version that this client last saw of each key of the serial partition, or null if it was absent. */
  readonly #seen = new Map<string, Version | null>();
  #writes = 0;

  constructor(options: ChaosClientOptions) {
    this.#options = options;
  }

  /** Runs until aborted or the history is full. Rejects only if the history cannot be written. */
  async run(signal: AbortSignal): Promise<void> {
    const { seeded, recorder } = this.#options;
    while (!signal.aborted && !recorder.isFull) {
      const isDone = await this.#turn(seeded.of(PARTITIONS), seeded.of(KEYS));
      await delay(isDone ? seeded.below(THINKING_MS_MAX + 1) : PAUSE_AFTER_FAILURE_MS);
    }
  }

  /** Resolves to false after a failure. A conflict is not one. */
  async #turn(name: string, key: string): Promise<boolean> {
    const { seeded } = this.#options;
    if (name === SERIAL && seeded.percent(CONDITIONAL_PERCENT)) {
      if (seeded.percent(FRESH_PERCENT)) await this.#call('get', { name, key });
      return await this.#call('put', { name, key, expectedVersion: this.#seen.get(key) ?? null });
    }
    const kind = seeded.weighted(WEIGHTS);
    return kind === 'scan' ? await this.#scan(name) : await this.#call(kind, { name, key });
  }

  async #call(kind: OperationKind, target: Target): Promise<boolean> {
    const { name, key, expectedVersion } = target;
    const { number, recorder, judge, tally } = this.#options;
    const isWritten = kind === 'put' || kind === 'append';
    const common = {
      client: number,
      op: kind,
      partition: name,
      key: kind === 'append' ? null : key,
    };
    const value = isWritten ? `c${number}-${this.#writes++}` : null;
    const write = { key: common.key, value };
    if (kind !== 'get') judge.issue(name, { ...write, isRetried: kind === 'append' });
    const start = recorder.now();
    let ended: Pick<Operation, 'value' | 'version' | 'end' | 'outcome'>;
    let isConflict = false;
    try {
      const result = await this.#perform(kind, target, value ?? '');
      if (name === SERIAL && kind !== 'append')
        this.#seen.set(key, kind === 'delete' ? null : result.version);
      ended = {
        value: kind === 'get' ? result.value : value,
        version: result.version,
        end: recorder.now(),
        outcome: 'ok',
      };
      if (kind !== 'get' && result.version !== null)
        judge.acknowledge(name, { ...write, version: result.version });
    } catch (thrown) {
      const error = toMendlogError(thrown);
      isConflict = expectedVersion !== undefined && error.code === 'CONFLICT';
      const outcome = isConflict ? 'fail' : outcomeOf(kind, error.code);
      ended = { value, version: null, end: recorder.now(), outcome };
      if (kind !== 'get') judge.end(name, write, outcome);
      if (!isConflict) tally.failed(kind, error);
    }
    const condition = expectedVersion === undefined ? {} : { condition: { expectedVersion, isConflict } };
    await recorder.add({ ...common, ...ended, ...condition, start });
    return ended.outcome === 'ok' || isConflict;
  }

  async #perform(
    kind: OperationKind,
    { name, key, expectedVersion }: Target,
    value: string,
  ): Promise<{ value: string | null; version: Version | null }> {
    const partition = this.#partition(name);
    if (kind === 'get') {
      const record = await partition.get(key);
      return record === undefined
        ? { value: null, version: null }
        : { value: record.value, version: versionOf(record.version) };
    }
    const { version } =
      kind === 'put'
        ? await partition.put(key, value, conditionOf(expectedVersion))
        : kind === 'delete'
          ? await partition.delete(key)
          : await partition.append(value);
    return { value: null, version: versionOf(version) };
  }

  async #scan(name: string): Promise<boolean> {
    const { judge, seeded, tally } = this.#options;
    const isAll = seeded.below(FULL_SCAN_EVERY) === 0;
    const from = isAll ? undefined : judge.recent(name, seeded.between(1, RECENT_APPENDS_MAX));
    // Only full scans are reversed: with a limit, a reverse scan would cover a different range.
    const reverse = isAll && seeded.below(2) === 0;
    const start = judge.begin(name, from);
    const limit = from === undefined ? undefined : PAGE_RECORDS;
    const records: ScannedRecord[] = [];
    tally.scans++;
    try {
      const options = {
        ...(from === undefined ? {} : { from: `${from.version.counter}-${from.version.origin}` }),
        ...(limit === undefined ? {} : { limit }),
        reverse,
      };
      for await (const { version, key, value } of this.#partition(name).scan(options))
        records.push({ version: versionOf(version), key: key ?? null, value });
    } catch (thrown) {
      tally.failedScans++;
      tally.failed('scan', toMendlogError(thrown));
      return false;
    }
    const isWhole = limit === undefined || records.length < limit;
    // The client does not reveal how many pages the scan took.
    if (reverse) records.reverse();
    judge.judge(start, records, { isWhole, isOnePage: false });
    return true;
  }

  #partition(name: string): Partition<string> {
    return this.#options.client.partition(name, { codec: textCodec });
  }
}

function conditionOf(expected: Target['expectedVersion']): KeyConditions {
  if (expected === undefined) return {};
  return expected === null ? { ifAbsent: true } : { ifVersion: formatVersion(expected) };
}

export function versionOf(text: string): Version {
  const { counter, origin } = parseRecordId(text);
  if (origin === undefined) throw new MendlogError('MALFORMED', `the version ${text} has no origin`);
  return { counter, origin };
}
