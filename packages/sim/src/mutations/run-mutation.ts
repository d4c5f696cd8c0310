/** Runs the simulator with one mutation, in a process of its own, until it is found. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Mutation } from './mutation.js';

export interface MutationRun {
  /** The last seed that was run, which is the one that found the bug, if any did. */
  readonly seed: number;
  /** The invariants that this seed violated. */
  readonly invariants: readonly string[];
  readonly output: string;
}

export const SEEDS_MAX = Number(process.env.MENDLOG_SIM_SEEDS ?? 3000);

/** Mutations apply to compiled code, also when a test imports this file from `src`. */
const DIST = new URL('../../dist/', import.meta.url);
const REGISTER = new URL('mutations/register.js', DIST).href;
const MAIN = fileURLToPath(new URL('main.js', DIST));

/** Rejects if the simulator crashes. */
export function runMutation({ name, firstSeed = 1, simulation = 'records' }: Mutation): Promise<MutationRun> {
  const range = ['--simulation', simulation, '--first-seed', String(firstSeed), '--seeds', String(SEEDS_MAX)];
  const args = ['--import', REGISTER, MAIN, ...range, '--stop-at-first', '--no-trace'];
  const child = spawn(process.execPath, args, {
    env: { ...process.env, MENDLOG_SIM_MUTATION: name },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8');
    stream.on('data', (text: string) => {
      output += text;
    });
  }
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', () => {
      const runs = /^(\d+) runs, /m.exec(output);
      if (runs === null) return reject(new Error(`mutation ${name}: ${output}`));
      const invariants = [...output.matchAll(/^ {2}(I\d+) {2}/gm)].map(([, invariant]) => String(invariant));
      return resolve({ seed: firstSeed + Number(runs[1]) - 1, invariants: [...new Set(invariants)], output });
    });
  });
}
