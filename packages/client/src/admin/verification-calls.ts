/**
 * Sends the calls of `client.cluster.verify()` and `proof()`, which any node can serve for the whole
 * cluster.
 */
import type { DeepProgress, ProofStatus, Verification } from '@mendlog/node';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { readAny } from './any-node.ts';
import type { ChangeOptions } from './partition-options.ts';

interface VerificationSelection extends ChangeOptions {
  /** Restricts the call to this partition. Defaults to all partitions. */
  readonly partition?: string | undefined;
  /**
   * The maximum number of partitions to list. Defaults to 100. The counts in the result include unlisted partitions.
   */
  readonly limit?: number | undefined;
}

/** Selects what `client.cluster.verify()` compares. */
export interface VerifyOptions extends VerificationSelection {
  /**
   * Before comparing, reads and checks the stored bytes on every replica, and replaces corrupt records. Needs the
   * permission `operate`.
   */
  readonly deep?: boolean | undefined;
  /** With `deep`: the uncompressed bytes that each node reads per second. Defaults to 64 MiB, and 0 is no limit. */
  readonly bytesPerSecondMax?: number | undefined;
  /** Called about twice a second with the progress of a `deep` verification. */
  readonly onProgress?: ((progress: DeepProgress) => void) | undefined;
}

/** Selects a page of `client.cluster.proof()`. */
export interface ProofOptions extends VerificationSelection {
  /**
   * Sorts the partitions by `name` (default), or by `oldest`: those without a current verification first, then by the
   * time of the last one. Only `name` supports paging with `cursor`.
   */
  readonly order?: 'name' | 'oldest' | undefined;
  /** The `next` of the previous page. */
  readonly cursor?: string | undefined;
}

/** The timeout of each call. It is long because the node waits for hung replicas and for writes in flight. */
const TIMEOUT_MS = 120_000;

/**
 * Implements `client.cluster.verify()`. A deep verification takes several calls, each resuming at the previous cursor.
 */
export async function verifyReplicas(pool: NodePool, options: VerifyOptions): Promise<Verification> {
  const { partition: partitionId, limit, deep, bytesPerSecondMax, onProgress, signal } = options;
  const how = { signal, timeoutMs: TIMEOUT_MS };
  for (let cursor: string | undefined; ;) {
    const input = { partitionId, limit, bytesPerSecondMax, ...(deep && { deep, cursor, waitMs: 0 }) };
    const result = await readAny(pool, signal, ({ proof }) => proof.verify.query(input, how));
    if (result.deep !== undefined) onProgress?.(result.deep);
    if (result.next === undefined) return result;
    cursor = result.next;
  }
}

export function proofStatus(pool: NodePool, options: ProofOptions): Promise<ProofStatus> {
  const { partition: partitionId, signal, ...page } = options;
  const how = { signal, timeoutMs: TIMEOUT_MS };
  return readAny(pool, signal, ({ proof }) => proof.status.query({ partitionId, ...page }, how));
}
