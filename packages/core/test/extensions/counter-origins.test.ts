import {
  decodeBatchState,
  emptyBatch,
  encodeBatchState,
  hasHad,
  originsAbove,
  SERIAL_BATCH_BYTES_MAX,
  type StoredKey,
} from '@mendlog/core/extensions';
import { expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';

const originOf = (i: number) => String(i).padStart(13, '0');

test('counter origins: a version is judged rightly or not at all, and the list fits beside a full batch', () => {
  const first = Number.MAX_SAFE_INTEGER - 1000;
  let { origins } = emptyBatch(0);
  for (let owner = 0; owner < 30; owner++)
    origins = originsAbove(origins, first + 2 * owner, originOf(owner));
  const head = first + 60;
  const judged = (owner: number, origin: number) =>
    hasHad(origins, head, { counter: first + 2 * owner + 2, origin: originOf(origin) });
  for (let owner = 0; owner < 30; owner++)
    expect([judged(owner, owner), judged(owner, owner + 1)]).toEqual(
      owner < 20 ? [undefined, undefined] : [true, false],
    );
  expect(judged(30, 29)).toBe(false);
  const state = { ...emptyBatch(head), origins, isImported: true, sharedKeysUntilMs: head } as const;
  expect(encodeBatchState(state).length + SERIAL_BATCH_BYTES_MAX).toBeLessThanOrEqual(LIMITS.valueBytesMax);
});

test('batch state: keys of modify() are encoded in short, and all keys come back as they were', () => {
  const written = { ok: true, firstCounter: 7, origin: originOf(1), acks: 2, level: 'QUORUM' } as const;
  const slot = {
    step: 'stored',
    partition: 'p@serial',
    hash: '',
    appendKeys: [''],
    attempt: 3,
    written,
  } as const;
  const stateOf = (...keys: StoredKey[]) => ({
    ...emptyBatch(9),
    keys: keys.map((key, i) => [`k${i}`, key] as const),
  });
  const state = stateOf({ ...slot, hash: 'h' }, { ...slot, appendKeys: ['a'] }, slot, {
    ...slot,
    attempt: 4,
  });
  expect(decodeBatchState(encodeBatchState(state))).toEqual(state);
  expect(encodeBatchState(stateOf(...Array(100).fill(slot))).length).toBeLessThan(100 * 40);
});
