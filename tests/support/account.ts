// Assertions for a failed command: a one-line error, and no process or port left behind.
import { expect } from 'vitest';
import type { Ending } from './command.ts';
import { areFree } from './ports.ts';
import { processesWith } from './processes.ts';

/** Expects status 1 and a one-line error on stderr that equals or matches the given one. */
export function expectOneSentence(ending: Ending, sentence: string | RegExp): void {
  const { status, signal, stderr } = ending;
  expect({ status, signal }, stderr).toEqual({ status: 1, signal: null });
  expect(stderr).toMatch(/^mendlog: [^\n]+\n$/);
  expect(stderr.slice('mendlog: '.length, -1)).toEqual(
    typeof sentence === 'string' ? sentence : expect.stringMatching(sentence),
  );
}

/** Expects that no process of the cluster is running and that its ports are free. */
export async function expectNothingRuns(basePort: number): Promise<void> {
  // Each process of the cluster has the address of the first node among its arguments.
  expect(processesWith(`http://127.0.0.1:${basePort + 1}`)).toEqual([]);
  expect(await areFree(basePort)).toBe(true);
}
