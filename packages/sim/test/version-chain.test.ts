// The `cas` lines of a history, and the check of their conditions.
import { Seeded } from '@mendlog/engine/conformance';
import { replay, SEED } from '@mendlog/test-support/seed';
import { describe, expect, test } from 'vitest';
import { checkHistory } from '../src/checkers/check-history.ts';
import { checkVersionChains } from '../src/checkers/version-chain.ts';
import { encodeLine } from '../src/history/encode-line.ts';
import type { Operation } from '../src/history/history-line.ts';
import { parseLine } from '../src/history/parse-line.ts';
import { madeHistory, operationOf, versionAt } from './made-operations.ts';

/** Extends the shorthand with ` if 7` and ` if absent`. A failed put with a condition is a conflict. */
function callOf(text: string, index: number): Operation {
  const [plain = '', expected] = text.split(' if ');
  const operation = operationOf(plain, index);
  if (expected === undefined) return operation;
  const expectedVersion = expected === 'absent' ? null : versionAt(Number(expected));
  return { ...operation, condition: { expectedVersion, isConflict: operation.outcome === 'fail' } };
}

function failedChecks(calls: readonly string[]): string[] {
  const history = madeHistory(...calls.map((call, index) => parseLine(encodeLine(callOf(call, index)))));
  const reports = [...checkHistory(history), checkVersionChains(history)];
  return reports.filter(({ violationCount }) => violationCount > 0).map(({ check }) => check);
}

/** Runs overlapping calls on a correct register. Some writes lose their response, and half of those are not applied. */
function correctCalls(seeded: Seeded): string[] {
  let current: { value: string; counter: number } | undefined;
  const versions = ['absent'];
  return Array.from({ length: 30 }, (_, i) => {
    const counter = i + 1;
    const span = `${100 + 10 * i - seeded.below(25)}..${100 + 10 * i + seeded.below(25)}`;
    const kind = seeded.of(['get', 'put', 'delete', 'cas', 'cas', 'cas']);
    if (kind === 'get') return current ? `get ${current.value} ${span} @${current.counter}` : `get - ${span}`;
    const expected = seeded.of(['absent', ...versions.slice(-2)]);
    const condition = kind === 'cas' ? ` if ${expected}` : '';
    const holds = kind !== 'cas' || expected === String(current?.counter ?? 'absent');
    const isUnknown = seeded.percent(15);
    if (holds && (!isUnknown || seeded.percent(50))) {
      current = kind === 'delete' ? undefined : { value: `v${i}`, counter };
      versions.push(String(counter));
    }
    const [op, value] = kind === 'delete' ? ['delete', ''] : ['put', ` v${i}`];
    if (isUnknown) return `${op}?${value} ${span}${condition}`;
    return holds ? `${op}${value} ${span} @${counter}${condition}` : `${op}!${value} ${span}${condition}`;
  });
}

describe('conditions in a history', () => {
  test.each([
    ['two winners of a version', 'put b 2..5 @2 if 1', 'put c 2..5 @3 if 1'],
    ['a second winner that only a get reveals', 'put b 2..5 @2 if 1', 'put? c 2..5 if 1', 'get c 6..7 @3'],
    ['a winner over a plain put', 'put b 2..5 @2', 'put c 2..5 @3 if 1'],
    ['a winner over a delete', 'delete 2..5 @2', 'put c 2..5 @3 if 1'],
    ['a winner that expects a tombstone', 'delete 2..3 @2', 'put c 4..5 @3 if 2'],
    ['a winner that expects an unwritten version', 'put c 4..5 @3 if 2'],
    ['a present key taken as absent', 'put b 2..3 @2 if absent'],
    ['a delete that begins too late', 'put b 2..3 @2 if absent', 'delete? 4..'],
    ['one delete for two absences', 'delete? 2..', 'put b 2..3 @3 if absent', 'put c 4..5 @4 if absent'],
    ['a conflict with the current version', 'put! b 2..3 if 1', 'put c 4..5 @2'],
    ['a conflict before the winner', 'put? x 2..', 'put! b 2..3 if 1', 'put c 4..5 @2 if 1'],
    ['a conflict with a deleted key', 'delete 2..3 @2', 'put! b 4..5 if absent', 'put c 6..7 @3'],
  ])('conditions: a violation is found (%s)', (_, ...calls) => {
    expect(failedChecks(['put a 0..1 @1 if absent', ...calls])).toEqual(['conditions']);
  });

  test('conditions: the other checks find a refused value, and versions against real time', () => {
    expect(failedChecks(['put! a 0..1 if 7', 'get a 2..3 @8'])).toEqual(['linearizable registers']);
    expect(failedChecks(['put a 2..3 @1 if absent', 'put b 0..1 @2 if 1'])).toEqual([
      'order of writes in real time',
    ]);
  });

  test('conditions: the histories of a correct register pass (histories=300)', () => {
    const seeded = new Seeded(SEED);
    for (let i = 0; i < 300; i++) {
      const calls = correctCalls(seeded);
      expect(failedChecks(calls), `${calls.join('\n')}\n${replay(import.meta.filename)}`).toEqual([]);
    }
  });

  const LINE =
    '{"client":1,"op":"cas","partition":"p@serial","key":"k","value":"v","expectedVersion":"7-0000000000001","version":null,"start":1,"end":2,"outcome":"conflict"}';

  test('conditions: a line keeps its fields and their order', () => {
    expect(encodeLine(parseLine(LINE))).toBe(LINE);
  });

  test.each([
    ['"expectedVersion":"7-0000000000001",', '', /^"expectedVersion": .*undefined/],
    ['"7-0000000000001"', '7', /^"expectedVersion": .*number/],
    ['"cas"', '"put"', /^"outcome": .*"unknown"$/],
    ['"conflict"', '"lost"', /^"outcome": .*"conflict"$/],
    ['"conflict"', '"ok"', 'a successful cas must have a "version"'],
    ['"end":2', '"end":null', '"end" may be null only'],
  ])('conditions: a malformed line is refused (%s as %s)', (from, to, message) => {
    expect(() => parseLine(LINE.replace(from, to))).toThrow(message);
  });
});
