/** A call to a serial partition, as its client saw it. The serial monitor compares it with what the disks have stored. */
import type { Version } from '@mendlog/core';
import type { Outcome } from '../history/history-line.ts';

export interface SerialWrite {
  /** Null for an append. */
  readonly key: string | null;
  /** A unique value, or null for a delete. */
  readonly value: string | null;
  /** The version that the key must have, or null if it must be absent. */
  readonly expected?: string | null | undefined;
}

export interface SerialRequest {
  /** Empty for `head()`. The calls that share an idempotency key share this array. */
  readonly writes: readonly SerialWrite[];
  readonly ifHead?: number | undefined;
  readonly idempotencyKey?: string | undefined;
  /** Set for one attempt of `modify()`. */
  readonly isModify?: boolean | undefined;
}

export interface SerialEnding {
  readonly outcome: Outcome | 'conflict';
  /** The version of each write, if the outcome is ok. */
  readonly versions?: readonly Version[] | undefined;
  /** The head that `head()` or a conflict has reported. */
  readonly head?: number | undefined;
}

export interface SerialCall extends SerialRequest, SerialEnding {
  /** In nanoseconds, like the times of a history. */
  readonly start: number;
  readonly end: number;
}

export function isAnswered({ outcome }: SerialCall): boolean {
  return outcome === 'ok' || outcome === 'conflict';
}

/** The counter up to which the answer shows the partition to be published. */
export function positionOf({ head, versions }: SerialCall): number {
  return head ?? versions?.at(-1)?.counter ?? 0;
}

export function describeCall({ writes, ifHead, idempotencyKey, outcome, start, end }: SerialCall): string {
  const what = writes.length === 0 ? 'head()' : JSON.stringify({ writes, ifHead, idempotencyKey });
  return `${what} (${outcome}, from ${start} to ${end})`;
}
