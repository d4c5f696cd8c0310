/**
 * Finds out who asks, by the `Authorization` header of a request or a WebSocket handshake. A token and the proof of the cluster
 * secret are both bearer tokens; any other header is somebody else's, such as a proxy's, and counts as none.
 */
import { MendlogError } from '@mendlog/core';
import { OWNER_PROOF, ownerProof } from '@mendlog/transport/psk';
import { carriesToken } from '../common/cluster-secret.js';
import { ANYONE, type Identity, identityOf, NOBODY, OWNER, PEER } from '../replication/protocol/identity.js';
import type { TokenStore } from '../replication/tokens/token-store.js';

/** open: whoever reaches the port may do everything, unless a token says less. */
export type AccessMode = 'open' | 'tokens';

export interface AccessOptions {
  readonly mode: AccessMode;
  readonly tokens: Pick<TokenStore, 'recognize' | 'stateOf'>;
  readonly secret: Uint8Array;
  /** What other nodes show. */
  readonly peerToken: string;
}

/** Throws BAD_CONFIG where everybody knows the secret that is above all tokens. */
export function accessMode(mode: AccessMode = 'open', secret: unknown): AccessMode {
  if (mode === 'open' || secret !== undefined) return mode;
  throw new MendlogError(
    'BAD_CONFIG',
    'access by tokens needs a cluster secret, which makes the first of them: the development key is known to everybody',
  );
}

const OURS = /^Bearer mendlog_/;
const SCHEME = 'Bearer ';

export class Access {
  readonly mode: AccessMode;
  readonly #options: AccessOptions;
  readonly #ownerProof: string;
  /** By token: what answers it is made once. */
  readonly #identities = new WeakMap<object, Identity>();

  constructor(options: AccessOptions) {
    this.mode = options.mode;
    this.#options = options;
    this.#ownerProof = ownerProof(options.secret);
  }

  /** Throws UNAUTHORIZED for a token that is none, or that has ended. */
  identify(authorization: string | undefined): Identity {
    const { peerToken, tokens } = this.#options;
    if (authorization === undefined) return this.#withoutToken;
    if (carriesToken(authorization, peerToken)) return PEER;
    if (!OURS.test(authorization)) return this.#withoutToken;
    if (carriesToken(authorization, this.#ownerProof)) return OWNER;
    // Of another cluster's secret: where nobody asks for one, it does no harm.
    if (authorization.startsWith(`${SCHEME}${OWNER_PROOF}`) && this.mode === 'open') return ANYONE;
    const token = tokens.recognize(authorization.slice(SCHEME.length));
    if (token === undefined) throw new MendlogError('UNAUTHORIZED', 'this cluster does not know the token');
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

  /** A connection may outlive the token that it began with. Throws UNAUTHORIZED. */
  expectValid({ token }: Identity): void {
    if (token === undefined) return;
    const state = this.#options.tokens.stateOf(token);
    if (state !== 'valid') throw new MendlogError('UNAUTHORIZED', `the token ${token.name} is ${state}`);
  }

  get #withoutToken(): Identity {
    return this.mode === 'open' ? ANYONE : NOBODY;
  }
}
