// The batcher's order and retries of appends (I10, I37), against a model of the nodes whose requests meet scripted or
// seeded fates. Time is virtual.
import {
  decodePacked,
  draftOf,
  type ErrorCode,
  frameKeyAt,
  itemsOf,
  LIMITS,
  MendlogError,
  newAppendDraft,
} from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { SEED } from '@mendlog/test-support/seed';
import { systemRuntime as runtime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { NodePool } from '../src/connections/pick-and-pool-nodes.ts';
import { DEFAULT_RETRIES } from '../src/writes/retry-limits-and-backoff.ts';
import { SeenCounters } from '../src/writes/seen-counters.ts';
import { WriteBatcher } from '../src/writes/write-batcher.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(runtime);
beforeEach(
  () => void useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] }),
);
afterEach(() => void useRealTimers());

const ORIGIN = '0k3v9x2m7q1ab';
const TIMEOUT_MS = 5000;

/** An error code fails the request unserved. `busy` is OVERLOADED with a retry delay, and `silent` times out. */
type Fate = 'served' | 'reply lost' | 'busy' | 'silent' | ErrorCode;

interface Model {
  /** The fate of each request, in order. The last one repeats. */
  readonly fates?: readonly Fate[] | (() => Fate);
  readonly delayMs?: () => number;
  /** Like a node of the previous release, which has neither turns nor settling. */
  readonly isOld?: boolean;
  readonly isSerial?: boolean;
}

function setUp({ fates = ['served'], delayMs = () => 50, isOld = false, isSerial = false }: Model = {}) {
  const records = new Map<string, { value: string; attempt: number; counter: number }>();
  /** Each request as its call and its first record's attempt. */
  const sent: string[] = [];
  const state = { head: 0, inFlight: 0, inFlightMax: 0, versions: 0 };
  const turnsTaken = new Set<number>();
  const draftsOf = (packed: Uint8Array) =>
    decodePacked(packed.slice()).map((group) =>
      Array.from(itemsOf(group), (draft) => {
        const { from, to, attempt } = frameKeyAt(draft, 0);
        const text = (start: number, end?: number) =>
          Buffer.from(draft.subarray(start, end)).toString('latin1');
        return { key: text(from, to), value: text(to), attempt };
      }),
    );
  type Drafts = ReturnType<typeof draftsOf>[number];
  const find = (drafts: Drafts, isWanted: (attempt: number) => boolean) => {
    const found = drafts.map(({ key }) => records.get(key));
    const first = found[0]?.counter ?? 0;
    return found.every((one, i) => one?.counter === first + i && isWanted(one.attempt)) ? first : undefined;
  };
  const write = (drafts: Drafts, turn = 0, follows = 0) => {
    const attempt = drafts[0]?.attempt ?? 0;
    const found = turn === 0 && attempt > 0 && find(drafts, () => attempt === 1 || isSerial);
    if (found) return found;
    if (follows > 0 && !turnsTaken.has(follows))
      return { code: 'OVERLOADED', message: '', details: { isOutOfTurn: true } };
    turnsTaken.add(turn);
    state.versions += drafts.length;
    for (const { key, ...record } of drafts) records.set(key, { ...record, counter: ++state.head });
    return state.head - drafts.length + 1;
  };
  const settle = (drafts: Drafts) =>
    find(drafts, (attempt) => attempt === drafts[0]?.attempt) ?? {
      code: 'NOT_FOUND',
      message: '',
      details: { isMissing: true },
    };
  const call = (name: 'write' | 'writeAll' | 'settle') => ({
    async mutate({ packed, turns = [] }: { packed: Uint8Array; turns?: number[] }) {
      if (name === 'settle' && isOld) throw new MendlogError('NOT_FOUND', 'unknown mutation');
      const groups = draftsOf(packed);
      const fate = typeof fates === 'function' ? fates() : (fates[sent.length] ?? fates.at(-1));
      sent.push(`${name} ${groups[0]?.[0]?.attempt}`);
      const known = isOld ? [] : turns;
      const results = (fate === 'served' || fate === 'reply lost' ? groups : []).map((drafts, i) =>
        name === 'settle' ? settle(drafts) : write(drafts, known[2 * i], known[2 * i + 1]),
      );
      state.inFlightMax = Math.max(state.inFlightMax, ++state.inFlight);
      await new Promise((resolve) => setTimeout(resolve, fate === 'silent' ? TIMEOUT_MS + 1 : delayMs()));
      state.inFlight--;
      if (fate === 'busy') throw new MendlogError('OVERLOADED', fate, { details: { retryAfterMs: 1 } });
      if (fate === 'reply lost' || fate === 'silent') throw new MendlogError('CONNECTION_LOST', fate);
      if (fate !== 'served') throw new MendlogError(fate as ErrorCode, 'scripted');
      if (name === 'writeAll')
        return results.map((firstCounter) => ({ ok: true, firstCounter, origin: ORIGIN, acks: 2 }));
      const refused = [...results.entries()].filter(([, result]) => typeof result !== 'number');
      return { counters: results, acks: results.map(() => 2), origins: [ORIGIN], originOf: [], refused };
    },
  });
  const batches = { write: call('write'), writeAll: call('writeAll'), settle: call('settle') };
  const node = { isOpen: true, isResponsive: true, call: { batches } };
  const pool = {
    runtime,
    timeoutMs: TIMEOUT_MS,
    isReady: true,
    ready: async () => {},
    pick: () => node,
    pickOther: () => undefined,
    request: (_: string, send: (connection: object) => unknown) => send(node),
    rejectLater: (thrown: unknown) => Promise.reject(thrown),
    isTripped: () => false,
    isBypassed: () => false,
    recordOutcome() {},
    expectUsable() {},
  };
  const batcher = new WriteBatcher(pool as unknown as NodePool, new SeenCounters(), DEFAULT_RETRIES);
  const how = { level: undefined, order: undefined, isSerial };
  const outcomeOf = (writing: Promise<{ id: number }>) =>
    writing.then(
      ({ id }) => id,
      ({ code }) => code as string,
    );
  /** These resolve to the ID or the error code. */
  const append = (value: string | Buffer = 'x') =>
    outcomeOf(
      batcher.write(
        'p',
        newAppendDraft(runtime, 'p', typeof value === 'string' ? Buffer.from(value) : value),
        how,
      ),
    );
  const put = () => outcomeOf(batcher.write('p', draftOf({ key: 'k', value: Buffer.from('put') }), how));
  const values = () => [...records.values()].sort((a, b) => a.counter - b.counter).map(({ value }) => value);
  return { append, put, batcher, pool, sent, state, records, values };
}

async function ended<Result>(promise: Promise<Result>): Promise<Result> {
  await vi.runAllTimersAsync();
  return await promise;
}

const SEEDS = Array.from({ length: 10 }, (_, i) => SEED + i);
const MODELS = [{}, { isOld: true }, { isSerial: true }];

test.each(MODELS.flatMap((model) => SEEDS.map((seed) => [model, seed] as const)))(
  'append order: acknowledged appends are stored in call order, and only an old node causes second versions (%o, MENDLOG_TEST_SEED=%s)',
  async (model, seed) => {
    const seeded = new Seeded(seed);
    const faults: Fate[] = ['reply lost', 'reply lost', 'CONNECTION_LOST', 'busy', 'TRIMMED', 'DISK_FULL'];
    const fates = () => (seeded.percent(75) ? 'served' : seeded.of(faults));
    const { append, records, state } = setUp({ ...model, fates, delayMs: () => seeded.between(1, 150) });
    const calls: Promise<number | string>[] = [];
    for (let burst = 0; burst < 80; burst++) {
      for (let i = seeded.between(1, 4); i > 0; i--) calls.push(append(`${calls.length}`));
      await vi.advanceTimersByTimeAsync(seeded.between(1, 100));
    }
    const outcomes = await ended(Promise.all(calls));
    const stored = new Map([...records.values()].map(({ value, counter }) => [Number(value), counter]));
    for (const [i, outcome] of outcomes.entries())
      if (outcome !== 'CONNECTION_LOST' && outcome !== 'WRITE_TIMEOUT')
        expect(stored.get(i)).toBe(typeof outcome === 'number' ? outcome : undefined);
    const ids = outcomes.filter((outcome) => typeof outcome === 'number');
    expect(ids.length).toBeGreaterThan(calls.length / 3);
    expect(ids).toEqual(ids.toSorted((a, b) => a - b));
    if (!('isOld' in model)) expect(state.versions).toBe(records.size);
    expect(state.inFlightMax > 1).toBe(!('isSerial' in model));
  },
);

test.each<[Fate[], string[], number | ErrorCode]>([
  [['reply lost', 'served'], ['write 0', 'settle 0'], 1],
  [['reply lost', 'reply lost', 'busy', 'served'], ['write 0', 'settle 0', 'settle 0', 'settle 0'], 1],
  [['WRITE_TIMEOUT', 'served', 'reply lost', 'served'], ['write 0', 'settle 0', 'write 1', 'settle 1'], 1],
  [
    ['busy', 'INTERNAL', 'served', 'FENCED', 'served'],
    ['write 0', 'write 0', 'settle 0', 'write 1', 'write 1'],
    1,
  ],
  [['WRITE_TIMEOUT'], ['write 0', 'settle 0', 'settle 0', 'settle 0'], 'WRITE_TIMEOUT'],
  [['CONNECTION_LOST', 'served', 'TOO_FEW_NODES'], ['write 0', 'settle 0', 'write 1'], 'CONNECTION_LOST'],
  [['CONNECTION_LOST', 'UNAUTHORIZED'], ['write 0', 'settle 0'], 'CONNECTION_LOST'],
  [['busy'], Array(4).fill('write 0'), 'OVERLOADED'],
  [['TRIMMED'], Array(4).fill('write 0'), 'TRIMMED'],
  ...(['UNAVAILABLE', 'OVERLOADED', 'UNREACHABLE', 'TOO_LARGE'] as const).map(
    (code): [Fate[], string[], ErrorCode] => [[code], ['write 0'], code],
  ),
])('append retries: the fates %j lead to the requests %j', async (fates, requests, outcome) => {
  const { append, sent } = setUp({ fates });
  expect(await ended(append())).toBe(outcome);
  expect(sent).toEqual(requests);
});

test('append retries: a retry has the original value, although the caller has reused its buffer', async () => {
  const { append, values } = setUp({ fates: ['CONNECTION_LOST', 'served'] });
  const reused = Buffer.alloc(1);
  const batch = ['a', 'b'].map((text) => append(reused.fill(text)));
  expect(await ended(Promise.all(batch))).toEqual([1, 2]);
  expect(values()).toEqual(['a', 'b']);
});

test('append retries: those to a busy node are limited to a tenth of the successes', async () => {
  let fate: Fate = 'busy';
  const { append, sent } = setUp({ fates: () => fate });
  const requestsOfOne = async () => {
    sent.length = 0;
    await ended(append());
    return sent.length;
  };
  for (let i = 0; i < 34; i++) await requestsOfOne();
  expect(await requestsOfOne()).toBe(1);
  fate = 'served';
  // One more covers rounding errors.
  for (let i = 0; i <= 10; i++) await requestsOfOne();
  fate = 'busy';
  expect(await requestsOfOne()).toBe(2);
});

test('append order: an append waits out the timeout of an earlier one, and a put does not wait for the retry', async () => {
  const { append, put, values } = setUp({ fates: ['silent', 'silent', 'served'] });
  const calls = [append('first')];
  await vi.advanceTimersByTimeAsync(TIMEOUT_MS + 100);
  calls.push(append('second'), put());
  await ended(Promise.all(calls));
  expect(values()).toEqual(['put', 'first', 'second']);
});

test('append order: an append whose outcome stays unknown lets the later ones go on', async () => {
  const { append } = setUp({ fates: ['silent', 'silent', 'silent', 'silent', 'served'] });
  const lost = append();
  await vi.advanceTimersByTimeAsync(TIMEOUT_MS + 100);
  expect(await ended(Promise.all([lost, append()]))).toEqual(['CONNECTION_LOST', 1]);
});

test('append order: the bytes that wait behind a retry are bounded, and flush waits for them', async () => {
  const { append, batcher, state } = setUp({ fates: ['reply lost', 'silent', 'served'] });
  const calls = [append()];
  await vi.advanceTimersByTimeAsync(100);
  const value = Buffer.alloc(LIMITS.valueBytesMax - 100);
  for (let i = 0; i < LIMITS.writeQueueBytesMax / LIMITS.valueBytesMax; i++) {
    calls.push(append(value));
    await vi.advanceTimersByTimeAsync(1);
  }
  expect(await append(value)).toBe('OVERLOADED');
  expect(batcher.isIdle).toBe(false);
  await ended(batcher.settled().then(() => expect(state.head).toBe(calls.length)));
  expect(await Promise.all(calls)).toEqual(calls.map((_, i) => i + 1));
  expect(batcher.isIdle).toBe(true);
});

test('append order: a call after the nodes are known does not overtake one that has waited for them', async () => {
  const { append, pool } = setUp();
  pool.isReady = false;
  pool.ready = () => new Promise((resolve) => setTimeout(resolve, 100));
  const first = append();
  await vi.advanceTimersByTimeAsync(10);
  pool.isReady = true;
  expect(await ended(Promise.all([first, append()]))).toEqual([1, 2]);
});

test('append order: if no node is known an append rejects, and later ones are still tried', async () => {
  const { append, pool } = setUp();
  pool.isReady = false;
  pool.ready = () => Promise.reject(new MendlogError('UNREACHABLE', 'no node'));
  expect(await ended(append())).toBe('UNREACHABLE');
  pool.ready = async () => {};
  expect(await ended(append())).toBe(1);
});

test('append order: in a serial partition, no write overtakes a put that waits behind appends', async () => {
  const { append, put, batcher } = setUp({ isSerial: true, delayMs: () => 900 });
  const how = { level: undefined, order: undefined, isSerial: true };
  const other = () =>
    batcher.write('p', draftOf({ key: 'other', value: Buffer.from('x') }), how).then(({ id }) => id);
  const calls: Promise<unknown>[] = [];
  for (const call of [append, append, put, put, other]) {
    calls.push(call());
    await vi.advanceTimersByTimeAsync(30);
  }
  expect(await ended(Promise.all(calls))).toEqual([1, 2, 3, 4, 5]);
});
