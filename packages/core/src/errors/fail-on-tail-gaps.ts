/** The errors with which tails and consumers end, instead of passing records that are gone. */
import { MendlogError } from './mendlog-error.ts';

/** Counters whose records a tail may have missed. */
export interface TailGap {
  readonly partition: string;
  /** `trim`: retention, a trim or a drop removed records. `purge`: deletions of keys were removed. */
  readonly cause: 'trim' | 'purge';
  /** The first counter of the gap. */
  readonly from: number;
  /** The last counter of the gap, inclusive. */
  readonly to: number;
}

/** A record of which no replica has an intact copy. */
export interface LostRecord {
  readonly partition: string;
  readonly version: string;
}

/**
 * The default for `onGap`. A gap that ends at or below `reachedTo`, the highest counter that was delivered, is let
 * pass. Overwritten keys and failed writes leave such gaps all the time, since their counters have no records.
 */
export function refuseGap(gap: TailGap, reachedTo: number, advice = 'pass onGap to continue'): void {
  const { partition, cause, from, to } = gap;
  if (to <= reachedTo) return;
  const what = cause === 'trim' ? 'records of' : 'deletes in';
  const why = `${what} ${partition} with IDs from ${from} to ${to} were removed, and may not have been read: ${advice}`;
  throw new MendlogError('RECORDS_MISSED', why, { details: { ...gap } });
}

/** The default for `onLost`. */
export function refuseLoss({ partition, version }: LostRecord): never {
  const why = `record ${version} of ${partition} is corrupt on all replicas: see mendlog losses, or pass onLost to continue`;
  throw new MendlogError('RECORDS_MISSED', why, { details: { partition, version } });
}
