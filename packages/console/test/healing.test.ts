// The logic of the console's Healing page (verdict, problems and timeline), without a browser.
// tests/system/console-healing.test.ts drives the page.
import { expect, test } from 'vitest';
import { time } from '../src/format-numbers-and-times.ts';
import { type Incident, minorOf, outcomeOf, placed } from '../src/healing/history/incidents.ts';
import { conditionOf, linksOf, type NodeHealth, type Sample } from '../src/healing/network/links.ts';
import { ringOf } from '../src/healing/network/ring.ts';
import { describeCost, toneOf, worstOf } from '../src/healing/trees/comparison.ts';
import {
  type Evidence,
  isSuperseded,
  type ProofStatus,
  type Verification,
  verdictOf,
} from '../src/healing/verification/verdict.ts';
import { type Loss, lossIn, withLocalTimes } from '../src/losses.ts';
import { badgeOf, type Observation, problemsOf } from '../src/problems.ts';

const AT = '2026-01-05T12:00:00.000Z';
const row = {
  partitionId: 'orders',
  replicas: ['a', 'b', 'c'],
  verifiedAt: AT,
  scrubbedAt: AT,
  isCurrent: true,
};
const status: ProofStatus = {
  total: 1,
  stale: 0,
  neverVerified: 0,
  neverScrubbed: 0,
  oldestVerifiedAt: AT,
  oldestScrubbedAt: AT,
  partitions: [row],
};
const equal: Verification = {
  isEqual: true,
  total: 1,
  differing: 0,
  uncompared: 0,
  startedAt: AT,
  durationMs: 2500,
  nodes: [],
  partitions: [],
};
const replicas = [0, 800, 0].map((missing, i) => ({
  node: 'abc'.charAt(i),
  records: 1000 - missing,
  missing,
}));
const differing: Verification = {
  ...equal,
  isEqual: false,
  differing: 1,
  partitions: [{ partitionId: 'orders', isExact: true, replicas }],
};
const node = (id: string, rest: Partial<NodeHealth> = {}): NodeHealth => ({
  id,
  url: '',
  status: 'UP',
  ...rest,
});

test.each<[string, Partial<Evidence>]>([
  ['good: All replicas are equal. 1 partition verified as of', {}],
  ['good: All replicas are equal', { status: { ...status, stale: 1 }, verification: equal }],
  ['neutral: Comparing', { status: { ...status, stale: 1 } }],
  ['neutral: Comparing', { verification: 'pending' }],
  ['neutral: Nothing to compare', { status: { ...status, total: 0, partitions: [] } }],
  [
    'neutral: Each partition has one replica',
    { status: { ...status, partitions: [{ ...row, replicas: ['a'] }] } },
  ],
  ['warn: Not all replicas can be compared. c is unreachable', { down: ['c'], verification: equal }],
  ['a, b, c and 3 more are unreachable', { status: { ...status, unreachable: [...'abcdef'] } }],
  [
    'compared. c has a hung disk',
    { verification: { ...equal, isEqual: false, nodes: [{ node: 'c', problem: 'disk stalled' }] } },
  ],
  ['b lacks 800 records. Merkle repair waits', { verification: differing, isPaused: true }],
  ['b lacks at least 800 records', { verification: { ...differing, differing: 5000 } }],
])('verdict: %s', (expected, evidence) => {
  const { tone, title, detail } = verdictOf({
    status,
    verification: undefined,
    down: [],
    isPaused: false,
    ...evidence,
  });
  expect(`${tone}: ${title}. ${detail}`).toContain(expected);
});

test('verdict: only a later proof of every partition overrides a difference', () => {
  const later = { ...status, oldestVerifiedAt: '2026-01-05T12:00:03.000Z' };
  const proofs = [status, { ...status, oldestVerifiedAt: null }, { ...later, stale: 1 }, later];
  expect(proofs.map((proof) => isSuperseded(differing, proof))).toEqual([false, false, false, true]);
});

test('verdict: the others are said not to differ only if two of them hold a partition', () => {
  const detail = (...down: string[]) =>
    verdictOf({ status, verification: equal, down, isPaused: false }).detail;
  expect(detail('c')).toContain('No difference');
  expect(detail('b', 'c')).not.toContain('No difference');
});

test('problems: one missing record is a difference', () => {
  const replicas = [{ node: 'b', records: 999_999, missing: 1 }];
  const found = { ...differing, partitions: [{ partitionId: 'orders', isExact: true, replicas }] };
  expect(problemsOf({ status: 'UP', nodes: [] }, found)).toMatchObject([
    { what: 'b is catching up.', todo: expect.stringContaining('missing 1 record,') },
  ]);
});

test("times: a node's sentences are shown in the viewer's time zone", () => {
  expect(withLocalTimes(`between 2026-01-05 12:00:00 and 2026-01-05 12:00:01 UTC, at ${AT}`)).toBe(
    `between ${time(AT)} and ${time(Date.parse(AT) + 1000)}, at ${time(AT)}`,
  );
});

test('health: while repair is paused, nothing is promised, and a recovery names the node that it waits for', () => {
  const nodes = [
    node('a', { isRepairPaused: true }),
    node('b', { withoutVote: { partitions: 1, first: [], waitsFor: ['c'] } }),
    node('c', { status: 'DOWN' }),
  ];
  const said = JSON.stringify(problemsOf({ status: 'DOWN', nodes, isRepairPaused: true }, differing));
  expect(said).toMatch(/Repair is paused on a\..+800 records, and repair is paused.+waiting for c/);
  expect(said).not.toContain('automatically');
  expect(badgeOf({ status: 'UP', nodes: [], isRepairPaused: true }).text).toBe('Repair paused');
  expect(badgeOf(undefined).text).toBe('Unknown');
});

const observed = (kind: Observation['kind'], rest: Partial<Observation>): Observation => ({
  kind,
  node: 'c',
  startMs: 0,
  isOngoing: false,
  isPartial: false,
  ...rest,
});

test('problems: an outage says since when, and promises writes only if the other nodes take them', () => {
  type Health = Parameters<typeof problemsOf>[0];
  const said = (
    status: Health['status'],
    b: Partial<Health['nodes'][number]>,
    history: Observation[] = [],
  ) => {
    const nodes: Health['nodes'] = [
      { id: 'a', url: '', status: 'UP' },
      { id: 'b', url: '', status: 'UP', ...b },
      { id: 'c', url: '', status: 'DOWN' },
    ];
    return problemsOf({ status, nodes }, undefined, history).find(({ isOutage }) => isOutage)?.todo;
  };
  const earlier = observed('node-down', { startMs: 1000 });
  const seen = observed('node-down', { startMs: 60_000, isOngoing: true });
  const afterRestart = observed('node-down', { startMs: 90_000, isOngoing: true, isPartial: true });
  const history = [earlier, afterRestart, seen];
  expect(said('DEGRADED', {}, history)).toContain(`down since ${time(60_000)}. Writes still work`);
  expect(said('DOWN', { status: 'DOWN' }, [earlier, afterRestart])).toContain(
    `c has been down since ${time(90_000)} or earlier. Writes fail`,
  );
  expect(said('DEGRADED', {}, [earlier])).toMatch(/^Writes still work/);
  for (const fault of [{ disk: 'full' }, { isSilent: true }] as const)
    expect(said('DEGRADED', fault)).toMatch(/^Writes may fail, .* with b\./);
});

test('problems: repaired corruption names each disk once, and only those of members', () => {
  const nodes = ['a', 'b', 'c'].map((id) => ({ id, url: '', status: 'UP' as const }));
  const history = [
    observed('corruption-repaired', { startMs: 5000 }),
    observed('corruption-repaired', { startMs: 9000 }),
    observed('corruption-repaired', { node: 'removed' }),
    observed('merkle-repair', { node: 'b' }),
  ];
  expect(problemsOf({ status: 'UP', nodes }, undefined, history)).toEqual([
    { what: 'Check the disk of c.', todo: expect.stringContaining(time(9000)), isRepaired: true },
  ]);
});

test('diagram: a broken direction, traffic, a restarted counter, a stopped node and a hung disk', () => {
  type Counters = Sample['links'][number];
  const idle = {
    state: 'up',
    latencyMs: 1,
    pendingHints: 0,
    hintRecords: 0,
    hintBytes: 0,
    repairBytes: 0,
  } as const;
  const link = (from: string, to: string, rest: Partial<Counters> = {}): Counters => ({
    from,
    to,
    ...idle,
    ...rest,
  });
  const before = [link('a', 'b', { hintBytes: 9000 })];
  const links = [
    link('a', 'b', { repairBytes: 4096 }),
    link('b', 'a', { state: 'silent', repairBytes: 4096 }),
    link('a', 'c', { state: 'down', pendingHints: 4000 }),
    link('b', 'c', { state: 'down' }),
  ];
  const nodes = [node('a'), node('b'), node('c', { status: 'DOWN' })];
  expect(
    linksOf({ atMs: 3000, links }, { atMs: 1000, links: before }, nodes).map((one) =>
      Object.values(one).join(' '),
    ),
  ).toEqual([
    'b a broken  broken',
    'a b merkle 1 repair 2 KiB/s',
    'a c waiting  4,000 hints waiting',
    'b c offline  ',
  ]);
  expect(conditionOf(node('a', { flushes: 'stalled', steppedAside: 'disk' })).text).toBe('disk hung');
});

test.each([1, 2, 3, 4, 5, 6, 30, 100])('diagram: %i nodes fit and do not overlap', (count) => {
  const { places, radius, viewBox } = ringOf(count);
  for (const [i, { x, y }] of places.entries()) {
    expect(Math.abs(x) + radius).toBeLessThan(-Number.parseFloat(viewBox));
    for (const other of places.slice(0, i))
      expect(Math.hypot(x - other.x, y - other.y)).toBeGreaterThan(2 * radius);
  }
});

test('timeline: steps share one axis, even if they took no time', () => {
  const spans = [
    { startMs: 100, durationMs: 30 },
    { startMs: 130, durationMs: 10 },
  ];
  expect(placed(spans)).toMatchObject([
    { left: 0, width: 75 },
    { left: 75, width: 25 },
  ]);
  expect(placed([{ startMs: 5, durationMs: 0 }])).toMatchObject([{ left: 0, width: 0 }]);
});

test('trees: the pair that differs is chosen, and writes in flight are neither equal nor a difference', () => {
  expect(worstOf(differing.partitions)).toEqual({ partitionId: 'orders', pair: ['a', 'b'] });
  expect(
    toneOf({ from: 0, to: 249, digest1: 'aa', digest2: 'bb', records1: 2, records2: 1, differs: false }),
  ).toBe('moving');
  expect(describeCost({ bytesExchanged: 1024, partitionBytes: 2 ** 30 })).toContain(
    "1 KiB, 0.000095% of the partition's 1 GiB",
  );
  expect(describeCost({ bytesExchanged: 90, partitionBytes: 0 })).toContain(
    "90 B, against the partition's 0 B",
  );
});

test('timeline: brief restarts make way for repairs, long outages and open incidents', () => {
  const incident = (
    status: Incident['status'],
    kind: Incident['entries'][number]['kind'],
    durationMs = 3000,
  ) => ({ status, entries: [{ kind, node: 'a', startMs: 0, durationMs }] });
  const brief = [incident('equal', 'node-down'), incident('ended', 'repair-paused')];
  const repaired = incident('equal', 'corruption-repaired');
  const others = [
    { status: 'ended' as const, entries: [] },
    incident('ongoing', 'node-down'),
    incident('unverified', 'node-down'),
    incident('equal', 'node-down', 60_000),
    {
      status: 'equal' as const,
      entries: [...'abc'].map((node) => ({
        kind: 'node-down' as const,
        node,
        startMs: 100_000,
        durationMs: 900,
      })),
    },
    // Each is the restart of one node, but two were down at once.
    ...[...'ab'].map((node, i) => ({
      status: 'equal' as const,
      entries: [{ kind: 'node-down' as const, node, startMs: 200_000 + 2000 * i, durationMs: 3000 }],
    })),
  ];
  expect(minorOf([...brief, repaired, ...others])).toEqual(brief);
  expect(minorOf([...brief, repaired])).toEqual([]);
  expect(minorOf([...brief, ...brief, ...brief])).toEqual([]);
});

const loss: Loss = {
  id: 'l1',
  cause: 'corrupt records',
  status: 'lost',
  summary: '900 records of orders are lost.',
  advice: 'Restore a backup.',
  nodes: ['a', 'b'],
  records: 900,
  isExact: true,
  partitions: [{ partitionId: 'orders', records: 900, fromId: 1, toId: 900 }],
  hasMorePartitions: false,
  writtenFrom: AT,
  writtenTo: AT,
  foundAt: AT,
  closedAt: null,
  setAside: [],
};

test('losses: the records are counted once, however many nodes report them', () => {
  const nodes = [...'abc'].map((id) => node(id));
  const health = { status: 'DEGRADED' as const, nodes, losses: [{ ...loss, nodes: [...'abc'] }] };
  expect(JSON.stringify(problemsOf(health, undefined)).match(/900/g)).toHaveLength(1);
  expect(badgeOf(health)).toEqual({ kind: 'down', text: 'Data loss' });
  expect([...'ad'].map((id) => conditionOf(node(id), health.losses).tone)).toEqual(['bad', 'good']);
  expect(lossIn(health.losses, 'orders')).toContain('lost data');
});

test('losses: no proof overrides one, and only the incidents of other partitions look healed', () => {
  const later = { ...status, oldestVerifiedAt: '2026-01-05T12:00:03.000Z' };
  expect(isSuperseded({ ...differing, losses: [loss] }, later)).toBe(false);
  const outcomes = ['orders', 'intact'].map((name) =>
    outcomeOf({ status: 'equal', summary: '', nodes: ['a'], partitions: [name] }, [loss]),
  );
  expect(outcomes).toMatchObject([
    { tone: 'neutral', hasBar: false },
    { tone: 'good', hasBar: true },
  ]);
});

test('problems: a node whose release is too old gets the advice to upgrade, not to restart', () => {
  const nodes = [{ id: 'n1', url: '', status: 'DOWN' as const, refusal: 'n1 is old: upgrade it' }];
  expect(problemsOf({ status: 'DEGRADED', nodes }, undefined)).toEqual([
    { what: 'n1 is refused.', todo: 'Reason: n1 is old: upgrade it.', isOutage: true },
  ]);
});

test('problems: a limit is shown with its remedy, and is severe once it is reached', () => {
  const near = { limit: 'consumers', used: 4, max: 5, summary: 'the cluster is full', advice: 'run `this`' };
  expect(
    problemsOf({ status: 'DEGRADED', nodes: [], limits: [near, { ...near, used: 5 }] }, undefined),
  ).toEqual([false, true].map((isSevere) => ({ what: 'The cluster is full.', todo: 'Run this.', isSevere })));
});
