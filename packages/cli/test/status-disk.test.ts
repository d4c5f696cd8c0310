import { afterEach, expect, test, vi } from 'vitest';
import { runStatus } from '../src/operating/status.ts';

vi.mock('../src/connection/connect-cluster.ts', () => ({
  connectCluster: async () => ({ health: { status: 'UP' }, url: '', async [Symbol.asyncDispose]() {} }),
}));
vi.mock('../src/connection/rest-call.ts', () => ({
  restCall: async () => ({
    nodes: [],
    partitions: Array.from({ length: 60 }, (_, i) => ({ partitionId: `p${i}`, storedBytes: i })),
  }),
}));

const { isTTY } = process.stdout;

afterEach(() => {
  process.stdout.isTTY = isTTY;
});

async function printedLines(isTerminal: boolean, json: boolean): Promise<string[]> {
  process.stdout.isTTY = isTerminal;
  using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await runStatus({ disk: true, json }, new AbortController().signal);
  return write.mock.calls.flatMap(([text]) => String(text).split('\n')).filter((line) => line !== '');
}

test('status --disk: a terminal shows the largest partitions, and sums up the rest', async () => {
  const lines = await printedLines(true, false);
  expect(lines.flatMap((line) => /^p\d+/.exec(line) ?? [])).toEqual(
    Array.from({ length: 50 }, (_, i) => `p${59 - i}`),
  );
  expect(lines.at(-1)).toBe('and 45 bytes in 10 other partitions: see mendlog status --disk | less');
});

test('status --disk: a pipe and --json get every partition', async () => {
  expect(await printedLines(false, false)).toHaveLength(60);
  expect((await printedLines(true, true)).map((line) => JSON.parse(line))).toHaveLength(60);
});
