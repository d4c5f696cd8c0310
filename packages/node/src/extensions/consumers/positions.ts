/** The rules for a stored position: who may use it, where a reader resumes from it, and which commit replaces it. */
import { MendlogError } from '@mendlog/core';
import { allowsPartition } from '@mendlog/core/cluster';
import { AT_START, atTime, type Cursor, comparePlaces, passedTo } from '@mendlog/transport/tail';
import type { OriginalCaller } from '../../protocol/identity.ts';
import type { Progress } from './consumer-store.ts';

/** A position that a process has been given, and from which it consumes. */
export interface Lease {
  readonly generation: string;
  readonly cursor: Cursor;
  /** The consumer skips the records that were written before this time. */
  readonly sinceMs?: number | undefined;
  /** The counter up to which dropping the partition has removed its records. */
  readonly droppedTo: number;
}

/**
 * With `ignoresTime`, a reader that has no place in a store reads it from the start. It would otherwise skip by the
 * cursor's time, and miss imported records.
 */
export function leaseOf(progress: Progress, ignoresTime: boolean, droppedTo: number): Lease {
  const { generation, cursor, startsAfter, sinceMs } = progress;
  const lease = { generation, droppedTo, ...(sinceMs !== undefined && { sinceMs }) };
  if (cursor !== undefined)
    return { ...lease, cursor: ignoresTime && cursor.places.length > 0 ? { ...cursor, timeMs: 0 } : cursor };
  const start = sinceMs === undefined ? AT_START : atTime(sinceMs);
  return {
    ...lease,
    cursor: startsAfter === undefined ? start : { ...start, counter: startsAfter, trimmedTo: startsAfter },
  };
}

/** The size of the gap that a reader would meet on resuming. Records that a drop has removed are no gap. */
export function missedOf({ cursor, droppedTo }: Lease, trimmedTo: number): number {
  return cursor.trimmedTo === undefined ? 0 : Math.max(0, trimmedTo - Math.max(passedTo(cursor), droppedTo));
}

export function committed(cursor: Cursor): Pick<Progress, 'cursor' | 'position'> {
  return { cursor, position: passedTo(cursor) };
}

/** Whether a cursor is further than the stored one. */
export function isAhead(cursor: Cursor, { cursor: stored }: Progress): boolean {
  if (stored === undefined || passedTo(cursor) !== passedTo(stored))
    return passedTo(cursor) > (stored ? passedTo(stored) : -1);
  const [own, other] = [cursor.places[0], stored.places[0]];
  return own !== undefined && (own.store !== other?.store || comparePlaces(own, other) > 0);
}

interface Guarded {
  readonly partition: string;
  readonly name: string;
  /** Who first ran the consumer. */
  readonly principal?: string | undefined;
  /** The IDs of the tokens to which an administrator has restricted it. */
  readonly tokens?: readonly string[] | undefined;
}

/** Returns FORBIDDEN unless the caller may run the consumer. Anyone else who did would make it miss records. */
export function refusalOf(caller: OriginalCaller, guarded: Guarded): MendlogError | undefined {
  const { callerToken, callerPrincipal, callerGrants = {}, callerPrefix = '' } = caller;
  const { name, principal, tokens } = guarded;
  const partition = guarded.partition.slice(callerPrefix.length);
  if (!allowsPartition(callerGrants, 'read', partition))
    return new MendlogError('FORBIDDEN', `the token has no permission to read on partition ${partition}`, {
      details: { operation: 'read', partition },
    });
  if (callerToken === null || tokens?.some((id) => id === callerToken)) return undefined;
  if (tokens !== undefined)
    return new MendlogError(
      'FORBIDDEN',
      `the consumer ${name} is restricted to certain tokens, and ${callerToken} is not one of them`,
    );
  if (
    principal === undefined ||
    callerPrincipal === principal ||
    allowsPartition(callerGrants, 'administer', partition)
  )
    return undefined;
  return new MendlogError(
    'FORBIDDEN',
    `the consumer ${name} was first run with a token of another name or with the secret: choose another consumer name, or hand it over with mendlog consumers restrict`,
  );
}
