// How the writes of one commit are divided into cohorts, each of which shares one quorum count.
import { expect, test } from 'vitest';
import { packItems } from '../../src/protocol/packed.ts';
import { NO_DEADLINE } from '../../src/quorum/caller.ts';
import { cohortsOf, type PendingWrite } from '../../src/quorum/writes/cohorts-and-outcomes.ts';

const replicas = ['a', 'b', 'c'];
const write = (partition: string, needed = 2): PendingWrite => ({
  group: packItems(partition, []),
  caller: NO_DEADLINE,
  replicas,
  level: 'QUORUM',
  needed,
  isCarried: false,
  inRealTime: true,
  order: 'real-time',
  floor: 0,
  firstCounter: 0,
  isRefused: false,
  end: () => {},
});

test('cohorts: each partition that a replica may be recovering gets its own cohort', () => {
  const writes = ['p', 'x', 'q', 'y', 'x', 'p', 'x'].map((partition) => write(partition));
  const isInSyncOn = (partition: string, node: string) => node !== 'b' || !['x', 'y'].includes(partition);
  const cohorts = cohortsOf([...writes, write('x', 3)], { self: 'a', isInSyncOn });
  const reported = cohorts.map((cohort) => [
    cohort.writes.map(({ group }) => group.partition).join(''),
    cohort.quorum.needed,
    cohort.isApart,
  ]);
  expect(reported).toEqual([
    ['pqp', 2, false],
    ['xxx', 2, true],
    ['x', 3, true],
    ['y', 2, true],
  ]);
});

test('cohorts: replica order does not matter', () => {
  const other = { ...write('q'), replicas: ['c', 'a', 'b'] };
  expect(cohortsOf([write('p'), other], { self: 'a', isInSyncOn: () => true })).toHaveLength(1);
});
