/** Another system's server on loopback that can be killed and started again on the same data. */
import { spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { Child } from '@mendlog/testing/child';

const START_TIMEOUT_MS = 180_000;
const POLL_MS = 200;

export class ServerProcess implements AsyncDisposable {
  readonly #command: readonly string[];
  readonly #probe: () => Promise<unknown>;
  #child: Child | undefined;

  /** `probe` rejects until the server is ready. */
  constructor(command: readonly string[], probe: () => Promise<unknown>) {
    this.#command = command;
    this.#probe = probe;
  }

  async start(): Promise<void> {
    const [program = '', ...args] = this.#command;
    const child = new Child(spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] }));
    this.#child = child;
    for (const deadlineMs = performance.now() + START_TIMEOUT_MS; ; await delay(POLL_MS)) {
      try {
        await this.#probe();
        return;
      } catch (cause) {
        if (child.process.exitCode === null && performance.now() < deadlineMs) continue;
        await this.kill();
        throw new Error(`${program} did not start; its last output:\n${child.output}`, { cause });
      }
    }
  }

  get pid(): number | undefined {
    return this.#child?.process.pid;
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    await child?.stop(signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}
