/** A node that runs as `mendlog serve`, with its log in a file. */
import { spawn } from 'node:child_process';
import { closeSync, cpSync, existsSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Health } from '@mendlog/node';
import { Child } from '@mendlog/testing/child';
import { fetchJson } from '../polling.ts';
import type { Run } from './run.ts';
import { hasMounts, mountDisk, unmountDisk } from './small-disks.ts';

const SETTINGS = {
  MENDLOG_RETENTION_INTERVAL_MS: '3000',
  MENDLOG_TOMBSTONES_PURGE_INTERVAL_MS: '20000',
  MENDLOG_HINTS_BACKOFF_MAX_MS: '2000',
  // Scrub rarely, so that readers meet corruption first and the scrub finds only the rest.
  MENDLOG_SCRUB_PAUSE_MS: '30000',
};

interface ServedNodeOptions {
  readonly id: string;
  readonly port: number;
  readonly flags?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

export class ServedNode implements AsyncDisposable {
  readonly id: string;
  readonly url: string;
  readonly disk: string;
  readonly dataDir: string;
  readonly #run: Run;
  readonly #flags: readonly string[];
  readonly #environment: Readonly<Record<string, string>>;
  #child: Child | undefined;

  constructor(run: Run, { id, port, flags = [], environment }: ServedNodeOptions) {
    this.id = id;
    this.url = `http://127.0.0.1:${port}`;
    this.disk = join(run.folder, id);
    this.dataDir = join(this.disk, 'data');
    this.#run = run;
    this.#flags = ['--id', id, '--data', this.dataDir, '--listen', `127.0.0.1:${port}`, ...flags];
    this.#environment = { ...SETTINGS, ...environment };
    mkdirSync(this.disk);
    if (hasMounts) mountDisk(this.disk);
  }

  async start(...flags: string[]): Promise<void> {
    const run = this.#run;
    run.signal.throwIfAborted();
    // Remove the damaged stores of earlier faults, because a node refuses to set aside more than a few.
    rmSync(join(this.dataDir, 'set-aside'), { recursive: true, force: true });
    const log = openSync(`${this.disk}.log`, 'a');
    const child = spawn(
      process.execPath,
      [run.command, 'serve', '--stop-with-stdin', ...this.#flags, ...flags],
      {
        cwd: run.folder,
        stdio: ['pipe', log, log],
        env: this.#environment,
      },
    );
    closeSync(log);
    this.#child = new Child(child).onLost((ending) => run.fail(`${this.id} exited unexpectedly ${ending}`));
    await run.until(`${this.id} to start`, () =>
      fetch(`${this.url}/livez`, { method: 'HEAD', signal: AbortSignal.timeout(5000) }),
    );
  }

  async stop(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    await this.#child?.stop(signal);
  }

  setFrozen(isFrozen: boolean): void {
    this.#child?.process.kill(isFrozen ? 'SIGSTOP' : 'SIGCONT');
  }

  wipe(): void {
    rmSync(this.dataDir, { recursive: true, force: true });
  }

  /** Rejects unless this node sees all members as up and in sync. */
  async expectHealthy(): Promise<true> {
    const { nodes } = await fetchJson<Health>(`${this.url}/api/health`);
    const ill = nodes.find(({ status, withoutVote }) => status !== 'UP' || withoutVote !== undefined);
    if (ill !== undefined) throw new Error(`${this.id} sees ${JSON.stringify(ill)}`);
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    if (this.#run.failure !== undefined && existsSync(this.dataDir))
      cpSync(this.dataDir, `${this.disk}-data`, { recursive: true });
    if (hasMounts) unmountDisk(this.disk);
    rmSync(this.disk, { recursive: true, force: true });
  }
}
