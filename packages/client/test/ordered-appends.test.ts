// Ordered appends against a fake log whose responses are lost, rejected or delayed according to a seed.

import { type Draft, LIMITS, MendlogError } from '@mendlog/core';
import { Seeded } from '@mendlog/core/conformance';
import { SEED } from '@mendlog/test-support/seed';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { OrderedAppends } from '../src/writes/ordered-appends.js';
import type { WriteBatcher } from '../src/writes/write-batcher.js';
import type { WriteHow, WriteResult } from '../src/writes/write-run.js';

const HOW: WriteHow = { level: 'QUORUM', order: undefined };
const ready = async () => {};

interface Stored {
  readonly value: string;
  readonly attempt: number;
  readonly id: number;
}

const CODES = {
  refused: 'UNAVAILABLE',
  overtaken: 'TRIMMED',
  'stored, answer lost': 'CONNECTION_LOST',
  lost: 'CONNECTION_LOST',
} as const;
type Fate = 'acknowledged' | keyof typeof CODES;

/** Stores a record per append key as the nodes do: the highest attempt stays. */
class TestLog implements Pick<WriteBatcher, 'write'> {
  readonly stored = new Map<string, Stored>();
  readonly turns: number[] = [];
  #inFlight = 0;
  #turn: { count: number } | undefined;
  #head = 0;
  readonly #fateOf: (turn: number) => Fate;

  constructor(fateOf: (turn: number) => Fate) {
    this.#fateOf = fateOf;
  }

  get records(): Stored[] {
    return [...this.stored.values()].sort((a, b) => a.id - b.id);
  }

  async write(_: string, { keyPart, value }: Draft): Promise<WriteResult> {
    // All calls of one event-loop iteration form one request, with an outcome for each.
    if (this.#turn === undefined) {
      expect(this.#inFlight, 'requests in flight').toBe(0);
      const turn = { count: 0 };
      this.#turn = turn;
      queueMicrotask(() => {
        this.#turn = undefined;
        this.turns.push(turn.count);
      });
    }
    this.#turn.count++;
    this.#inFlight++;
    const id = ++this.#head;
    const fate = this.#fateOf(id);
    if (fate === 'acknowledged' || fate === 'stored, answer lost') {
      const attempt = keyPart[0] ?? 0;
      const key = Buffer.from(keyPart.subarray(1)).toString('hex');
      if (attempt >= (this.stored.get(key)?.attempt ?? -1))
        this.stored.set(key, { value: Buffer.from(value).toString(), attempt, id });
    }
    await new Promise((resolve) => setImmediate(resolve));
    this.#inFlight--;
    if (fate === 'acknowledged') return { version: `${id}-0000000000001`, id, acks: 2 };
    throw new MendlogError(CODES[fate], fate);
  }
}

test('ordered appends: calls made while a batch is in flight form the next batch', async () => {
  const log = new TestLog(() => 'acknowledged');
  const appends = new OrderedAppends(systemRuntime, log, { ready });
  const append = (i: number) => appends.append('p', Buffer.from(String(i)), HOW);
  const first = append(0);
  await new Promise((resolve) => setImmediate(resolve));
  const others = Array.from({ length: 99 }, (_, i) => append(i + 1));
  const results = await Promise.all([first, ...others]);
  expect(log.turns).toEqual([1, 99]);
  expect(results.map(({ id }) => id)).toEqual(Array.from({ length: 100 }, (_, i) => i + 1));
});

test.each(Array.from({ length: 8 }, (_, i) => SEED + i))(
  'ordered appends: acknowledged appends are stored exactly once, in call order (MENDLOG_TEST_SEED=%s)',
  async (seed) => {
    const seeded = new Seeded(seed);
    const fates: readonly Fate[] = ['refused', 'overtaken', 'stored, answer lost', 'lost'];
    const log = new TestLog(() => (seeded.percent(95) ? 'acknowledged' : seeded.of(fates)));
    const appends = new OrderedAppends(systemRuntime, log, { ready });
    const outcomes: Promise<PromiseSettledResult<WriteResult>[]>[] = [];
    for (let burst = 0; burst < 8; burst++) {
      const values = Array.from({ length: seeded.between(1, 10) }, (_, i) => `${burst}-${i}`);
      outcomes.push(Promise.allSettled(values.map((value) => appends.append('p', Buffer.from(value), HOW))));
      await new Promise((resolve) => setImmediate(resolve));
    }
    const acknowledged = (await Promise.all(outcomes))
      .flat()
      .flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value.id] : []));
    expect(acknowledged.length).toBeGreaterThan(0);
    expect(acknowledged).toEqual([...acknowledged].sort((a, b) => a - b));
    const ids = new Set(log.records.map(({ id }) => id));
    for (const id of acknowledged) expect(ids).toContain(id);
  },
);

test('ordered appends: an append whose outcome stays unknown does not block later ones forever (attempts=4)', async () => {
  let calls = 0;
  const log = new TestLog(() => (++calls <= 4 ? 'lost' : 'acknowledged'));
  const appends = new OrderedAppends(systemRuntime, log, { ready });
  const lost = appends.append('p', Buffer.from('lost'), HOW);
  await new Promise((resolve) => setImmediate(resolve));
  const next = appends.append('p', Buffer.from('next'), HOW);
  await expect(lost).rejects.toMatchObject({ code: 'CONNECTION_LOST' });
  expect(await next).toMatchObject({ id: 5 });
});

test('ordered appends: an append overtaken by a trim is retried with those after it, in order', async () => {
  let calls = 0;
  const log = new TestLog(() => (++calls === 2 ? 'overtaken' : 'acknowledged'));
  const appends = new OrderedAppends(systemRuntime, log, { ready });
  const results = await Promise.all(
    ['a', 'b', 'c'].map((value) => appends.append('p', Buffer.from(value), HOW)),
  );
  expect(results.map(({ id }) => id)).toEqual([1, 4, 5]);
  expect(log.records.map(({ value }) => value)).toEqual(['a', 'b', 'c']);
});

test('ordered appends: an append that was rejected and never stored keeps its error', async () => {
  const appends = new OrderedAppends(systemRuntime, new TestLog(() => 'refused'), { ready });
  await expect(appends.append('p', Buffer.from('x'), HOW)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});

test('ordered appends: if no node is known an append rejects, and later ones are still tried', async () => {
  const states = [new MendlogError('UNREACHABLE', 'no node'), undefined];
  const appends = new OrderedAppends(systemRuntime, new TestLog(() => 'acknowledged'), {
    async ready() {
      const error = states.shift();
      if (error !== undefined) throw error;
    },
  });
  await expect(appends.append('p', Buffer.from('x'), HOW)).rejects.toMatchObject({ code: 'UNREACHABLE' });
  expect(await appends.append('p', Buffer.from('y'), HOW)).toMatchObject({ id: 1 });
});

test('ordered appends: queued bytes are bounded, and earlier calls are unaffected', async () => {
  const log = new TestLog(() => 'acknowledged');
  const appends = new OrderedAppends(systemRuntime, log, { ready });
  const value = Buffer.alloc(LIMITS.valueBytesMax - 100);
  const fits = Math.floor(LIMITS.writeQueueBytesMax / LIMITS.valueBytesMax);
  const waiting = Array.from({ length: fits }, () => appends.append('p', value, HOW));
  await expect(appends.append('p', value, HOW)).rejects.toMatchObject({ code: 'OVERLOADED' });
  await Promise.all(waiting);
  await appends.append('p', value, HOW);
});

test('ordered appends: a batch that two nodes have reordered is sent again from the first misplaced append', async () => {
  const ids = [2, 1, 3, 4, 5];
  const write = async () => {
    const id = ids.shift() ?? 0;
    return { version: `${id}-0000000000001`, id, acks: 2 };
  };
  const appends = new OrderedAppends(systemRuntime, { write }, { ready });
  const results = await Promise.all(
    ['a', 'b', 'c'].map((value) => appends.append('p', Buffer.from(value), HOW)),
  );
  expect(results.map(({ id }) => id)).toEqual([2, 4, 5]);
});

test('ordered appends: a retry that returns a trimmed, misplaced record is not acknowledged', async () => {
  let writes = 0;
  const write = async () => {
    const id = writes++ === 0 ? 2 : 1;
    return { version: `${id}-0000000000001`, id, acks: 2 };
  };
  const appends = new OrderedAppends(systemRuntime, { write }, { ready });
  const results = await Promise.allSettled(
    ['a', 'b'].map((value) => appends.append('p', Buffer.from(value), HOW)),
  );
  expect(results).toMatchObject([{ value: { id: 2 } }, { reason: { code: 'WRITE_TIMEOUT' } }]);
});
