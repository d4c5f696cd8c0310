// The write coordinator on messages that carry several groups of writes. Each group is a view into the message's
// buffer, and is validated and versioned separately.
import { expect, test } from 'vitest';
import { BufferViews } from '../../src/common/bytes.ts';
import { decodePacked, encodeDrafts, encodePacked } from '../../src/protocol/packed.ts';
import { checkDrafts } from '../../src/quorum/writes/write-request.ts';
import { draftOf } from '../../src/record/record.ts';
import { utf8 } from '../support/bytes.ts';
import { recordsOf } from './held-write-ports.ts';
import { groupOf, setUp } from './write-harness.ts';

/** One message: two records of p above counter 10, one of q above 20, and one of r. */
function message() {
  const drafts = (...values: string[]) => values.map((value) => draftOf({ value: utf8(value) }));
  return decodePacked(
    encodeDrafts([
      { partition: 'p', drafts: drafts('a', 'bb'), floor: 10 },
      { partition: 'q', drafts: drafts('ccc'), floor: 20 },
      { partition: 'r', drafts: drafts('d'), floor: 0 },
    ]),
  );
}

test('write coordinator: each group gets versions above its own floor, within and across messages', () => {
  const { events, submitAlone } = setUp();
  const outcomes = submitAlone([...message(), groupOf('s', 'e', 'f')], { order: 'causal' });
  const { groups } = events.store('a');
  events.store('b');
  expect(recordsOf(groups)).toEqual([
    ['p', 11, 'a'],
    ['p', 12, 'bb'],
    ['q', 21, 'ccc'],
    ['r', 1, 'd'],
    ['s', 1, 'e'],
    ['s', 2, 'f'],
  ]);
  expect(outcomes).toMatchObject([11, 21, 1, 1].map((firstCounter) => ({ ok: true, firstCounter })));
});

test.each([
  ['p', 10, 11],
  ['q', 20, 21],
  ['r', 0, 1],
])(
  'write coordinator: each group of a fast-path write is checked against the head of its partition (%s)',
  (partition, below, same) => {
    const { events, submitAlone } = setUp();
    submitAlone(message(), { order: 'causal' });
    const proposed = decodePacked(encodePacked(events.store('a').groups));
    const accepts = [below, same].map((head) => {
      const { ports, writes } = setUp();
      ports.storedHeads.set(partition, head);
      return writes.accepts(proposed);
    });
    expect(accepts).toEqual([true, false]);
  },
);

test('write: drafts are validated in place in their message', () => {
  const groups = message();
  const views = new BufferViews();
  for (const group of groups) checkDrafts(group, views.of(group));
  // The format of the last draft.
  const { bytes } = groups[2] ?? groupOf('r', 'd');
  bytes[0] = 99;
  const isRefused = groups.map((group) => {
    try {
      checkDrafts(group, views.of(group));
      return false;
    } catch {
      return true;
    }
  });
  expect(isRefused).toEqual([false, false, true]);
});
