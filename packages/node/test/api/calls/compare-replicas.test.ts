// The comparison of replicas that the console shows. It uses partition summaries, and reads no records.

import { expect, test } from 'vitest';
import { ReplicaTable } from '../../../src/api/calls/cluster/replica-table.ts';
import type { Held } from '../../../src/protocol/node-status.ts';

const of = (partitionId: string, records: number, root = `${records}`) => ({ partitionId, records, root });

function tableOf(held: ReadonlyMap<string, readonly Held[]>, primaries: readonly string[]): ReplicaTable {
  const table = new ReplicaTable(() => primaries);
  for (const [node, partitions] of held) table.learn(node, partitions);
  return table;
}

test('replicas: the replicas furthest behind are listed first, and a node that is down is shown as unknown', () => {
  const held = new Map([
    ['n1', [of('a', 5), of('b', 100), of('c', 7, 'x')]],
    ['n2', [of('a', 5), of('b', 60), of('c', 7, 'y')]],
  ]);
  const compared = tableOf(held, ['n1', 'n2', 'n3']).compared(2);
  expect(compared).toEqual({
    total: 3,
    differing: 2,
    partitions: [
      {
        partitionId: 'b',
        records: 100,
        replicas: [
          { node: 'n1', records: 100, state: 'equal' },
          { node: 'n2', records: 60, state: 'behind' },
          { node: 'n3', records: 0, state: 'unknown' },
        ],
      },
      expect.objectContaining({ partitionId: 'c' }),
    ],
  });
  expect(compared.partitions[1]?.replicas[1]).toEqual({ node: 'n2', records: 7, state: 'differs' });
});

test('replicas: a replica without a partition is shown as missing all its records', () => {
  const held = new Map([
    ['n1', [of('a', 5)]],
    ['n2', []],
  ]);
  const { partitions } = tableOf(held, ['n1', 'n2']).compared(9);
  expect(partitions[0]?.replicas[1]).toEqual({ node: 'n2', records: 0, state: 'behind' });
});

test('replicas: the table reflects changes, dropped partitions, and nodes that stop and restart', () => {
  const table = tableOf(
    new Map([
      ['n1', [of('a', 5), of('b', 9)]],
      ['n2', [of('a', 3), of('b', 9)]],
    ]),
    ['n1', 'n2'],
  );
  const shown = () =>
    table.compared(9).partitions.map(({ partitionId, replicas }) => `${partitionId} ${replicas[1]?.state}`);
  expect(shown()).toEqual(['a behind', 'b equal']);
  table.learn('n2', [of('a', 5)]);
  expect(shown()).toEqual(['b equal', 'a equal']);
  table.forget('n2');
  table.learn('n1', [of('b', 0)]);
  expect(shown()).toEqual(['a unknown']);
  table.learn('n2', []);
  expect(shown()).toEqual(['a behind']);
});
