import { draftOf } from '@mendlog/core';
import { expect, test } from 'vitest';
import { queueBounds } from '../src/connections/backpressure.js';
import { RunQueue } from '../src/writes/run-queue.js';
import { WriteRun } from '../src/writes/write-run.js';

/** A queue with one run, added at time 0. */
function queueWith(records: number): RunQueue {
  const short = { itemsMax: 2, waitMsMax: 500 };
  const queue = new RunQueue({ ...queueBounds('writes', 1000), itemsMax: 4, waitMsMax: 100, short });
  const how = { level: undefined, order: undefined };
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
    queue.takeBatch(nowMs);
    queue.turned(nowMs);
    expect([queue.hasCapacity, queue.bytes]).toEqual([true, 0]);
  },
);
