/**
 * Tracks every record that any disk has flushed, and when it was acknowledged. Checks I6 (no version has two records)
 * and I9 (no rejected write is stored).
 */
import {
  appendKey,
  compareVersions,
  decodeFrame,
  formatVersion,
  frameKey,
  frameVersion,
  type KeyClaim,
  type Version,
  versionKey,
} from '@mendlog/core';
import type { StoredRecord } from '../cluster/disk.ts';
import type { World } from '../world/world.ts';

export interface LedgerRecord extends KeyClaim, StoredRecord {
  readonly frame: Uint8Array;
  readonly isTombstone: boolean;
  /** All records with the same put key or append key, including this one. */
  readonly rivals: readonly LedgerRecord[];
  /** The best estimate of when the record was written, on a perfect clock. */
  writtenMs: number;
  /** When the write was acknowledged, in virtual time. Infinity until then. */
  acknowledgedMs: number;
  /** When the request that was acknowledged reached its node, or 0 if an earlier one may have stored it. */
  requestedMs: number;
  /** When a disk first stored the record, in virtual time. */
  readonly storedMs: number;
  /** Whether it was acknowledged at a level that needs a majority, and whether it was written in causal order. */
  hasMajority: boolean;
  isCausal: boolean;
}

/** An upper bound on the time from a record's timestamp to its first flush. */
const UNFLUSHED_MS_MAX = 20_000;

export class RecordLedger {
  readonly #world: World;
  readonly #partitions = new Map<string, Map<string, LedgerRecord>>();
  readonly #rejected = new Set<string>();
  readonly #stored = new Set<string>();
  readonly #kept = new Set<LedgerRecord>();
  readonly #rivals = new Map<string, LedgerRecord[]>();

  constructor(world: World) {
    this.#world = world;
  }

  get partitions(): string[] {
    return [...this.#partitions.keys()];
  }

  /** Registers a record that a disk was asked to store, and returns its ledger entry. */
  offered(partition: string, frame: Uint8Array): LedgerRecord {
    const version = frameVersion(frame);
    const name = formatVersion(version);
    const known = this.#partitions.get(partition)?.get(name);
    if (known !== undefined) {
      if (Buffer.compare(known.frame, frame) !== 0)
        this.#world.violated('I6', `${partition}/${name} is the version of two different records`, partition);
      return known;
    }
    const { key, attempt = 0, isTombstone = false } = frameKey(frame) ?? {};
    const unit = `${partition}/${(key ?? appendKey(versionKey(version))).join()}`;
    const rivals = this.#rivals.getOrInsert(unit, []);
    const writtenMs = Math.max(decodeFrame(frame).timeMs, this.#world.trueMs - UNFLUSHED_MS_MAX);
    const record = {
      partition,
      version,
      name,
      attempt,
      frame,
      isTombstone,
      rivals,
      writtenMs,
      acknowledgedMs: Number.POSITIVE_INFINITY,
      requestedMs: 0,
      storedMs: this.#world.scheduler.nowMs,
      hasMajority: false,
      isCausal: false,
    };
    rivals.push(record);
    this.#partitions.set(partition, (this.#partitions.get(partition) ?? new Map()).set(name, record));
    return record;
  }

  /** Notes that a disk has kept the record: it was not trimmed, fenced or superseded on arrival. */
  kept(record: LedgerRecord): void {
    if (this.#kept.has(record)) return;
    this.#kept.add(record);
    this.#note(record.partition, record.frame, this.#stored);
  }

  /** Notes that a node has rejected this write, with an error that guarantees that nothing was written. */
  rejected(partition: string, frame: Uint8Array): void {
    this.#note(partition, frame, this.#rejected);
  }

  find(partition: string, version: Version): LedgerRecord | undefined {
    return this.#partitions.get(partition)?.get(formatVersion(version));
  }

  /** When this very attempt of a draft was first acknowledged. */
  acknowledgedMs(partition: string, draft: Uint8Array): number {
    const { key, attempt } = frameKey(draft) ?? {};
    const records = this.#rivals.get(`${partition}/${key?.join()}`) ?? [];
    return Math.min(
      ...records.flatMap((record) => (record.attempt === attempt ? record.acknowledgedMs : [])),
    );
  }

  all(partition: string): LedgerRecord[] {
    return [...(this.#partitions.get(partition)?.values() ?? [])];
  }

  /** The acknowledged records above a watermark that nothing has replaced, or may have replaced. */
  live(partition: string, trimmedTo: number): LedgerRecord[] {
    return this.all(partition).filter(
      (record) =>
        record.acknowledgedMs < Number.POSITIVE_INFINITY &&
        !record.isTombstone &&
        record.version.counter > trimmedTo &&
        record.rivals.every((rival) => compareClaims(rival, record) <= 0),
    );
  }

  #note(partition: string, frame: Uint8Array, frames: Set<string>): void {
    const text = `${partition} ${Buffer.from(frame).toString('latin1')}`;
    frames.add(text);
    if (this.#stored.has(text) && this.#rejected.has(text))
      this.#world.violated(
        'I9',
        `${partition}/${formatVersion(frameVersion(frame))} was rejected, and is stored`,
        partition,
      );
  }
}

/**
 * Orders the records of one key: by attempt, then by version. This duplicates the rule in core, so that a mutation
 * planted there is detected.
 */
export function compareClaims(a: KeyClaim, b: KeyClaim): number {
  return a.attempt - b.attempt || compareVersions(a.version, b.version);
}
