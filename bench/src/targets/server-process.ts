/** Another system's server on loopback that can be killed and started again on the same data. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

const START_TIMEOUT_MS = 180_000;
const POLL_MS = 200;
const OUTPUT_CHARACTERS_MAX = 3000;

export class ServerProcess implements AsyncDisposable {
  readonly #command: readonly string[];
  readonly #probe: () => Promise<unknown>;
  #child: ChildProcess | undefined;

  /** `probe` rejects until the server is ready. */
  constructor(command: readonly string[], probe: () => Promise<unknown>) {
    this.#command = command;
    this.#probe = probe;
  }

  async start(): Promise<void> {
    const [program = '', ...args] = this.#command;
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    let output = '';
    const keep = (text: unknown): void => {
      output = `${output}${text}`.slice(-OUTPUT_CHARACTERS_MAX);
    };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', keep);
    child.on('error', keep);
    for (const deadlineMs = performance.now() + START_TIMEOUT_MS; ; await delay(POLL_MS)) {
      try {
        await this.#probe();
        return;
      } catch (cause) {
        if (child.exitCode === null && performance.now() < deadlineMs) continue;
        await this.kill();
        throw new Error(`${program} did not start; its last output:\n${output}`, { cause });
      }
    }
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill(signal)) await once(child, 'exit');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}
