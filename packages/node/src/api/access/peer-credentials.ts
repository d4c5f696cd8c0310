/**
 * Derives the credentials (peer token and TLS pre-shared key) that a node or gateway presents and accepts, from the
 * cluster secret and from a previous secret that is being rotated out.
 */
import type { DigestKernel } from '@mendlog/core';
import type { ServerPsk } from '@mendlog/transport/psk';
import { connectionKey, type PeerKey } from '../../common/cluster-secret.ts';
import type { AuthenticatorOptions } from './authentication.ts';

interface Credentials {
  readonly keys: readonly [PeerKey, ...PeerKey[]];
  readonly access: Pick<AuthenticatorOptions, 'secret' | 'peerToken' | 'previous' | 'meant'>;
  readonly server: { readonly token: string; readonly psk: ServerPsk };
}

export function credentialsOf(
  kernel: DigestKernel,
  [secret, older]: readonly [Uint8Array, ...Uint8Array[]],
  meant?: Uint8Array,
): Credentials {
  const key = connectionKey(kernel, secret);
  const previous = older && { secret: older, ...connectionKey(kernel, older) };
  return {
    keys: previous ? [key, { token: previous.token, psk: previous.psk }] : [key],
    access: { secret, peerToken: key.token, previous, meant },
    server: { token: key.token, psk: previous ? { current: key.psk, previous: previous.psk } : key.psk },
  };
}
