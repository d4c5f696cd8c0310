/**
 * The lines of a history: each client's requests and responses, and the cluster's final contents.
 *
 * docs/internals/testing.md describes the file format.
 */
import type { Version } from '@mendlog/core';

export const OPERATION_KINDS = ['put', 'get', 'delete', 'append'] as const;
export type OperationKind = (typeof OPERATION_KINDS)[number];

export const OUTCOMES = ['ok', 'fail', 'unknown'] as const;
export type Outcome = (typeof OUTCOMES)[number];

export interface Operation {
  readonly client: number;
  readonly op: OperationKind;
  readonly partition: string;
  /** The key, which is null if and only if the operation is an append. */
  readonly key: string | null;
  /** The value written by a put or append, or returned by a successful get (null if absent). */
  readonly value: string | null;
  /** The version that was written or read. Set only if the outcome is ok, and always for a successful append. */
  readonly version: Version | null;
  /** When the call started, in nanoseconds on a monotonic clock shared by all clients. */
  readonly start: number;
  /** When the response arrived. Null if none did, in which case the outcome is unknown. */
  readonly end: number | null;
  readonly outcome: Outcome;
  /** Present if a put is conditional. A file has such a put as a `cas` line. */
  readonly condition?: PutCondition;
}

interface PutCondition {
  /** The version that the key must have, or null if it must be absent. */
  readonly expectedVersion: Version | null;
  /** Whether the put failed because the condition was false. A file has this as the outcome `conflict`. */
  readonly isConflict: boolean;
}

/** The appended records of a partition, as read at ALL after healing. */
export interface FinalRead {
  readonly op: 'final';
  readonly partition: string;
  readonly records: readonly FinalRecord[];
}

export interface FinalRecord {
  readonly version: Version;
  readonly value: string;
}

/** A call that permanently removes records: a trim or a partition drop. */
export interface Trim {
  readonly op: 'trim';
  readonly partition: string;
  /** The highest counter removed. Null if unknown: everything present when the call takes effect. */
  readonly to: number | null;
  readonly start: number;
  readonly end: number | null;
  readonly outcome: Outcome;
}

export type HistoryLine = Operation | Trim | FinalRead;

/** History size limits. Exceeding one throws TOO_LARGE. */
export const HISTORY_LIMITS = {
  /** Operations, trims and final reads. */
  linesMax: 2_000_000,
  /** Bytes per line. A final read holds all records of its partition in one line. */
  lineBytesMax: 64 * 1024 * 1024,
} as const;
