// The simulator's command: its runs are deterministic, and it explains usage errors.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { runSeed } from '../src/run.ts';

async function simulate(...args: string[]): Promise<string> {
  const main = fileURLToPath(new URL('../src/main.ts', import.meta.url));
  return (await promisify(execFile)(process.execPath, [main, ...args], { maxBuffer: 2 ** 28 })).stdout;
}

describe('simulator', () => {
  test('simulator: a seed gives the same trace in two processes, and the same run without tracing (seed=4)', async () => {
    const trace = await simulate('--first-seed', '4', '--seeds', '1', '--trace');
    expect(trace.split('\n').length).toBeGreaterThan(400);
    expect(await simulate('--first-seed', '4', '--seeds', '1', '--trace')).toBe(trace);
    const { counts } = await runSeed(4);
    expect((await runSeed(4, { trace: true })).counts).toEqual(counts);
    expect(trace).toContain(` ${counts.events}  events\n`);
    expect(trace).toContain("'127.0.0.1:7001 on a'");
  });

  test('simulator: seeds give the same results on several threads as on one (seeds=6, threads=2)', async () => {
    const alone = await simulate('--seeds', '6', '--threads', '1');
    expect(alone).toMatch(/^6 runs, 0 with violations$/m);
    expect(await simulate('--seeds', '6', '--threads', '2')).toBe(alone);
  });

  test.each([
    ['--sedes 1', "Unknown option '--sedes'"],
    ['--seeds 0', '--seeds must be a whole number of at least 1, not 0'],
    ['--trace', '--trace needs --seeds 1'],
    ['--script nonsense', 'there is no script "nonsense"'],
    ['--bug hint-dropped --simulation blocks', 'pass only one of'],
  ])('simulator: %s prints the cause and the usage', async (args, message) => {
    const { code, stderr } = await simulate(...args.split(' ')).catch((error) => error);
    expect(code).toBe(2);
    expect(stderr).toContain(message);
    expect(stderr).toContain('usage: npm run sim');
  });
});
