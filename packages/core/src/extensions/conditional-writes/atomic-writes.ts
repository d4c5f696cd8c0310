/** The writes of `writeAll()`, and their conversion to drafts with conditions. */
import { MendlogError } from '../../errors/mendlog-error.ts';
import { type Draft, draftOf } from '../../record/record.ts';
import { expectedHeadOf, expectedOf, type HeadCondition, type KeyConditions } from './condition-options.ts';
import type { KeyCondition } from './conditional-write.ts';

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
  const { conditions, ifHead } = conditionsOf(partition, writes);
  const drafts = writes.map((write) => {
    if ('append' in write) return appendDraft(encode(write.append));
    if ('put' in write) return draftOf({ key: write.put, value: encode(write.value) });
    return draftOf({ key: write.delete, tombstone: true, value: NO_VALUE });
  });
  return { drafts, conditions, ifHead };
}

/** Checks everything about the writes except their values, and returns their conditions. Throws BAD_REQUEST. */
export function conditionsOf(
  partition: string,
  writes: readonly AtomicWrite<unknown>[],
): Omit<AtomicDrafts, 'drafts'> {
  const conditions: KeyCondition[] = [];
  let ifHead: number | undefined;
  for (const [index, write] of writes.entries()) {
    checkFields(write, index);
    if ('append' in write) {
      const head = expectedHeadOf(partition, write);
      if (head !== undefined && head !== (ifHead ?? head))
        throw new MendlogError(
          'BAD_REQUEST',
          'every ifHead refers to the head before the call, so they must be equal',
        );
      ifHead ??= head;
      continue;
    }
    const expected = expectedOf(partition, write);
    if (expected !== undefined) conditions.push({ index, expected });
    const key = 'put' in write ? write.put : write.delete;
    if (typeof key !== 'string')
      throw new MendlogError('BAD_REQUEST', `the key of write ${index} must be a string, not ${typeof key}`);
  }
  return { conditions, ifHead };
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
