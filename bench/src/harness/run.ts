/** One run of a suite. It owns the temporary files and the processes, and removes them however the run ends. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ClusterNodes, type ClusterNodesOptions } from '../cluster/cluster-nodes.ts';

const SMOKE_PAUSE_MS_MAX = 200;
const REMOVAL = { recursive: true, force: true, maxRetries: 3 } as const;

export class Run implements AsyncDisposable {
  readonly stopping: AbortController;
  readonly signal: AbortSignal;
  readonly isSmoke: boolean;
  /** Rejects when a signal arrives or a process is lost. */
  readonly aborted: Promise<never>;
  readonly #root = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  readonly #owned: AsyncDisposable[] = [];

  constructor(stopping: AbortController, isSmoke: boolean) {
    this.stopping = stopping;
    this.signal = stopping.signal;
    this.isSmoke = isSmoke;
    this.aborted = new Promise((_, reject) => {
      this.signal.addEventListener('abort', () => reject(this.signal.reason));
    });
  }

  /** Creates an empty temporary directory. */
  folder(): string {
    return mkdtempSync(join(this.#root, 'part-'));
  }

  /** Disposes of the resource when the run ends. It must tolerate being disposed of twice. */
  own<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#owned.push(resource);
    return resource;
  }

  /** Starts a cluster. Losing a node aborts the run. */
  startNodes(options: ClusterNodesOptions = {}): Promise<ClusterNodes> {
    return this.own(new ClusterNodes(this, options)).start();
  }

  /** Waits for background work to settle. A smoke run hardly waits. */
  pause(ms: number): Promise<void> {
    return delay(this.isSmoke ? Math.min(ms, SMOKE_PAUSE_MS_MAX) : ms, undefined, { signal: this.signal });
  }

  /** Progress goes to stderr, so that stdout holds only the results. */
  progress(line: string): void {
    console.error(line);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#owned.map((resource) => resource[Symbol.asyncDispose]()));
    rmSync(this.#root, REMOVAL);
  }
}
