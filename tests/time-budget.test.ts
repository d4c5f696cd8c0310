// How `npm run test:long` spends its time.
import { expect, test } from 'vitest';

const { runWithin } = await import(new URL('../scripts/test/budget.mjs', import.meta.url).href);

interface Job {
  name: string;
  minutes: number;
  takes?: number;
  fails?: boolean;
  once?: boolean;
}

async function spend(minutes: number, jobs: Job[], first = 0) {
  let [used, order] = [0, ''];
  const left = await runWithin({ jobs, first, minutes, nowMs: () => used * 60_000 }, async (job: Job) => {
    order += job.name;
    used += job.takes ?? job.minutes;
    return !job.fails;
  });
  return { order, used, left: left.map(({ name }: Job) => name) };
}

const [a, b] = [
  { name: 'a', minutes: 1 },
  { name: 'b', minutes: 3 },
];

test('time budget: jobs alternate from the given one, and short ones fill the rest', async () => {
  expect(await spend(10, [a, b], 1)).toEqual({ order: 'babaaa', used: 10, left: [] });
});

test('time budget: a job that does not fit is reported', async () => {
  expect(await spend(2, [a, b])).toEqual({ order: 'aa', used: 2, left: ['b'] });
});

test('time budget: the other jobs continue after a failure', async () => {
  expect((await spend(6, [{ ...a, takes: 0, fails: true }, b])).order).toBe('abb');
});

test('time budget: the measured time replaces the estimate', async () => {
  expect(await spend(10, [{ ...a, takes: 4 }])).toEqual({ order: 'aa', used: 8, left: [] });
});

test('time budget: a job without a seed runs once', async () => {
  expect((await spend(9, [{ ...a, once: true }, b])).order).toBe('abb');
});
