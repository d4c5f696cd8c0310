/** A node's child process: its startup message and its exit status. */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { NodeOptions } from '@mendlog/node';
import type { ClockCommand } from './clock-shift.js';
import type { StartupMessage } from './node-process.js';

const NODE_PROCESS = fileURLToPath(new URL('./node-process.js', import.meta.url));
const CLOCK_SHIFT = new URL('./clock-shift.js', import.meta.url).href;
const ERROR_TAIL_CHARS = 4000;

export interface NodeChildOptions {
  readonly node: NodeOptions;
  readonly clockShiftMs: number;
  readonly environment: Readonly<Record<string, string>>;
}

export class NodeChild {
  readonly #child: ChildProcess;
  readonly exited: Promise<void>;
  isKilled = false;
  #errors = '';

  constructor({ node, clockShiftMs, environment }: NodeChildOptions) {
    this.#child = fork(NODE_PROCESS, [JSON.stringify(node)], {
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
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#errors = (this.#errors + chunk.toString('utf8')).slice(-ERROR_TAIL_CHARS);
    });
    this.exited = new Promise((resolve) => {
      this.#child.once('error', () => resolve());
      this.#child.once('exit', () => resolve());
    });
  }

  /** The node's URL or startup error, or undefined if it exited before reporting either. */
  async startup(): Promise<StartupMessage | undefined> {
    return await new Promise((resolve) => {
      this.#child.once('message', (message: StartupMessage) => resolve(message));
      void this.exited.then(() => resolve(undefined));
    });
  }

  /** The exit status and the end of stderr. */
  get ending(): string {
    const how = this.#child.signalCode ?? `status ${this.#child.exitCode}`;
    return `(${how}) ${this.#errors.trim()}`.trim();
  }

  /** Signals the process and waits for it to exit. The default, SIGKILL, allows no clean shutdown or flush. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    this.isKilled = true;
    this.#child.kill(signal);
    await this.exited;
  }

  stop(): void {
    this.#child.kill('SIGSTOP');
  }

  continue(): void {
    this.#child.kill('SIGCONT');
  }

  shiftClock(clockShiftMs: number): void {
    const command: ClockCommand = { clockShiftMs };
    // A process that is exiting gets the offset at its next start.
    if (this.#child.connected) this.#child.send(command, () => {});
  }
}
