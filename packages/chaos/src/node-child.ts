/** Starts a node as a child process whose clock can be shifted. */
import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { NodeOptions } from '@mendlog/node';
import { Child } from '@mendlog/testing/child';

const NODE_PROCESS = fileURLToPath(new URL('./node-process.ts', import.meta.url));
const CLOCK_SHIFT = new URL('./clock-shift.ts', import.meta.url).href;

interface NodeChildOptions {
  readonly node: NodeOptions;
  readonly clockShiftMs: number;
  readonly environment: Readonly<Record<string, string>>;
}

/** The process sends one `StartupMessage`, and accepts `ClockCommand`s. */
export function forkNode({ node, clockShiftMs, environment }: NodeChildOptions): Child {
  const forked = fork(NODE_PROCESS, [JSON.stringify(node)], {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    execArgv: [...process.execArgv, '--import', CLOCK_SHIFT],
    env: {
      ...process.env,
      ...environment,
      STRICT_MENDLOG_TASKS: '1',
      MENDLOG_CHAOS_CLOCK_MS: String(clockShiftMs),
    },
  });
  return new Child(forked);
}
