import { expect, test, vi } from 'vitest';
import { flattenPages } from '../src/reads/flatten-pages.ts';

/** An error among the values is thrown. */
function reading(...lists: (number | Error)[][]) {
  const ended = vi.fn();
  function* page(list: (number | Error)[]) {
    for (const value of list) {
      if (value instanceof Error) throw value;
      yield value;
    }
  }
  async function* pages() {
    try {
      yield* lists.map(page);
    } finally {
      ended();
    }
  }
  return { values: flattenPages(pages()), ended };
}

test('flattened: concurrent calls resolve in order', async () => {
  const { values } = reading([1, 2], [], [3, 4, 5], [6]);
  const answers = [values.next(), values.next(), values.next()];
  for (let i = 0; i < 4; i++) {
    await answers[i];
    answers.push(values.next());
  }
  expect((await Promise.all(answers)).map(({ value }) => value)).toEqual([1, 2, 3, 4, 5, 6, undefined]);
});

test('flattened: breaking out in the middle of a page closes the page iterator', async () => {
  const { values, ended } = reading([1, 2, 3], [4]);
  for await (const value of values) if (value === 2) break;
  expect(ended).toHaveBeenCalledOnce();
  expect(await values.next()).toEqual({ done: true, value: undefined });
});

test('flattened: an error in a page closes the page iterator after the earlier values are yielded', async () => {
  const { values, ended } = reading([1, new Error('unreadable'), 3], [4]);
  expect((await values.next()).value).toBe(1);
  await expect(values.next()).rejects.toThrow('unreadable');
  expect(ended).toHaveBeenCalledOnce();
  expect((await values.next()).done).toBe(true);
});
