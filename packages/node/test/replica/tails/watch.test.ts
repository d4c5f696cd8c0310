// The bound up to which a replica delivers by version, and the time and places that its cursors get.
import { storeTag } from '@mendlog/transport/tail';
import { expect, test } from 'vitest';
import { Watch } from '../../../src/replica/tails/watch.ts';

const stateAt = (head: number, root = head) => ({ head, root, records: head, trimmedTo: 0, purgedTo: 0 });

function watching(others: string[], head: number) {
  const watch = new Watch('p', others, stateAt(head), false);
  const store = (state: ReturnType<typeof stateAt>): void => {
    watch.round++;
    watch.observe(state);
  };
  /** Asks now, and returns a function that takes the answer. */
  const ask = (node: string, settledMs?: number) => {
    const question = watch.question(node, settledMs);
    return (state: ReturnType<typeof stateAt>): void =>
      watch.answered(node, question, { ...state, question, end: { storeId: node, arrival: 1, ordinal: 0 } });
  };
  store(stateAt(head));
  return { watch, store, ask };
}

test('watch: the bound is the lower of the own head at the question and the head of the witness (n=3)', () => {
  const { watch, store, ask } = watching(['b', 'c'], 3);
  store(stateAt(5));
  ask('b')(stateAt(3));
  expect(watch.bound).toBe(3);
  const answer = ask('b');
  store(stateAt(7));
  answer(stateAt(7));
  expect(watch.bound).toBe(5);
});

test.each([
  ['other records', stateAt(5, 99)],
  ['a higher trim', { ...stateAt(5), trimmedTo: 2 }],
])('watch: a witness with the same head and %s counts once this replica has caught up', (_, theirs) => {
  const { watch, store, ask } = watching(['b', 'c'], 5);
  ask('b')(theirs);
  expect([watch.bound, watch.differing.length]).toEqual([0, 1]);
  store(theirs);
  expect([watch.bound, watch.differing.length]).toEqual([5, 0]);
});

test('watch: one witness gives no bound, however often it answers (n=5)', () => {
  const { watch, ask } = watching(['b', 'c', 'd', 'e'], 5);
  for (let i = 0; i < 3; i++) ask('b')(stateAt(5));
  expect([watch.bound, watch.levelRound]).toEqual([0, 0]);
});

test('watch: each of two witnesses must answer after a majority has reached the bound (n=5)', () => {
  const { watch, ask } = watching(['b', 'c', 'd', 'e'], 5);
  ask('b')(stateAt(5));
  ask('c')(stateAt(5));
  // After b's answer, b, d and e could still acknowledge a counter below 5 that c and this replica lack.
  expect([watch.bound, watch.levelRound]).toEqual([0, 1]);
  ask('b')(stateAt(5));
  expect(watch.bound).toBe(5);
  expect(watch.placesAt(5).map(({ store }) => store)).toEqual([storeTag('b'), storeTag('c')]);
});

test('watch: the bound waits for the slower of two witnesses, whose place is marked (n=5)', () => {
  const { watch, store, ask } = watching(['b', 'c', 'd', 'e'], 3);
  store(stateAt(5));
  for (let i = 0; i < 2; i++) {
    ask('b')(stateAt(5));
    ask('c')(stateAt(3));
  }
  expect(watch.bound).toBe(3);
  expect(watch.placesAt(5).map(({ isBehind }) => isBehind === true)).toEqual([false, true]);
});

test('watch: the time advances only when all replicas have what this one had at the question', () => {
  const { watch, store, ask } = watching(['b', 'c'], 3);
  store(stateAt(5));
  ask('b', 1000)(stateAt(5));
  ask('c', 1000)(stateAt(3));
  expect(watch.settledMs).toBe(0);
  ask('c', 2000)(stateAt(5));
  expect(watch.settledMs).toBe(1000);
});
