// One retention pass over a partition: the steps before trimming, and what is trimmed.

import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { expect, test } from 'vitest';
import {
  counters,
  frame,
  groupOf,
  keyedFrame,
  version,
} from '../../../engine/src/conformance/test-records.ts';
import { LIMITS } from '../../src/common/limits.ts';
import { RetentionPass, type RetentionStep } from '../../src/extensions/retention/retention-pass.ts';
import type { Retention } from '../../src/ports/stored/catalog.ts';
import { frameVersion } from '../../src/record/record.ts';
import { MEMORY_OPTIONS } from '../support/memory-engine.ts';

const P = 'orders';
const NOTHING = { need: 'nothing' };

interface Made {
  readonly retention?: Retention;
  readonly voters?: readonly string[];
  /** What the sessions before a trim bring. */
  readonly brought?: readonly Uint8Array[] | 'not all';
  /** What is written during each trim. */
  readonly written?: readonly Uint8Array[];
}

function storeWith(frames: readonly Uint8Array[]): MemoryStore {
  const store = new MemoryStore(MEMORY_OPTIONS);
  store.applyNow([groupOf(P, frames)], []);
  return store;
}

/** Performs the steps and returns their names. */
async function steps(
  store: MemoryStore,
  { retention, voters = ['a', 'b', 'c'], brought = [], written = [] }: Made,
): Promise<RetentionStep[]> {
  const turn = new RetentionPass({
    self: 'a',
    partition: P,
    primaries: ['a', 'b', 'c'],
    store: completeStore(store),
    retention: () => retention,
    isInSync: (nodeId) => voters.includes(nodeId),
    nowMs: () => undefined,
  });
  const perform = async (step: Exclude<RetentionStep, { need: 'nothing' }>): Promise<RetentionStep> => {
    switch (step.need) {
      case 'cleaned':
        return turn.cleaned();
      case 'level':
        if (brought !== 'not all') store.applyNow([groupOf(P, brought)], []);
        return turn.synced(brought !== 'not all');
      case 'tombstones': {
        const counting = turn.count();
        let counted = counting.next();
        while (counted.done !== true) counted = counting.next();
        return counted.value;
      }
      case 'trim':
        await store.trim(P, step.counter);
        store.applyNow([groupOf(P, written)], []);
        return turn.trimmed();
    }
  };
  const taken = [turn.start()];
  for (let step = taken[0]; step !== undefined && step.need !== 'nothing'; step = taken.at(-1))
    taken.push(await perform(step));
  return taken;
}

const tenRecords = counters(1, 10).map((counter) => frame(counter));

test('retention pass: a leader syncs with a majority before trimming', async () => {
  expect(await steps(storeWith(tenRecords), { retention: { maxRecords: 4 } })).toEqual([
    { need: 'cleaned' },
    { need: 'level', nodes: ['b'] },
    { need: 'tombstones' },
    { need: 'trim', counter: 6 },
    { need: 'cleaned' },
    NOTHING,
  ]);
});

test.each([
  ['without a retention policy', {}, [NOTHING]],
  [
    'when all records are within the limits',
    { retention: { maxRecords: 10 } },
    [{ need: 'cleaned' }, NOTHING],
  ],
  [
    'when too few replicas are in sync',
    { retention: { maxRecords: 4 }, voters: ['a'] },
    [{ need: 'cleaned' }, NOTHING],
  ],
  [
    'when a peer did not send all its records',
    { retention: { maxRecords: 4 }, brought: 'not all' },
    [{ need: 'cleaned' }, { need: 'level', nodes: ['b'] }, NOTHING],
  ],
] satisfies [string, Made, unknown][])('retention pass: nothing is trimmed %s', async (_, made, taken) => {
  expect(await steps(storeWith(tenRecords), made)).toEqual(taken);
});

test('retention pass: records deleted while the leader was down do not count toward the limits', async () => {
  const put = (counter: number) => keyedFrame(version(counter), 'x', { key: `key ${counter}` });
  const deleted = counters(2, 9).map((counter) =>
    keyedFrame(version(counter + 10), '', { key: `key ${counter}`, tombstone: true }),
  );
  const store = storeWith(counters(1, 10).map(put));
  const taken = await steps(store, { retention: { maxRecords: 4 }, brought: deleted });
  expect(taken.slice(-2)).toEqual([{ need: 'tombstones' }, NOTHING]);
});

test('retention pass: one pass trims several pages', async () => {
  const store = storeWith(counters(1, LIMITS.trimStepRecords + 10).map((counter) => frame(counter)));
  const taken = await steps(store, { retention: { maxRecords: 4 } });
  expect(taken.flatMap((step) => (step.need === 'trim' ? [step.counter] : []))).toEqual([
    LIMITS.trimStepRecords - 1,
    LIMITS.trimStepRecords + 6,
  ]);
});

test.each([
  { corrupt: [2, 3], retention: { maxRecords: 4 } },
  { corrupt: [6], retention: { maxRecords: 4 } },
  { corrupt: [7], retention: { maxRecords: 4 } },
  { corrupt: [1, 5], retention: { maxBytes: 4 * frame(1).length } },
])('retention pass: no record is trimmed in place of a corrupt one (%j)', async ({ corrupt, retention }) => {
  const store = storeWith(tenRecords);
  const readRange = store.readRange.bind(store);
  store.readRange = (...range) => {
    const page = readRange(...range);
    return { ...page, frames: page.frames.filter((one) => !corrupt.includes(frameVersion(one).counter)) };
  };
  await steps(store, { retention });
  expect(store.trimmedTo(P)).toBe(6);
});

test('retention pass: tombstones that arrive between two pages do not cause live records to be trimmed', async () => {
  const total = LIMITS.trimStepRecords + 10;
  const store = storeWith(counters(1, total).map((counter) => frame(counter)));
  const written = counters(1, 3).map((i) =>
    keyedFrame(version(total + i), '', { key: `key ${i}`, tombstone: true }),
  );
  await steps(store, { retention: { maxRecords: 4 }, written });
  expect(store.trimmedTo(P)).toBe(total - 4);
});
