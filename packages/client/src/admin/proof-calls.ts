/** Sends a proof call, which any node of this release can serve for the whole cluster. */
import type { NodeCalls } from '@mendlog/node';
import type { NodePool } from '../connections/node-pool.js';
import type { ChangeOptions } from './partition-options.js';
import { readUpgraded } from './read-upgraded.js';

/** Selects what `client.cluster.verify()` compares. */
export interface VerifyOptions extends ChangeOptions {
  /** Defaults to all partitions. */
  readonly partition?: string | undefined;
  /** The number of partitions to list. Defaults to 100. The counts cover all. */
  readonly limit?: number | undefined;
}

/** Selects a page of `client.cluster.proof()`. */
export interface ProofOptions extends VerifyOptions {
  /** Defaults to `name`, which is the only order with further pages. */
  readonly order?: 'name' | 'oldest' | undefined;
  /** The `next` of the previous page. */
  readonly cursor?: string | undefined;
}

/** The node waits for hung replicas and for writes in flight. */
const TIMEOUT_MS = 120_000;

export function callProof<Result>(
  pool: NodePool,
  send: (proof: NodeCalls['proof'], options: ChangeOptions & { timeoutMs: number }) => Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  return readUpgraded(pool, ({ proof }) => send(proof, { signal, timeoutMs: TIMEOUT_MS }), {
    what: 'verification',
    signal,
  });
}
