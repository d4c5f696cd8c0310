/** Checks the conditions in a write's options, and converts them for the wire. No condition is ever ignored. */

import { MendlogError } from '../../errors/mendlog-error.ts';
import { isSerialPartition } from '../../record/partition-name.ts';
import { checkExpectedVersion, expectSerialPartition, type KeyCondition } from './conditional-write.ts';

/**
 * A condition on the key of a put or delete, in a partition whose name ends in `@serial`. If it is false, the call
 * rejects with CONFLICT, whose `details` have the key's `version` or `isAbsent`, and nothing is written.
 */
export interface KeyConditions {
  /** Writes only if the key does not exist. */
  readonly ifAbsent?: boolean | undefined;
  /** Writes only if the key's record has this version. */
  readonly ifVersion?: string | undefined;
}

/** A condition of an append, in a partition whose name ends in `@serial`. */
export interface HeadCondition {
  /** Writes only if this is the partition's highest counter. Otherwise, CONFLICT has that counter in `details.head`. */
  readonly ifHead?: number | undefined;
}

/** Returns the state that a put or delete expects of its key, if any. Throws BAD_REQUEST. */
export function expectedOf(partition: string, options: KeyConditions): KeyCondition['expected'] | undefined {
  const { ifAbsent = false, ifVersion } = options;
  if (ifAbsent === false && ifVersion === undefined) {
    refuseUndefined(partition, options, 'ifVersion');
    return undefined;
  }
  expectSerialPartition(partition, ifVersion === undefined ? 'ifAbsent' : 'ifVersion');
  if (typeof ifAbsent !== 'boolean')
    throw new MendlogError('BAD_REQUEST', `ifAbsent is ${shown(ifAbsent)}: expected true or false`);
  if (ifVersion === undefined) return 'absent';
  if (ifAbsent)
    throw new MendlogError('BAD_REQUEST', 'ifAbsent and ifVersion cannot both hold: pass one of them');
  checkExpectedVersion(ifVersion);
  return [ifVersion];
}

/** Returns the head that an append expects, if any. Throws BAD_REQUEST. */
export function expectedHeadOf(partition: string, options: HeadCondition): number | undefined {
  const { ifHead } = options;
  if (ifHead === undefined) {
    refuseUndefined(partition, options, 'ifHead');
    return undefined;
  }
  expectSerialPartition(partition, 'ifHead');
  if (Number.isSafeInteger(ifHead) && ifHead >= 0) return ifHead;
  throw new MendlogError(
    'BAD_REQUEST',
    `ifHead is ${shown(ifHead)}: expected a counter from head(), or a record's id`,
  );
}

/** Refuses `{ ifVersion: record?.version }` for a record that is missing, which would write unconditionally. */
function refuseUndefined(partition: string, options: object, name: string): void {
  if (typeof options === 'object' && name in options && isSerialPartition(partition))
    throw new MendlogError(
      'BAD_REQUEST',
      `${name} is undefined: give it a value${name === 'ifVersion' ? ', or use ifAbsent for a key that does not exist' : ''}`,
    );
}

function shown(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
