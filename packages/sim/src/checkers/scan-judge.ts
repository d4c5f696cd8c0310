/**
 * Checks scans during the run, because histories do not record them. A scan is read page by page and pages
 * may be short, so it is not a snapshot. It still guarantees the following:
 *
 * - a scan returns every write in its range that was acknowledged before it began, and no record that was
 *   rejected or never written;
 * - an append returned by one scan is returned by later scans of any client (appends are never deleted here),
 *   unless a full disk refused its read repair;
 * - a scan is sorted by version, and returns two records for a key only if the newer one was unacknowledged
 *   when the scan began: it may have arrived between two pages;
 * - a scan without bounds returns no key twice, and misses none that exists throughout. In reverse, it may end with
 *   keys in key order.
 *
 * Each page reads from its own quorum. If an in-flight write has reached only one replica, that replica no
 * longer holds the old record and another quorum does not see the new one, so a multi-page scan of a range may
 * miss the key. The same applies to a retried append until it is acknowledged. A single page misses neither.
 *
 * Time is the order of events in the one process that runs all clients. A retry may replace an append with an
 * unknown outcome, so such appends are identified by value instead of by version.
 */
import { compareVersions, formatVersion, type Version } from '@mendlog/core';
import { type CheckReport, ReportBuilder } from './check-report.ts';
import { countLeading } from './count-leading.ts';

export interface ScannedRecord {
  readonly version: Version;
  /** The record's key, or null for an append. */
  readonly key: string | null;
  readonly value: string;
}

/** The state when a scan began, against which it is checked. */
interface ScanStart {
  readonly partition: string;
  readonly tick: number;
  /** The start of the range, or undefined for the whole partition. */
  readonly from: Acknowledged | undefined;
  /** By key, the highest acknowledged write before the scan. */
  readonly keys: ReadonlyMap<string, KeyWrite>;
}

export interface ScanExtent {
  /** The scan reached the end of the partition. */
  readonly isWhole: boolean;
  /** The scan is known to have come from a single response. */
  readonly isOnePage: boolean;
  /** A full disk refused a read repair, so later scans need not return the same unacknowledged appends. */
  readonly isUnrepaired?: boolean;
  readonly isReverse?: boolean;
}

interface KeyWrite {
  readonly version: Version;
  readonly isDelete: boolean;
}

/** An append that was acknowledged. */
export interface Acknowledged {
  readonly version: Version;
  readonly value: string;
  readonly tick: number;
}

/** A write that is starting. A delete has no value. */
export interface IssuedWrite {
  readonly key: string | null;
  readonly value: string | null;
  /** The write may be retried until it is acknowledged, replacing its earlier attempt. */
  readonly isRetried: boolean;
}

interface Issued {
  readonly key: string | null;
  readonly isRetried: boolean;
  readonly tick: number;
  outcome: 'pending' | 'ok' | 'fail' | 'unknown';
  acknowledgedTick?: number;
  /** When a completed scan first returned this write while it was unacknowledged. */
  shownTick?: number;
}

interface KeyState {
  highest?: KeyWrite;
  highestDelete?: Version;
  /** The number of writes that are pending or have an unknown outcome, and of deletes among them. */
  open: number;
  openDeletes: number;
  /** When a write to this key last began or ended. */
  lastTick: number;
}

interface PartitionState {
  /** The acknowledged appends, sorted by version. */
  readonly appends: Acknowledged[];
  /** Every put and append that has started, by its value. */
  readonly issued: Map<string, Issued>;
  readonly keys: Map<string, KeyState>;
  /** Values of appends that scans returned before they were acknowledged. */
  readonly shown: Set<string>;
}

export class ScanJudge {
  readonly #partitions = new Map<string, PartitionState>();
  readonly #missing = new ReportBuilder('I3', 'scans return acknowledged writes');
  readonly #gone = new ReportBuilder('I4', 'monotonic scans');
  readonly #twice = new ReportBuilder('I9', 'scans are sorted and omit replaced records');
  readonly #unwritten = new ReportBuilder('I9', 'scans return only written records');
  readonly #notOnce = new ReportBuilder('I40', 'whole scans return each key once');
  #scans = 0;
  #tick = 0;

  issue(partition: string, { key, value, isRetried }: IssuedWrite): void {
    const state = this.#state(partition);
    const tick = ++this.#tick;
    if (key !== null) {
      const known = keyState(state, key);
      known.lastTick = tick;
      known.open++;
      if (value === null) known.openDeletes++;
    }
    if (value !== null) state.issued.set(value, { key, isRetried, tick, outcome: 'pending' });
  }

  acknowledge(
    partition: string,
    write: { key: string | null; value: string | null; version: Version },
  ): void {
    const state = this.#state(partition);
    const { key, value, version } = write;
    const issued = value === null ? undefined : state.issued.get(value);
    const tick = ++this.#tick;
    if (issued !== undefined) {
      issued.outcome = 'ok';
      issued.acknowledgedTick = tick;
    }
    if (key === null && value !== null) insert(state.appends, { version, value, tick });
    if (key === null) return;
    const known = keyState(state, key);
    known.lastTick = tick;
    known.open--;
    if (value === null) {
      known.openDeletes--;
      if (known.highestDelete === undefined || compareVersions(version, known.highestDelete) > 0)
        known.highestDelete = version;
    }
    if (known.highest === undefined || compareVersions(version, known.highest.version) > 0)
      known.highest = { version, isDelete: value === null };
  }

  /** Records that a write ended without an acknowledgement. */
  end(
    partition: string,
    write: { key: string | null; value: string | null },
    outcome: 'fail' | 'unknown',
  ): void {
    const state = this.#state(partition);
    const { key, value } = write;
    if (key !== null) {
      const known = keyState(state, key);
      known.lastTick = ++this.#tick;
      if (outcome === 'fail') known.open--;
      if (outcome === 'fail' && value === null) known.openDeletes--;
    }
    if (value === null) return;
    const issued = state.issued.get(value);
    if (issued === undefined) return;
    issued.outcome = outcome;
    if (outcome === 'fail' && issued.shownTick !== undefined)
      this.#unwritten.foundIn(partition, key, `${value} was rejected after a scan had returned it`);
  }

  /** Returns the `ago`-th newest acknowledged append, or undefined if there are fewer. */
  recent(partition: string, ago: number): Acknowledged | undefined {
    return this.#state(partition).appends.at(-ago);
  }

  begin(partition: string, from: Acknowledged | undefined): ScanStart {
    const keys = new Map<string, KeyWrite>();
    for (const [key, { highest }] of this.#state(partition).keys)
      if (highest !== undefined) keys.set(key, highest);
    return { partition, tick: ++this.#tick, from, keys };
  }

  /**
   * Checks the result of a completed scan. `records` must be in ascending version order, whatever the scan direction.
   */
  judge(start: ScanStart, records: readonly ScannedRecord[], extent: ScanExtent): void {
    const state = this.#state(start.partition);
    const to = extent.isWhole ? undefined : records.at(-1)?.version;
    this.#scans++;
    const mayEndWithKeys = extent.isReverse === true && !extent.isOnePage && start.from === undefined;
    this.#checkOrder(start, mayEndWithKeys ? withoutListedKeys(records) : records);
    const byValue = this.#checkRecords(state, start, records);
    this.#checkAppends(state, start, byValue, to);
    this.#checkKeys(state, start, records, { ...extent, to });
    this.#checkShown(state, start, byValue, extent);
    const tick = ++this.#tick;
    for (const { value, key } of records) {
      const issued = state.issued.get(value);
      if (issued === undefined || issued.outcome === 'ok') continue;
      issued.shownTick ??= tick;
      if (key === null && !extent.isUnrepaired) state.shown.add(value);
    }
  }

  reports(): CheckReport[] {
    const checks = [this.#missing, this.#gone, this.#twice, this.#unwritten, this.#notOnce];
    return checks.map((check) => ({ ...check.report(), checked: this.#scans }));
  }

  #checkOrder({ partition }: ScanStart, records: readonly ScannedRecord[]): void {
    for (const [i, { version, key }] of records.entries()) {
      const before = records[i - 1]?.version;
      if (before !== undefined && compareVersions(before, version) >= 0)
        this.#twice.foundIn(
          partition,
          key,
          `a scan returned ${formatVersion(version)} after ${formatVersion(before)}`,
        );
    }
  }

  /** Checks each record alone and against the rest of the scan. Returns the records by value. */
  #checkRecords(
    state: PartitionState,
    { partition, tick, from, keys }: ScanStart,
    records: readonly ScannedRecord[],
  ): Map<string, ScannedRecord> {
    const byValue = new Map<string, ScannedRecord>();
    const ofKey = new Map<string, ScannedRecord>();
    for (const record of records) {
      const { version, key, value } = record;
      const text = formatVersion(version);
      const issued = state.issued.get(value);
      if (issued === undefined || issued.key !== key)
        this.#unwritten.foundIn(
          partition,
          key,
          `a scan returned ${value} at ${text}, which was never written`,
        );
      else if (issued.outcome === 'fail')
        this.#unwritten.foundIn(partition, key, `a scan returned ${value} at ${text}, which was rejected`);
      const earlier = key === null ? byValue.get(value) : ofKey.get(key);
      const wasAcknowledged =
        key === null
          ? (issued?.acknowledgedTick ?? Number.POSITIVE_INFINITY) < tick
          : compareVersions(keys.get(key)?.version ?? NO_VERSION, version) >= 0;
      if (earlier !== undefined && wasAcknowledged) {
        const at = formatVersion(earlier.version);
        this.#twice.foundIn(
          partition,
          key,
          `a scan returned ${earlier.value} at ${at} and ${value} at ${text}`,
        );
      } else if (earlier !== undefined && key !== null && from === undefined)
        this.#notOnce.foundIn(partition, key, `a whole scan returned ${earlier.value} and ${value}`);
      if (key !== null) ofKey.set(key, record);
      byValue.set(value, record);
    }
    return byValue;
  }

  #checkAppends(
    state: PartitionState,
    { partition, tick, from }: ScanStart,
    byValue: ReadonlyMap<string, ScannedRecord>,
    to: Version | undefined,
  ): void {
    const first = from
      ? countLeading(state.appends, (one) => compareVersions(one.version, from.version) < 0)
      : 0;
    for (let i = first; i < state.appends.length; i++) {
      const append = state.appends[i] as Acknowledged;
      if (to !== undefined && compareVersions(append.version, to) > 0) break;
      if (append.tick > tick) continue;
      const found = byValue.get(append.value);
      const text = formatVersion(append.version);
      if (found === undefined)
        this.#missing.foundIn(
          partition,
          null,
          `a scan missed ${append.value}, acknowledged earlier at ${text}`,
        );
      else if (compareVersions(found.version, append.version) !== 0) {
        const at = formatVersion(found.version);
        this.#missing.foundIn(
          partition,
          null,
          `a scan returned ${append.value} at ${at}, acknowledged at ${text}`,
        );
      }
    }
  }

  #checkKeys(
    state: PartitionState,
    { partition, tick, from, keys }: ScanStart,
    records: readonly ScannedRecord[],
    { isOnePage, to }: ScanExtent & { to: Version | undefined },
  ): void {
    const shown = new Map<string, ScannedRecord>();
    for (const record of records) if (record.key !== null) shown.set(record.key, record);
    for (const [key, { version, isDelete }] of keys) {
      const found = shown.get(key);
      const text = formatVersion(version);
      if (found !== undefined) {
        if (compareVersions(found.version, version) >= 0) continue;
        const at = formatVersion(found.version);
        const what = isDelete ? 'deleted' : 'replaced';
        this.#missing.foundIn(
          partition,
          key,
          `a scan returned ${found.value} at ${at}, ${what} earlier at ${text}`,
        );
        continue;
      }
      // The record may be outside the scanned range, or may have been deleted since.
      if (isDelete || to !== undefined) continue;
      if (from !== undefined && compareVersions(version, from.version) < 0) continue;
      const { open, openDeletes, highestDelete, lastTick } = keyState(state, key);
      if (openDeletes > 0) continue;
      if (highestDelete !== undefined && compareVersions(highestDelete, version) > 0) continue;
      const message = `a scan missed this key, written earlier at ${text}`;
      if (isOnePage || (open === 0 && lastTick <= tick)) this.#missing.foundIn(partition, key, message);
      else if (from === undefined) this.#notOnce.foundIn(partition, key, message);
    }
  }

  /** Checks unacknowledged appends that earlier scans returned. `#checkAppends` covers the rest. */
  #checkShown(
    state: PartitionState,
    { partition, tick, from }: ScanStart,
    byValue: ReadonlyMap<string, ScannedRecord>,
    { isWhole, isOnePage }: ScanExtent,
  ): void {
    if (!isWhole) return;
    for (const value of state.shown) {
      const issued = state.issued.get(value);
      if (issued?.shownTick === undefined || issued.shownTick > tick || byValue.has(value)) continue;
      const isSettled = !issued.isRetried || (issued.acknowledgedTick ?? Number.POSITIVE_INFINITY) < tick;
      if (!isOnePage && !isSettled) continue;
      // The scan's range is sure to include every attempt of this append only if the append at the start of the range
      // was acknowledged before this one began.
      if (from !== undefined && from.tick > issued.tick) continue;
      this.#gone.foundIn(partition, null, `a scan missed ${value}, which an earlier scan returned`);
    }
  }

  #state(partition: string): PartitionState {
    return this.#partitions.getOrInsertComputed(partition, () => ({
      appends: [],
      issued: new Map(),
      keys: new Map(),
      shown: new Set(),
    }));
  }
}

const NO_VERSION: Version = { counter: 0, origin: '' };

/** Drops the listing with which a reverse scan may end. Here it comes first, in descending order of keys. */
function withoutListedKeys(records: readonly ScannedRecord[]): readonly ScannedRecord[] {
  const end = records.findIndex(({ key }, i) => key === null || key >= (records[i - 1]?.key ?? '~'));
  return end < 0 ? [] : records.slice(end);
}

function keyState({ keys }: PartitionState, key: string): KeyState {
  return keys.getOrInsertComputed(key, () => ({ open: 0, openDeletes: 0, lastTick: 0 }));
}

/** Inserts in version order, searching from the end, where most appends belong. */
function insert(appends: Acknowledged[], one: Acknowledged): void {
  let at = appends.length;
  while (at > 0 && compareVersions((appends[at - 1] as Acknowledged).version, one.version) > 0) at--;
  appends.splice(at, 0, one);
}
