// The pure logic of the healing history: how the entries of several nodes are merged into incidents, evicted and
// corrected for clock errors.
import { expect, test } from 'vitest';
import {
  ENTRY_PARTITIONS_MAX,
  HISTORY_ENTRIES_MAX,
  HistoryLog,
  incidentsOf,
  incidentWithin,
  mergeEntries,
  NOTHING_SHARED,
  type Observation,
  UNACKNOWLEDGED,
  withDepartures,
  withOpenOutages,
  withSharedDowntimes,
} from '../../src/repair/index.ts';

const counts = (records: number, partitionId = 'logs') => [{ partitionId, records, bytes: 100 * records }];
const threeLogs = () => ({
  n1: new HistoryLog('n1', 'a'),
  n2: new HistoryLog('n2', 'b'),
  n3: new HistoryLog('n3', 'c'),
});
const incidents = (logs: Record<string, HistoryLog>, nowMs = 0) =>
  incidentsOf(mergeEntries(new Map(Object.entries(logs).map(([node, log]) => [node, log.entries(nowMs)]))));
const summaries = (logs: Record<string, HistoryLog>, nowMs = 0) =>
  incidents(logs, nowMs).map(({ summary }) => summary);

function during(log: HistoryLog, seen: Observation, [fromMs, toMs]: [number, number]): void {
  log.holds(seen, fromMs);
  log.ends(seen, toMs);
}

const DOWN = { kind: 'node-down', node: 'n3' } as const;
const EQUAL = { kind: 'replicas-equal', node: 'n3' } as const;
const OUTAGE =
  'n3 was down for 42 s and missed 4,000 records. Hints for 800 records were dropped. Hints delivered 3,200, and Merkle repair 800, in 1.9 s.';

function outage() {
  const logs = threeLogs();
  during(logs.n1, DOWN, [0, 42_000]);
  during(logs.n2, DOWN, [100, 42_100]);
  for (let i = 0; i < 4000; i++) logs.n1.event({ kind: 'hints-stored', node: 'n3', counts: counts(1) }, i);
  logs.n1.event({ kind: 'hints-dropped', node: 'n3', reason: 'dropped', counts: counts(800) }, 5000);
  logs.n3.event({ kind: 'hints-replayed', node: 'n3', counts: counts(3200) }, 42_100);
  logs.n3.event({ kind: 'difference-found', node: 'n1', counts: counts(0) }, 43_000);
  logs.n3.event({ kind: 'merkle-repair', node: 'n3', counts: counts(800) }, 44_000);
  return logs;
}

function proveAll(logs: Record<string, HistoryLog>, nowMs: number): void {
  for (const log of Object.values(logs))
    for (const [node] of log.unverified()) log.event({ ...EQUAL, node }, nowMs);
}

test('history: two observers and their copies make one incident, which is equal only once all have compared', () => {
  const logs = outage();
  logs.n2.adopt([...logs.n1.entries(0), ...logs.n3.entries(0)]);
  logs.n1.event(EQUAL, 45_000);
  expect(incidents(logs)).toMatchObject([
    { summary: OUTAGE, status: 'unverified', records: 4000, bytes: 400_000, nodes: ['n3'] },
  ]);
  expect(summaries({ n2: logs.n2 })).toEqual([OUTAGE]);
  proveAll(logs, 46_000);
  expect(incidents(logs)).toMatchObject([{ status: 'equal', equalMs: 46_000 }]);
  logs.n1.holds(DOWN, 47_000);
  logs.n1.event({ kind: 'hints-stored', node: 'n3', counts: counts(1) }, 48_000);
  expect(summaries({ n1: logs.n1, n2: logs.n2 }, 50_000)[0]).toBe(
    'n3 has been down for 3.0 s and has missed 1 record.',
  );
  expect(logs.n1.unverified()).toEqual([]);
});

test('history: an outage whose observer stopped at once is left out, or has no duration', () => {
  const before = new HistoryLog('n1', 'a');
  before.holds(DOWN, 0);
  const restartedAt = (ms: number) => summaries({ n1: new HistoryLog('n1', 'b', before.entries(ms)) });
  expect(restartedAt(9)).toEqual([]);
  expect(restartedAt(42_000)).toEqual(['n3 was down for at least 42 s.']);
  before.event({ kind: 'hints-stored', node: 'n3', counts: counts(1) }, 5);
  expect(restartedAt(9)).toEqual(['n3 was down for an unknown time and missed 1 record.']);
});

test('history: having nothing to compare is no proof', () => {
  const { n1 } = threeLogs();
  during(n1, DOWN, [0, 500]);
  n1.event({ ...EQUAL, reason: NOTHING_SHARED }, 600);
  expect(incidents({ n1 })).toMatchObject([
    { status: 'ended', summary: 'n3 was down for 500 ms.', equalMs: null },
  ]);
});

test('history: a repair just before an outage is not counted as missed in it', () => {
  const logs = threeLogs();
  logs.n3.event({ kind: 'read-repair', node: 'n3', counts: counts(5) }, 0);
  during(logs.n1, DOWN, [1000, 3000]);
  expect(summaries(logs)).toEqual([
    'n3 was down for 2.0 s.',
    'n3 missed 5 records. Read repair delivered 5 in 1 ms.',
  ]);
});

test('history: an isolated node does not blame the others', () => {
  const logs = threeLogs();
  for (const node of ['n1', 'n2'] as const) {
    during(logs[node], { ...DOWN, reason: 'unreachable' }, [0, 20_000]);
    during(logs.n3, { ...DOWN, node, reason: 'unreachable' }, [0, 20_000]);
  }
  expect(summaries(logs)).toEqual(['n3 was unreachable from n1 and n2 for 20 s.']);
});

test('history: two nodes that wake from a freeze do not outvote the one that saw it', () => {
  const logs = threeLogs();
  for (const node of ['n2', 'n3'] as const) {
    during(logs.n1, { ...DOWN, node, reason: 'unreachable' }, [0, 28_000]);
    during(logs[node], { ...DOWN, node: 'n1', reason: 'unreachable' }, [27_000, 29_500]);
  }
  expect(summaries(logs)).toEqual(['n3', 'n2'].map((id) => `${id} was unreachable from n1 for 28 s.`));
});

test('history: a restart cuts ongoing states short, and a shutdown of all nodes is no incident', () => {
  const { n1 } = threeLogs();
  n1.holds(DOWN, 0);
  expect(summaries({ n1: new HistoryLog('n1', 'd', n1.entries(200)) })).toEqual([]);
  const restarted = new HistoryLog('n1', 'd', n1.entries(600_000));
  expect(summaries({ n1: restarted })).toEqual(['n3 was down for at least 10 min.']);
  expect(restarted.unverified()).toEqual([['n3', 600_000]]);
});

test('history: an outage outlasts the restart of its observer, unless the node was seen since', () => {
  const { n1, n3 } = threeLogs();
  n1.holds(DOWN, 1000);
  const restarted = new HistoryLog('n1', 'd', n1.entries(20_000));
  const told = (...down: string[]) =>
    incidentsOf(withOpenOutages(restarted.entries(90_000), down, 90_000)).map(({ summary }) => summary);
  expect(told()).toEqual(['n3 was down for at least 19 s.']);
  expect(told('n3')).toEqual(['n3 has been down for at least 89 s.']);
  restarted.holds({ ...DOWN, startMs: 60_000, isPartial: true }, 90_000);
  expect(told('n3')).toEqual(['n3 has been down for at least 89 s.']);
  n3.downtime('stopped', 1000, 30_000);
  restarted.adopt(n3.entries(30_000));
  expect(told('n3')).toEqual(['n3 has been down for at least 30 s.', 'n3 was down for 29 s.']);
});

test('history: an incident of corruption does not count its records in two ways', () => {
  const { n1 } = threeLogs();
  const found = { kind: 'corruption-found', node: 'n1' } as const;
  const replace = (records: number, atMs: number) =>
    n1.event({ kind: 'corruption-repaired', node: 'n1', counts: counts(records) }, atMs);
  n1.holds({ ...found, counts: counts(920) }, 0);
  replace(512, 100);
  n1.holds({ ...found, counts: counts(408) }, 200);
  expect(summaries({ n1 })[0]).toMatch(/replaced 512 records .+ It still has 408 other corrupt records\.$/);
  replace(408, 300);
  n1.ends(found, 400);
  expect(incidents({ n1 })[0]?.entries.map(({ summary }) => summary)).toEqual([
    'n1 found corrupt records of logs.',
    'n1 found corruption on its disk, and replaced 920 records of logs with intact copies.',
  ]);
});

test.each<[Observation, string]>([
  [
    { kind: 'stepped-aside', node: 'n1', reason: 'disk' },
    'n1 stepped aside as coordinator for 3 h 0 min because of a slow or hung disk.',
  ],
  [{ kind: 'repair-paused', node: 'n1' }, 'Repair was paused on n1 for 3 h 0 min, and then resumed.'],
  [
    { kind: 'corruption-found', node: 'n1', reason: 'lost', counts: counts(2) },
    'n1 had 2 corrupt records of logs, with no intact copy of some or all on any replica.',
  ],
])('history: a state has its sentence (%j)', (seen, sentence) => {
  const { n1 } = threeLogs();
  during(n1, seen, [0, 10_800_000]);
  expect(summaries({ n1 })).toEqual([sentence]);
});

test.each(['disk', 'links'])(
  'history: an outage does not hide the trouble that follows it (%s)',
  (reason) => {
    const logs = outage();
    logs.n3.holds({ kind: 'stepped-aside', node: 'n3', reason }, 43_000);
    expect(incidents(logs, 63_000)).toMatchObject([
      { status: 'ongoing', summary: expect.stringContaining('n3 has stepped aside as coordinator for 20 s') },
    ]);
  },
);

test.each([true, false])(
  'history: a night of noise is bounded, and evicts neither the real incident nor the newest (proofs=%s)',
  (hasProofs) => {
    const logs = outage();
    proveAll(logs, 46_000);
    const [real] = incidents(logs);
    for (let atMs = 100_000; atMs <= 50_000_000; atMs += 50_000) {
      during(logs.n1, DOWN, [atMs, atMs + 1000]);
      logs.n3.event(
        { kind: atMs % 100_000 ? 'read-repair' : 'merkle-repair', node: 'n3', counts: counts(5) },
        atMs + 1000,
      );
      if (hasProofs) proveAll(logs, atMs + 2000);
      for (const log of Object.values(logs)) log.evict(atMs);
    }
    for (const log of Object.values(logs))
      expect(log.entries(0).length).toBeLessThanOrEqual(HISTORY_ENTRIES_MAX);
    expect(incidents(logs).at(-1)).toEqual(real);
    expect(incidents(logs)[0]?.startMs).toBe(50_000_000);
  },
);

test('history: a burst counts all partitions and names a few, and a filter leaves no trace of the others', () => {
  const { n3 } = threeLogs();
  for (let i = 0; i < 5000; i++) n3.event({ kind: 'read-repair', node: 'n3', counts: counts(1, `p${i}`) }, i);
  const all = incidents({ n3 });
  expect(all).toMatchObject([
    { records: 5000, hasMorePartitions: true, entries: [{ partitions: { length: ENTRY_PARTITIONS_MAX } }] },
  ]);
  const own = all.map((incident) => incidentWithin(incident, (name) => (name === 'p1' ? 'own' : undefined)));
  expect(own).toMatchObject([{ records: 1, partitions: ['own'] }]);
  expect(JSON.stringify(own)).not.toMatch(/p\d|5,?000/);
  expect(all.map((incident) => incidentWithin(incident, () => undefined))).toEqual([undefined]);
});

test('history: deliveries that a crash has erased do not lower the number of missed records', () => {
  const logs = outage();
  logs.n3 = new HistoryLog(
    'n3',
    'd',
    logs.n3.entries(0).filter(({ kind }) => kind !== 'hints-replayed'),
  );
  proveAll(logs, 46_000);
  expect(summaries(logs)).toEqual([
    'n3 was down for 42 s and missed up to 4,000 records. Hints for 800 records were dropped. Merkle repair delivered 800 in 1 ms. 3,200 records had been overwritten or trimmed, or arrived without being counted. The replicas were then verified equal.',
  ]);
});

test('history: an incident does not wait for an observer that has left, and claims no proof', () => {
  const logs = outage();
  const among = (...members: string[]) =>
    incidentsOf(
      withDepartures(
        Object.values(logs).flatMap((log) => log.entries(0)),
        members,
      ),
    );
  expect(among('n1', 'n3')).toMatchObject([{ status: 'unverified' }]);
  proveAll({ n1: logs.n1, n3: logs.n3 }, 46_000);
  expect(among('n1', 'n2', 'n3')).toMatchObject([{ status: 'unverified' }]);
  expect(among('n1', 'n3')).toMatchObject([{ status: 'ended', equalMs: null, summary: OUTAGE }]);
  proveAll(logs, 47_000);
  expect(among('n1', 'n3')).toMatchObject([{ status: 'equal' }]);
});

test('history: a comparison from before the clock was set back proves nothing about a later outage', () => {
  const { n1 } = threeLogs();
  during(n1, DOWN, [500_000, 501_000]);
  proveAll({ n1 }, 502_000);
  during(n1, DOWN, [0, 1000]);
  expect(incidents({ n1 })).toMatchObject([{ status: 'equal' }, { status: 'unverified' }]);
  expect(n1.unverified()).toEqual([['n3', 1000]]);
  proveAll({ n1 }, 2000);
  expect(incidents({ n1 })).toMatchObject([{ equalMs: 502_000 }, { equalMs: 2000 }]);
});

test.each([
  [5000, 0],
  [5000, 0, 0],
  [5000, 300],
  [0, 300, 0],
  [70, 0, 5000, 0],
])('history: records and expired hints stay with the outage that missed them (%i, %i)', (...missed) => {
  for (const kind of ['hints-replayed', 'read-repair', 'merkle-repair'] as const)
    for (const partitions of [1, 2, 2 * ENTRY_PARTITIONS_MAX]) {
      const logs = threeLogs();
      const about = (records: number) => ({
        node: 'n3',
        counts: Array.from({ length: partitions }, (_, i) => counts(records, `p${i}`)).flat(),
      });
      for (const [i, records] of missed.entries()) {
        logs.n1.holds(DOWN, i * 30_000);
        if (records > 0) logs.n1.event({ kind: 'hints-stored', ...about(records) }, i * 30_000 + 1);
        logs.n1.ends(DOWN, i * 30_000 + 5000);
      }
      const all = about(missed.reduce((sum, records) => sum + records));
      const lastMs = missed.length * 30_000 - 24_000;
      if (kind !== 'hints-replayed')
        logs.n1.event({ kind: 'hints-dropped', reason: 'expired', ...all }, lastMs);
      logs.n3.event({ kind, ...all }, lastMs + 1);
      proveAll(logs, lastMs + 2);
      const found = incidents(logs).reverse();
      expect(found).toMatchObject(
        missed.map((records) => ({
          status: 'equal',
          records: records * partitions,
          bytes: 100 * records * partitions,
        })),
      );
      for (const { summary } of found) expect(summary).not.toContain('up to');
    }
});

test('history: an outage that was verified takes no later records, although some of its own never came', () => {
  const logs = threeLogs();
  during(logs.n1, DOWN, [0, 1000]);
  logs.n1.event({ kind: 'hints-stored', node: 'n3', counts: counts(9) }, 500);
  proveAll(logs, 2000);
  during(logs.n1, DOWN, [30_000, 31_000]);
  logs.n3.event({ kind: 'merkle-repair', node: 'n3', counts: counts(5) }, 32_000);
  expect(incidents(logs)).toMatchObject([{ records: 5 }, { records: 0 }]);
});

test('history: all nodes were down only while each was, and only if each says so', () => {
  const logs = threeLogs();
  const told = () =>
    incidentsOf(
      withSharedDowntimes(
        Object.values(logs).flatMap((log) => log.entries(0)),
        Object.keys(logs),
      ),
    ).map(({ summary }) => summary);
  logs.n1.downtime('stopped', 59_000, 80_000);
  logs.n2.downtime('stopped', 60_000, 81_000);
  expect(told()).toEqual(['n1 and n2 were down for 20 s.']);
  logs.n3.downtime('stopped', 0, 90_000);
  expect(told()).toEqual(['All nodes were down for 20 s.', 'n3 was down for 90 s.']);
});

test('history: the times of an observer that does not correct its clock are corrected when they are read', () => {
  const { n1, n2 } = threeLogs();
  during(n1, DOWN, [0, 5000]);
  during(n2, DOWN, [900_000, 905_000]);
  n1.adopt(n2.entries(0));
  const merged = mergeEntries(new Map([['n1', n1.entries(0)]]), (node) => (node === 'n2' ? 900_000 : 0));
  expect(incidentsOf(merged)).toMatchObject([{ startMs: 0, durationMs: 5000 }]);
});

test.each([
  [4000, /missed 4,000 records\. .+ 100 other records got a hint, but needed no repair\./],
  [4060, /missed 4,060 records\. .+ 40 other records got a hint/],
])('history: a write that got a hint and arrived anyway is not missed (%i)', (missed, summary) => {
  const logs = outage();
  logs.n1.event({ kind: 'hints-stored', node: 'n3', reason: UNACKNOWLEDGED, counts: counts(100) }, 42_500);
  logs.n3.event({ kind: 'hints-replayed', node: 'n3', counts: counts(missed - 4000) }, 43_000);
  proveAll(logs, 46_000);
  expect(summaries(logs)).toEqual([expect.stringMatching(summary)]);
});

test('history: corruption explains a difference in its own partition only', () => {
  const logs = threeLogs();
  logs.n2.event({ kind: 'corruption-repaired', node: 'n2', counts: counts(9) }, 0);
  for (const node of ['n1', 'n3']) logs.n2.event({ kind: 'difference-found', node, counts: counts(0) }, 500);
  expect(incidents(logs)).toMatchObject([{ kind: 'corruption', nodes: ['n2'], entries: { length: 3 } }]);
  logs.n1.event({ kind: 'difference-found', node: 'n2', counts: counts(0, 'other') }, 600);
  expect(incidents(logs)).toMatchObject([{ kind: 'divergence' }, { kind: 'corruption' }]);
});

test('history: a difference belongs to the outage in which records were missed', () => {
  const logs = threeLogs();
  during(logs.n2, { ...DOWN, node: 'n1' }, [0, 5000]);
  during(logs.n2, DOWN, [1000, 5000]);
  logs.n3.event({ kind: 'difference-found', node: 'n1', counts: counts(0) }, 6000);
  logs.n3.event({ kind: 'merkle-repair', node: 'n3', counts: counts(8) }, 6500);
  expect(summaries(logs)).toEqual([expect.stringContaining('missed 8 records'), 'n1 was down for 5.0 s.']);
});

/** Each node crashes and starts at these seconds. Its last saved sign of life is from second 0. */
function crashes(times: Record<'n1' | 'n2' | 'n3', [number, number]>) {
  const logs = threeLogs();
  for (const observer of ['n1', 'n2', 'n3'] as const) {
    const [crashed, started] = times[observer];
    const before = new HistoryLog(observer, `old-${observer}`);
    for (const [node, [at]] of Object.entries(times))
      if (at < crashed) before.holds({ ...DOWN, node }, at * 1000);
    logs[observer].adopt(before.entries(0));
    logs[observer].downtime('crashed', 0, started * 1000);
  }
  const all = () => Object.values(logs).flatMap((log) => log.entries(0));
  const told = () =>
    incidentsOf(withSharedDowntimes(all(), Object.keys(logs)))
      .map(({ summary }) => summary)
      .sort();
  return { logs, told };
}

test('history: nodes that crash a few seconds apart keep their own outages', () => {
  expect(crashes({ n1: [1, 20], n2: [1, 21], n3: [1, 28] }).told()).toEqual([
    'All nodes were down for up to 20 s.',
  ]);
  expect(crashes({ n1: [0, 20], n2: [3, 23], n3: [4, 26] }).told()).toEqual([
    'All nodes were down for up to 17 s.',
    'n1 was down for up to 20 s.',
    'n2 was down for up to 23 s.',
    'n3 was down for up to 23 s.',
  ]);
});

test('history: a node that saw another crash is not said to have gone down before it', () => {
  const { logs } = crashes({ n1: [5, 26], n2: [4, 23], n3: [1, 20] });
  const all = Object.values(logs).flatMap((log) => log.entries(0));
  const own = incidentsOf(withSharedDowntimes(all, Object.keys(logs))).filter(
    ({ nodes }) => nodes.length === 1,
  );
  expect(own.map(({ nodes, startMs }) => `${nodes} ${startMs}`)).toEqual(['n1 4000', 'n2 1000', 'n3 0']);
});

test('history: a node that missed writes before all crashed was down once, for its whole downtime', () => {
  const { logs, told } = crashes({ n1: [2, 21], n2: [2, 20], n3: [1, 20] });
  logs.n1.event({ kind: 'hints-stored', node: 'n3', counts: counts(5) }, 1500);
  during(logs.n1, { ...DOWN, isPartial: true }, [21_000, 21_200]);
  expect(told()).toEqual([
    'All nodes were down for up to 19 s.',
    'n3 was down for up to 20 s and missed 5 records.',
  ]);
});
