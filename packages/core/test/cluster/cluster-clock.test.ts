// Cluster time (the latest time that a majority of nodes trusts) and record timestamps, under clocks that jump, stop
// and disagree.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CLOCKS_APART_MS, ClusterClock } from '../../src/cluster/clock/cluster-clock.ts';
import { TRUSTED_PACE } from '../../src/cluster/clock/trusted-time.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const START = 1_000 * DAY;
const BEAT_MS = 250;

/** Nodes that hear each other with every beat, in true time; each clock is off by `aheadMs`. */
class Clocks {
  readonly aheadMs: number[];
  readonly clocks: ClusterClock[];
  readonly isDown: boolean[];
  #now = 0;
  /** How much of the time that has passed stood still on all nodes. */
  #suspendedMs = 0;

  constructor(aheadMs: readonly number[], trustedMs?: number) {
    this.aheadMs = [...aheadMs];
    this.isDown = aheadMs.map(() => false);
    const nodes = aheadMs.map((_, i) => `n${i + 1}`);
    this.clocks = nodes.map((self, i) => new ClusterClock({ self, nodes, trustedMs }, this.reading(i)));
    this.beat();
  }

  get trueMs(): number {
    return START + this.#now;
  }

  reading(i: number): { wallMs: number; elapsedMs: number } {
    return { wallMs: this.trueMs + (this.aheadMs[i] ?? 0), elapsedMs: this.#now - this.#suspendedMs };
  }

  /** Two full heartbeat exchanges: a report after a jump only counts from the next beat. */
  beat(): void {
    for (let round = 0; round < 2; round++) {
      for (const [i, clock] of this.clocks.entries()) if (!this.isDown[i]) clock.beat(this.reading(i));
      this.tell();
    }
    for (const [i, clock] of this.clocks.entries()) if (!this.isDown[i]) clock.beat(this.reading(i));
  }

  /** A restarted node knows only its last trusted time. */
  startAgain(i: number): void {
    const trustedMs = this.clocks[i]?.ownTrustedMs(this.reading(i));
    const nodes = this.clocks.map((_, j) => `n${j + 1}`);
    this.clocks[i] = new ClusterClock({ self: `n${i + 1}`, nodes, trustedMs }, this.reading(i));
  }

  /** The reports exchanged between two beats. */
  tell(): void {
    for (const [i, from] of this.clocks.entries()) {
      if (this.isDown[i]) continue;
      const reading = this.reading(i);
      const note = { timeMs: reading.wallMs, trustedMs: from.ownTrustedMs(reading) };
      for (const [j, to] of this.clocks.entries())
        if (j !== i && !this.isDown[j]) to.observe(`n${i + 1}`, note, this.reading(j).elapsedMs);
    }
  }

  pass(ms: number): void {
    for (let left = ms; left > 0; left -= BEAT_MS) {
      this.#now += Math.min(left, BEAT_MS);
      this.beat();
    }
  }

  suspend(ms: number): void {
    this.#now += ms;
    this.#suspendedMs += ms;
  }

  /** The error of each node's trusted time. */
  sure(): (number | undefined)[] {
    return this.clocks.map((clock, i) => {
      const trustedMs = clock.trustedMs(this.reading(i));
      return trustedMs === undefined ? undefined : trustedMs - this.trueMs;
    });
  }

  stamps(): number[] {
    return this.clocks.map((clock, i) => clock.stampMs(this.reading(i)) - this.trueMs);
  }

  apart(i = 0): unknown {
    const { aheadMs, isDecided } = this.clocks[i]?.apart ?? {};
    return aheadMs && [isDecided, Object.fromEntries(aheadMs)];
  }
}

describe('cluster clock', () => {
  test.each([
    ['ahead', 2 * DAY],
    ['behind', -2 * DAY],
  ])('cluster clock: one of three clocks that is two days %s is detected and ignored', (_, jumpMs) => {
    const clocks = new Clocks([0, 0, 0]);
    clocks.pass(1000);
    clocks.aheadMs[0] = jumpMs;
    clocks.pass(12_000);
    for (const i of [0, 1, 2]) expect(clocks.apart(i)).toEqual([true, { n1: jumpMs }]);
    expect(clocks.stamps()).toEqual([0, 0, 0]);
    expect(clocks.sure()).toEqual([0, 0, 0]);
    clocks.aheadMs[0] = 0;
    clocks.pass(1000);
    expect(clocks.apart()).toEqual([true, {}]);
    expect(clocks.stamps()).toEqual([0, 0, 0]);
  });

  test('cluster clock: when two clocks disagree, the earlier one is used and both are reported', () => {
    const clocks = new Clocks([0, 0]);
    clocks.aheadMs[1] = DAY;
    clocks.pass(1000);
    expect(clocks.sure()).toEqual([0, 0]);
    expect(clocks.apart()).toEqual([false, { n1: -DAY, n2: DAY }]);
  });

  test('cluster clock: with all nodes up, a wrong clock does not affect the timestamps of other nodes (n=2)', () => {
    const clocks = new Clocks([0, 2 * DAY]);
    clocks.pass(60_000);
    clocks.startAgain(0);
    clocks.pass(1000);
    expect(clocks.stamps()).toEqual([0, 2 * DAY]);
  });

  test('cluster clock: without a majority there is no cluster time, and a skewed node keeps the agreed time (n=3)', () => {
    const clocks = new Clocks([-DAY, 0, 0]);
    clocks.isDown[1] = true;
    clocks.isDown[2] = true;
    clocks.pass(10_000);
    expect(clocks.sure()[0]).toBeUndefined();
    expect(clocks.apart()).toBeUndefined();
    expect(clocks.stamps()[0]).toBe(0);
    clocks.aheadMs[0] = 0;
    clocks.pass(BEAT_MS);
    expect(clocks.stamps()[0]).toBe(0);
  });

  test('cluster clock: a clock that was set back is not trusted until it has been compared with peers', () => {
    const clocks = new Clocks([0, 0, 0]);
    clocks.aheadMs[0] = -DAY;
    expect(clocks.stamps()).toEqual([0, 0, 0]);
  });

  test('cluster clock: a node that restarts with a slow clock uses the time of its peers before its first heartbeat', () => {
    const clocks = new Clocks([-DAY, 0, 0]);
    clocks.startAgain(0);
    clocks.tell();
    expect(clocks.stamps()).toEqual([0, 0, 0]);
  });

  test.each([false, true])(
    'cluster clock: a node with a slow clock keeps using cluster time while one peer is down (n=3, restarted=%s)',
    (isStartedAgain) => {
      const clocks = new Clocks([-DAY, 0, 0]);
      clocks.isDown[2] = true;
      if (isStartedAgain) clocks.startAgain(0);
      clocks.pass(10_000);
      expect(clocks.apart()).toEqual([false, { n1: -DAY, n2: DAY }]);
      expect(clocks.stamps().slice(0, 2)).toEqual([0, 0]);
    },
  );

  test('cluster clock: trusted time catches up gradually after all clocks jump or the machine is suspended (n=1, 3)', () => {
    for (const nodes of [1, 3]) {
      const jumped = new Clocks(Array(nodes).fill(0));
      jumped.aheadMs.fill(2 * DAY);
      jumped.pass(12_000);
      for (const aheadMs of jumped.sure()) expect(aheadMs).toBeLessThan(TRUSTED_PACE * 12_000);

      const suspended = new Clocks(Array(nodes).fill(0));
      suspended.suspend(HOUR);
      suspended.beat();
      expect(suspended.stamps()).toEqual(Array(nodes).fill(0));
      expect(suspended.sure()).toEqual(Array(nodes).fill(-HOUR));
      suspended.pass(HOUR / (TRUSTED_PACE - 1) + BEAT_MS);
      expect(suspended.sure()).toEqual(Array(nodes).fill(0));
    }
  });

  test('cluster clock: a restarted node adopts the trusted time of its peers, or keeps its own if alone', () => {
    const clocks = new Clocks([0, 0, 0], START - HOUR);
    expect(clocks.sure()).toEqual([-HOUR, -HOUR, -HOUR]);
    const nodes = ['n1', 'n2', 'n3'];
    const again = new ClusterClock({ self: 'n1', nodes, trustedMs: START - DAY }, clocks.reading(0));
    const { wallMs: timeMs, elapsedMs } = clocks.reading(1);
    again.observe('n2', { timeMs, trustedMs: timeMs }, elapsedMs);
    again.observe('n3', { timeMs, trustedMs: timeMs }, elapsedMs);
    again.beat(clocks.reading(0));
    expect(again.ownTrustedMs(clocks.reading(0))).toBe(START);
  });

  test('cluster clock: one wrong clock never makes a record look older than it is, despite outages and restarts (n=3, random)', async () => {
    const step = fc.record({
      aheadMs: fc.constantFrom(0, 2 * DAY, -2 * DAY),
      away: fc.constantFrom(undefined, 0, 1, 2),
      starts: fc.constantFrom(undefined, 0, 1, 2),
      passMs: fc.constantFrom(0, BEAT_MS, 12_000, 60_000),
    });
    await fc.assert(
      fc.property(fc.nat(2), fc.array(step, { maxLength: 10 }), (wrong, steps) => {
        const clocks = new Clocks([0, 0, 0]);
        const records: { stampMs: number; trueMs: number }[] = [];
        for (const { aheadMs, away, starts, passMs } of steps) {
          clocks.aheadMs[wrong] = aheadMs;
          clocks.isDown.fill(false);
          if (away !== undefined) clocks.isDown[away] = true;
          if (starts !== undefined) clocks.startAgain(starts);
          clocks.tell();
          for (const [i, stampMs] of clocks.stamps().entries())
            if (i !== away) records.push({ stampMs: stampMs + clocks.trueMs, trueMs: clocks.trueMs });
          clocks.pass(passMs);
          for (const [i, sure] of clocks.sure().entries()) {
            if (i === away || sure === undefined) continue;
            for (const { stampMs, trueMs } of records)
              expect(sure + trueMs - stampMs).toBeLessThanOrEqual(CLOCKS_APART_MS);
          }
        }
      }),
    );
  });

  test('cluster clock: a corrected clock jump stops affecting timestamps, even while the clocks still disagree (n=2)', () => {
    const clocks = new Clocks([0, 15_000]);
    clocks.aheadMs[0] = 365 * DAY;
    clocks.pass(60_000);
    clocks.aheadMs[0] = 0;
    clocks.pass(BEAT_MS);
    // Its trusted time continues from where it got to in that minute.
    expect(clocks.stamps()[0]).toBeLessThan(5 * 60_000);
  });

  test('cluster clock: the age of a record is never overestimated more than fourfold, however the clocks jump (random jumps)', async () => {
    const jump = fc.record({
      node: fc.nat(2),
      aheadMs: fc.integer({ min: -3 * DAY, max: 3 * DAY }),
      passMs: fc.constantFrom(0, BEAT_MS, 5000),
      suspendMs: fc.constantFrom(0, 0, 0, HOUR),
    });
    await fc.assert(
      fc.property(fc.constantFrom(1, 2, 3), fc.array(jump, { maxLength: 12 }), (nodes, jumps) => {
        const clocks = new Clocks(Array(nodes).fill(0));
        const records: { stampMs: number; trueMs: number }[] = [];
        for (const { node, aheadMs, passMs, suspendMs } of jumps) {
          clocks.aheadMs[node % nodes] = aheadMs;
          if (suspendMs > 0) clocks.suspend(suspendMs);
          for (const stampMs of clocks.stamps())
            records.push({ stampMs: stampMs + clocks.trueMs, trueMs: clocks.trueMs });
          clocks.pass(passMs);
          for (const sure of clocks.sure()) {
            for (const { stampMs, trueMs } of records) {
              const age = (sure ?? Number.NEGATIVE_INFINITY) + clocks.trueMs - stampMs;
              expect(age).toBeLessThanOrEqual(TRUSTED_PACE * (clocks.trueMs - trueMs) + CLOCKS_APART_MS);
            }
          }
        }
      }),
    );
  });
});

test.each([-DAY, DAY])(
  'cluster clock: a gateway that is off by %i ms uses the time of the nodes',
  (aheadMs) => {
    const reading = { wallMs: START + aheadMs, elapsedMs: 0 };
    const clock = new ClusterClock({ self: '', nodes: ['a', 'b', 'c'] }, reading);
    for (const node of ['a', 'b']) clock.observe(node, { timeMs: START, trustedMs: START }, 0);
    expect(clock.stampMs(reading)).toBe(START);
  },
);
