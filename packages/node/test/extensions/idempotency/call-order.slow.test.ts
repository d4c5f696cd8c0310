// Appends keep their call order, with and without idempotency keys. The `idempotency` simulation adds crashes.
import type { Partition } from '@mendlog/client';
import { LIMITS, MendlogError } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import * as fc from 'fast-check';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { SerialWrites } from '../../../src/extensions/conditional-writes/serial-writes.ts';
import { KeyedAppends } from '../../../src/extensions/idempotency/append-once-per-key.ts';
import { GroupWriter } from '../../../src/quorum/group-writer.ts';

type Log = Partition<{ n: number; padding?: string }>;
let cluster: BareCluster;
let partitions = 0;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster[Symbol.asyncDispose]());

const numbers = (length: number) => Array.from({ length }, (_, n) => n);
const valuesOf = (length: number) => numbers(length).map((n) => ({ n }));
const newLog = (suffix = ''): Log => cluster.client('n1').partition(`p${++partitions}${suffix}`);
const storedIn = (log: Log) => Array.fromAsync(log.scan(), ({ value }) => value.n);
const lost = () => new MendlogError('WRITE_TIMEOUT', 'planted');

/** Fails the first write of keyed records to a log, or with `isStored` only its response. */
function failOnce(log: Log, isStored: boolean): void {
  let isDue = true;
  const due = (partition: string): boolean => {
    if (partition !== log.name || !isDue) return false;
    isDue = false;
    return true;
  };
  const [writeGroup, writeSerial] = [GroupWriter.prototype.write, SerialWrites.prototype.write];
  vi.spyOn(GroupWriter.prototype, 'write').mockImplementation(async function (
    this: GroupWriter,
    drafts,
    how,
  ) {
    if (!due(how.partition)) return await writeGroup.call(this, drafts, how);
    if (isStored) await writeGroup.call(this, drafts, how);
    throw lost();
  });
  let request: unknown;
  vi.spyOn(SerialWrites.prototype, 'write').mockImplementation(async function (this: SerialWrites, ...args) {
    if (due(args[0].partition)) request = args[1];
    if (request !== args[1]) return await writeSerial.apply(this, args);
    if (isStored) await writeSerial.apply(this, args);
    return { ok: false, error: lost().toShape() };
  });
}

const CALL = fc.record({
  kind: fc.constantFrom('plain', 'keyed', 'keyed', 'batch', 'put'),
  isLarge: fc.boolean(),
  consistency: fc.constantFrom(undefined, undefined, undefined, 'ALL' as const),
  hasSignal: fc.boolean(),
});

describe.each(['', '@serial'])('call order (suffix=%s)', (suffix) => {
  test('call order: any mix of calls is stored in order, and a repeat stores nothing (I10)', async () => {
    const client = cluster.client('n2');
    const property = fc.asyncProperty(fc.array(CALL, { minLength: 2, maxLength: 12 }), async (calls) => {
      const log: Log = client.partition(`p${++partitions}${suffix}`);
      const callAll = (kinds: readonly string[]) => {
        let next = 0;
        return calls.map(({ kind, isLarge, consistency, hasSignal }, i) => {
          const values = numbers(kind === 'batch' ? 3 : 1).map((at) => ({
            n: next++,
            padding: 'x'.repeat(isLarge && at !== 1 ? 5000 : 1),
          }));
          const [value = { n: -1 }] = values;
          const options = { consistency, signal: hasSignal ? new AbortController().signal : undefined };
          if (!kinds.includes(kind)) return undefined;
          if (kind === 'put') return log.put(`k${i}`, value, options);
          if (kind === 'plain') return log.append(value, options);
          const keyed = { ...options, idempotencyKey: `k${i}` };
          return kind === 'keyed' ? log.append(value, keyed) : log.appendAll(values, keyed);
        });
      };
      const first = await Promise.all(callAll(['plain', 'keyed', 'batch', 'put']));
      const again = await Promise.all(callAll(['keyed', 'batch']));
      expect(again.map((result, i) => result ?? first[i])).toEqual(first);
      expect(await storedIn(log)).toEqual(numbers(first.flat().length));
    });
    await fc.assert(property, { numRuns: 15 });
  });

  test.each([false, true])('call order: it holds through a retry (I10, stored=%s)', async (isStored) => {
    const log = newLog(suffix);
    failOnce(log, isStored);
    const results = await Promise.all(
      valuesOf(12).map((value) =>
        log.append(value, value.n % 4 === 3 ? {} : { idempotencyKey: `${value.n}` }),
      ),
    );
    expect(await storedIn(log)).toEqual(numbers(12));
    expect(results.map(({ isRepeat }) => isRepeat === undefined)).toEqual(
      numbers(12).map((n) => n % 4 === 3),
    );
  });

  test.each([false, true])('call order: calls with one key share a retry (stored=%s)', async (isStored) => {
    const log = newLog(suffix);
    failOnce(log, isStored);
    const keys = [0, 0, 1, 0, 2, 1];
    const results = await Promise.all(keys.map((n) => log.append({ n }, { idempotencyKey: `${n}` })));
    const records = await Array.fromAsync(log.scan());
    expect(records.map(({ value }) => value.n)).toEqual(numbers(3));
    expect(results.map(({ version }) => version)).toEqual(keys.map((n) => records[n]?.version));
  });

  test('call order: a batch that needs many requests keeps its place', async () => {
    const log = newLog(suffix);
    const values = valuesOf(LIMITS.batchRecordsMax + 3);
    const [first, last] = [values.shift() ?? { n: -1 }, values.pop() ?? { n: -1 }];
    await Promise.all([log.append(first), log.appendAll(values, { idempotencyKey: 'k' }), log.append(last)]);
    expect(await storedIn(log)).toEqual(numbers(values.length + 2));
  });

  test('call order: a repeat and a conflict hold up no other append', async () => {
    const log = newLog(suffix);
    const append = (n: number, key = n) =>
      log.append({ n }, { idempotencyKey: `${key}` }).catch(({ code }) => code);
    const first = await append(0);
    const results = await Promise.all([append(1), append(0), append(2), append(9, 0), append(3), append(3)]);
    expect([results[1], results[3], results[5]]).toEqual([first, 'IDEMPOTENCY_CONFLICT', results[4]]);
    expect(await storedIn(log)).toEqual(numbers(4));
  });
});

test('call order: a retry moves an unacknowledged record behind the appends that were called before it', async () => {
  const log = newLog();
  const append = () => log.append({ n: 1 }, { idempotencyKey: 'k' });
  const { execute } = KeyedAppends.prototype;
  // This error ends the call after its first attempt.
  vi.spyOn(KeyedAppends.prototype, 'execute').mockImplementationOnce(function (this: KeyedAppends, ...args) {
    return execute.apply(this, args).catch(() => Promise.reject(new MendlogError('BAD_REQUEST', 'planted')));
  });
  failOnce(log, true);
  await expect(append()).rejects.toThrow('planted');
  expect(await storedIn(log)).toEqual([1]);
  await Promise.all([log.append({ n: 0 }), append()]);
  expect(await storedIn(log)).toEqual([0, 1]);
});

test('call order: it holds on a node that does only the first append of a request, as the previous release does', async () => {
  const { execute } = KeyedAppends.prototype;
  vi.spyOn(KeyedAppends.prototype, 'execute').mockImplementation(function (
    this: KeyedAppends,
    request,
    caller,
  ) {
    return execute.call(this, { ...request, rest: undefined, after: undefined }, caller);
  });
  const log = newLog();
  await log.appendAll(valuesOf(20), { idempotencyKey: 'k' });
  expect(await storedIn(log)).toEqual(numbers(20));
});

test('call order: plain appends between keyed ones share their request', async () => {
  const executions = vi.spyOn(KeyedAppends.prototype, 'execute');
  const log = newLog();
  await Promise.all(
    valuesOf(101).map((value) => log.append(value, value.n % 2 ? {} : { idempotencyKey: `${value.n}` })),
  );
  expect(executions.mock.calls.filter(([{ partition }]) => partition === log.name).length).toBeLessThan(5);
  expect(await storedIn(log)).toEqual(numbers(101));
});
