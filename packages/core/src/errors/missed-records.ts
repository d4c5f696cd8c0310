/** The errors with which tails and consumers end, instead of passing records that are gone. */
import { MendlogError } from './mendlog-error.js';

interface Gap {
  readonly partition: string;
  readonly cause: 'trim' | 'purge';
  readonly from: number;
  readonly to: number;
}

export function missedError(gap: Gap, advice: string): MendlogError {
  const { partition, cause, from, to } = gap;
  const what = cause === 'trim' ? 'records of' : 'deletes in';
  const why = `${what} ${partition} with IDs from ${from} to ${to} were removed, and may not have been read: ${advice}`;
  return new MendlogError('RECORDS_MISSED', why, { details: { ...gap } });
}

/** The default for `onGap`. */
export function refuseGap(gap: Gap): never {
  throw missedError(gap, 'pass onGap to continue');
}

/** The default for `onLost`. */
export function refuseLoss({
  partition,
  version,
}: {
  readonly partition: string;
  readonly version: string;
}): never {
  const why = `record ${version} of ${partition} is corrupt on all replicas: see mendlog losses, or pass onLost to continue`;
  throw new MendlogError('RECORDS_MISSED', why, { details: { partition, version } });
}
