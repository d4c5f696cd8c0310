/** The tokens that this process knows: in memory and, on a node, on disk. */

import { createHash } from 'node:crypto';
import type { NodeNotes } from '@mendlog/core';
import { tokenIdOf } from '@mendlog/core';
import { type TokenEntry, TokenSet, type TokenState, type TokenStatus } from '@mendlog/core/cluster';
import type { Clocks } from '../../peers/clock-skew.ts';
import { isTokenOf } from './token-format.ts';

export interface TokenStoreOptions {
  readonly clocks: Pick<Clocks, 'stampMs' | 'ownTrustedMs'>;
  /** Where the tokens are persisted. Absent on a gateway, which fetches them from the nodes at each start. */
  readonly disk?: TokenDisk | undefined;
}

interface TokenDisk {
  readonly tokens: readonly TokenEntry[];
  readonly isPartial: boolean;
  readonly put: (tokens: readonly TokenEntry[], isPartial: boolean) => void;
}

/** The target size of a page of tokens, in bytes of JSON. */
const PAGE_BYTES_TARGET = 512 * 1024;

export function tokenDiskOf(notes: Required<NodeNotes>): TokenDisk {
  return { tokens: notes.tokens(), isPartial: notes.areTokensPartial(), put: notes.putTokens };
}

export class TokenStore {
  readonly #options: TokenStoreOptions;
  readonly #tokens: TokenSet;
  /** Tokens whose creation is in flight. They already count toward the token limits. */
  readonly #pending = new Set<TokenEntry>();
  #digest: string | undefined;
  #nextExpiryMs = 0;
  #generation = 0;
  #isPartial: boolean;
  /** Whether the tokens in memory are on disk: a write may have failed. */
  #isPersisted = true;

  constructor(options: TokenStoreOptions) {
    this.#options = options;
    this.#tokens = new TokenSet(options.disk?.tokens);
    this.#isPartial = options.disk?.isPartial ?? false;
  }

  /** A hash of the token set, which changes whenever a token is added, revoked or removed. */
  get digest(): string {
    this.#digest ??= createHash('sha256').update(this.#tokens.summary).digest('hex').slice(0, 32);
    return this.#digest;
  }

  /** A number that changes whenever a token may have been revoked or has expired. */
  get generation(): number {
    const nowMs = this.nowMs();
    if (nowMs < this.#nextExpiryMs) return this.#generation;
    const later = this.entries.map(({ expiresMs }) => expiresMs).filter((expiresMs) => expiresMs > nowMs);
    this.#nextExpiryMs = Math.min(...later);
    return ++this.#generation;
  }

  get summary(): TokenStatus[] {
    return this.entries.map(({ id, revoked, revokedMs }) => ({ id, revoked, revokedMs }));
  }

  /** Whether the node has lost tokens and has not fetched them again yet. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  /** All entries, including tombstones. */
  get entries(): TokenEntry[] {
    return this.#tokens.tokens;
  }

  get listed(): TokenEntry[] {
    return this.#tokens.listed(this.nowMs());
  }

  /** This process's best estimate of the cluster time. */
  nowMs(): number {
    return this.#options.clocks.stampMs();
  }

  /** Returns the token with this ID, or undefined if it or one of its issuers is unknown. */
  find(id: string): TokenEntry | undefined {
    const token = this.#tokens.find(id);
    return token?.issuers.every((issuer) => this.#tokens.find(issuer) !== undefined) ? token : undefined;
  }

  entryOf(id: string): TokenEntry | undefined {
    return this.#tokens.find(id);
  }

  stateOf(token: TokenEntry): TokenState {
    return this.#tokens.stateOf(token, this.nowMs());
  }

  /** Finds the entry for a token string, even if it is expired or revoked. Undefined if it is unknown. */
  recognize(text: string): TokenEntry | undefined {
    const id = tokenIdOf(text);
    const token = id === undefined ? undefined : this.find(id);
    return token !== undefined && isTokenOf(token, text) ? token : undefined;
  }

  limitReached(issuers: readonly string[]): string | undefined {
    return this.#tokens.limitReached(issuers, this.nowMs(), this.#pending);
  }

  /**
   * Counts a new token toward the token limits while `replicate` runs. Does not add the token itself, because a gateway
   * learns tokens only from the nodes.
   */
  async adding(token: TokenEntry, replicate: () => Promise<unknown>): Promise<void> {
    this.#pending.add(token);
    await replicate().finally(() => this.#pending.delete(token));
  }

  /** Returns the entries for as many of `ids` as fit in a page. `count` is the number of IDs covered: at least one. */
  page(ids: readonly string[]): { tokens: TokenEntry[]; count: number } {
    const tokens: TokenEntry[] = [];
    let [count, bytes] = [0, 0];
    for (const id of ids) {
      if (bytes >= PAGE_BYTES_TARGET) break;
      count++;
      const token = this.#tokens.find(id);
      if (token === undefined) continue;
      tokens.push(token);
      bytes += JSON.stringify(token).length;
    }
    return { tokens, count };
  }

  /** Merges tokens from another process, and returns when they are flushed. */
  learn(tokens: readonly TokenEntry[]): void {
    this.merge(tokens);
    this.flush();
  }

  /** Merges tokens in memory, where they take effect at once. */
  merge(tokens: readonly TokenEntry[]): void {
    // Entries are removed by age, so a clock that has jumped ahead must not count.
    const trustedMs = Math.min(this.nowMs(), this.#options.clocks.ownTrustedMs());
    if (this.#tokens.learn(tokens, trustedMs)) this.#changed();
  }

  /** Removes the tokens that are neither revoked nor wanted. Returns whether there were any. */
  retain(isWanted: (id: string) => boolean): boolean {
    if (!this.#tokens.retain(isWanted)) return false;
    this.#changed();
    return true;
  }

  /** Records that the lost tokens have been fetched again. */
  markComplete(): void {
    if (!this.#isPartial) return;
    this.#isPartial = false;
    this.#isPersisted = false;
  }

  /** Writes the tokens to disk if they have changed. Throws DISK_FULL or DISK_FAILED; the next call tries again. */
  flush(): void {
    if (this.#isPersisted) return;
    this.#options.disk?.put(this.#tokens.tokens, this.#isPartial);
    this.#isPersisted = true;
  }

  #changed(): void {
    this.#digest = undefined;
    this.#nextExpiryMs = 0;
    this.#isPersisted = false;
  }
}
