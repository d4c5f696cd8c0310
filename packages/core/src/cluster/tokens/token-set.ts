/**
 * One process's view of the cluster's tokens. A token is immutable except for revocation, which is permanent,
 * so sets can be merged in any order without losing a revocation.
 *
 *   valid --expires, or is revoked--> ended --a day later--> tombstone --a day after its expiry--> forgotten
 *
 * An ended token is still listed. A tombstone is a revoked entry without grants: it keeps a stale node or a
 * backup from bringing the token back, and covers the token's descendants, which are forgotten instead.
 */

import { LIMITS } from '../../common/limits.ts';
import type { TokenEntry } from '../../ports/stored/tokens.ts';

/** A token without its large fields. */
export type TokenStatus = Pick<TokenEntry, 'id' | 'revoked' | 'revokedMs'>;

export type TokenState = 'valid' | 'expired' | 'revoked';

const KEPT_MS = 24 * 3600 * 1000;

export class TokenSet {
  readonly #tokens = new Map<string, TokenEntry>();

  constructor(tokens: Iterable<TokenEntry> = []) {
    for (const token of tokens) this.#tokens.set(token.id, token);
  }

  /** All entries, including tombstones. The oldest first. */
  get tokens(): TokenEntry[] {
    return [...this.#tokens.values()].sort((a, b) => a.createdMs - b.createdMs || (a.id < b.id ? -1 : 1));
  }

  /** The tokens that are valid or have ended recently. The oldest first. */
  listed(nowMs: number): TokenEntry[] {
    return this.tokens.filter((token) => !isTombstone(token) && nowMs - this.#endMsOf(token) <= KEPT_MS);
  }

  find(id: string): TokenEntry | undefined {
    return this.#tokens.get(id);
  }

  /** An unknown issuer counts as revoked. */
  stateOf(token: TokenEntry, nowMs: number): TokenState {
    const isRevoked = (id: string): boolean => this.#tokens.get(id)?.revoked !== false;
    if (isRevoked(token.id) || token.issuers.some(isRevoked)) return 'revoked';
    return nowMs >= token.expiresMs ? 'expired' : 'valid';
  }

  /**
   * Describes the limit that leaves no slot for a token with these issuers; undefined if there is a slot.
   * `pending` are tokens that are being created.
   */
  limitReached(
    [root]: readonly string[],
    nowMs: number,
    pending: Iterable<TokenEntry> = [],
  ): string | undefined {
    const added = new Set([...pending].filter(({ id }) => !this.#tokens.has(id)));
    const all = [...this.#tokens.values(), ...added];
    const family = root === undefined ? [] : all.filter(({ issuers }) => issuers[0] === root);
    const validIn = (tokens: TokenEntry[]) =>
      tokens.filter((token) => added.has(token) || this.stateOf(token, nowMs) === 'valid').length;
    const remedy = 'each is remembered until a day after its expiry, so give tokens shorter lifetimes';
    if (validIn(family) >= LIMITS.tokensOfOneMax)
      return `${LIMITS.tokensOfOneMax} valid tokens descend from the same token; revoke one`;
    if (validIn(all) >= LIMITS.tokensMax)
      return `the cluster has ${LIMITS.tokensMax} valid tokens; revoke one`;
    if (family.length >= LIMITS.tokenEntriesOfOneMax)
      return `${family.length} valid and ended tokens descend from the same token; ${remedy}`;
    if (all.length >= LIMITS.tokenEntriesMax)
      return `the cluster has ${all.length} valid and ended tokens; ${remedy}`;
    return undefined;
  }

  /** Merges another process's tokens, and compacts those that have ended. Returns whether anything changed. */
  learn(tokens: Iterable<TokenEntry>, nowMs: number): boolean {
    const added: string[] = [];
    let isChanged = false;
    for (const token of tokens) {
      const known = this.#tokens.get(token.id);
      if (known === undefined) {
        this.#tokens.set(token.id, token);
        added.push(token.id);
      } else if (token.revoked && !known.revoked) {
        this.#tokens.set(token.id, { ...known, revoked: true, revokedMs: token.revokedMs });
        isChanged = true;
      }
    }
    const compacted = this.#compact(nowMs);
    for (const id of added) {
      // An entry that was forgotten as soon as it was learned is no change.
      if (this.#tokens.has(id)) isChanged = true;
      else compacted.delete(id);
    }
    return isChanged || compacted.size > 0;
  }

  /** Removes the tokens that are neither revoked nor wanted. Returns whether there were any. */
  retain(isWanted: (id: string) => boolean): boolean {
    const { size } = this.#tokens;
    for (const { id, revoked } of this.#tokens.values())
      if (!revoked && !isWanted(id)) this.#tokens.delete(id);
    return this.#tokens.size < size;
  }

  /**
   * A text for comparing sets, equal for equal sets: each token ID, followed by `-` if it is revoked and `+` if not.
   */
  get summary(): string {
    return this.tokens.map(({ id, revoked }) => `${id}${revoked ? '-' : '+'}`).join('');
  }

  /** Turns ended tokens into tombstones and forgets old entries. Returns the IDs of the entries changed or removed. */
  #compact(nowMs: number): Set<string> {
    const changed = new Set<string>();
    const replace = (token: TokenEntry): void => {
      this.#tokens.set(token.id, token);
      changed.add(token.id);
    };
    for (const token of this.#tokens.values())
      if (token.revoked && token.revokedMs === undefined) replace({ ...token, revokedMs: nowMs });
    for (const { id, expiresMs, issuers } of this.#tokens.values()) {
      if (nowMs - Math.min(expiresMs, this.#firstRevocationMs(issuers)) <= KEPT_MS) continue;
      this.#tokens.delete(id);
      changed.add(id);
    }
    // Grants can be large, so the limits on valid tokens also cap the number of ended tokens that keep their grants.
    const latestFirst = [...this.#tokens.values()]
      .map((token) => ({ token, endMs: this.#endMsOf(token) }))
      .filter(({ token, endMs }) => !isTombstone(token) && (token.revoked || endMs <= nowMs))
      .sort((a, b) => b.endMs - a.endMs);
    const keptByRoot = new Map<string, number>();
    for (const [rank, { token, endMs }] of latestFirst.entries()) {
      const [root = token.id] = token.issuers;
      const kept = keptByRoot.get(root) ?? 0;
      if (nowMs - endMs <= KEPT_MS && rank < LIMITS.tokensMax && kept <= LIMITS.tokensOfOneMax)
        keptByRoot.set(root, kept + 1);
      else replace({ ...token, grants: {}, revoked: true, revokedMs: endMs });
    }
    return changed;
  }

  #endMsOf({ id, issuers, expiresMs }: TokenEntry): number {
    return Math.min(expiresMs, this.#firstRevocationMs([...issuers, id]));
  }

  /** The earliest revocation time among these tokens; Infinity if none is revoked. */
  #firstRevocationMs(ids: readonly string[]): number {
    return Math.min(...ids.map((id) => this.#tokens.get(id)?.revokedMs ?? Number.POSITIVE_INFINITY));
  }
}

function isTombstone({ revoked, grants }: TokenEntry): boolean {
  return revoked && Object.keys(grants).length === 0;
}
