/**
 * One process's view of the cluster's tokens. A token is immutable except for revocation, which is permanent,
 * so sets can be merged in any order without losing a revocation.
 *
 * An expired token is kept for a day, so that a replica with a slow clock cannot bring it back.
 */
import type { Grants } from './grants.js';

export interface TokenEntry {
  readonly id: string;
  /** A human-readable label. */
  readonly name: string;
  /** Hex-encoded hash of the token's secret. */
  readonly hash: string;
  readonly grants: Grants;
  /** Prepended to the partition names in this token's requests. */
  readonly prefix: string;
  /** The chain of issuing tokens, root first. Revoking any of them revokes this token. */
  readonly issuers: readonly string[];
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly revoked: boolean;
}

export type TokenState = 'valid' | 'expired' | 'revoked';

const KEPT_MS = 24 * 3600 * 1000;

export class TokenSet {
  readonly #tokens = new Map<string, TokenEntry>();

  constructor(tokens: Iterable<TokenEntry> = []) {
    for (const token of tokens) this.#tokens.set(token.id, token);
  }

  get size(): number {
    return this.#tokens.size;
  }

  /** The oldest first. */
  get tokens(): TokenEntry[] {
    return [...this.#tokens.values()].sort((a, b) => a.createdMs - b.createdMs || (a.id < b.id ? -1 : 1));
  }

  find(id: string): TokenEntry | undefined {
    return this.#tokens.get(id);
  }

  /** An unknown issuer counts as revoked. */
  stateOf(token: TokenEntry, nowMs: number): TokenState {
    const isRevoked = [...token.issuers, token.id].some((id) => this.#tokens.get(id)?.revoked !== false);
    if (isRevoked) return 'revoked';
    return nowMs >= token.expiresMs ? 'expired' : 'valid';
  }

  /** Merges another process's tokens and drops long-expired ones. Returns whether anything changed. */
  learn(tokens: Iterable<TokenEntry>, nowMs: number): boolean {
    let isChanged = false;
    for (const token of tokens) {
      const known = this.#tokens.get(token.id);
      const isNews = known === undefined ? !isOver(token, nowMs) : token.revoked && !known.revoked;
      if (!isNews) continue;
      this.#tokens.set(token.id, known === undefined ? token : { ...known, revoked: true });
      isChanged = true;
    }
    for (const token of this.#tokens.values()) {
      if (!isOver(token, nowMs)) continue;
      this.#tokens.delete(token.id);
      isChanged = true;
    }
    return isChanged;
  }

  /** A string that is equal for equal sets. */
  get summary(): string {
    return this.tokens.map(({ id, revoked }) => `${id}${revoked ? '-' : '+'}`).join('');
  }
}

function isOver({ expiresMs }: TokenEntry, nowMs: number): boolean {
  return nowMs - expiresMs > KEPT_MS;
}
