// How items are gathered into calls, and how a failed call is sent again in parts.
import { expect, test } from 'vitest';
import { atIterationEnd, SharedCalls, sendInParts } from '../src/shared-calls.ts';
import { systemRuntime } from '../src/system-runtime.ts';

function recorder(): { readonly sent: number[][]; send(items: number[]): Promise<number[]> } {
  const sent: number[][] = [];
  const send = async (items: number[]): Promise<number[]> => {
    sent.push(items);
    return items;
  };
  return { sent, send };
}

test('shared calls: the number of items and their load are separate bounds', async () => {
  const { sent, send } = recorder();
  const calls = new SharedCalls<number, number>({ itemsMax: 3, loadOf: (item) => item / 8 });
  const items = [0, 0, 8, 0, 9, 4, 4, 1];
  expect(await Promise.all(items.map((item) => calls.submit('', item, send)))).toEqual(items);
  expect(sent).toEqual([[0, 0, 8], [0], [9], [4, 4], [1]]);
});

test('shared calls: calls of one iteration with different keys can share the calls that they make', async () => {
  const { sent, send } = recorder();
  const inner = new SharedCalls<number, number>({});
  const outer = new SharedCalls<number, number>({ untilDue: atIterationEnd(systemRuntime) });
  const forward = async (items: number[]) => items.map((item) => inner.submit('', item, send));
  await Promise.all([1, 2, 3].map((item) => outer.submit(item, item, forward)));
  await outer.submit(1, 4, forward);
  expect(sent).toEqual([[1, 2, 3], [4]]);
});

test('shared calls: a part starts when the one before has ended, even by failing', async () => {
  const events: string[] = [];
  const results = sendInParts<number, number>([1, 2, 3], 2, async (part) => {
    events.push(`start ${part}`);
    await systemRuntime.nextIteration();
    events.push(`end ${part}`);
    if (part.length > 1) throw new Error('too many');
    return part;
  });
  expect(events).toEqual(['start 1,2']);
  expect(await Promise.allSettled(results)).toMatchObject([
    { status: 'rejected' },
    { status: 'rejected' },
    { value: 3 },
  ]);
  expect(events).toEqual(['start 1,2', 'end 1,2', 'start 3', 'end 3']);
});
