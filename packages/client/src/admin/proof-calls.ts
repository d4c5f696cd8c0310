/** Sends a proof call, which any node of this release can serve for the whole cluster. */
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodeConnection, NodePool } from '../connections/node-pool.js';
import type { ChangeOptions } from './partition-options.js';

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
  const skippingEarlierReleases = async (first: NodeConnection): Promise<Result> => {
    const tried: NodeConnection[] = [];
    let next: NodeConnection | undefined = first;
    for (; next !== undefined && !tried.includes(next); next = pool.pickOther('', tried)) {
      tried.push(next);
      try {
        return await send(next.call.proof, { signal, timeoutMs: TIMEOUT_MS });
      } catch (thrown) {
        if (!toMendlogError(thrown).message.startsWith('unknown query proof.')) throw thrown;
      }
    }
    throw new MendlogError(
      'BAD_REQUEST',
      'verification needs a node or gateway of this release: upgrade one',
    );
  };
  return untilAborted(signal, () => pool.read('', skippingEarlierReleases, signal));
}
