/**
 * Names the registers of idempotency keys. A token's keys belong to its principal, so they pass to a replacement of the
 * same name. Earlier releases stored them under the token's ID, so a key is also looked for under the IDs of the
 * principal's tokens, and keeps the name under which it is found.
 */
import { hash } from 'node:crypto';
import { lruCache, MendlogError } from '@mendlog/core';
import { principalOf, type TokenEntry, UNNAMED_TOKEN } from '@mendlog/core/cluster';
import { TokenId } from '@mendlog/storage/formats';
import { runsPreviousRelease } from '@mendlog/transport/previous-release';
import type { KeyedAppend } from '../../protocol/record-service.ts';
import type { Uses } from '../../replica/extension-host.ts';

type Key = Pick<KeyedAppend, 'partition' | 'token' | 'key'>;

export interface RegisterNames {
  /** The name that the key gets if it is unused. */
  readonly name: string;
  /** All names that it may have, in the order of preference. */
  readonly names: readonly string[];
}

/** The number of a principal's other tokens, the latest first, whose IDs are tried. */
const OTHER_TOKENS_MAX = 8;
const CACHED_TOKENS_MAX = 10_000;
export const HASH_LENGTH = 24;

export class KeyNames {
  readonly #parts: Uses<'peers' | 'tokens' | 'tokenSync'>;
  readonly #olderPeers = new Set<string>();
  /** For each token, its ID, its principal and the IDs of that principal's other tokens. */
  readonly #scopes = lruCache<string, { readonly digest: string; readonly scopes: readonly string[] }>(
    CACHED_TOKENS_MAX,
  );

  constructor(parts: Uses<'peers' | 'tokens' | 'tokenSync'>) {
    this.#parts = parts;
    parts.peers.onHeartbeat((nodeId, heartbeat) => {
      if (runsPreviousRelease(heartbeat)) this.#olderPeers.add(nodeId);
      else this.#olderPeers.delete(nodeId);
    });
  }

  /** Whether a member runs the previous release. */
  get isUpgrading(): boolean {
    return this.#olderPeers.values().some((nodeId) => this.#parts.peers.nodeIds.includes(nodeId));
  }

  /**
   * Fetches a token that has not reached this node yet. Returns undefined, the usual case, if `of()` can be called at
   * once. Rejects with UNAVAILABLE.
   */
  lookUp(token: string | undefined): Promise<void> | undefined {
    const { tokens, tokenSync } = this.#parts;
    if (token === undefined || tokens.find(token) !== undefined || !TokenId.safeParse(token).success)
      return undefined;
    return tokenSync.refresh().then((isCurrent) => {
      if (!isCurrent && tokens.find(token) === undefined)
        throw new MendlogError(
          'UNAVAILABLE',
          'too few nodes are up to look up the token: nothing was written',
        );
    });
  }

  of(key: Key): RegisterNames {
    const names = this.#scopesOf(key.token).map((token) => this.byToken({ ...key, token }));
    const [byId, byPrincipal = byId] = names as [string, ...string[]];
    return { name: this.isUpgrading ? byId : byPrincipal, names };
  }

  /** The name in exactly this scope, for a key that no other token uses. */
  byToken({ partition, token, key }: Key): string {
    const text = JSON.stringify([partition, token ?? null, key]);
    return hash('sha256', `${Buffer.byteLength(text)}:${text}`, 'base64url').slice(0, HASH_LENGTH);
  }

  #scopesOf(id: string | undefined): readonly (string | undefined)[] {
    const { tokens } = this.#parts;
    const token = id === undefined ? undefined : tokens.find(id);
    if (token === undefined || token.name === UNNAMED_TOKEN) return [id];
    const cached = this.#scopes.get(token.id);
    if (cached?.digest === tokens.digest) return cached.scopes;
    const principal = this.#principalOf(token);
    const others = tokens.entries
      .filter(
        (other) => other.id !== id && other.name === token.name && this.#principalOf(other) === principal,
      )
      .slice(-OTHER_TOKENS_MAX);
    const scopes = [token.id, principal, ...others.reverse().map((other) => other.id)];
    this.#scopes.set(token.id, { digest: tokens.digest, scopes });
    return scopes;
  }

  #principalOf(token: TokenEntry): string {
    return principalOf(
      token,
      token.issuers.flatMap((id) => this.#parts.tokens.find(id) ?? []),
    );
  }
}
