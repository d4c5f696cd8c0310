/** The record operations of a process. A node coordinates them; a gateway forwards them to nodes. */

import type { PackedGroup, RecordId, VersionRange } from '@mendlog/core';
import type { ConditionalWrite, SerialOutcome } from '@mendlog/core/extensions';
import type {
  KeyOutcome,
  KeyQuery,
  Level,
  RangeOutcome,
  WriteLevel,
  WriteOptions,
  WriteOutcome,
} from '@mendlog/core/quorum';
import type { ReadingOptions } from '@mendlog/query';
import type { TailSource } from '@mendlog/transport/tail';
import type { z } from 'zod';
import type { RequestCaller } from './request-caller.ts';
import type { KeyedAppendInput } from './schemas.ts';
import type { SnapshotPage, SnapshotRequest } from './snapshot-pages.ts';

/** The records of one range. `isKnown` is also set if the partition has a catalog entry. */
export type ReadOutcome = Omit<RangeOutcome, 'next'> & Partial<Pick<RangeOutcome, 'next'>>;

/** A window of coordinator timestamps, both ends included. */
interface TimeRange {
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
}

export interface EntriesRange {
  readonly prefix: string;
  /** The key after which the page begins. */
  readonly after?: string | undefined;
  /** The most records to return. A page may have fewer, or none, although more follow. */
  readonly limit: number;
  /** Keys that are not read, because they are known to be lost. */
  readonly except?: readonly string[] | undefined;
  /** Keeps only the records above this counter or written after this time, even if they have expired. */
  readonly since?: { readonly counter: number; readonly timeMs: number } | undefined;
}

export interface EntriesPage {
  /** The records of live keys, in the order of the keys' UTF-8 bytes. */
  readonly frames: readonly Uint8Array[];
  /** The `after` of the next page; absent on the last. */
  readonly next?: string | undefined;
}

/** The consistency level of a read. Undefined stands for the partition's level, or else the coordinating node's. */
export type RequestedLevel = Level | undefined;

/** The subscriptions of a node or gateway. */
export interface Tails extends TailSource {
  /** Counts a subscriber until the result is disposed of. Throws OVERLOADED at the limit. */
  admit(): Disposable;
  /** The time that this process would give a write now. */
  nowMs(): number;
  /** Whether a subscriber that reconnects may reach a server of the previous release. */
  mayMeetPreviousRelease(): boolean;
}

export type WrittenGroup = Extract<WriteOutcome, { ok: true }>;

/** The result of an append with an idempotency key. */
export interface KeyedResult extends WrittenGroup {
  /** Whether an earlier request with the same key had already stored the values. */
  readonly isRepeat?: boolean | undefined;
  /** Whether the key was recorded with the same `batchHash` as this request has. */
  readonly isSameBatch?: boolean | undefined;
  /** The results of the first appends of the request's `rest`. */
  readonly rest?: readonly Omit<KeyedResult, 'rest'>[] | undefined;
  /** Whether an attempt at any of the request's appends has had an unknown outcome. */
  readonly wasInDoubt?: boolean | undefined;
}

/** Values to append under one idempotency key, all or none. */
export type KeyedAppend = z.infer<typeof KeyedAppendInput>;

export interface RecordService {
  /** True if the cluster consists of this process, so that no other node can fail during a write. */
  readonly isStandalone: boolean;
  /** Writes groups of drafts (records without versions). Resolves to one outcome for each group, in order. */
  write(
    groups: readonly PackedGroup[],
    options: WriteOptions,
    caller?: RequestCaller,
  ): Promise<WriteOutcome[]>;
  /**
   * Appends values at most once per idempotency key; a repeated request gets the first one's result. Rejects with the
   * errors of a write, and with IDEMPOTENCY_CONFLICT.
   */
  appendOnce(append: KeyedAppend, caller?: RequestCaller): Promise<KeyedResult>;
  /**
   * Executes writes to serial partitions, each all or none. Resolves to one outcome for each, in order. A false
   * condition gives CONFLICT, whose details have the `head`, or the `index` of the draft with its key's `version` or
   * `isAbsent`.
   */
  writeAll(writes: readonly ConditionalWrite[], caller?: RequestCaller): Promise<SerialOutcome[]>;
  /** Returns a serial partition's highest counter. A quorum scan finds every retained record up to it. */
  head(partition: string, caller?: RequestCaller): Promise<number>;
  /** Reads the current records of keys, unless they have expired. Resolves to one outcome for each key, in order. */
  readKeys(
    queries: readonly KeyQuery[],
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<KeyOutcome[]>;
  /**
   * Reads records by ID. Resolves to one outcome for each ID, in order, without frames if the record does not exist.
   */
  read(
    partition: string,
    ids: readonly RecordId[],
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<ReadOutcome[]>;
  /** Leaves out erasers and expired keys, unless `withErasers` is set. */
  scan(
    partition: string,
    range: VersionRange & { time?: TimeRange | undefined; withErasers?: boolean | undefined },
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<ReadOutcome>;
  entries(
    partition: string,
    range: EntriesRange,
    level: RequestedLevel,
    caller?: RequestCaller,
  ): Promise<EntriesPage>;
  /**
   * Reads a page of a serial partition's snapshot. Rejects with CONFLICT if the state at its head is lost. A gateway
   * resolves to undefined if its node serves no snapshots.
   */
  snapshotPage(request: SnapshotRequest, caller: RequestCaller): Promise<SnapshotPage | undefined>;

  readonly tails: Tails;
  /** The settings by which a subscriber's filter reads the partition's lines. */
  readingOptions(partition: string): Promise<ReadingOptions>;
}

/** The level of a request: its own, else its partition's, else the node's default. */
export type LevelOf = <Requested extends WriteLevel>(
  partition: string,
  level: Requested | undefined,
) => Requested | Level;
