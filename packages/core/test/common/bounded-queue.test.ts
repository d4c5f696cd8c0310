// A queue bounded by count, bytes and waiting time.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { BoundedQueue, tooMany } from '../../src/common/bounded-queue.ts';

const BOUNDS = { itemsMax: 3, bytesMax: 100, waitMsMax: 500, refusal: tooMany('writes') };
const overloaded = (retryAfterMs: number) => ({ code: 'OVERLOADED', details: { retryAfterMs } });

describe('bounded queue', () => {
  test('bounded queue: rejects at the item limit, and admits again after a dequeue', () => {
    const line = new BoundedQueue<number>(BOUNDS);
    for (const item of [1, 2, 3]) line.add(item, 1, 0);
    expect([line.hasCapacity(1), line.refusal(10)]).toMatchObject([false, overloaded(50)]);
    expect(line.takeOldest()).toBe(1);
    expect([line.hasCapacity(1), line.hasCapacity(1, 1)]).toEqual([true, false]);
  });

  test('bounded queue: enforces the byte limit exactly', () => {
    const line = new BoundedQueue<number>(BOUNDS);
    line.add(1, 60, 0);
    expect([line.hasCapacity(40), line.hasCapacity(41)]).toEqual([true, false]);
    line.takeOldest();
    expect([line.bytes, line.hasCapacity(100)]).toEqual([0, true]);
  });

  test('bounded queue: rejects new items while the oldest has waited too long after a drain', () => {
    const line = new BoundedQueue<number>(BOUNDS);
    line.add(1, 1, 0);
    line.add(2, 1, 300);
    line.turned(500);
    expect(line.hasCapacity(1)).toBe(true);
    line.turned(501);
    expect([line.hasCapacity(1), line.refusal(620)]).toMatchObject([false, overloaded(620)]);
    line.takeOldest();
    line.turned(700);
    expect(line.hasCapacity(1)).toBe(true);
  });

  test('bounded queue: a short queue has a longer wait limit', () => {
    const line = new BoundedQueue<number>({ ...BOUNDS, short: { itemsMax: 1, waitMsMax: 2000 } });
    const hasRoomAt = (nowMs: number) => {
      line.turned(nowMs);
      return line.hasCapacity(1);
    };
    for (const item of [1, 2]) line.add(item, 1, 0);
    expect(hasRoomAt(501)).toBe(false);
    line.takeOldest();
    expect([hasRoomAt(2000), hasRoomAt(2001)]).toEqual([true, false]);
  });

  test('bounded queue: one error is created per drain', () => {
    const line = new BoundedQueue<number>(BOUNDS);
    line.add(1, 1, 0);
    const refusal = line.refusal(60);
    expect(line.refusal(90)).toBe(refusal);
    line.turned(100);
    expect(line.refusal(100)).toMatchObject(overloaded(100));
  });

  test('bounded queue: a process pause is not a stall unless a drain leaves items behind', () => {
    const line = new BoundedQueue<number>(BOUNDS);
    line.add(1, 1, 0);
    expect(line.hasCapacity(1)).toBe(true);
    line.takeOldest();
    line.turned(10_000);
    expect(line.isStalled).toBe(false);
  });

  test('bounded queue: keeps FIFO order across dequeues', async () => {
    await fc.assert(
      fc.property(fc.array(fc.boolean(), { maxLength: 5000 }), (steps) => {
        const line = new BoundedQueue<number>({ ...BOUNDS, itemsMax: 10_000 });
        const model: number[] = [];
        for (const [i, isTaken] of steps.entries()) {
          if (isTaken) expect(line.takeOldest()).toBe(model.shift());
          else {
            line.add(i, i, i);
            model.push(i);
          }
          expect([line.length, line.oldest]).toEqual([model.length, model[0]]);
        }
        expect(line.bytes).toBe(model.reduce((sum, bytes) => sum + bytes, 0));
        expect(line.takeAll()).toEqual(model);
        expect([line.length, line.bytes, line.oldest]).toEqual([0, 0, undefined]);
      }),
    );
  });

  test('bounded queue: consumed slots are released (10,000)', () => {
    const line = new BoundedQueue<number>({ ...BOUNDS, itemsMax: 20_000 });
    for (let i = 0; i < 10_000; i++) line.add(i, 0, i);
    for (let i = 0; i < 9999; i++) expect(line.takeOldest()).toBe(i);
    expect([line.length, line.oldest, line.waitMs(10_000)]).toEqual([1, 9999, 1]);
  });
});
