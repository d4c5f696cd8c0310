// Compares the linearizability checker with slower ones on random histories, and runs it on valid ones.

import { Seeded } from '@mendlog/engine/conformance';
import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { describe, expect, test } from 'vitest';
import { checkHistory } from '../src/checkers/check-history.ts';
import { checkLinearizable } from '../src/checkers/linearizable.ts';
import { orderRegister } from '../src/checkers/register-order.ts';
import { intervalsOf } from '../src/checkers/register-units.ts';
import { historyOf } from '../src/history/history.ts';
import type { HistoryLine, Operation } from '../src/history/history-line.ts';
import { hasSomeOrder } from './every-order.ts';
import { searchOrder } from './just-in-time-search.ts';
import { simulatedHistory } from './simulated-register.ts';

const [seed, command] = [SEED, replay('linearizable-random.slow.test.ts')];
const SMALL_HISTORIES = scaled(4000);
const LONGER_HISTORIES = Math.ceil(SMALL_HISTORIES / 40);
const STEPS_MAX = 20_000;

/** Deletes are the hardest case, so some histories have many of them. */
const MIXTURES = [
  ['put', 'put', 'get', 'get', 'get', 'delete'],
  ['put', 'get', 'get', 'delete', 'delete'],
] as const;

/** Random operations on one key, with frequent timestamp ties and gets of arbitrary values. */
function anyOperations(random: Seeded): Operation[] {
  const count = 1 + random.below(7);
  const times = 2 + random.below(12);
  const kinds = random.of(MIXTURES);
  return Array.from({ length: count }, (_, index): Operation => {
    const op = random.of(kinds);
    const start = random.below(times);
    const outcome = random.percent(75) ? 'ok' : random.of(['unknown', 'unknown', 'fail'] as const);
    const got = random.percent(40) ? null : `v${random.below(count)}`;
    const value = { put: `v${index}`, delete: null, get: outcome === 'ok' ? got : null }[op];
    const end = start + random.below(times);
    return { client: index, op, partition: 'p', key: 'k', value, version: null, start, end, outcome };
  });
}

function operationsOf(lines: readonly HistoryLine[]): readonly Operation[] {
  return historyOf(lines).operations;
}

/** Changes the results of some gets. */
function disturbed(random: Seeded, operations: readonly Operation[]): Operation[] {
  const values = [null, ...operations.flatMap(({ op, value }) => (op === 'put' ? [value] : []))];
  return operations.map((operation) =>
    operation.op === 'get' && random.percent(4) ? { ...operation, value: random.of(values) } : operation,
  );
}

/** Checks an order against the definition of a linearization. */
function expectLinearization(operations: readonly Operation[]): void {
  const intervals = intervalsOf(operations);
  const { order } = orderRegister(intervals);
  const placed = new Set(order);
  const missing = intervals.filter((one) => one.end !== Number.POSITIVE_INFINITY && !placed.has(one));
  expect(missing, command).toEqual([]);
  expect(placed.size, command).toBe(order.length);
  let value: string | null = null;
  let latestStart = 0;
  for (const { operation, start, end } of order) {
    if (operation.op === 'get') expect(operation.value, command).toBe(value);
    else value = operation.value;
    // No earlier operation in the order started after this one ended.
    expect(end, command).toBeGreaterThanOrEqual(latestStart);
    latestStart = Math.max(latestStart, start);
  }
}

describe('linearizable', () => {
  test(`linearizable: agrees with a brute-force search of all orders on small histories (histories=${SMALL_HISTORIES}, seed=${seed})`, () => {
    const random = new Seeded(seed);
    const verdicts = { right: 0, wrong: 0 };
    for (let round = 0; round < SMALL_HISTORIES; round++) {
      const operations = anyOperations(random);
      const expected = hasSomeOrder(operations);
      const { linearizable } = orderRegister(intervalsOf(operations));
      expect({ linearizable, operations }, command).toEqual({ linearizable: expected, operations });
      verdicts[expected ? 'right' : 'wrong'] += 1;
      if (expected) expectLinearization(operations);
    }
    // Neither verdict is rare among them.
    expect(Math.min(verdicts.right, verdicts.wrong), command).toBeGreaterThan(SMALL_HISTORIES / 20);
  });

  test(`linearizable: the operations reported for a violation are not linearizable, but the reported prefix is (histories=${SMALL_HISTORIES}, seed=${seed})`, () => {
    const random = new Seeded(seed);
    for (let round = 0; round < SMALL_HISTORIES; round++) {
      const operations = anyOperations(random);
      for (const { operations: core, prefix } of checkLinearizable(historyOf(operations)).violations) {
        expect({ ordered: hasSomeOrder(core), core }, command).toEqual({ ordered: false, core });
        expect(hasSomeOrder(prefix), command).toBe(true);
      }
    }
  });

  test(`linearizable: Lowe's search gives the same verdict on longer histories (histories=${LONGER_HISTORIES}, seed=${seed})`, () => {
    const random = new Seeded(seed);
    const verdicts = { linearizable: 0, 'not linearizable': 0, undecided: 0 };
    for (let round = 0; round < LONGER_HISTORIES; round++) {
      const right = operationsOf(
        simulatedHistory(random, {
          operations: 40 + random.below(40),
          clients: 2 + random.below(5),
          keys: 1,
          unknownPercent: random.of([0, 5, 15]),
          appendPercent: 0,
          deletePercent: random.of([5, 25, 60]),
        }),
      );
      expect(searchOrder(right, STEPS_MAX), command).not.toBe('not linearizable');
      const operations = random.percent(20) ? right : disturbed(random, right);
      const verdict = searchOrder(operations, STEPS_MAX);
      verdicts[verdict] += 1;
      if (verdict === 'undecided') continue;
      const { linearizable } = orderRegister(intervalsOf(operations));
      expect(linearizable, command).toBe(verdict === 'linearizable');
    }
    expect(Math.min(verdicts.linearizable, verdicts['not linearizable']), command).toBeGreaterThan(0);
  });

  test.each([
    { operations: 20_000, clients: 8, keys: 3, unknownPercent: 2, appendPercent: 10, deletePercent: 5 },
    { operations: 10_000, clients: 16, keys: 1, unknownPercent: 10, appendPercent: 0, deletePercent: 20 },
  ])(
    `history: a long history of correct registers passes every check (operations=$operations, clients=$clients, keys=$keys, seed=${seed})`,
    (options) => {
      const lines = simulatedHistory(new Seeded(seed), options);
      for (const report of checkHistory(historyOf(lines))) {
        expect(report, command).toMatchObject({ violationCount: 0, violations: [] });
      }
      for (const key of ['k0', 'k1', 'k2']) {
        expectLinearization(operationsOf(lines).filter((operation) => operation.key === key));
      }
    },
  );

  test(`linearizable: a valid history with one get changed to an older value is rejected (seed=${seed})`, () => {
    const random = new Seeded(seed);
    for (let round = 0; round < 50; round++) {
      const options = {
        operations: 300,
        clients: 4,
        keys: 1,
        unknownPercent: 3,
        appendPercent: 0,
        deletePercent: 5,
      };
      const right = operationsOf(simulatedHistory(random, options));
      const get = random.of(right.filter(({ op }) => op === 'get').slice(-50));
      const before = right.filter(
        ({ op, outcome, end }) => op === 'put' && outcome === 'ok' && end !== null && end < get.start,
      );
      const last = before.reduce((a, b) => (a.start > b.start ? a : b));
      const overwritten = before.filter(({ end }) => end !== null && end < last.start);
      const stale = { ...get, value: random.of(overwritten).value };
      const wrong = right.map((operation) => (operation === get ? stale : operation));
      const { violations } = checkLinearizable(historyOf(wrong));
      expect(violations, command).toHaveLength(1);
      expect(searchOrder(violations[0]?.operations ?? [], STEPS_MAX), command).toBe('not linearizable');
      expect(checkLinearizable(historyOf(right)).violations, command).toEqual([]);
    }
  });
});
