// The pure rules of membership changes: joint quorums, placement in zones, which changes are refused, and how nodes
// agree on the next epoch.
import { describe, expect, test } from 'vitest';
import { afterBallot, highestBallots } from '../../src/cluster/membership/epoch-register.ts';
import { advanced, reverted, withMove } from '../../src/cluster/membership/membership.ts';
import {
  blockingChange,
  blockingPartition,
  type MembershipChange,
  type NodeFacts,
  planMove,
} from '../../src/cluster/membership/plan-move.ts';
import { preferenceList, rankedMembers } from '../../src/cluster/replica-placement.ts';
import type { Membership } from '../../src/ports/stored/membership.ts';
import { jointSet, majorityOf, quorumOf } from '../../src/quorum/consistency-levels.ts';

const IDS = ['a', 'b', 'c', 'd', 'e'];
const PARTITIONS = Array.from({ length: 3000 }, (_, i) => `p${i}`);

function subsetsOf(ids: readonly string[]): string[][] {
  return Array.from({ length: 2 ** ids.length }, (_, bits) => ids.filter((_, i) => bits & (1 << i)));
}

const membersOf = (ids: readonly string[]) => ids.map((id) => ({ id, url: `http://${id}`, joined: 0 }));
const cluster = (size: number, replicationFactor = 3): Membership => ({
  epoch: 0,
  base: 0,
  roster: { members: membersOf(IDS.slice(0, size)), replicationFactor },
});
const facts = (ids: readonly string[]): NodeFacts[] =>
  ids.map((id) => ({ id, url: `http://${id}`, storeId: `store-${id}`, consistency: 'QUORUM' }));
const plan = (membership: Membership, change: MembershipChange, up: readonly string[] = IDS) =>
  planMove(membership, change, { nodes: facts(up), partitions: [] });

test('a joint quorum contains a majority of the old and of the new replicas', () => {
  const lists = subsetsOf(IDS).slice(1);
  for (const [from, to] of lists.flatMap((one) => lists.map((other) => [one, other] as const))) {
    const joint = jointSet(from, to);
    const needed = quorumOf(joint, majorityOf);
    const lacksMajority = (quorum: string[]) =>
      [from, to].some((list) => quorum.filter((id) => list.includes(id)).length < majorityOf(list.length));
    expect(needed).toBeLessThanOrEqual(joint.length);
    expect(subsetsOf(joint).filter((some) => some.length === needed && lacksMajority(some))).toEqual([]);
  }
});

describe('placement', () => {
  test('without zones, placement matches that of a static peer list', () => {
    for (const partition of PARTITIONS.slice(0, 100))
      expect(rankedMembers(partition, membersOf(IDS))).toEqual(preferenceList(partition, IDS, 5).primaries);
  });

  test('three replicas are in three zones', () => {
    const members = membersOf([...IDS, 'f']).map((one, i) => ({ ...one, zone: `z${i % 3}` }));
    for (const partition of PARTITIONS.slice(0, 100)) {
      const replicas = rankedMembers(partition, members).slice(0, 3);
      expect(new Set(members.flatMap(({ id, zone }) => (replicas.includes(id) ? zone : []))).size).toBe(3);
    }
  });

  test('only a new node gains partitions, and it gets its share', () => {
    const gains = PARTITIONS.flatMap((partition) => {
      const before = rankedMembers(partition, membersOf(IDS.slice(0, 4))).slice(0, 3);
      return rankedMembers(partition, membersOf(IDS))
        .slice(0, 3)
        .filter((id) => !before.includes(id));
    });
    expect(new Set(gains)).toEqual(new Set(['e']));
    expect(gains.length / PARTITIONS.length).toBeCloseTo(3 / 5, 1);
  });
});

describe('a membership change', () => {
  const begun = withMove(cluster(3), { ...plan(cluster(3), { add: ['d'] }), bytes: 0 });
  const step = (membership: Membership, next: typeof advanced) =>
    membership.move === undefined ? membership : next(membership, membership.move);

  test('commits after its joint phase', () => {
    const joint = step(step(begun, advanced), advanced);
    expect(joint).toMatchObject({ epoch: 3, roster: cluster(3).roster, move: { phase: 'joint' } });
    expect(step(joint, advanced)).toEqual({
      epoch: 4,
      base: 4,
      roster: begun.move?.to,
      ended: { move: 1, as: 'committed' },
    });
  });

  test('returns to the learning phase before it aborts', () => {
    const back = step(step(step(begun, advanced), advanced), reverted);
    expect(back.move?.phase).toBe('learning');
    expect(step(back, reverted)).toMatchObject({ roster: cluster(3).roster, ended: { as: 'aborted' } });
  });

  test('copies from a node that was declared lost but still responds', () => {
    expect(plan(cluster(3), { gone: ['c'], add: ['d'] }).gone).toEqual([]);
    expect(plan(cluster(3), { gone: ['c'], add: ['d'] }, ['a', 'b', 'd']).gone).toEqual(['c']);
  });

  test.each<[MembershipChange, string[], RegExp]>([
    [{}, IDS, /change nothing/],
    [{ add: ['a'] }, IDS, /a is a member already/],
    [{ add: ['d', 'd'] }, IDS, /d is named twice/],
    [{ add: ['x'] }, IDS, /x is not waiting to be added/],
    [{ remove: ['d'] }, IDS, /d is not a member/],
    [{ remove: ['c'] }, IDS, /factor of 3 needs more than the 2 remaining nodes/],
    [{ remove: ['a', 'b', 'c'] }, IDS, /the last node/],
    [{ replicationFactor: 4 }, IDS, /factor of 4 needs more/],
    [{ add: ['d'] }, ['a', 'b', 'd'], /c cannot be reached/],
    [{ gone: ['b', 'c'], add: ['d', 'e'] }, ['a', 'd', 'e'], /b, c may hold the only copies/],
  ])('is refused with the reason: %j', (change, up, reason) => {
    expect(() => plan(cluster(3), change, up)).toThrow(reason);
  });

  test('allows a replication factor above the node count, as long as no partition loses a replica', () => {
    expect(plan(cluster(1), { add: ['b'] }).to.replicationFactor).toBe(3);
    expect(() => plan(cluster(2), { remove: ['b'] })).toThrow(/factor of 2 needs more than the 1 remaining/);
  });

  test('is refused if the only replica of some partitions is gone', () => {
    expect(() => plan(cluster(3, 1), { gone: ['c'] }, ['a', 'b'])).toThrow(/c may hold the only copies/);
  });

  test('is blocked by an interrupted partition change that has no majority without the lost nodes', () => {
    const version = { counter: 1, origin: '0000000000000001' };
    const undecided = (...lists: string[][]) => [
      { partition: 'orders', version, exists: true, options: {}, floor: 0, lists },
    ];
    expect(blockingChange(undecided(['a', 'b', 'c']), ['c'])).toBeUndefined();
    expect(blockingChange(undecided(['a', 'b']), ['c'])).toBeUndefined();
    expect(blockingChange(undecided(['a', 'b', 'c'], ['a', 'c']), ['c'])).toMatch(/orders .* without c:/);
  });
});

test('an acceptor keeps its promise, and a proposer completes the latest proposal', () => {
  const [low, high] = [1, 2].map((counter) => ({ counter, origin: '0000000000000001' }));
  if (low === undefined || high === undefined) throw new Error('no ballots');
  const accepted = afterBallot({}, low, cluster(3)) ?? {};
  const promised = afterBallot(accepted, high, undefined) ?? {};
  expect(promised).toEqual({ promised: high, accepted: { ballot: low, value: cluster(3) } });
  expect(afterBallot(promised, low, cluster(4))).toBeUndefined();
  const later = afterBallot({}, high, cluster(4)) ?? {};
  expect(highestBallots([promised, later, {}]).accepted?.value).toEqual(cluster(4));
});

test('a partition change that races with the start of a membership change delays it', () => {
  const move = plan(cluster(3), { add: ['d'], gone: ['c'], replicationFactor: 2 }, ['a', 'b', 'd']);
  const begun = withMove(cluster(3), { ...move, bytes: 0 });
  const entries = (options: object) => PARTITIONS.slice(0, 20).map((partition) => ({ partition, options }));
  expect(blockingPartition(entries({ consistency: 'THREE' }), begun)).toContain('partition p0 is THREE');
  expect(blockingPartition(entries({ replicationFactor: 1 }), begun)).toContain('c may hold the only copies');
  expect(blockingPartition(entries({ consistency: 'TWO' }), begun)).toBeUndefined();
  expect(blockingPartition(entries({ consistency: 'THREE' }), cluster(3))).toBeUndefined();
});
