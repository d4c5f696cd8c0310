/**
 * Keeps this process's tokens up to date, and tracks when it last synced with a majority.
 *
 *   heartbeat with a new digest --> that node's summary: ids and revocations --> unknown entries, in pages
 *
 * Revocations apply as soon as the summary arrives, so large tokens cannot delay them. A heartbeat with a known
 * digest confirms that nothing is missing, at no further cost.
 */

import { LIMITS, toMendlogError } from '@mendlog/core';
import {
  decidingRosters,
  idsOf,
  type TokenEntry,
  type TokenSource,
  type TokenStatus,
  tokensSyncedMs,
} from '@mendlog/core/cluster';
import type { CommonParts } from '../../peers/common-parts.ts';
import { isMajorityAlive } from '../../peers/peer-heartbeats.ts';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';
import type { TokenStore } from './token-store.ts';

export interface TokenSyncOptions extends CommonParts<'runtime' | 'log' | 'peers'> {
  readonly tokens: TokenStore;
  /** Whether this node's store is in sync. Absent on a gateway. */
  readonly isInSync?: (() => boolean) | undefined;
}

/** What this process knows of another node's tokens. */
interface PeerTokens {
  source: TokenSource;
  /** The peer's digest when its tokens were last merged. */
  merged?: string | undefined;
  /** Set if the peer's last summary lacked a revocation that this gateway knows, so its digest is not recorded. */
  lacksRevocations?: boolean;
  /** The token ids in the peer's last summary. Only gateways record them. */
  ids?: ReadonlySet<string>;
  fetching?: Promise<void> | undefined;
}

const NEVER = Number.NEGATIVE_INFINITY;
const NO_SOURCE: TokenSource = { asOfMs: NEVER, isComplete: false };
/** Long enough to outlast a short pause of this process, or of a peer that the majority needs. */
const REFRESH_TIMEOUT_MS = 2000;
const FLUSH_RETRY_MS = 1000;

export class TokenSync {
  readonly #options: TokenSyncOptions;
  readonly #peers = new Map<string, PeerTokens>();
  /** Callers of `refresh`, with the time of their call. */
  readonly #waiters = new Map<() => void, number>();
  #epoch = 0;
  #syncedMs = NEVER;
  #flushFailedMs = NEVER;

  constructor(options: TokenSyncOptions) {
    this.#options = options;
    const { peers } = options;
    this.#follow();
    peers.view.onChange(() => this.#follow());
    peers.onHeartbeat((nodeId, heartbeat, sentMs) => this.#onHeartbeat(nodeId, heartbeat, sentMs));
  }

  /**
   * Resets the per-peer sync state when the membership changes. Confirmations from an earlier epoch (membership
   * version) do not count, because a new member may have lacked tokens then.
   */
  #follow(): void {
    const { runtime, peers } = this.#options;
    const { epoch, standing } = peers.view;
    const before = new Map(this.#peers);
    this.#peers.clear();
    for (const nodeId of peers.nodeIds)
      if (nodeId !== peers.self)
        this.#peers.set(nodeId, { ...before.get(nodeId), source: NO_SOURCE, fetching: undefined });
    const isAlone = standing === 'member' && this.#peers.size === 0;
    // A sole member counts as always synced (Infinity). If this is the very next epoch, it was synced until now.
    // Otherwise it may have missed a membership change, and must sync again.
    if (this.#syncedMs === Number.POSITIVE_INFINITY)
      this.#syncedMs = epoch === this.#epoch + 1 ? runtime.now() : NEVER;
    if (isAlone) this.#syncedMs = Number.POSITIVE_INFINITY;
    this.#epoch = epoch;
  }

  /** Whether this process has synced with a majority since it started. */
  get hasSynced(): boolean {
    // @mutation token-served-before-sync
    return this.#syncedMs > NEVER;
  }

  /** Time since the last sync with a majority. This process knows every token change acknowledged before then. */
  get ageMs(): number {
    const { runtime, peers } = this.#options;
    const decidesAlone = peers.voters.length === 1 && peers.voters[0] === peers.self && !peers.view.isJoint;
    return decidesAlone && this.hasSynced ? 0 : runtime.now() - this.#syncedMs;
  }

  /** Whether this node holds every change that it has acknowledged. */
  get isComplete(): boolean {
    const { tokens, isInSync } = this.#options;
    return this.hasSynced || (!tokens.isPartial && isInSync?.() === true);
  }

  /**
   * Fetches every change that was acknowledged before the call. Resolves to false if no majority responds in
   * time. Concurrent calls share their requests.
   */
  async refresh(): Promise<boolean> {
    const { runtime, peers } = this.#options;
    const sinceMs = runtime.now();
    const canWait = isMajorityAlive(peers, peers.voters) && this.#waiters.size < LIMITS.tokenLookupsMax;
    if (this.#syncedMs < sinceMs && canWait)
      await new Promise<void>((resolve) => {
        const end = (): void => {
          runtime.clearTimeout(timer);
          this.#waiters.delete(end);
          resolve();
        };
        const timer = runtime.setTimeout(end, REFRESH_TIMEOUT_MS);
        this.#waiters.set(end, sinceMs);
        for (const [nodeId, peer] of this.#peers) this.#fetchForWaiters(nodeId, peer);
      });
    return this.#syncedMs >= sinceMs;
  }

  /** Stores all of a node's tokens here. A recovering node does this before it counts as in sync. */
  async inherit(nodeId: string): Promise<void> {
    const peer = this.#peers.get(nodeId);
    if (peer !== undefined && peer.source.asOfMs === NEVER) await this.#fetch(nodeId, peer);
    this.#options.tokens.flush();
  }

  /** Fetches and flushes all tokens that a node holds now, even if they were fetched before. For new members. */
  async fetchFrom(nodeId: string): Promise<void> {
    await this.#fetch(nodeId, { ...this.#peers.get(nodeId), source: NO_SOURCE, merged: undefined });
    this.#options.tokens.flush();
  }

  /**
   * Marks this process as not synced, after its store turned out to be rolled back: earlier syncs wrongly counted this
   * node's own tokens toward the majority. Does nothing if there are no peers.
   */
  restart(): void {
    if (this.#peers.size > 0) this.#syncedMs = NEVER;
  }

  /** Resolves when the fetches in flight have ended. */
  async settled(): Promise<void> {
    await Promise.all([...this.#peers.values()].map(({ fetching }) => fetching));
  }

  #onHeartbeat(nodeId: string, heartbeat: Heartbeat, sentMs: number): void {
    const peer = this.#peers.get(nodeId);
    if (peer === undefined) return;
    const { tokens: digest, hasAllTokens } = heartbeat;
    const isSame = !this.#isGateway && digest === this.#options.tokens.digest;
    if (digest === peer.merged || isSame) this.#confirm(peer, { asOfMs: sentMs, isComplete: hasAllTokens });
    else this.#startFetch(nodeId, peer);
  }

  /** Starts a fetch from a live peer if a `refresh` caller needs newer data from it. */
  #fetchForWaiters(nodeId: string, peer: PeerTokens): void {
    if (peer.fetching !== undefined || !this.#options.peers.isAlive(nodeId)) return;
    if ([...this.#waiters.values()].some((sinceMs) => sinceMs > peer.source.asOfMs))
      this.#startFetch(nodeId, peer);
  }

  #startFetch(nodeId: string, peer: PeerTokens): void {
    peer.fetching ??= this.#fetch(nodeId, peer).then(
      () => {
        peer.fetching = undefined;
        this.#fetchForWaiters(nodeId, peer);
      },
      (thrown: unknown) => {
        peer.fetching = undefined;
        const { log, peers } = this.#options;
        const fields = { peer: nodeId, error: toMendlogError(thrown).message };
        log[peers.isAlive(nodeId) ? 'warn' : 'debug']('tokens could not be fetched', fields);
      },
    );
  }

  async #fetch(nodeId: string, peer: PeerTokens): Promise<void> {
    const { runtime, peers, tokens } = this.#options;
    const asOfMs = runtime.now();
    const calls = peers.connectionTo(nodeId).call.peer;
    const { digest, summary, isComplete } = await calls.tokenSummary.query({ unless: peer.merged });
    const unknown = summary === undefined ? [] : this.#onSummary(nodeId, peer, summary);
    const entries: TokenEntry[] = [];
    for (let at = 0; at < unknown.length;) {
      const page = await calls.tokenPage.query({ ids: unknown.slice(at, at + LIMITS.tokensMax) });
      entries.push(...page.tokens);
      at += Math.max(1, page.count);
    }
    if (entries.length > 0) tokens.merge(entries);
    peer.merged = peer.lacksRevocations ? undefined : digest;
    this.#confirm(peer, { asOfMs, isComplete });
  }

  /** Applies a node's revocations. Returns the ids that this process does not know. */
  #onSummary(nodeId: string, peer: PeerTokens, summary: readonly TokenStatus[]): string[] {
    const { tokens } = this.#options;
    const unknown: string[] = [];
    const revokedThere: TokenEntry[] = [];
    const revokedHere: TokenEntry[] = [];
    for (const { id, revoked: isRevoked, revokedMs } of summary) {
      const token = tokens.entryOf(id);
      // @mutation revocation-not-fetched
      if (token === undefined) unknown.push(id);
      else if (isRevoked && !token.revoked) revokedThere.push({ ...token, revoked: true, revokedMs });
      else if (token.revoked && !isRevoked) revokedHere.push(token);
    }
    tokens.merge(revokedThere);
    if (this.#isGateway) {
      peer.ids = new Set(summary.map(({ id }) => id));
      peer.lacksRevocations = revokedHere.length > 0;
      this.#sendRevocations(nodeId, revokedHere);
    }
    return unknown;
  }

  /**
   * Sends a node the revocations that this gateway knows and the node lacks, as can happen after a restore. Nodes never
   * fetch from gateways. A request that fails is repeated at the next heartbeat.
   */
  #sendRevocations(nodeId: string, revoked: readonly TokenEntry[]): void {
    const { peers, log } = this.#options;
    if (revoked.length === 0) return;
    // The node has the entries, so it needs no grants.
    const tokens = revoked.slice(0, LIMITS.tokensMax).map((token) => ({ ...token, grants: {} }));
    peers
      .connectionTo(nodeId)
      .call.peer.learnTokens.mutate({ tokens })
      .catch((thrown: unknown) => {
        log.warn('revocations could not be sent', { peer: nodeId, error: toMendlogError(thrown).message });
      });
  }

  #confirm(peer: PeerTokens, source: TokenSource): void {
    if (source.asOfMs >= peer.source.asOfMs) peer.source = source;
    const { peers } = this.#options;
    const own = { asOfMs: Number.POSITIVE_INFINITY, isComplete: this.isComplete };
    const sourceOf = (nodeId: string) =>
      nodeId === peers.self ? own : (this.#peers.get(nodeId)?.source ?? NO_SOURCE);
    const rosters = decidingRosters(peers.view.current);
    const syncedMs = Math.min(
      this.#options.runtime.now(),
      ...rosters.map((roster) => tokensSyncedMs(idsOf(roster).map(sourceOf))),
    );
    if (syncedMs > this.#syncedMs) {
      this.#syncedMs = syncedMs;
      this.#options.tokens.markComplete();
      if (this.#isGateway) this.#dropLostTokens();
      for (const [end, sinceMs] of this.#waiters) if (sinceMs <= syncedMs) end();
    }
    this.#flush();
  }

  /**
   * Drops this gateway's tokens that no live or recently synced node holds. A restore can leave such tokens behind, and
   * no node could list or revoke them.
   */
  #dropLostTokens(): void {
    const { peers, tokens } = this.#options;
    const isCurrent = ([nodeId, { source }]: [string, PeerTokens]): boolean =>
      source.asOfMs >= this.#syncedMs || peers.isAlive(nodeId);
    const current = [...this.#peers].filter(isCurrent).map(([, peer]) => peer);
    if (current.some(({ merged }) => merged === tokens.digest)) return;
    if (!tokens.retain((id) => current.some(({ ids }) => ids?.has(id)))) return;
    for (const peer of this.#peers.values()) if (!current.includes(peer)) peer.merged = undefined;
  }

  /**
   * Writes the tokens to disk. A failure is logged and retried later: tokens that are only in memory are still safe to
   * serve, because the next start syncs again.
   */
  #flush(): void {
    const { runtime, tokens, log } = this.#options;
    if (runtime.now() - this.#flushFailedMs < FLUSH_RETRY_MS) return;
    try {
      tokens.flush();
      this.#flushFailedMs = NEVER;
    } catch (thrown) {
      if (this.#flushFailedMs === NEVER)
        log.warn('tokens could not be stored', { error: toMendlogError(thrown).message });
      this.#flushFailedMs = runtime.now();
    }
  }

  get #isGateway(): boolean {
    return this.#options.isInSync === undefined;
  }
}
