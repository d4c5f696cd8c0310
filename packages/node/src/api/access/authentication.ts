/**
 * Authenticates a request or WebSocket handshake by its `Authorization` header. Access tokens and the proof of the
 * cluster secret are both bearer tokens. Any other `Authorization` header, such as a proxy's, is ignored.
 *
 * Token checks fail closed. No token is accepted before the process has synced its tokens with a majority of the nodes,
 * and a token is reported as unknown only after a majority was asked for it.
 */

import { MendlogError } from '@mendlog/core';
import { OWNER_PROOF, ownerProof } from '@mendlog/transport/psk';
import { tokenIdOf } from '../../cluster/tokens/token-format.js';
import type { TokenStore } from '../../cluster/tokens/token-store.js';
import type { TokenSync } from '../../cluster/tokens/token-sync.js';
import { carriesToken } from '../../common/cluster-secret.js';
import { ANYONE, type Identity, identityOf, NOBODY, OWNER, PEER } from '../../protocol/identity.js';
import { identityOfLogin, type Login } from './login.js';
import { notSynced } from './token-lease.js';
import type { TokenRefusals } from './token-refusals.js';

/** `open`: requests without a token have full access. `tokens`: they are rejected. */
export type AccessMode = 'open' | 'tokens';

export interface AuthenticatorOptions {
  readonly mode: AccessMode;
  readonly refusals: TokenRefusals;
  readonly tokens: Pick<TokenStore, 'find' | 'recognize' | 'stateOf'>;
  readonly tokenSync: Pick<TokenSync, 'hasSynced' | 'ageMs' | 'refresh'>;
  /**
   * The token lease: how long this process keeps accepting tokens after it last synced them with a majority of the
   * nodes. 0, the default, sets no limit.
   */
  readonly tokenLeaseMs?: number | undefined;
  readonly secret: Uint8Array;
  /**
   * The key from which the IDs of application logins are derived. Unlike `secret`, it stays the same when the cluster
   * secret is rotated. Only nodes need it.
   */
  readonly hashSecret?: Uint8Array | undefined;
  /** The bearer token that other nodes present. */
  readonly peerToken: string;
  /** A secret that is being rotated out, and its peer token. */
  readonly previous?: { readonly secret: Uint8Array; readonly token: string } | undefined;
}

/**
 * Validates and returns the access mode. Throws BAD_CONFIG for `tokens` without a cluster secret, because the public
 * development key would then be the secret, and would give anyone full access.
 */
export function accessMode(mode: AccessMode = 'open', secret: unknown): AccessMode {
  if (mode === 'open' || secret !== undefined) return mode;
  throw new MendlogError(
    'BAD_CONFIG',
    'access "tokens" requires a cluster secret: the development key is public, so anyone could create tokens',
  );
}

const MENDLOG_BEARER = /^Bearer mendlog_/;
const SCHEME = 'Bearer ';

export class Authenticator {
  readonly mode: AccessMode;
  readonly #options: AuthenticatorOptions;
  readonly #ownerProofs: readonly string[];
  readonly #peerTokens: readonly string[];
  /** One identity per token, so that its handlers are built only once. */
  readonly #identities = new WeakMap<object, Identity>();

  constructor(options: AuthenticatorOptions) {
    this.mode = options.mode;
    this.#options = options;
    const { secret, peerToken, previous } = options;
    this.#ownerProofs = [secret, ...(previous ? [previous.secret] : [])].map(ownerProof);
    this.#peerTokens = [peerToken, ...(previous ? [previous.token] : [])];
  }

  /** Whether this process accepts valid tokens now: it has synced its tokens, and its token lease has not lapsed. */
  get servesTokens(): boolean {
    return this.#options.tokenSync.hasSynced && this.#hasLease;
  }

  /**
   * Fetches the tokens from a majority of the nodes if this process cannot yet validate the one in the header, for
   * example because it was just created on another node. Resolves to whether a majority responded. Returns undefined,
   * the usual case, if no lookup is needed.
   */
  lookUp(authorization: string | undefined): Promise<boolean> | undefined {
    const { tokens, tokenSync } = this.#options;
    if (authorization === undefined || !MENDLOG_BEARER.test(authorization)) return undefined;
    const id = tokenIdOf(authorization.slice(SCHEME.length));
    if (id === undefined) return undefined;
    return tokenSync.hasSynced && tokens.find(id) !== undefined ? undefined : tokenSync.refresh();
  }

  /**
   * Returns the caller's identity for an `Authorization` header. Throws UNAUTHORIZED if the token is unknown, expired
   * or revoked, and UNAVAILABLE if it cannot be validated without a majority of the nodes. `hasLookupFailed` means that
   * `lookUp` reached no majority.
   */
  identify(authorization: string | undefined, hasLookupFailed = false, address?: string): Identity {
    const { tokens, tokenSync } = this.#options;
    if (authorization === undefined) return this.#withoutToken;
    if (this.isPeer(authorization)) return PEER;
    if (!MENDLOG_BEARER.test(authorization)) return this.#withoutToken;
    if (this.#ownerProofs.some((proof) => carriesToken(authorization, proof))) return OWNER;
    // A proof of another cluster's secret is harmless in open mode.
    if (authorization.startsWith(`${SCHEME}${OWNER_PROOF}`) && this.mode === 'open') return ANYONE;
    const token = tokens.recognize(authorization.slice(SCHEME.length));
    if (token === undefined && hasLookupFailed) throw notSynced('cannot look up the token');
    if (token === undefined) {
      this.#options.refusals.note('unknown', address);
      throw new MendlogError('UNAUTHORIZED', 'the token is not known to this cluster');
    }
    let identity = this.#identities.get(token);
    if (identity === undefined) {
      const expectServed = (): void => {
        this.expectValid({ token });
        this.#expectLease();
      };
      identity = { ...identityOf(token), expectServed };
      this.#identities.set(token, identity);
    }
    this.expectValid(identity, address);
    if (!tokenSync.hasSynced) throw notSynced('has not synced its tokens since it started');
    return identity;
  }

  identifyLogin(login: Login): Identity {
    return identityOfLogin(login, this.#options.hashSecret ?? this.#options.secret);
  }

  isPeer(authorization: string | undefined): boolean {
    return this.#peerTokens.some((token) => carriesToken(authorization, token));
  }

  isValid({ token, isLogin }: Identity): boolean {
    return token === undefined || isLogin || this.#options.tokens.stateOf(token) === 'valid';
  }

  /** Throws UNAUTHORIZED if the token has expired or been revoked since the connection was opened. */
  expectValid({ token, isLogin }: Pick<Identity, 'token' | 'isLogin'>, address?: string): void {
    if (token === undefined || isLogin) return;
    const state = this.#options.tokens.stateOf(token);
    if (state === 'valid') return;
    this.#options.refusals.note(state, address, token);
    throw new MendlogError('UNAUTHORIZED', `the token ${token.name} is ${state}`);
  }

  #expectLease(): void {
    if (this.servesTokens) return;
    throw notSynced(`has not synced its tokens within tokenLeaseMs (${this.#options.tokenLeaseMs} ms)`);
  }

  get #hasLease(): boolean {
    const { tokenLeaseMs = 0, tokenSync } = this.#options;
    // @mutation token-lease-never-lapses
    return tokenLeaseMs === 0 || tokenSync.ageMs <= tokenLeaseMs;
  }

  get #withoutToken(): Identity {
    return this.mode === 'open' ? ANYONE : NOBODY;
  }
}
