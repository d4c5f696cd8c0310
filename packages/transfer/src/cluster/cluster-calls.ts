/**
 * Makes the calls of a long transfer, with retries that outlast the restart of a node. Each call must be safe to
 * repeat.
 */
import type { Client } from '@mendlog/client';
import { type NodePool, poolOf } from '@mendlog/client/internal';
import { type Backoff, backoffMs, toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';

const BACKOFF: Backoff = { firstMs: 100, maxMs: 2000 };
/** The maximum number of attempts per call. The pauses between them add up to about seven seconds. */
const ATTEMPTS_MAX = 9;

export class ClusterCalls {
  readonly pool: NodePool;
  readonly signal: AbortSignal | undefined;

  constructor(client: Client, signal: AbortSignal | undefined) {
    this.pool = poolOf(client);
    this.signal = signal;
  }

  /** Calls a node that serves the partition, and retries transient failures. */
  call<Result>(partition: string, send: (call: NodeCalls) => Promise<Result>): Promise<Result> {
    return this.retried(() => this.once(partition, send));
  }

  async clusterSize(): Promise<{ readonly nodes: number; readonly replicationFactor: number }> {
    const { nodes, replicationFactor } = await this.call('', (call) => call.cluster.layout.query(undefined));
    return { nodes: nodes.length, replicationFactor: Math.min(replicationFactor, nodes.length) };
  }

  /** Rejects with FORBIDDEN, and says why, if the client has only a token. Changes nothing. */
  expectSecret(): Promise<void> {
    return this.call('', (call) => call.transfer.loadTokens.mutate({ tokens: [] }));
  }

  once<Result>(partition: string, send: (call: NodeCalls) => Promise<Result>): Promise<Result> {
    return untilAborted(this.signal, () => this.pool.read(partition, ({ call }) => send(call), this.signal));
  }

  async retried<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const { runtime } = this.pool;
    for (let attempts = 1; ; attempts++) {
      this.signal?.throwIfAborted();
      try {
        return await untilAborted(this.signal, attempt);
      } catch (thrown) {
        const { code, retryable } = toMendlogError(thrown);
        const isTransient = retryable || code === 'CONNECTION_LOST' || code === 'WRITE_TIMEOUT';
        if (!isTransient || attempts >= ATTEMPTS_MAX) throw thrown;
        this.pool.expectOpen();
      }
      await runtime.pause(backoffMs(BACKOFF, attempts, runtime.random()), this.signal);
    }
  }
}
