// Store lineage and cluster identity: whether a store has passed through a position that a peer remembers, and
// whether two nodes belong to one cluster.

import { expect, test } from 'vitest';
import type { ClusterIdentity } from '../../../src/ports/stored/recovery.ts';
import {
  clusterRelation,
  FOUNDERS_MAX,
  mergeIdentities,
  UNDONE_MAX,
} from '../../../src/repair/recovery/cluster-identity.ts';
import { hasPassed, RUNS_MAX } from '../../../src/repair/recovery/store-lineage.ts';

test('store lineage: a position is valid up to the end of the run it belongs to', () => {
  const runs = [
    { id: 'a', start: 0 },
    { id: 'b', start: 5 },
  ];
  const positions = [
    ['a', 5],
    ['a', 6],
    ['b', 9],
    ['b', 10],
    ['c', 0],
  ] as const;
  expect(positions.map(([run, number]) => hasPassed(runs, 9, { run, number }))).toEqual([
    true,
    false,
    true,
    false,
    false,
  ]);
});

test('store lineage: a run that was evicted from the lineage is not treated as a rollback', () => {
  const runs = Array.from({ length: RUNS_MAX }, (_, i) => ({ id: `${i}`, start: 10 + i }));
  expect([10, 11].map((number) => hasPassed(runs, 99, { run: 'old', number }))).toEqual([true, false]);
});

const identity = (founders: string, origin: ClusterIdentity['origin'] = 'founded') => ({
  founders: [...founders],
  origin,
  undone: [],
});

test.each([
  [identity('ab'), identity('bc'), 'same'],
  [identity('ab'), undefined, 'same'],
  [identity('ab'), identity('cd'), 'foreign'],
  [identity('ab', 'upgraded'), identity('cd', 'upgraded'), 'foreign'],
  [identity('ab', 'upgraded'), identity('cd', 'unknown'), 'same'],
  [identity('ab'), identity('cd', 'unknown'), 'foreign'],
  [identity('ab'), identity('xy', 'upgraded'), 'same'],
])('cluster identity: %j and %j are %s', (a, b, relation) => {
  const [x, y] = [
    { identity: a, store: 'x' },
    { identity: b, store: 'y' },
  ];
  expect([clusterRelation(x, y), clusterRelation(y, x)]).toEqual([relation, relation]);
});

test('cluster identity: merging is symmetric and bounded', () => {
  const large = (first: number) => ({
    ...identity(''),
    founders: Array.from({ length: FOUNDERS_MAX }, (_, i) => `${first + i}`),
    undone: Array.from({ length: UNDONE_MAX }, (_, i) => ({ fromMs: first + i, toMs: 100 + first })),
  });
  const merged = mergeIdentities(large(0), large(5));
  expect(merged).toEqual(mergeIdentities(large(5), large(0)));
  expect([merged.founders.length, merged.undone.length]).toEqual([FOUNDERS_MAX, UNDONE_MAX]);
});
