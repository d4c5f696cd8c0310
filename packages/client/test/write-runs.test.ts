// The client joins consecutive writes into runs, which it routes and sends together. Each write must behave as it
// would alone. The nodes are fakes that respond on demand.

import {
  decodePacked,
  draftOf,
  type ErrorCode,
  encodeDraft,
  itemsOf,
  LIMITS,
  MendlogError,
  newAppendDraft,
  type PackedGroup,
} from '@mendlog/core';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { NodePool } from '../src/connections/pick-and-pool-nodes.ts';
import { DEFAULT_RETRIES } from '../src/writes/retry-limits-and-backoff.ts';
import { BATCH_BYTES_TARGET } from '../src/writes/run-queue.ts';
import { SeenCounters } from '../src/writes/seen-counters.ts';
import { WriteBatcher } from '../src/writes/write-batcher.ts';
import type { WriteHow } from '../src/writes/write-run.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);
beforeEach(() => {
  useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] });
});
afterEach(() => {
  useRealTimers();
});

const HOW: WriteHow = { level: undefined, order: undefined, isSerial: false };
const TIMEOUT_MS = 5000;
const ORIGIN = '0k3v9x2m7q1ab';
const KEY_AT = encodeDraft({ value: new Uint8Array(0) }).length;

interface Request {
  readonly node: string;
  readonly groups: PackedGroup[];
  /** Without a code, acknowledges each group from counter 1. */
  respond(code?: ErrorCode): void;
}

function setUp() {
  const requests: Request[] = [];
  const connect = (node: string) => {
    const mutate = ({ packed }: { packed: Uint8Array }) =>
      new Promise((resolve, reject) => {
        const groups = decodePacked(packed.slice());
        const each = (n: number) => groups.map(() => n);
        const response = {
          counters: each(1),
          acks: each(2),
          origins: [ORIGIN],
          originOf: each(0),
          refused: [],
        };
        requests.push({
          node,
          groups,
          respond: (code) => (code ? reject(new MendlogError(code, 'failed')) : resolve(response)),
        });
      });
    return { isOpen: true, isResponsive: true, isTripped: false, call: { batches: { write: { mutate } } } };
  };
  const [a, b] = [connect('a'), connect('b')];
  /** Time that has passed without the event loop running. */
  const clock = { blockedMs: 0 };
  const runtime = { ...systemRuntime, now: () => systemRuntime.now() + clock.blockedMs };
  const pick = vi.fn(() => (a.isResponsive ? a : b));
  const pool = {
    runtime,
    timeoutMs: TIMEOUT_MS,
    isReady: true,
    pick,
    pickOther: () => b,
    rejectLater: (thrown: unknown) => Promise.reject(thrown),
    isTripped: ({ isTripped }: typeof a) => isTripped,
    isBypassed: () => false,
    coordinates: () => true,
    recordOutcome() {},
    expectUsable() {},
  };
  const batcher = new WriteBatcher(pool as unknown as NodePool, new SeenCounters(), DEFAULT_RETRIES);
  /** Resolves to the ID or the error code. */
  const write = (text: string, how = HOW, partition = 'p') =>
    batcher.write(partition, draftOf({ value: Buffer.from(text) }), how).then(
      ({ id }) => id,
      ({ code }) => code,
    );
  /** Lets time pass, and takes the requests sent so far. */
  const sent = async (ms = 0) => {
    await vi.advanceTimersByTimeAsync(ms);
    return requests.splice(0);
  };
  return { a, b, batcher, clock, pick, write, sent };
}

/** What follows the header of each draft: its key, if any, and its value. */
const contentsOf = ({ groups }: Request) =>
  groups.flatMap((group) => [...itemsOf(group)].map((item) => Buffer.from(item).toString('latin1', KEY_AT)));
const summaryOf = (request: Request) => `${request.node}: ${contentsOf(request).join(' ')}`;
const numbered = (count: number, bytes: number) =>
  Array.from({ length: count }, (_, i) => `${i}`.padEnd(bytes));

test('write runs: 1,024 appends of 256 bytes are one request, routed once per run', async () => {
  const { batcher, pick, sent } = setUp();
  const values = numbered(1024, 256);
  const reused = Buffer.alloc(256);
  const results = values.map((value) =>
    batcher.write('p', newAppendDraft(systemRuntime, 'p', reused.fill(value)), HOW),
  );
  const requests = await sent();
  expect(requests.map((request) => contentsOf(request).map((text) => text.slice(-256)))).toEqual([values]);
  expect(pick).toHaveBeenCalledTimes(5);
  requests[0]?.respond();
  expect(await Promise.all(results)).toEqual(
    values.map((_, i) => ({ id: i + 1, version: `${i + 1}-${ORIGIN}`, acks: 2 })),
  );
});

test.each([
  [9000, 4],
  [300, 10_000],
  [2, LIMITS.valueBytesMax],
])(
  'write runs: requests respect the size limits and preserve call order (records=%d, bytes=%d)',
  async (count, bytes) => {
    const { write, sent } = setUp();
    const values = numbered(count, bytes);
    for (const value of values) void write(value);
    const requests = await sent(500);
    expect(requests.flatMap(contentsOf)).toEqual(values);
    for (const group of requests.flatMap(({ groups }) => groups))
      expect(group.bytes.length).toBeLessThanOrEqual(Math.max(BATCH_BYTES_TARGET, KEY_AT + bytes));
  },
);

test('write runs: interleaved writes form one run per partition', async () => {
  const { write, pick, sent } = setUp();
  const ids = ['p1', 'q1', 'p2', 'q2', 'p3'].map((text) => write(text, HOW, text.charAt(0)));
  const requests = await sent();
  expect(requests.map(summaryOf)).toEqual(['a: p1 p2 p3 q1 q2']);
  expect(pick).toHaveBeenCalledTimes(2);
  requests[0]?.respond();
  expect(await Promise.all(ids)).toEqual([1, 1, 2, 2, 3]);
});

test('write runs: a write does not overtake one with other settings', async () => {
  const { write, sent } = setUp();
  void [write('1'), write('2', { ...HOW, level: 'ALL' }), write('3')];
  expect((await sent(500)).map(summaryOf)).toEqual(['a: 1', 'a: 2', 'a: 3']);
});

test('write runs: a signal drops only its own writes', async () => {
  const { write, sent } = setUp();
  const controller = new AbortController();
  const how = { ...HOW, signal: controller.signal };
  void [write('1'), write('2', how), write('3', how), write('4')];
  controller.abort();
  expect((await sent()).map(summaryOf)).toEqual(['a: 1 4']);
});

test('write runs: a write does not inherit a deadline from before the event loop was blocked', async () => {
  const { write, clock, sent } = setUp();
  const early = write('early');
  clock.blockedMs = TIMEOUT_MS;
  void write('late');
  expect((await sent()).map(summaryOf)).toEqual(['a: late']);
  expect(await early).toBe('REQUEST_TIMEOUT');
});

test('write runs: the trial of a circuit breaker is a single write', async () => {
  const { b, write, pick, sent } = setUp();
  b.isTripped = true;
  pick.mockReturnValueOnce(b);
  void [write('1'), write('2'), write('3')];
  const trial = await sent();
  trial[0]?.respond();
  expect([trial, await sent(1)].map((requests) => requests.map(summaryOf))).toEqual([['b: 1'], ['a: 2 3']]);
});

test('write runs: a run ends when its node stops responding', async () => {
  const { a, write, sent } = setUp();
  void write('1');
  a.isResponsive = false;
  void write('2');
  const first = await sent();
  first[0]?.respond();
  expect([first, await sent(1)].map((requests) => requests.map(summaryOf))).toEqual([['a: 1'], ['b: 2']]);
});

test('write runs: a rejected run is resent intact to another node, even while other runs reuse buffers', async () => {
  const { write, sent } = setUp();
  void [write('1'), write('2')];
  const [first] = await sent();
  void write('other', HOW, 'q');
  first?.respond('UNAVAILABLE');
  expect((await sent(50)).map(summaryOf)).toEqual(['a: other', 'b: 1 2']);
});

test('write runs: each append that another process may have sent is a separate group', async () => {
  const { batcher, sent } = setUp();
  for (const value of ['1', '2'])
    void batcher.write('p', newAppendDraft(systemRuntime, 'p', Buffer.from(value)), {
      ...HOW,
      isRetry: true,
    });
  expect((await sent()).map(({ groups }) => groups.length)).toEqual([2]);
});

test('write runs: the byte limit applies to a write that would join a run, until the queue drains', async () => {
  const { write, sent } = setUp();
  const eighth = 'x'.repeat(8192 - KEY_AT);
  void write(eighth, HOW, 'q');
  for (let i = 1; i < LIMITS.writeQueueBytesMax / 8192; i++) void write(eighth);
  expect(await write('')).toBe('OVERLOADED');
  await sent();
  expect(await Promise.race([write(''), sent().then(() => 'queued')])).toBe('queued');
});
