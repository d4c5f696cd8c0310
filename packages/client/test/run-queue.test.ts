// The client's queue of runs (consecutive writes that are routed and sent together): its bounds and order, and the
// limit on requests in flight.
import { draftOf } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { queueBounds } from '../src/connections/backpressure.ts';
import { RequestPacer } from '../src/connections/request-pacer.ts';
import { RunQueue } from '../src/writes/run-queue.ts';
import { WriteRun } from '../src/writes/write-run.ts';

/** A queue with one run, added at time 0. */
function queueWith(records: number): RunQueue {
  const short = { itemsMax: 2, waitMsMax: 500 };
  const queue = new RunQueue({ ...queueBounds('writes', 1000), itemsMax: 4, waitMsMax: 100, short });
  const how = { level: undefined, order: undefined, isSerial: false };
  const run = new WriteRun({ sequence: 1, partition: 'p', how, deadlineMs: 1000, span: undefined }, 0);
  queue.add(run, 0);
  for (let i = 0; i < records; i++) void queue.extend(run, draftOf({ value: new Uint8Array(1) }));
  return queue;
}

test.each([
  [3, 100, true],
  [4, 0, false],
  [3, 101, false],
  [2, 500, true],
  [2, 501, false],
])(
  'run queue: its bounds count records, not runs (records=%d, waited=%d ms)',
  (records, nowMs, hasCapacity) => {
    const queue = queueWith(records);
    queue.turned(nowMs);
    expect(queue.hasCapacity).toBe(hasCapacity);
    queue.takeBatch(nowMs, () => {});
    queue.turned(nowMs);
    expect([queue.hasCapacity, queue.bytes]).toEqual([true, 0]);
  },
);

test.each([1, 2, 3, 20])(
  'run queue: batches of alternating levels keep the order within each of %d partitions',
  (partitions) => {
    const queue = new RunQueue(queueBounds('writes', 1000));
    for (let sequence = 0; sequence < 600; sequence++) {
      const how = {
        level: sequence % 2 === 0 ? 'ONE' : 'QUORUM',
        order: undefined,
        isSerial: false,
      } as const;
      queue.add(
        new WriteRun(
          { sequence, partition: `p${sequence % partitions}`, how, deadlineMs: 1000, span: undefined },
          0,
        ),
        0,
      );
    }
    const batches: WriteRun[][] = [];
    while (!queue.isEmpty) batches.push(queue.takeBatch(0, () => {}));
    for (const batch of batches) expect(new Set(batch.map(({ how }) => how.level)).size).toBe(1);
    for (let p = 0; p < partitions; p++)
      expect(batches.flat().flatMap((run) => (run.partition === `p${p}` ? run.sequence : []))).toEqual(
        Array.from({ length: 600 / partitions }, (_, i) => p + i * partitions),
      );
    if (partitions % 2 === 0) expect(batches.length).toBeLessThan(10);
  },
);

test.each([
  [100, 512],
  [1024 * 1024, 16],
])('request pacer: mixed requests of %d bytes stop at %d in flight', (bytes, most) => {
  const pacer = new RequestPacer(systemRuntime, () => {});
  let sent = 0;
  for (; pacer.canSend(false, true); sent++) pacer.sent(1, bytes);
  pacer.ended(bytes);
  expect([sent, pacer.canSend(false, true)]).toEqual([most, true]);
});
