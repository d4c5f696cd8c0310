/**
 * Authenticates a request or WebSocket handshake by its `Authorization` header. Access tokens and the proof
 * of the cluster secret are both bearer tokens. Any other header, such as a proxy's, is ignored.
 */
import { MendlogError } from '@mendlog/core';
import { OWNER_PROOF, ownerProof } from '@mendlog/transport/psk';
import { carriesToken } from '../common/cluster-secret.js';
import { ANYONE, type Identity, identityOf, NOBODY, OWNER, PEER } from '../replication/protocol/identity.js';
import type { TokenStore } from '../replication/tokens/token-store.js';

/** `open`: requests without a token have full access. `tokens`: they are rejected. */
export type AccessMode = 'open' | 'tokens';

export interface AccessOptions {
  readonly mode: AccessMode;
  readonly tokens: Pick<TokenStore, 'recognize' | 'stateOf'>;
  readonly secret: Uint8Array;
  /** The bearer token that other nodes present. */
  readonly peerToken: string;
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

export class Access {
  readonly mode: AccessMode;
  readonly #options: AccessOptions;
  readonly #ownerProof: string;
  /** One identity per token, so that its handlers are built only once. */
  readonly #identities = new WeakMap<object, Identity>();

  constructor(options: AccessOptions) {
    this.mode = options.mode;
    this.#options = options;
    this.#ownerProof = ownerProof(options.secret);
  }

  /** Throws UNAUTHORIZED if the token is unknown, expired or revoked. */
  identify(authorization: string | undefined): Identity {
    const { peerToken, tokens } = this.#options;
    if (authorization === undefined) return this.#withoutToken;
    if (carriesToken(authorization, peerToken)) return PEER;
    if (!MENDLOG_BEARER.test(authorization)) return this.#withoutToken;
    if (carriesToken(authorization, this.#ownerProof)) return OWNER;
    // A proof of another cluster's secret is harmless in open mode.
    if (authorization.startsWith(`${SCHEME}${OWNER_PROOF}`) && this.mode === 'open') return ANYONE;
    const token = tokens.recognize(authorization.slice(SCHEME.length));
    if (token === undefined) throw new MendlogError('UNAUTHORIZED', 'the token is not known to this cluster');
    let identity = this.#identities.get(token);
    if (identity === undefined) {
      identity = identityOf(token);
      this.#identities.set(token, identity);
    }
    this.expectValid(identity);
    return identity;
  }

  isValid({ token }: Identity): boolean {
    return token === undefined || this.#options.tokens.stateOf(token) === 'valid';
  }

  /** Throws UNAUTHORIZED if the token has expired or been revoked since the connection was opened. */
  expectValid({ token }: Identity): void {
    if (token === undefined) return;
    const state = this.#options.tokens.stateOf(token);
    if (state !== 'valid') throw new MendlogError('UNAUTHORIZED', `the token ${token.name} is ${state}`);
  }

  get #withoutToken(): Identity {
    return this.mode === 'open' ? ANYONE : NOBODY;
  }
}
