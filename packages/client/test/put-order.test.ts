// How the client splits batches and delays writes, so that appends can avoid a paused node while puts of one key keep
// their order.
import { draftOf } from '@mendlog/core';
import { expect, test } from 'vitest';
import type { NodeConnection } from '../src/connections/pick-and-pool-nodes.ts';
import { PutOrder, STRICT_MS } from '../src/writes/put-order.ts';
import { REQUESTS_MAX, splitBatch } from '../src/writes/write-request.ts';
import { WriteRun } from '../src/writes/write-run.ts';

const A = {} as NodeConnection;
const VERSION = { counter: 1, origin: '0k3v9x2m7q1ab', acks: 2 };

/** A run with a put of this key, or else an append. */
function runOf(sequence: number, key: string | undefined, partition = 'p', isRetry = false): WriteRun {
  const how = { level: undefined, order: undefined, isSerial: false, isRetry };
  const run = new WriteRun({ sequence, partition, how, deadlineMs: 0, span: undefined }, 0);
  const value = new Uint8Array(1);
  void run.add(draftOf(key ? { key, value } : { value, append: { id: new Uint8Array(16), attempt: 0 } }));
  if (key === undefined) run.place = {} as never;
  return run;
}

test.each([false, true])(
  'split batch: keeps call order, and parts appends from puts (may reorder: %s)',
  (mayReorder) => {
    // Every sequence of five writes, and the same three times over, which exceeds the bound.
    for (let choice = 0; choice < 2 * 4 ** 5; choice++) {
      const batch = Array.from({ length: choice < 4 ** 5 ? 5 : 15 }, (_, i) => {
        const kind = (choice >> (2 * (i % 5))) & 3;
        return runOf(i, [undefined, 'x', 'y', undefined][kind], kind === 3 ? 'q' : 'p');
      });
      const requests = splitBatch(batch, () => mayReorder);
      const orderOf = (runs: WriteRun[]) =>
        ['p', 'q'].map((name) => runs.flatMap((run) => (run.partition === name ? run.sequence : [])));
      expect(requests.length).toBeLessThanOrEqual(REQUESTS_MAX);
      const kinds = mayReorder ? [true, false] : [undefined];
      for (const kind of kinds) {
        const ofKind = (runs: WriteRun[]) => runs.filter((run) => run.isRepeatable !== kind);
        expect(orderOf(ofKind(requests.flat()))).toEqual(orderOf(ofKind(batch)));
      }
      const mixed = requests.filter((runs) => new Set(runs.map((run) => run.isRepeatable)).size > 1);
      const own = batch.filter(({ partition }) => partition === 'p');
      const changes = own.filter((run, i) => run.isRepeatable !== (own[i - 1]?.isRepeatable ?? true));
      const fromFirstPut = own.slice(own.findIndex(({ hasPutKeys }) => hasPutKeys));
      expect(mixed).toEqual(mayReorder || changes.length < REQUESTS_MAX ? [] : [fromFirstPut]);
    }
  },
);

test('split batch: of many puts of distinct keys, only the last request has appends among them', () => {
  const batch = Array.from({ length: 20 }, (_, i) => runOf(i, i % 2 ? `k${i}` : undefined));
  const requests = splitBatch(batch, () => false);
  expect(requests).toEqual([
    ...batch.slice(0, REQUESTS_MAX - 1).map((run) => [run]),
    batch.slice(REQUESTS_MAX - 1),
  ]);
});

/** A put of `k` is in flight to A, and the other runs follow it. */
function behindPut(keys: readonly (string | undefined)[]) {
  const clock = { nowMs: 0, now: () => clock.nowMs };
  const order = new PutOrder(clock);
  const first = runOf(0, 'k');
  const later = keys.map((key, i) => runOf(i + 1, key));
  for (const run of [first, ...later]) order.track(run);
  order.setRequest(first, { connection: A, sentMs: 0, giveUp() {} });
  return { clock, order, first, later };
}

test('put order: a second put of a key waits for the outcome of the first', () => {
  const { order, first, later } = behindPut(['k']);
  expect(order.admit(later)).toEqual([]);
  expect(order.release('due')).toEqual([]);
  expect(order.heldRecords).toBe(1);
  first.acknowledge(VERSION);
  expect(order.release('due')).toHaveLength(1);
  expect(order.admit(later)).toHaveLength(1);
  expect(order.heldRecords).toBe(0);
});

test('put order: other writes overtake a held put only once the response is late', () => {
  const { clock, order, later } = behindPut(['before', 'k', undefined, 'other', 'k']);
  expect(order.admit(later).map(({ sequence }) => sequence)).toEqual([1]);
  expect(order.isOvertaken('p')).toBe(false);
  clock.nowMs = STRICT_MS;
  expect(order.isOvertaken('p')).toBe(true);
  expect(order.admit(order.release('all')).map(({ sequence }) => sequence)).toEqual([3, 4]);
});

test('put order: a put that is held later than its successors keeps the writes after it waiting', () => {
  const { order, later } = behindPut(['k', undefined, 'k']);
  for (const i of [2, 0, 1]) expect(order.admit(later.slice(i, i + 1))).toEqual([]);
});

test('put order: a retried append does not wait behind a held put', () => {
  const { order, later } = behindPut(['k', undefined]);
  const retry = runOf(3, undefined, 'p', true);
  expect(order.admit([...later, retry])).toEqual([retry]);
});
