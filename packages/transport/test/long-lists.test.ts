// Answers with long lists, which are encoded and decoded in slices.
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { decodeInSlices, encodeInSlices } from '../src/long-lists.ts';
import { decodeResponse, encodeResponse } from '../src/messages.ts';

const turnsOf = () => ({ nextIteration: vi.fn(async () => {}) });
const messageOf = async (answer: object, id = 7, turns = turnsOf()) =>
  encodeResponse({ id, type: 'answer', data: await encodeInSlices(answer, turns) });
const ROWS = Array.from({ length: 20_000 }, (_, n) => ({ n, text: 'é'.repeat(n % 50) }));

test('long lists: both sides return to the event loop after each slice', async () => {
  const [answer, encoding, decoding] = [{ rows: ROWS, next: undefined, none: [] }, turnsOf(), turnsOf()];
  const bytes = await messageOf(answer, 70_000, encoding);
  const { data, ...head } = decodeInSlices(bytes, decoding) as { data: unknown };
  expect([head, await data]).toEqual([{ id: 70_000, type: 'answer' }, answer]);
  // A slice has 64 KiB, where each item counts 64 bytes more than its length.
  const slices = Math.floor((bytes.length + 64 * ROWS.length) / (64 * 1024));
  for (const { nextIteration } of [encoding, decoding]) expect(nextIteration).toHaveBeenCalledTimes(slices);
});

test('long lists: any JSON arrives unchanged, whether it is decoded in slices or at once', async () => {
  const wide = Object.fromEntries(ROWS.slice(0, 40).map(({ n }) => [`k${n}`, Array(n).fill(n / 4)]));
  const fixed = ['x'.repeat(140_000), wide, JSON.parse('{"__proto__":{"a":1}}')];
  await fc.assert(
    fc.asyncProperty(fc.array(fc.jsonValue()), fc.jsonValue(), async (rows, other) => {
      const answer = { rows: [...rows, ...fixed, ...rows], other };
      const bytes = await messageOf(answer);
      for (const response of [decodeInSlices(bytes, turnsOf()), decodeResponse(bytes)])
        expect(JSON.stringify(await (response as { data: unknown }).data)).toBe(JSON.stringify(answer));
    }),
    { numRuns: 30 },
  );
});

test('long lists: an answer that is cut short is malformed', async () => {
  const bytes = await messageOf({ rows: ROWS });
  for (const length of [bytes.length - 1, bytes.length >> 1]) {
    const { data } = decodeInSlices(bytes.subarray(0, length), turnsOf()) as { data: unknown };
    await expect(data).rejects.toMatchObject({ code: 'MALFORMED' });
  }
});
