/** Runs the queries of an alert. It keeps its client, which knows the other nodes when the first one fails. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client, QueryOptions } from '@mendlog/client';
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { type ClusterOptions, connectCluster, type RunningCluster } from '../connection/connect-cluster.js';
import { warn } from '../search/partition-argument.js';
import type { AlertRule, Finding } from './rule.js';

const SAMPLES = 5;
/** A failed query is repeated once after this time, so that a failover raises no alert. */
const RETRY_MS = 1000;

export interface CheckOptions extends ClusterOptions {
  readonly timeout: number;
  readonly consistency?: ConsistencyLevel;
}

export class Checker implements AsyncDisposable {
  readonly #rule: AlertRule;
  readonly #options: CheckOptions;
  readonly #signal: AbortSignal;
  #cluster: RunningCluster | undefined;
  #warnings: readonly string[] = [];

  constructor(rule: AlertRule, options: CheckOptions, signal: AbortSignal) {
    this.#rule = rule;
    this.#options = options;
    this.#signal = signal;
  }

  /** Undefined until a node or gateway has responded. */
  get url(): string | undefined {
    return this.#cluster?.url;
  }

  /** Rejects only if the command is interrupted. */
  async check(): Promise<Finding> {
    const timeMs = Date.now();
    try {
      const count = await this.#count(timeMs).catch(async () => {
        await delay(RETRY_MS, undefined, { signal: this.#signal });
        return await this.#count(timeMs);
      });
      return { timeMs, count, state: count > this.#rule.above ? 'firing' : 'ok' };
    } catch (thrown) {
      this.#signal.throwIfAborted();
      return { timeMs, state: 'unknown', error: toMendlogError(thrown) };
    }
  }

  /** Never rejects, because an alert without samples is better than none. */
  async samplesFor(finding: Finding): Promise<string[]> {
    if (finding.state === 'unknown' || finding.count === 0) return [];
    const { patterns, query } = this.#rule;
    const newest = await this.#ask(finding.timeMs, (client, range) =>
      client.query(patterns, `${query} | fields _raw`, { ...range, limit: SAMPLES }),
    ).catch(() => undefined);
    return newest?.rows.map(({ _raw = '' }) => String(_raw)) ?? [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]();
  }

  async #count(timeMs: number): Promise<number> {
    const { patterns, query } = this.#rule;
    const {
      rows,
      partitions,
      warnings = [],
    } = await this.#ask(timeMs, (client, range) =>
      client.query(patterns, `${query} | stats count() as matches`, range),
    );
    if (partitions.length === 0)
      throw new MendlogError('NOT_FOUND', `there is no partition ${patterns.join(' or ')}`);
    const missing = patterns.filter((name) => !name.endsWith('*') && !partitions.includes(name));
    const current = [...warnings, ...missing.map((name) => `there is no partition ${name}`)];
    for (const warning of current) if (!this.#warnings.includes(warning)) warn(warning);
    this.#warnings = current;
    return Number(rows[0]?.matches ?? 0);
  }

  async #ask<Result>(
    toTimeMs: number,
    send: (client: Client, range: QueryOptions) => Promise<Result>,
  ): Promise<Result> {
    const { timeout, consistency } = this.#options;
    this.#signal.throwIfAborted();
    // In Node.js 20, AbortSignal.any() would leave a reference on the command's signal for every check.
    const call = new AbortController();
    const abort = () => call.abort();
    const { signal } = call;
    const timer = setTimeout(abort, timeout);
    this.#signal.addEventListener('abort', abort);
    try {
      this.#cluster ??= await connectCluster(this.#options, signal);
      const fromTimeMs = Math.max(0, toTimeMs - this.#rule.overMs);
      return await send(this.#cluster.client, { fromTimeMs, toTimeMs, consistency, signal });
    } catch (thrown) {
      throw signal.aborted
        ? new MendlogError('READ_TIMEOUT', `the cluster did not respond within ${timeout / 1000} s`)
        : thrown;
    } finally {
      clearTimeout(timer);
      this.#signal.removeEventListener('abort', abort);
    }
  }
}
