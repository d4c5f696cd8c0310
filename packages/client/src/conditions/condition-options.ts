/** Checks the conditions in a write's options, and converts them for the wire. No condition is ever ignored. */
import { isSerialPartition, MendlogError } from '@mendlog/core';
import { checkExpectedVersion, expectSerialPartition, type KeyCondition } from '@mendlog/core/logs';
import type { HeadCondition, KeyConditions } from '../call-options.js';

/** Returns the state that a put or delete expects of its key, if any. Throws BAD_REQUEST. */
export function expectedOf(partition: string, options: KeyConditions): KeyCondition['expected'] | undefined {
  const { ifAbsent = false, ifVersion } = options;
  if (ifAbsent === false && ifVersion === undefined) {
    refuseUndefined(partition, options, 'ifVersion');
    return undefined;
  }
  expectSerialPartition(partition, ifVersion === undefined ? 'ifAbsent' : 'ifVersion');
  if (typeof ifAbsent !== 'boolean')
    throw new MendlogError('BAD_REQUEST', `ifAbsent is ${String(ifAbsent)}: expected true or false`);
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
    `ifHead is ${String(ifHead)}: expected a counter from head(), or a record's id`,
  );
}

/** Refuses `{ ifVersion: record?.version }` for a record that is missing, which would write unconditionally. */
function refuseUndefined(partition: string, options: object, name: string): void {
  if (typeof options === 'object' && name in options && isSerialPartition(partition))
    throw new MendlogError(
      'BAD_REQUEST',
      `${name} is undefined: give it a value, or leave it out for a plain write`,
    );
}
