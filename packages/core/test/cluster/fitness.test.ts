// The pure rules for partial failures: when a disk or link is reported as faulty, which node is blamed, and which
// node then coordinates.
import { expect, test } from 'vitest';
import {
  asideReasonOf,
  blameForLinks,
  CutLinks,
  chooseCoordinator,
  FlapDamper,
  FlushTimes,
  type LinkCondition,
  LinkJudge,
  type NodeCondition,
} from '../../src/cluster/index.ts';

const REPLICAS = ['a', 'b', 'c'];
const links = (targets: string, how: Partial<LinkCondition>) => ({
  links: [...targets].map(
    (to): LinkCondition => ({ to, state: 'up', latencyMs: 0, isAvoided: false, ...how }),
  ),
});
const far = (targets: string, latencyMs = 80) => links(targets, { latencyMs });
const cut = (targets: string) => links(targets, { state: 'down', isAvoided: true });
const slow = (targets: string) => links(targets, { state: 'slow', isAvoided: true });
const lossy = (targets: string, how: Partial<LinkCondition> = {}) =>
  links(targets, { isLossy: true, ...how });
const silentOnce = (targets: string) => links(targets, { isAvoided: true, wasSilentOnce: true });
type Reports = Record<string, Partial<NodeCondition>>;
const completed = (reports: Reports) =>
  new Map(Object.entries(reports).map(([id, one]) => [id, { links: [], lagMs: 0, ...one }]));
const blameFor = (reports: Reports, previous = new Map()) => blameForLinks(completed(reports), previous);

/** The reports have lasted for two seconds by time 0. */
function cutLinksAfter(reports: Reports) {
  const cutLinks = new CutLinks();
  for (const nowMs of [-2000, 0]) cutLinks.update(completed(reports), nowMs);
  return cutLinks;
}

test.each<[string, Reports, number, boolean]>([
  ['another is still down', { a: cut('c') }, 1000, true],
  ['all have reopened', { a: {} }, 1000, false],
  ['the other stays down', { a: cut('c') }, 2000, false],
  ['its node is cut off', { a: { ...cut('bc'), isReconnecting: true } }, 1000, false],
  ['its node is gone', { b: cut('c') }, 1000, false],
])('cut links: whether a reopened one counts when %s', (_, reports, nowMs, counts) => {
  const cutLinks = cutLinksAfter({ a: cut('bc') });
  cutLinks.update(completed({ a: cut('c') }), 100);
  cutLinks.update(completed(reports), nowMs);
  expect([cutLinks.has('a', 'b'), cutLinks.areReopening]).toEqual([counts, counts]);
});

test('cut links: a node that has just been reached has time to reopen its own', () => {
  const cutLinks = new CutLinks();
  const countsAt = (nowMs: number) => {
    cutLinks.update(completed({ b: cut('a') }), nowMs);
    return cutLinks.has('b', 'a');
  };
  expect([0, 1500, 1501].map(countsAt)).toEqual([false, false, true]);
});

test('blame: a node that was cut off does not count the first link to reopen against its far end', () => {
  const reconnecting = { ...links('b', { isAvoided: true }), isReconnecting: true } as const;
  expect([...blameFor({ a: reconnecting })]).toEqual([['a', 'cause']]);
});

test('blame: stays with the cause while its links recover one by one', () => {
  const recovering = blameFor({ a: slow('b') }, blameFor({ a: slow('bc') }));
  expect([...recovering]).toEqual([['a', 'cause']]);
  expect(blameFor({}, recovering).size).toBe(0);
});

test.each<[string, Reports, string, string?]>([
  ['all are well', {}, 'a'],
  ['a disk hangs', { a: { disk: 'stalled' } }, 'b', 'disk'],
  ['all disks hang', { a: { disk: 'stalled' }, b: { disk: 'stalled' }, c: { disk: 'stalled' } }, 'a'],
  ['the first cannot dial out', { a: cut('bc') }, 'b', 'no quorum'],
  ['the last cannot dial out', { c: cut('ab') }, 'a'],
  ['the last is being cut off', { c: links('a', { state: 'silent', isAvoided: true }) }, 'a'],
  [
    'the first is reconnecting',
    { a: { ...links('c', { state: 'down' }), isReconnecting: true } },
    'b',
    'links',
  ],
  ['only the last sees both sides', { a: cut('b'), b: cut('a') }, 'c', 'links'],
  ['the first cannot reach a replica that the last reaches', { a: cut('b'), c: {} }, 'c', 'links'],
  ['no replica reaches the second', { a: cut('b'), c: cut('b') }, 'a'],
  ['the last has only just lost the second too', { a: cut('b'), c: links('b', { state: 'silent' }) }, 'a'],
  ['the first is behind a slow link', { a: slow('bc'), b: slow('a') }, 'b', 'links'],
  ['the last is behind a slow link', { a: slow('c') }, 'a'],
  ['the last blames the first for its slow links', { b: slow('c'), c: slow('a') }, 'a'],
  ['a node that is no replica has a slow link to the first', { d: slow('a') }, 'b', 'links'],
  ['the first loses packets', { b: lossy('a'), c: lossy('a') }, 'b', 'links'],
  ['only one link loses packets so far', { c: lossy('a') }, 'a'],
  ['all links lose packets', { a: lossy('bc'), b: lossy('ac'), c: lossy('ab') }, 'a'],
  [
    'the last loses packets, and avoids the first',
    { b: lossy('c'), c: lossy('a', { isAvoided: true }) },
    'a',
  ],
  ['the last loses packets, and cannot reconnect', { a: lossy('c'), b: lossy('c'), c: cut('a') }, 'a'],
  ['the last loses packets, and the second was silent once', { a: silentOnce('bc'), c: lossy('ab') }, 'a'],
  ['one node has found the first silent once', { c: silentOnce('a') }, 'a'],
  ['both others have found the first silent once', { b: silentOnce('a'), c: silentOnce('a') }, 'b', 'links'],
  ['the first is far', { a: far('bc'), b: far('a'), c: far('a') }, 'b', 'distance'],
  ['the second is far', { a: far('b'), b: far('ac'), c: far('b') }, 'a'],
  ['all are far apart', { a: far('bc', 90), b: far('ac', 60), c: far('ab', 60) }, 'a'],
])('coordinator: %s', (_, reports, coordinator, reason) => {
  const blame = blameFor(reports);
  const cutLinks = cutLinksAfter(reports);
  const cluster = {
    isCut: (from: string, to: string) => cutLinks.has(from, to),
    blameOf: (id: string) => blame.get(id),
    isAlive: () => true,
    isSuspected: () => false,
    conditionOf: (id: string) => ({ links: [], lagMs: 0, ...reports[id] }),
  };
  expect(chooseCoordinator(REPLICAS, cluster)).toBe(coordinator);
  expect(asideReasonOf('a', REPLICAS, cluster)).toBe(reason);
});

test('coordinator: the replica that reaches both sides is chosen as soon as one side has lost its quorum', () => {
  const silent = (to: string) => [{ to, state: 'silent' as const, latencyMs: 0, isAvoided: true }];
  const links = { a: silent('b'), b: silent('a'), c: [] };
  const coordinatorIfLostBy = (lost?: string) =>
    chooseCoordinator(REPLICAS, {
      isAlive: () => true,
      isSuspected: () => false,
      conditionOf: (id) => ({ links: links[id as 'a'], lagMs: 0 }),
      blameOf: () => undefined,
      isCut: () => false,
      hasLostQuorum: (id) => id === lost,
    });
  expect([undefined, 'a', 'b'].map(coordinatorIfLostBy)).toEqual(['a', 'c', 'c']);
});

test('coordinator: a node that returns from a partition does not displace a replica that it has yet to reach', () => {
  const down = (to: string) => [{ to, state: 'down' as const, latencyMs: 0, isAvoided: false }];
  const cluster = {
    isAlive: () => true,
    isSuspected: () => false,
    conditionOf: (id: string) =>
      id === 'a' ? { links: down('b'), lagMs: 0, isReconnecting: true as const } : { links: [], lagMs: 0 },
    blameOf: () => undefined,
    isCut: () => false,
    hasLostQuorum: (id: string) => id === 'a',
  };
  expect(chooseCoordinator(REPLICAS, cluster)).toBe('b');
});

test('coordinator: a suspected replica is chosen only if there is no other', () => {
  const cluster = {
    isAlive: () => true,
    isSuspected: (id: string) => id === 'a',
    conditionOf: () => undefined,
    blameOf: () => undefined,
    isCut: () => false,
  };
  expect([chooseCoordinator(REPLICAS, cluster), chooseCoordinator(['a'], cluster)]).toEqual(['b', 'a']);
});

test('flap damper: doubles up to 30 s while the fault keeps returning, and starts over after a quiet time', () => {
  const damper = new FlapDamper(2000);
  let nowMs = 0;
  const heldSeconds = () => {
    const fromMs = nowMs;
    for (damper.observe(true, nowMs); damper.observe(false, nowMs);) nowMs += 1000;
    return (nowMs - fromMs) / 1000;
  };
  expect(Array.from({ length: 6 }, heldSeconds)).toEqual([2, 4, 8, 16, 30, 30]);
  nowMs += 30_000;
  expect(heldSeconds()).toBe(2);
});

test('blame: the far end of one link is reported from its second silence', () => {
  const judge = new LinkJudge('b');
  const afterSilence = (nowMs: number) => {
    judge.judge({ isAlive: true, isSuspected: true, stableMs: 0 }, nowMs);
    const link = judge.judge({ isAlive: true, isSuspected: false, stableMs: 0 }, nowMs + 100);
    return blameFor({ a: { links: [link] } }).get('b');
  };
  expect([0, 5000].map(afterSilence)).toEqual([undefined, 'reported']);
});

test('link: one that reopens after an outage is avoided only if it was silent before, too', () => {
  const judge = new LinkJudge('b');
  const afterOutage = (nowMs: number) => {
    judge.judge({ isAlive: true, isSuspected: true, stableMs: 0 }, nowMs);
    judge.judge({ isAlive: false, isSuspected: false, stableMs: 0 }, nowMs + 100);
    return judge.judge({ isAlive: true, isSuspected: false, stableMs: 0 }, nowMs + 1900).isAvoided;
  };
  expect([0, 5000].map(afterOutage)).toEqual([false, true]);
});

test.each([
  ['one long wait', [[900, 900]], 'up'],
  [
    'a pause that spans a check',
    [
      [240, 0],
      [0, 400],
      [0, 0],
      [100, 100],
    ],
    'up',
  ],
  [
    'repeated pauses',
    [
      [0, 900],
      [0, 900],
      [0, 900],
      [100, 100],
    ],
    'up',
  ],
  [
    'a wait that ends just before a check, and another',
    [
      [0, 500],
      [230, 230],
    ],
    'slow',
  ],
])('backlog: the state of a link after %s', (_, checks, state) => {
  const judge = new LinkJudge('b');
  for (const [waitedMs = 0, peakMs = 0] of checks) judge.backlog({ waitedMs, peakMs }, 0, 0);
  expect(judge.judge({ isAlive: true, isSuspected: false, stableMs: 0 }, 0).state).toBe(state);
});

test('latency: follows a lasting change, but neither jitter nor busy event loops', () => {
  const judge = new LinkJudge('b');
  let nowMs = 0;
  const after = (roundTrips: number[], lagMs = 0) => {
    for (let i = 0; i < 20; i++, nowMs += 250)
      judge.roundTrip(roundTrips[i % roundTrips.length] ?? 0, lagMs, nowMs);
    return judge.judge({ isAlive: true, isSuspected: false, stableMs: 0 }, nowMs).latencyMs;
  };
  expect([after([60], 30), after([1, 300, 90]), after([80]), after([70, 95]), after([1])]).toEqual([
    0, 0, 80, 80, 0,
  ]);
});

test('flush times: a disk has recovered once three of its recent writes were fast', () => {
  const times = new FlushTimes();
  for (let i = 0; i < 3; i++) times.record(100, 0);
  const afterFastWrite = () => {
    times.record(1, 100);
    return times.hasRecovered([1, 1], 0);
  };
  expect([afterFastWrite(), afterFastWrite(), afterFastWrite()]).toEqual([false, false, true]);
});

test('flush times: a disk is slow only if all its recent writes are, compared with the other disks', () => {
  const times = new FlushTimes();
  for (const [i, tookMs] of [1, 100, 100, 100].entries()) times.record(tookMs, 100 * i);
  expect(times.isSlow([1, 1], 0)).toBe(false);
  times.record(100, 1600);
  expect(times.isSlow([1, 1], 0)).toBe(true);
  expect([times.isSlow([1, 50], 0), times.isSlow([1, 1], 30), times.isSlow([], 0)]).toEqual([
    false,
    false,
    false,
  ]);
});

test('blame: a node that catches up over one slow link does not count it against its source', () => {
  expect([...blameFor({ c: { ...slow('a'), isStarting: true } })]).toEqual([['c', 'cause']]);
  expect([...blameFor({ c: slow('a') })]).toEqual([['a', 'reported']]);
});
