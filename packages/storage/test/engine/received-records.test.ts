// A store keeps a large message from the network instead of a copy, and copies everything else.
import {
  decodePacked,
  encodePacked,
  itemsOf,
  noteReceived,
  type PackedGroup,
  rangeOfCounters,
} from '@mendlog/core';
import { joined, lineFrame } from '@mendlog/test-support/log-lines';
import { counters, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { encodeCommand, NO_CHANGE } from '../../src/engine/journal/commands.ts';

const framesOf = (from: number, to: number) => counters(from, to).map((n) => lineFrame(n));
const storedIn = ({ store }: TestStore, partition: string) =>
  store.readRange(partition, rangeOfCounters({ from: 1, to: 5000 }), 2 ** 24).frames;

test.each(['crash', 'reopen'] as const)(
  'received records: are kept without a copy, and survive a %s',
  async (end) => {
    await using opened = new TestStore();
    const expected = { large: framesOf(1, 2000), small: framesOf(1, 100) };
    const message = encodePacked([groupOf('small', expected.small), groupOf('large', expected.large)]);
    noteReceived(message);
    const groups = decodePacked(message);
    const small = groups.slice(0, 1).map((group) => ({ ...group, saved: group.bytes.slice() }));
    // The other group of a message may get its versions only later.
    for (const { bytes } of small) bytes.fill(0);
    await opened.store.apply(groups.slice(1), []);
    for (const { bytes, saved } of small) bytes.set(saved);
    await opened.store.apply(small, []);
    const isKept = (group: PackedGroup) =>
      encodeCommand(NO_CHANGE, [group]).frames.bytes.buffer === message.buffer;
    expect(groups.map(isKept)).toEqual([false, true]);
    await opened[end]();
    for (const [name, frames] of Object.entries(expected))
      expect(joined(storedIn(opened, name))).toBe(joined(frames));
  },
);

test('received records: any other buffer may be reused as soon as it is passed', async () => {
  await using opened = new TestStore();
  const group = groupOf('p', framesOf(1, 2000));
  const expected = joined([...itemsOf(group)]);
  const applying = opened.store.apply([group], []);
  group.bytes.fill(0);
  await applying;
  expect(joined(storedIn(opened, 'p'))).toBe(expected);
});
