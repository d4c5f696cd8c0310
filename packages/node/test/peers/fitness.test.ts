// Which node is chosen as coordinator while links fail and recover and the peers' reports change, in virtual time.
import type { NodeCondition } from '@mendlog/core/cluster';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { logOf } from '../../src/common/log.ts';
import { Fitness } from '../../src/peers/disk-and-link-health.ts';
import type { Heartbeat } from '../../src/protocol/heartbeat-messages.ts';
import { replicaPorts } from '../../src/quorum/replica-ports.ts';

const HEARTBEAT_MS = 250;
const REPLICAS = ['a', 'b', 'c'];
const cut = (targets: string): Partial<NodeCondition> => ({
  links: [...targets].map((to) => ({ to, state: 'down', latencyMs: 0, isAvoided: true })),
});

const healthyPeer = (id: string) => ({
  id,
  alive: true,
  hasTraffic: true,
  connection: {
    isSuspected: false,
    aside: undefined as string | undefined,
    backlogMs: 0,
    takePeakBacklogMs: (): number => 0,
    pendingBytes: 0,
    abandon() {},
  },
});

/** Node `self` of a cluster that has been healthy for a while. Each letter of `ids` names a node. */
function nodeOf(self: string, ids = 'abc') {
  let nowMs = 0;
  const peers = new Map([...ids.replace(self, '')].map((id) => [id, healthyPeer(id)]));
  const peer = (id: string) => peers.get(id) ?? expect.unreachable();
  const fitness = new Fitness({
    runtime: { ...systemRuntime, now: () => nowMs },
    self,
    log: logOf(undefined),
    heartbeatMs: HEARTBEAT_MS,
    peers,
    voters: () => [...ids],
    replicationFactor: () => 3,
  });
  const report = (id: string, condition: Partial<NodeCondition>) =>
    fitness.reported(peer(id), { condition: { links: [], lagMs: 0, ...condition } } as Heartbeat, nowMs);
  const setAlive = (id: string, alive: boolean) => {
    peer(id).alive = alive;
    fitness.livenessChanged();
  };
  const advance = (ms: number) => {
    for (const endMs = nowMs + ms; nowMs < endMs; fitness.tick()) nowMs += HEARTBEAT_MS;
  };
  for (const id of peers.keys()) report(id, {});
  advance(3000);
  const coordinator = () => fitness.coordinatorAmong(REPLICAS);
  return { fitness, peer, report, setAlive, advance, coordinator };
}

test('fitness: a node that was cut off coordinates again only when its last link has reopened', () => {
  const { fitness, setAlive, advance, coordinator } = nodeOf('a');
  for (const id of 'bc') setAlive(id, false);
  advance(3000);
  setAlive('b', true);
  advance(1000);
  expect([coordinator(), fitness.aside]).toEqual(['b', 'links']);
  setAlive('c', true);
  expect([coordinator(), fitness.aside]).toEqual(['a', undefined]);
});

test('fitness: a node that was cut off does not displace a coordinator that it has yet to reach', () => {
  const { report, advance, coordinator } = nodeOf('b');
  report('c', { ...cut('a'), isReconnecting: true });
  advance(3000);
  expect(coordinator()).toBe('a');
  report('c', cut('a'));
  advance(3000);
  expect(coordinator()).toBe('b');
});

test('fitness: coordination moves once when a bridged partition ends link by link (n=5)', () => {
  const { fitness, report, advance } = nodeOf('e', 'abcde');
  const after = (reports: Record<string, string>, ms: number) => {
    for (const [id, targets] of Object.entries(reports)) report(id, cut(targets));
    advance(ms);
    return fitness.coordinatorAmong([...'abcde']);
  };
  expect([
    after({ a: 'cd', b: 'cd', c: 'ab', d: 'ab' }, 3000),
    after({ b: '', c: 'a', d: 'a' }, 500),
    after({ a: '', c: '', d: '' }, 0),
  ]).toEqual(['e', 'e', 'a']);
});

test('fitness: a node steps aside while it alone cannot reach a peer', () => {
  const { fitness, report, setAlive, advance, coordinator } = nodeOf('a');
  setAlive('b', false);
  advance(3000);
  expect([coordinator(), fitness.aside]).toEqual(['c', 'links']);
  report('c', cut('b'));
  expect([coordinator(), fitness.aside]).toEqual(['a', undefined]);
});

test('fitness: a peer does not coordinate between its notice that it lacks a quorum and its next report', () => {
  const { fitness, peer, report, coordinator } = nodeOf('c');
  peer('a').connection.aside = 'no quorum';
  fitness.update();
  expect(coordinator()).toBe('b');
  report('a', {});
  expect(coordinator()).toBe('a');
});

test.each([
  ['a check falls between two commits', []],
  ['nothing arrives on it at first', [{ hasTraffic: false, waitedMs: 250, peakMs: 0 }]],
])('fitness: a collapsed link is bypassed at its second check with traffic if %s', (_, first) => {
  const { fitness, peer, advance, coordinator } = nodeOf('c');
  const ports = replicaPorts({ self: 'c', isAlive: () => true, fitness });
  const checks = [
    ...first,
    { hasTraffic: true, waitedMs: 0, peakMs: 500 },
    { hasTraffic: true, waitedMs: 230, peakMs: 0 },
  ];
  for (const { hasTraffic, waitedMs, peakMs } of checks) {
    expect(ports.isBypassed('a')).toBe(false);
    peer('a').hasTraffic = hasTraffic;
    Object.assign(peer('a').connection, { backlogMs: waitedMs, takePeakBacklogMs: () => peakMs });
    advance(HEARTBEAT_MS);
  }
  expect([ports.isBypassed('a'), coordinator()]).toEqual([true, 'b']);
});
