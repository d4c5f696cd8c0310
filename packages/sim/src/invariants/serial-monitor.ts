/**
 * Checks the calls to one serial partition against its log: every record that any disk was asked to store, by counter.
 * The history checkers show that each key is linearizable in the order of its versions. A compare-and-set is then
 * atomic if the record before it in the log is the one that it expected.
 *
 *   I33  a write's conditions held at its place in the log, and a conflict names a state that makes one false
 *   I34  a counter has one record, and a write or an idempotency key has one place, with all its records or none;
 *        writes and heads follow real time
 *   I35  a majority has every record up to a reported head, a scan finds them, and none is added there later
 *   I36  a refused write is never stored, nor one with an unknown outcome once it is settled
 *   I39  a listing or a whole scan is the state between two writes, at some moment of the call
 *   I41  of the attempts of a modify(), only the last is stored, and only once
 */
import { decodeFrame, equalBytes, formatVersion } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { Monitor, majorityWithout } from './monitor.ts';
import type { LedgerRecord, RecordLedger } from './record-ledger.ts';
import {
  describeCall,
  isAnswered,
  positionOf,
  type SerialCall,
  type SerialRequest,
  type SerialWrite,
} from './serial-call.ts';

interface LogEntry extends Pick<SerialWrite, 'key' | 'value'> {
  readonly record: LedgerRecord;
  readonly counter: number;
  /** How many records had reached a disk before this one. */
  readonly arrival: number;
}

interface EndedCall extends SerialCall {
  /** How many records had reached a disk when the call ended, and the highest watermark by then. */
  readonly arrivals: number;
  readonly trimmedTo: number;
}

interface Snapshot {
  /** The versions, in the order of the log, or of the keys for a listing. */
  readonly found: readonly string[];
  /** The lowest and highest head that it may show. */
  readonly from: number;
  readonly to: number | undefined;
  readonly keys: { readonly after: string | undefined; readonly limit: number | undefined } | undefined;
}

/** Allows for the drift of the clocks that measure a timeout. */
const TIMEOUT_FACTOR = 1.05;

export class SerialMonitor extends Monitor {
  readonly #partition: string;
  readonly #calls: EndedCall[] = [];
  /** In the order of arrival. */
  readonly #entries: LogEntry[] = [];
  readonly #snapshots: (Snapshot & { readonly to: number; readonly trimmedTo: number })[] = [];
  #publishedTo = 0;

  constructor(cluster: Cluster, ledger: RecordLedger, partition: string) {
    super(cluster, ledger);
    this.#partition = partition;
  }

  /** The highest counter that any answer has shown to be published. */
  get publishedTo(): number {
    return this.#publishedTo;
  }

  ended(call: SerialCall): void {
    this.#calls.push({ ...call, arrivals: this.#log().length, trimmedTo: this.#trimmedTo() });
    const head = positionOf(call);
    if (call.outcome === 'conflict' && call.head !== undefined && call.head === (call.ifHead ?? call.head))
      this.#violated('I33', `${describeCall(call)} conflicts with the head ${head}`);
    if (head <= this.#publishedTo) return;
    this.#checkPublished(head);
    this.#publishedTo = head;
  }

  /** Checks the conflict of a write, which names this version of its key. Returns the key's value at that version. */
  conflicted({ key, expected }: SerialWrite, version: string | null): string | null {
    const found = this.#log().find(({ record }) => record.name === version);
    if (expected === undefined || expected === version)
      this.#violated('I33', `a write of ${key} that expects ${expected} conflicts with ${version}`);
    else if (version !== null && (found?.key !== key || found.value === null))
      this.#violated('I33', `a conflict names ${version}, which is no stored value of ${key}`);
    return found?.value ?? null;
  }

  /** Checks the versions that a scan has found. It began after `head` was reported. */
  scanned(head: number, versions: ReadonlySet<string>): void {
    const missed = this.#retained(0, head).find(({ record }) => !versions.has(record.name ?? ''));
    if (missed !== undefined) this.#violated('I35', `a scan up to ${head} misses ${missed.record.name}`);
  }

  /** Notes a snapshot. It is checked at the end, when the extent of each write is known. */
  snapshotted(snapshot: Snapshot): void {
    const to = snapshot.to ?? Math.max(snapshot.from, ...this.#log().map(({ counter }) => counter));
    this.#snapshots.push({ ...snapshot, to, trimmedTo: this.#trimmedTo() });
  }

  /** The version at which a value is stored. */
  versionOf(value: string): string | undefined {
    return this.#log().find((entry) => entry.value === value)?.record.name;
  }

  /** Whether a trim explains that a call found a key absent, if `publishedTo` had this value when the call began. */
  mayBeTrimmed(key: string, publishedTo: number): boolean {
    const counters = this.#log().flatMap((entry) => (entry.key === key ? entry.counter : []));
    const current = Math.max(0, ...counters.filter((counter) => counter <= publishedTo));
    const trimmedTo = this.#trimmedTo();
    return counters.some((counter) => counter >= current && counter <= trimmedTo);
  }

  /** The requests with an idempotency key that were acknowledged. */
  keyedRequests(): SerialRequest[] {
    return this.#calls.filter(
      ({ idempotencyKey, outcome }) => idempotencyKey !== undefined && outcome === 'ok',
    );
  }

  /**
   * Whether the versions of a scan after a restore are the partition's state at a head between two writes. `stored` are the
   * records of the restored disks. The takeover may have added a batch that was in doubt at the time of a backup, even one
   * that was later given up, and whose versions went to other records.
   */
  isInHistory(head: number, found: readonly string[], stored: readonly LedgerRecord[]): boolean {
    const added = stored
      .filter(({ frame }) => !this.#log().some(({ record }) => equalBytes(record.frame, frame)))
      .map(entryOf);
    const from = Math.min(...added.map(({ counter }) => counter));
    const kept = this.#log().filter(({ counter }) => counter < from && counter <= head);
    const [names, values] = [
      new Set(kept.map(({ record }) => record.name)),
      new Set(added.map(({ value }) => value)),
    ];
    const isCut = this.#calls.some(
      ({ versions = [], writes }) =>
        new Set(versions.map((one) => names.has(formatVersion(one)))).size > 1 ||
        new Set(writes.flatMap(({ value }) => (value === null ? [] : values.has(value)))).size > 1,
    );
    const log = [...kept, ...added].sort((a, b) => a.counter - b.counter);
    return !isCut && isStateAt(head, log, { found, keys: undefined, trimmedTo: 0 });
  }

  checkEnd(): void {
    const log = this.#log().toSorted((a, b) => a.counter - b.counter);
    for (const [i, { counter, record }] of log.entries())
      if (counter === log[i - 1]?.counter)
        this.#violated('I34', `${record.name} and ${log[i - 1]?.record.name} have one counter`);
    const byValue = Map.groupBy(log, ({ value }) => value);
    const explained = new Set<LogEntry>();
    const requests = Map.groupBy(this.#calls, ({ writes }) => writes);
    const inner = new Set<number>();
    for (const calls of requests.values()) {
      const entries = this.#checkRequest(calls, log, byValue);
      for (const entry of entries) explained.add(entry);
      for (const { counter } of entries.slice(0, -1)) inner.add(counter);
    }
    const heads = log.map(({ counter }) => counter).filter((counter) => !inner.has(counter));
    for (const { from, to, ...snapshot } of this.#snapshots)
      if (
        ![from, ...heads.filter((head) => head > from && head <= to)].some((head) =>
          isStateAt(head, log, snapshot),
        )
      )
        this.#violated('I39', `[${snapshot.found}] is no state from ${from} to ${to}`);
    for (const entry of log)
      if (!explained.has(entry) && !this.#mayBeDeleteInDoubt(entry, log))
        this.#violated('I36', `no write that may have taken effect explains ${entry.record.name}`);
    this.#checkRealTime();
  }

  /** Checks a write and its repeats. Returns its records. */
  #checkRequest(
    calls: readonly EndedCall[],
    log: readonly LogEntry[],
    byValue: ReadonlyMap<string | null, readonly LogEntry[]>,
  ): LogEntry[] {
    const [call] = calls as [EndedCall];
    const { writes } = call;
    const places = new Set([
      ...writes.flatMap(({ value }, i) =>
        value === null ? [] : (byValue.get(value) ?? []).map(({ counter }) => counter - i),
      ),
      ...calls.flatMap(({ versions }) => versions?.[0]?.counter ?? []),
    ]);
    const [first] = places;
    if (first === undefined) return [];
    if (places.size > 1)
      this.#violated(
        call.isModify ? 'I41' : 'I34',
        `${describeCall(call)} is at the counters ${[...places]}`,
      );
    const entries = writes.flatMap(
      ({ key, value }, i) =>
        log.find((entry) => entry.counter === first + i && entry.key === key && entry.value === value) ?? [],
    );
    const names = entries.map(({ record }) => record.name).join();
    const isMisnamed = calls.some(({ versions }) => versions && versions.map(formatVersion).join() !== names);
    // A batch is complete only up to a reported head.
    if (isMisnamed || (entries.length < writes.length && first <= this.#publishedTo))
      this.#violated('I34', `${describeCall(call)} is stored as [${names}]`);
    const trimmedTo = calls.find(({ outcome }) => outcome === 'ok')?.trimmedTo ?? this.#trimmedTo();
    if (!holdsAt(call, { log, first, trimmedTo }))
      this.#violated('I33', `${describeCall(call)} is stored at ${first}, where its condition is false`);
    const possible = calls.filter(({ outcome }) => outcome === 'ok' || outcome === 'unknown');
    if (possible.length === 0)
      this.#violated(call.isModify ? 'I41' : 'I36', `${describeCall(call)} is stored as [${names}]`);
    else if (entries.some((entry) => possible.every((one) => this.#isSettledBefore(one, entry))))
      this.#violated('I36', `${describeCall(call)} is stored as [${names}] after it was settled`);
    return entries;
  }

  /** A delete has no value by which to recognize it, so any that fits explains a tombstone. */
  #mayBeDeleteInDoubt(entry: LogEntry, log: readonly LogEntry[]): boolean {
    const place = { log, first: entry.counter, trimmedTo: this.#trimmedTo() };
    return this.#calls.some(
      (call) =>
        call.outcome === 'unknown' &&
        call.writes.some(({ key, value }) => key === entry.key && value === entry.value) &&
        (call.writes.length > 1 || holdsAt(call, place)) &&
        !this.#isSettledBefore(call, entry),
    );
  }

  /** Whether a call that began after this one's timeout was answered before the record reached a disk. */
  #isSettledBefore(call: EndedCall, { arrival }: LogEntry): boolean {
    const expiry = call.end + this.cluster.scenario.clientTimeoutMs * TIMEOUT_FACTOR * 1e6;
    return (
      call.arrivals <= arrival &&
      this.#calls.some((other) => isAnswered(other) && other.start > expiry && other.arrivals <= arrival)
    );
  }

  #checkRealTime(): void {
    const answered = this.#calls.filter(isAnswered);
    const log = this.#log();
    for (const call of answered) {
      const before = answered.reduce(
        (most, one) => Math.max(most, one.end < call.start ? positionOf(one) : 0),
        0,
      );
      const isFirst = this.#calls.every((one) => one === call || one.writes !== call.writes);
      const first = isFirst ? call.versions?.[0]?.counter : undefined;
      if ((call.head ?? before) < before || (first ?? Number.POSITIVE_INFINITY) <= before)
        this.#violated(
          'I34',
          `${describeCall(call)} is at ${positionOf(call)}, after an answer at ${before}`,
        );
      const late = log.slice(call.arrivals).find(({ counter }) => counter <= positionOf(call));
      if (late !== undefined)
        this.#violated('I35', `${late.record.name} is first stored after ${describeCall(call)}`);
    }
  }

  /** A reported head acknowledges the records up to it, so the other monitors then watch over them. */
  #checkPublished(head: number): void {
    const replicas = this.cluster.replicasOf(this.#partition);
    for (const { record } of this.#retained(this.#publishedTo, head)) {
      const lacking = majorityWithout(record, replicas);
      if (lacking !== undefined)
        this.#violated('I35', `the head ${head} is reported while [${lacking}] lack ${record.name}`);
      record.acknowledgedMs = Math.min(record.acknowledgedMs, this.world.scheduler.nowMs);
    }
  }

  /** The records in a range of counters that nothing has deleted, replaced or trimmed. */
  #retained(after: number, to: number): LogEntry[] {
    const from = Math.max(after, this.#trimmedTo());
    return this.#log().filter(
      ({ counter, record: { isTombstone, rivals } }) =>
        counter > from &&
        counter <= to &&
        !isTombstone &&
        rivals.every(({ version }) => version.counter <= counter),
    );
  }

  #log(): readonly LogEntry[] {
    for (const record of this.ledger.all(this.#partition).slice(this.#entries.length))
      this.#entries.push(entryOf(record, this.#entries.length));
    return this.#entries;
  }

  #trimmedTo(): number {
    return this.cluster.removedTo(this.#partition);
  }

  #violated(invariant: string, message: string): void {
    this.world.violated(invariant, `${this.#partition}: ${message}`, this.#partition);
  }
}

function entryOf(record: LedgerRecord, arrival: number): LogEntry {
  const { key = null, value } = decodeFrame(record.frame);
  const text = record.isTombstone ? null : Buffer.from(value).toString();
  return { record, key, value: text, counter: record.version.counter, arrival };
}

/** Whether a call's conditions hold just before the counter `first`. A trimmed record may count as absent. */
function holdsAt(
  { writes, ifHead }: SerialCall,
  { log, first, trimmedTo }: { log: readonly LogEntry[]; first: number; trimmedTo: number },
): boolean {
  if (ifHead !== undefined && first !== ifHead + 1) return false;
  return writes.every(({ key, expected }) => {
    if (expected === undefined) return true;
    const last = log.findLast((entry) => entry.key === key && entry.counter < first);
    if (last === undefined || last.value === null) return expected === null;
    return expected === null ? last.counter <= trimmedTo : expected === last.record.name;
  });
}

/** Whether a snapshot has exactly the live records at a head. It may lack trimmed ones, but none above one that it has. */
function isStateAt(
  head: number,
  log: readonly LogEntry[],
  { found, keys, trimmedTo }: Pick<Snapshot, 'found' | 'keys'> & { readonly trimmedTo: number },
): boolean {
  const last = new Map(
    log.filter(({ counter }) => counter <= head).map((one) => [one.key ?? one.counter, one]),
  );
  const lowest = Math.min(
    ...log.flatMap(({ counter, record }) => (found.includes(record.name ?? '') ? counter : [])),
  );
  const state = [...last.values()]
    .filter(({ value, counter }) => value !== null && (counter > trimmedTo || counter >= lowest))
    .filter(({ key }) => keys === undefined || (key !== null && key > (keys.after ?? '')))
    .sort((a, b) => (keys === undefined ? a.counter - b.counter : `${a.key}` < `${b.key}` ? -1 : 1));
  return (
    state
      .slice(0, keys?.limit)
      .map(({ record }) => record.name)
      .join() === found.join()
  );
}
