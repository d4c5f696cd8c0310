import { preferenceList } from '@mendlog/core';
import { expect, test } from 'vitest';
import { Placement } from '../../src/peers/replica-set-cache.ts';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const PARTITIONS = Array.from({ length: 200 }, (_, i) => `p${i}`);

test('placement: the replica set is a prefix of the preference list, with one node per replica', () => {
  const factors = new Map([
    ['p1', 1],
    ['p2', 4],
    ['p3', 9],
  ]);
  const placement = new Placement(NODES, 3, (partition) => factors.get(partition));
  for (const partition of PARTITIONS) {
    const { primaries } = preferenceList(
      partition,
      NODES,
      Math.min(factors.get(partition) ?? 3, NODES.length),
    );
    expect(placement.replicaSet(partition)).toEqual(primaries);
  }
  factors.set('p1', 2);
  expect(placement.replicaSet('p1')).toHaveLength(2);
});

test('placement: partitions with the same replicas in the same order share one list', () => {
  const placement = new Placement(NODES, 2);
  const lists = new Set(PARTITIONS.map((partition) => placement.replicaSet(partition)));
  expect(lists.size).toBe(new Set([...lists].map((list) => list.join())).size);
});
