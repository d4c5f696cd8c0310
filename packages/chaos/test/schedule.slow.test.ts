// Fault schedules: deterministic for a seed, never too disruptive, and covering every kind.
import { describe, expect, test } from 'vitest';
import { canProgress, FAULT_KINDS, type Fault, type FaultKind, NODE_IDS, occupies } from '../src/fault.ts';
import { blockedMs, oneOfEach, randomSchedule } from '../src/schedule.ts';

const MINUTE_MS = 60_000;
const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

function fault(kind: FaultKind, nodes: Fault['nodes'], atMs = 0): Fault {
  return { kind, nodes, atMs, forMs: 1000 };
}

describe('schedule', () => {
  test('schedule: the same seed gives the same faults, and another seed different ones', () => {
    expect(randomSchedule(7, MINUTE_MS, FAULT_KINDS)).toEqual(randomSchedule(7, MINUTE_MS, FAULT_KINDS));
    expect(randomSchedule(7, MINUTE_MS, FAULT_KINDS)).not.toEqual(randomSchedule(8, MINUTE_MS, FAULT_KINDS));
  });

  test('schedule: a quorum is available half of the time, and all faults end in time (seeds=200)', () => {
    for (const seed of SEEDS) {
      const faults = randomSchedule(seed, MINUTE_MS, FAULT_KINDS);
      expect(faults.length, `seed ${seed}`).toBeGreaterThan(5);
      expect(blockedMs(faults), `seed ${seed}`).toBeLessThanOrEqual(MINUTE_MS / 2);
      for (const { atMs, forMs } of faults)
        expect(atMs + forMs, `seed ${seed}`).toBeLessThanOrEqual(MINUTE_MS);
    }
  });

  test('schedule: only one fault at a time affects a process or its directory (seeds=200)', () => {
    for (const seed of SEEDS) {
      const faults = randomSchedule(seed, MINUTE_MS, FAULT_KINDS);
      for (const node of NODE_IDS) {
        const ofNode = faults.filter((one) => occupies(one, node));
        for (const [i, one] of ofNode.entries()) {
          const next = ofNode[i + 1];
          if (next !== undefined) expect(next.atMs, `seed ${seed}`).toBeGreaterThan(one.atMs + one.forMs);
        }
      }
    }
  });

  test('schedule: the clock of one node only is wrong by days (seeds=200)', () => {
    const faults = SEEDS.flatMap((seed) => randomSchedule(seed, MINUTE_MS, ['clock']));
    const byDays = faults.filter(({ shiftMs = 0 }) => Math.abs(shiftMs) >= 24 * 60 * MINUTE_MS);
    expect(new Set(byDays.flatMap(({ nodes }) => nodes)).size).toBe(1);
  });

  test('schedule: over some seeds every kind occurs, and faults overlap (seeds=200)', () => {
    const all = SEEDS.map((seed) => randomSchedule(seed, MINUTE_MS, FAULT_KINDS));
    expect(new Set(all.flat().map(({ kind }) => kind))).toEqual(new Set(FAULT_KINDS));
    const overlapping = all.filter((faults) =>
      faults.some(({ atMs, forMs }, i) => (faults[i + 1]?.atMs ?? Number.POSITIVE_INFINITY) < atMs + forMs),
    );
    expect(overlapping.length).toBeGreaterThan(SEEDS.length / 2);
  });

  test('schedule: only chosen kinds occur, and none if the list is empty (seeds=200)', () => {
    for (const seed of SEEDS) {
      const kinds = new Set(randomSchedule(seed, MINUTE_MS, ['clock', 'kill']).map(({ kind }) => kind));
      expect([...kinds].sort(), `seed ${seed}`).toEqual(['clock', 'kill']);
    }
    expect(randomSchedule(7, MINUTE_MS, [])).toEqual([]);
  });

  test('schedule: the one-of-each schedule runs every kind of fault once, in sequence', () => {
    const faults = oneOfEach(8000, FAULT_KINDS);
    expect(faults.map(({ kind }) => kind)).toEqual(FAULT_KINDS);
    for (const [i, { atMs, forMs }] of faults.entries())
      expect(atMs + forMs).toBeLessThan(faults[i + 1]?.atMs ?? 8000);
  });
});

describe('faults', () => {
  test.each<[what: string, faults: Fault[], can: boolean]>([
    ['nothing', [], true],
    ['one killed', [fault('kill', ['node1'])], true],
    ['all killed', [fault('kill-all', NODE_IDS)], false],
    ['two stopped', [fault('stop', ['node1']), fault('stop', ['node2'])], false],
    ['one killed, the others split', [fault('kill', ['node1']), fault('split', ['node2', 'node3'])], false],
    [
      'one killed, a one-way link between the others',
      [fault('kill', ['node1']), fault('one-way', ['node2', 'node3'])],
      false,
    ],
    ['one killed and slow', [fault('kill', ['node1']), fault('slow', ['node2'])], true],
    ['one cut off twice', [fault('isolate', ['node1']), fault('refuse', ['node1'])], true],
    ['two cut off', [fault('isolate', ['node1']), fault('refuse', ['node2'])], false],
    [
      'one cannot write, the others split',
      [fault('disk', ['node1']), fault('split', ['node2', 'node3'])],
      false,
    ],
    ['a wrong clock and a duplicate node ID', [fault('clock', ['node1']), fault('twin', ['node2'])], true],
    ['one killed, one cannot dial', [fault('kill', ['node1']), fault('no-dial', ['node2'])], false],
    ['one killed, a hung disk', [fault('kill', ['node1']), fault('hung-disk', ['node2'])], false],
    ['one killed, one throttled', [fault('kill', ['node1']), fault('throttle', ['node2'])], true],
    ['two pairs split', [fault('split', ['node1', 'node2']), fault('split', ['node2', 'node3'])], true],
  ])('faults: determines whether two nodes are up and connected (%s)', (_, faults, can) => {
    expect(canProgress(faults)).toBe(can);
  });
});
