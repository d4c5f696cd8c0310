/**
 * Authenticates a request or WebSocket handshake by its `Authorization` header. Access tokens and the proof of the
 * cluster secret are both bearer tokens. Any other `Authorization` header, such as a proxy's, is ignored.
 *
 * Token checks fail closed. No token is accepted before the process has synced its tokens with a majority of the nodes,
 * and a token is reported as unknown only after a majority was asked for it.
 */

import { MendlogError, tokenIdOf } from '@mendlog/core';
import type { TokenEntry } from '@mendlog/core/cluster';
import { OWNER_PROOF, ownerProof } from '@mendlog/transport/psk';
import type { TokenStore } from '../../cluster/tokens/token-store.ts';
import type { TokenSync } from '../../cluster/tokens/token-sync.ts';
import { carriesToken } from '../../common/cluster-secret.ts';
import {
  ANYONE,
  type Identity,
  identityOf,
  NOBODY,
  needsToken,
  OWNER,
  PEER,
} from '../../protocol/identity.ts';
import { SERVER_DEFAULTS } from '../../settings/server-settings.ts';
import { identityOfLogin, type Login } from './login.ts';
import type { AccessMode, ClusterAccess } from './open-or-token-access.ts';
import { notSynced } from './token-lease.ts';
import type { TokenRefusals } from './token-refusals.ts';

export interface AuthenticatorOptions {
  readonly cluster: ClusterAccess;
  readonly refusals: TokenRefusals;
  readonly tokens: Pick<TokenStore, 'find' | 'recognize' | 'stateOf' | 'generation'>;
  readonly tokenSync: Pick<TokenSync, 'hasSynced' | 'ageMs' | 'refresh'>;
  /**
   * The token lease: how long this process keeps accepting tokens after it last synced them with a majority of the
   * nodes. 0 sets no limit.
   */
  readonly tokenLeaseMs?: number | undefined;
  readonly secret: Uint8Array;
  /** The secret as commands read it. It differs from `secret` if the data is keyed with an earlier reading. */
  readonly meant?: Uint8Array | undefined;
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

const MENDLOG_BEARER = /^Bearer mendlog_/;
const SCHEME = 'Bearer ';

export class Authenticator {
  readonly #options: AuthenticatorOptions;
  readonly #ownerProofs: readonly string[];
  readonly #peerTokens: readonly string[];
  /** One identity per token, so that its handlers are built only once. */
  readonly #identities = new WeakMap<object, Identity>();
  /** See `Identity.standing`. */
  readonly standing = (): string => `${this.mode} ${this.servesTokens} ${this.#options.tokens.generation}`;
  /** An anonymous caller of an open cluster. Its connections and tails end when the cluster is closed. */
  readonly #anyone: Identity = {
    ...ANYONE,
    standing: this.standing,
    expectServed: () => this.expectValid(this.#anyone),
  };

  constructor(options: AuthenticatorOptions) {
    this.#options = options;
    const { secret, meant = secret, peerToken, previous } = options;
    this.#ownerProofs = [...new Set([secret, meant, previous?.secret ?? secret].map(ownerProof))];
    this.#peerTokens = [peerToken, ...(previous ? [previous.token] : [])];
  }

  get mode(): AccessMode {
    return this.#options.cluster.mode;
  }

  /** Reports a caller that was refused because the cluster is not open. */
  noteRefusal(address: string | undefined): void {
    this.#options.cluster.noteRefusal(address);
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
    if (authorization.startsWith(`${SCHEME}${OWNER_PROOF}`) && this.mode === 'open') return this.#anyone;
    const token = tokens.recognize(authorization.slice(SCHEME.length));
    if (token === undefined && hasLookupFailed) throw notSynced('cannot look up the token');
    if (token === undefined) {
      this.#options.refusals.note('unknown', address);
      throw new MendlogError('UNAUTHORIZED', 'the token is not known to this cluster');
    }
    let identity = this.#identities.get(token);
    if (identity === undefined) {
      const expectServed = (): void => {
        this.#expectCurrent(token);
        this.#expectLease();
      };
      const issuers = token.issuers.flatMap((id) => tokens.find(id) ?? []);
      identity = { ...identityOf(token, issuers), standing: this.standing, expectServed };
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

  isValid(identity: Identity): boolean {
    const { token, isLogin } = identity;
    if (identity === this.#anyone) return this.mode === 'open';
    return token === undefined || isLogin || this.#options.tokens.stateOf(token) === 'valid';
  }

  /** Throws UNAUTHORIZED if the token has ended, or the cluster was closed, since the connection was opened. */
  expectValid(identity: Identity, address?: string): void {
    if (identity === this.#anyone && this.mode !== 'open') throw needsToken();
    if (identity.token !== undefined && !identity.isLogin) this.#expectCurrent(identity.token, address);
  }

  #expectCurrent(token: TokenEntry, address?: string): void {
    const state = this.#options.tokens.stateOf(token);
    if (state === 'valid') return;
    this.#options.refusals.note(state, address, token);
    throw new MendlogError('UNAUTHORIZED', `the token ${token.name} is ${state}`);
  }

  #expectLease(): void {
    if (this.servesTokens) return;
    throw notSynced(`has not synced its tokens within tokenLeaseMs (${this.#leaseMs} ms)`);
  }

  get #hasLease(): boolean {
    // @mutation token-lease-never-lapses
    return this.#leaseMs === 0 || this.#options.tokenSync.ageMs <= this.#leaseMs;
  }

  get #leaseMs(): number {
    return this.#options.tokenLeaseMs ?? SERVER_DEFAULTS.tokenLeaseMs;
  }

  get #withoutToken(): Identity {
    return this.mode === 'open' ? this.#anyone : NOBODY;
  }
}
