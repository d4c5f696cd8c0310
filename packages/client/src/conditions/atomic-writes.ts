/** The writes of `writeAll()`, and their conversion to drafts with conditions. */
import { type Draft, draftOf, MendlogError } from '@mendlog/core';
import type { KeyCondition } from '@mendlog/core/logs';
import type { HeadCondition, KeyConditions } from '../call-options.js';
import { expectedHeadOf, expectedOf } from './condition-options.js';

/** One write of `writeAll()`: a put, a delete or an append, with an optional condition. */
export type AtomicWrite<Value> =
  | ({ readonly put: string; readonly value: Value } & KeyConditions)
  | ({ readonly delete: string } & KeyConditions)
  | ({ readonly append: Value } & HeadCondition);

export interface AtomicDrafts {
  readonly drafts: readonly Draft[];
  readonly conditions?: readonly KeyCondition[] | undefined;
  readonly ifHead?: number | undefined;
}

interface DraftMakers<Value> {
  /** Encodes a value into bytes of its own. */
  encode(value: Value): Uint8Array;
  appendDraft(value: Uint8Array): Draft;
}

const FIELDS = {
  put: ['put', 'value', 'ifAbsent', 'ifVersion'],
  delete: ['delete', 'ifAbsent', 'ifVersion'],
  append: ['append', 'ifHead'],
};
const KINDS = ['put', 'delete', 'append'] as const;
const NO_VALUE = new Uint8Array(0);

/** Throws BAD_REQUEST for an invalid write, and TOO_LARGE for a value over the limit. */
export function atomicDrafts<Value>(
  partition: string,
  writes: readonly AtomicWrite<Value>[],
  { encode, appendDraft }: DraftMakers<Value>,
): AtomicDrafts {
  const conditions: KeyCondition[] = [];
  let ifHead: number | undefined;
  const drafts = writes.map((write, index) => {
    checkFields(write, index);
    if ('append' in write) {
      const head = expectedHeadOf(partition, write);
      if (head !== undefined && head !== (ifHead ?? head))
        throw new MendlogError(
          'BAD_REQUEST',
          'every ifHead refers to the head before the call, so they must be equal',
        );
      ifHead ??= head;
      return appendDraft(encode(write.append));
    }
    const expected = expectedOf(partition, write);
    if (expected !== undefined) conditions.push({ index, expected });
    const key = 'put' in write ? write.put : write.delete;
    if (typeof key !== 'string')
      throw new MendlogError('BAD_REQUEST', `the key of write ${index} must be a string, not ${typeof key}`);
    return draftOf(
      'put' in write ? { key, value: encode(write.value) } : { key, tombstone: true, value: NO_VALUE },
    );
  });
  return { drafts, conditions, ifHead };
}

/** Refuses unknown fields, because one may be a misspelled condition. */
function checkFields(write: object, index: number): void {
  const kind = KINDS.find((one) => typeof write === 'object' && write !== null && one in write);
  if (kind === undefined)
    throw new MendlogError('BAD_REQUEST', `write ${index} must be { put, value }, { delete } or { append }`);
  const unknown = Object.keys(write).find((name) => !FIELDS[kind].includes(name));
  if (unknown !== undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      `write ${index} has no field ${unknown}: expected ${FIELDS[kind].join(', ')}`,
    );
}
