/**
 * Stores and replicates access tokens. A change is sent to all nodes at once, and is acknowledged when a
 * majority has flushed it. Heartbeats carry a digest, so a node that was down fetches what it missed.
 *
 *   create, revoke --> here --> all nodes --majority--> acknowledged
 *   heartbeat with a different digest --> fetch from that node
 */
import { createHash } from 'node:crypto';
import {
  LIMITS,
  MendlogError,
  majorityOf,
  type TokenEntry,
  TokenSet,
  type TokenState,
  toMendlogError,
} from '@mendlog/core';
import type { Log } from '../../common/log.js';
import type { Peers } from '../membership/peer-liveness.js';
import { isSameHash, readToken } from './token-text.js';

export interface TokenStoreOptions {
  readonly peers: Peers;
  readonly log: Log;
  /** This process's best estimate of the cluster time. */
  readonly nowMs: () => number;
  /** Absent on a gateway, which fetches the tokens from the nodes at each start. */
  readonly kept?:
    | { readonly tokens: readonly TokenEntry[]; readonly keep: (tokens: readonly TokenEntry[]) => void }
    | undefined;
}

const REPLICATE_TIMEOUT_MS = 2000;

export class TokenStore {
  readonly #options: TokenStoreOptions;
  readonly #tokens: TokenSet;
  #digest = '';
  /** Whether the tokens in memory are on disk: a write may have failed. */
  #isPersisted = true;
  /** Each node's digest when its tokens were last fetched. */
  readonly #fetched = new Map<string, string>();
  readonly #fetching = new Map<string, Promise<void>>();

  constructor(options: TokenStoreOptions) {
    this.#options = options;
    this.#tokens = new TokenSet(options.kept?.tokens);
    this.#digest = this.#newDigest();
    options.peers.onHeartbeat((nodeId, { tokens }) => {
      if (tokens === undefined || tokens === this.#digest || tokens === this.#fetched.get(nodeId)) return;
      this.#fetch(nodeId, tokens);
    });
  }

  /** Changes whenever the tokens change. */
  get digest(): string {
    return this.#digest;
  }

  get tokens(): TokenEntry[] {
    return this.#tokens.tokens;
  }

  find(id: string): TokenEntry | undefined {
    return this.#tokens.find(id);
  }

  stateOf(token: TokenEntry): TokenState {
    return this.#tokens.stateOf(token, this.#options.nowMs());
  }

  /** Finds the entry for a token string, even if it is expired or revoked. Undefined if it is unknown. */
  recognize(text: string): TokenEntry | undefined {
    const read = readToken(text);
    const token = read && this.#tokens.find(read.id);
    return token !== undefined && isSameHash(token.hash, read?.hash ?? '') ? token : undefined;
  }

  /** Rejects with UNAVAILABLE (the token was stored nowhere), OVERLOADED or WRITE_TIMEOUT. */
  async add(token: TokenEntry): Promise<void> {
    const { peers } = this.#options;
    if (this.#tokens.size >= LIMITS.tokensMax)
      throw new MendlogError(
        'OVERLOADED',
        `the limit of ${LIMITS.tokensMax} tokens is reached; a token is removed one day after it expires`,
      );
    const missing = peers.nodeIds.filter((nodeId) => !peers.isAlive(nodeId));
    if (peers.nodeIds.length - missing.length < majorityOf(peers.nodeIds.length))
      throw new MendlogError('UNAVAILABLE', 'too few nodes are up to store a token', {
        details: { missing },
      });
    await this.#change(token);
  }

  /** Takes effect here at once, and elsewhere soon. Rejects with WRITE_TIMEOUT if too few nodes confirm. */
  async revoke(token: TokenEntry): Promise<void> {
    await this.#change({ ...token, revoked: true });
  }

  /** Merges tokens from another process, and returns when they are flushed. */
  learn(tokens: readonly TokenEntry[]): void {
    const { kept, nowMs } = this.#options;
    if (this.#tokens.learn(tokens, nowMs())) this.#isPersisted = false;
    if (this.#isPersisted) return;
    kept?.keep(this.#tokens.tokens);
    this.#isPersisted = true;
    this.#digest = this.#newDigest();
  }

  /** Resolves when nothing is being fetched. */
  async settled(): Promise<void> {
    await Promise.all(this.#fetching.values());
  }

  async #change(token: TokenEntry): Promise<void> {
    const { peers, kept } = this.#options;
    this.learn([token]);
    const others = peers.nodeIds.filter((nodeId) => nodeId !== peers.self);
    const needed = majorityOf(peers.nodeIds.length) - (kept === undefined ? 0 : 1);
    const writes = others.map(async (nodeId) => {
      const { learnTokens } = peers.connectionTo(nodeId).call.peer;
      await learnTokens.mutate({ tokens: [token] }, { timeoutMs: REPLICATE_TIMEOUT_MS });
    });
    if (await isReached(needed, writes)) return;
    throw new MendlogError(
      'WRITE_TIMEOUT',
      `fewer than ${majorityOf(peers.nodeIds.length)} nodes have stored the token change so far; it reaches the others when they are back`,
    );
  }

  #fetch(nodeId: string, digest: string): void {
    if (this.#fetching.has(nodeId)) return;
    const { peers, log } = this.#options;
    const fetching = (async () => {
      try {
        const { tokens } = await peers.connectionTo(nodeId).call.peer.tokens.query(undefined);
        this.learn(tokens);
        this.#fetched.set(nodeId, digest);
      } catch (thrown) {
        log.warn('tokens could not be fetched', { peer: nodeId, error: toMendlogError(thrown).message });
      } finally {
        this.#fetching.delete(nodeId);
      }
    })();
    this.#fetching.set(nodeId, fetching);
  }

  #newDigest(): string {
    return createHash('sha256').update(this.#tokens.summary).digest('hex').slice(0, 32);
  }
}

/** Resolves to true once `needed` of the promises have resolved, or to false once that is impossible. */
async function isReached(needed: number, writes: readonly Promise<void>[]): Promise<boolean> {
  if (needed <= 0) return true;
  return await new Promise((resolve) => {
    let [done, open] = [0, writes.length];
    const ended = (succeeded: boolean) => {
      open--;
      if (succeeded) done++;
      if (done >= needed) resolve(true);
      else if (done + open < needed) resolve(false);
    };
    if (open < needed) resolve(false);
    for (const one of writes)
      one.then(
        () => ended(true),
        () => ended(false),
      );
  });
}
