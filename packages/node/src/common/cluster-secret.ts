/**
 * The cluster secret keys every digest, authenticates peers, and encrypts non-loopback connections. Without
 * one, a node uses a publicly known development key and listens on loopback only.
 */
import { timingSafeEqual } from 'node:crypto';
import { type DecodedSecret, type DigestKernel, decodeSecret, MendlogError } from '@mendlog/core';
import { isLoopback, pskOf } from '@mendlog/transport/psk';

/** The addresses from which the binary endpoint accepts connections without TLS. */
export type PlaintextFrom = 'loopback' | 'anywhere';

export const DEVELOPMENT_SECRET = 'mendlog development secret, for loopback only';
const SECRET_BYTES_MIN = 16;
const TOKEN_CONTEXT = 'mendlog 2026-11 peer token v1';

/** A secret as text, or as the bytes of its file. */
type GivenSecret = string | Uint8Array | undefined;

/** Throws BAD_CONFIG if the secret is too short, or is missing on a non-loopback address. */
export function clusterSecret(secret: GivenSecret, listenHost: string): Uint8Array {
  return longEnough(clusterSecrets(secret, listenHost).meant);
}

/**
 * Like `clusterSecret`, but also returns the secret as earlier releases parsed it. Throws BAD_CONFIG if it is
 * missing on a non-loopback address, or too short under every interpretation.
 */
export function clusterSecrets(secret: GivenSecret, listenHost: string): DecodedSecret {
  if (secret === undefined && !isLoopback(listenHost)) {
    throw new MendlogError(
      'BAD_CONFIG',
      `listening on ${listenHost} needs a cluster secret (createNode: secret; mendlog: --secret-file or MENDLOG_CLUSTER_SECRET): ` +
        'the development key is for loopback only',
    );
  }
  const { meant, earlier } = decodeSecret(secret ?? DEVELOPMENT_SECRET);
  const usable = earlier.filter(isLongEnough);
  return { meant: usable.length > 0 ? meant : longEnough(meant), earlier: usable };
}

/** The secret that is being rotated out, if any. Throws BAD_CONFIG. */
export function previousSecrets({
  secret,
  previousSecret,
}: {
  secret?: GivenSecret;
  previousSecret?: GivenSecret;
}): DecodedSecret | undefined {
  if (previousSecret === undefined) return undefined;
  if (secret === undefined)
    throw new MendlogError('BAD_CONFIG', 'a previous secret needs a new one beside it');
  return clusterSecrets(previousSecret, '');
}

export function isLongEnough({ length }: Uint8Array): boolean {
  return length >= SECRET_BYTES_MIN;
}

/** Throws BAD_CONFIG if the secret is too short. */
export function longEnough(secret: Uint8Array): Uint8Array {
  if (isLongEnough(secret)) return secret;
  throw new MendlogError(
    'BAD_CONFIG',
    `the cluster secret has ${secret.length} bytes, and at least ${SECRET_BYTES_MIN} are needed`,
  );
}

export interface PeerKey {
  readonly token: string;
  readonly psk: Uint8Array;
}

/** The credentials with which a node or gateway connects to nodes. */
export function connectionKey(kernel: DigestKernel, secret: Uint8Array): PeerKey {
  return { token: peerToken(kernel, secret), psk: pskOf(secret) };
}

/** The token that a peer presents instead of the secret itself. */
export function peerToken(kernel: DigestKernel, secret: Uint8Array): string {
  return Buffer.from(kernel.deriveKey(TOKEN_CONTEXT, secret)).toString('hex');
}

/** Whether an Authorization header carries the token. Compares in constant time. */
export function carriesToken(authorization: string | undefined, token: string): boolean {
  // The length of a token is no secret.
  if (authorization?.length !== 'Bearer '.length + token.length) return false;
  const expected = Buffer.from(`Bearer ${token}`);
  const presented = Buffer.from(authorization);
  return presented.length === expected.length && timingSafeEqual(presented, expected);
}
