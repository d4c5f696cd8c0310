/**
 * Creates and revokes tokens. A change is sent to all nodes at once, and is acknowledged when a majority has
 * flushed it. The others fetch it later (token-sync.ts).
 */

import { MendlogError } from '@mendlog/core';
import { decidingRosters, idsOf, type TokenEntry } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { Timer } from '@mendlog/transport/runtime';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { TokenStore } from './token-store.ts';

export interface TokenChangesOptions extends CommonParts<'runtime' | 'peers'> {
  readonly tokens: TokenStore;
}

const REPLICATE_TIMEOUT_MS = 2000;
/** How long a revocation waits for the remaining nodes, once a majority has it. */
const STRAGGLERS_MS = 500;

/**
 * Stores a new token on a majority of the nodes. Rejects with UNAVAILABLE (the token was stored nowhere), OVERLOADED or
 * WRITE_TIMEOUT.
 */
export async function addToken(options: TokenChangesOptions, token: TokenEntry): Promise<void> {
  const { peers, tokens } = options;
  const limit = tokens.limitReached(token.issuers);
  if (limit !== undefined) throw new MendlogError('OVERLOADED', `token limit reached: ${limit}`);
  const missing = peers.nodeIds.filter((nodeId) => !peers.isAlive(nodeId));
  if (!isMajority(peers, (nodeId) => peers.isAlive(nodeId)))
    throw new MendlogError('UNAVAILABLE', 'too few nodes are up to store a token', { details: { missing } });
  await tokens.adding(token, () => replicate(options, token, 0));
}

/**
 * Revokes a token, with immediate effect in this process. Resolves to the nodes that have not confirmed the revocation.
 * Rejects with WRITE_TIMEOUT if too few have.
 */
export function revokeToken(options: TokenChangesOptions, token: TokenEntry): Promise<string[]> {
  const revoked = { ...token, revoked: true, revokedMs: token.revokedMs ?? options.tokens.nowMs() };
  options.tokens.merge([revoked]);
  return replicate(options, revoked, STRAGGLERS_MS);
}

/**
 * Whether `isAmong` holds for a majority of the members. During the joint phase of a membership change, that takes a
 * majority of both the old and the new members.
 */
function isMajority({ view }: Peers, isAmong: (nodeId: string) => boolean): boolean {
  return decidingRosters(view.current)
    .map(idsOf)
    .every((nodeIds) => nodeIds.filter(isAmong).length >= majorityOf(nodeIds.length));
}

/** Sends a token change to all nodes, and resolves to those that have not confirmed it. */
function replicate(options: TokenChangesOptions, token: TokenEntry, stragglersMs: number): Promise<string[]> {
  return options.peers.view.retried(() => replicateOnce(options, token, stragglersMs));
}

async function replicateOnce(
  { runtime, peers, tokens }: TokenChangesOptions,
  token: TokenEntry,
  stragglersMs: number,
): Promise<string[]> {
  const { nodeIds, view } = peers;
  const { epoch } = view;
  const confirmed = new Set<string>();
  // @mutation token-change-not-replicated
  const isStored = () => view.epoch === epoch && isMajority(peers, (nodeId) => confirmed.has(nodeId));
  const failures: unknown[] = [];
  const storeAt = async (nodeId: string): Promise<void> => {
    if (nodeId === peers.self) return tokens.learn([token]);
    const { learnTokens } = peers.connectionTo(nodeId).call.peer;
    await learnTokens.mutate({ tokens: [token] }, { timeoutMs: REPLICATE_TIMEOUT_MS });
  };
  let timer: Timer | undefined;
  await new Promise<void>((resolve) => {
    const onConfirmed = (nodeId: string): void => {
      confirmed.add(nodeId);
      if (timer !== undefined || !isStored()) return;
      if (stragglersMs === 0) resolve();
      else timer = runtime.setTimeout(resolve, stragglersMs);
    };
    const writes = nodeIds.map((nodeId) =>
      storeAt(nodeId).then(
        () => onConfirmed(nodeId),
        (thrown: unknown) => failures.push(thrown),
      ),
    );
    void Promise.all(writes).then(() => resolve());
  });
  runtime.clearTimeout(timer);
  const unconfirmed = nodeIds.filter((nodeId) => !confirmed.has(nodeId)).sort();
  if (isStored()) return unconfirmed;
  // In a single-node cluster, report the disk error itself, which says more than a timeout.
  if (nodeIds.length === 1 && nodeIds[0] === peers.self) throw failures[0];
  throw new MendlogError(
    'WRITE_TIMEOUT',
    `fewer than ${majorityOf(peers.voters.length)} nodes have stored the token change so far; it reaches ${unconfirmed.join(', ')} when they are back`,
    { details: { unconfirmed }, cause: failures[0] },
  );
}
