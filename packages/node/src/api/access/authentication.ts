/**
 * Authenticates a request or WebSocket handshake by its `Authorization` header. Access tokens and the proof
 * of the cluster secret are both bearer tokens. Any other header, such as a proxy's, is ignored.
 *
 * Tokens fail closed. None is accepted before the process has synced with a majority, and one is called
 * unknown only after a majority was asked.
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
  /** How long tokens are served without a majority. 0, the default, sets no limit. */
  readonly tokenLeaseMs?: number | undefined;
  readonly secret: Uint8Array;
  /** Unlike `secret`, it survives a rotation. Only nodes need it. */
  readonly hashSecret?: Uint8Array | undefined;
  /** The bearer token that other nodes present. */
  readonly peerToken: string;
  /** A secret that is being rotated out, and its peer token. */
  readonly previous?: { readonly secret: Uint8Array; readonly token: string } | undefined;
}

/** Throws BAD_CONFIG if tokens would rest on the public development key, which overrides them all. */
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

  /** Whether a valid token would be served now. */
  get servesTokens(): boolean {
    return this.#options.tokenSync.hasSynced && this.#hasLease;
  }

  /**
   * Asks a majority for a token that this process cannot judge yet, such as one that was just created
   * elsewhere. Resolves to whether they responded. Returns undefined, which is usual, if there is no need.
   */
  lookUp(authorization: string | undefined): Promise<boolean> | undefined {
    const { tokens, tokenSync } = this.#options;
    if (authorization === undefined || !MENDLOG_BEARER.test(authorization)) return undefined;
    const id = tokenIdOf(authorization.slice(SCHEME.length));
    if (id === undefined) return undefined;
    return tokenSync.hasSynced && tokens.find(id) !== undefined ? undefined : tokenSync.refresh();
  }

  /**
   * Throws UNAUTHORIZED if the token is unknown, expired or revoked, and UNAVAILABLE if only a majority could
   * tell. `hasLookupFailed` says that `lookUp` reached none.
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
