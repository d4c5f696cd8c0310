// A replica rejects writes from a coordinator that assumes too few replicas for the partition.
import { expect, test } from 'vitest';
import { placedGroups } from '../../src/cluster/catalog/catalog-state.ts';
import { packItems } from '../../src/protocol/packed.ts';
import { encodeFrame } from '../../src/record/record.ts';
import { utf8, version } from '../support/bytes.ts';

const groupOf = (partition: string, counter: number) =>
  packItems(partition, [encodeFrame({ version: version(counter), timeMs: 1, value: utf8('x') })]);
const ORDERS = groupOf('orders', 7);
const EVENTS = groupOf('events', 8);

const catalog = {
  isPlacedHere: (partition: string, counted = 0) =>
    partition !== 'elsewhere' && [0, partition === 'orders' ? 3 : 1].includes(counted),
};

test('placed groups: a write is rejected if its coordinator assumes too few replicas', () => {
  expect(placedGroups([ORDERS, EVENTS], catalog, [3, 1])).toEqual({ taken: [ORDERS, EVENTS], fenced: [] });
  expect(placedGroups([ORDERS, EVENTS], catalog, [1, 1])).toEqual({
    taken: [EVENTS],
    fenced: [{ partition: 'orders', fencedTo: 7 }],
  });
});

test('placed groups: a write without a replica count is accepted', () => {
  const elsewhere = groupOf('elsewhere', 9);
  expect(placedGroups([ORDERS, elsewhere], catalog)).toEqual({
    taken: [ORDERS],
    fenced: [{ partition: 'elsewhere', fencedTo: 9 }],
  });
});
