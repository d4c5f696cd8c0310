/**
 * An alert's connection to the cluster. One client serves all checks, because it has discovered the other nodes and can
 * fail over if the first one fails.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { type ClusterOptions, connectCluster, type RunningCluster } from '../connection/connect-cluster.ts';

const RETRY_MS = 1000;

export interface CheckOptions extends ClusterOptions {
  readonly timeout: number;
  readonly consistency?: ConsistencyLevel;
}

type Call<Result> = (
  client: Client,
  how: { readonly signal: AbortSignal; readonly consistency: ConsistencyLevel | undefined },
) => Promise<Result>;

export class ClusterCalls implements AsyncDisposable {
  readonly #options: CheckOptions;
  readonly #signal: AbortSignal;
  #cluster: RunningCluster | undefined;

  constructor(options: CheckOptions, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
  }

  /** The URL of a node or gateway that is up, or else of the first that responded. Undefined until one has. */
  get url(): string | undefined {
    return this.#cluster && (poolOf(this.#cluster.client).workingUrl ?? this.#cluster.url);
  }

  async send<Result>(call: Call<Result>, timeoutMs: number = this.#options.timeout): Promise<Result> {
    this.#signal.throwIfAborted();
    // In early releases of Node.js 26, AbortSignal.any() would leak memory with every check.
    const controller = new AbortController();
    const abort = () => controller.abort();
    const { signal } = controller;
    const timer = setTimeout(abort, timeoutMs);
    this.#signal.addEventListener('abort', abort);
    try {
      this.#cluster ??= await connectCluster(this.#options, signal);
      return await call(this.#cluster.client, { signal, consistency: this.#options.consistency });
    } catch (thrown) {
      throw signal.aborted
        ? new MendlogError('READ_TIMEOUT', `the cluster did not respond within ${timeoutMs / 1000} s`)
        : thrown;
    } finally {
      clearTimeout(timer);
      this.#signal.removeEventListener('abort', abort);
    }
  }

  /** Names the cluster and the token's prefix, which decide what a partition's name means. Undefined on any failure. */
  scope(): Promise<string | undefined> {
    return this.send(async (client, { signal }) => {
      const pool = poolOf(client);
      const { prefix } = await pool.read('', ({ call }) => call.tokens.own.query(), signal);
      return pool.founders.length === 0 ? undefined : JSON.stringify([pool.founders, prefix]);
    }).catch(() => undefined);
  }

  /** Repeats a failed call once, so that a failover raises no alert. */
  sendWithRetry<Result>(call: Call<Result>): Promise<Result> {
    return this.send(call).catch(async () => {
      await delay(RETRY_MS, undefined, { signal: this.#signal });
      return await this.send(call);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]();
  }
}
