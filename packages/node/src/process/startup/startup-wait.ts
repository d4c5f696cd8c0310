/**
 * Waits for a node's data directory and port, within `startup.waitMs`. Some supervisors start a process's replacement
 * before they stop the process.
 */
import { createServer } from 'node:net';
import { codeOf, messageOf } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { Log } from '../../common/log.ts';
import { parseListen } from '../../common/parse-addresses.ts';
import type { NodeOptions } from '../config/node-options.ts';

const POLL_MS = 100;

export class StartupWait {
  readonly #listen: string;
  readonly #log: Log;
  readonly #endMs: number;

  constructor({ listen, startup }: NodeOptions, log: Log) {
    this.#listen = listen;
    this.#log = log;
    this.#endMs = systemRuntime.now() + (startup?.waitMs ?? 0);
  }

  /** Calls `open` until it no longer rejects with DATA_DIR_LOCKED, or the time is up. */
  forDirectory<Opened>(open: () => Promise<Opened>): Promise<Opened> {
    return this.#retry('DATA_DIR_LOCKED', open);
  }

  /** Resolves when the port is free, or the time is up. If it cannot be bound, the node's own server reports why. */
  async forPort(): Promise<void> {
    if (this.#leftMs <= 0) return;
    const probe = () =>
      new Promise<unknown>((resolve, reject) => {
        const server = createServer((socket) => socket.destroy()).on('error', reject);
        server.listen({ ...parseListen(this.#listen), exclusive: true }, () => server.close(resolve));
      });
    await this.#retry('EADDRINUSE', probe).catch(() => {});
  }

  get #leftMs(): number {
    return Math.ceil(this.#endMs - systemRuntime.now());
  }

  async #retry<Result>(code: string, attempt: () => Promise<Result>): Promise<Result> {
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await attempt();
      } catch (thrown) {
        const waitMs = this.#leftMs;
        if (codeOf(thrown) !== code) throw thrown;
        if (waitMs <= 0 && !isFirst) this.#log.warn('gave up waiting after startup.waitMs');
        if (waitMs <= 0) throw thrown;
        if (isFirst)
          this.#log.info('waiting for the data directory and port', { reason: messageOf(thrown), waitMs });
        await systemRuntime.pause(Math.min(POLL_MS, waitMs));
      }
    }
  }
}
