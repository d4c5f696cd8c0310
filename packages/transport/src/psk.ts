/**
 * TLS with a pre-shared key: encryption and mutual authentication without certificates.
 *
 * The suite uses ephemeral Diffie-Hellman (X25519) for forward secrecy, and ChaCha20-Poly1305, the only
 * authenticated cipher among OpenSSL's ECDHE-PSK suites. It requires TLS 1.2, because Node.js offers no suite
 * with an external key for TLS 1.3.
 */
import { hkdfSync } from 'node:crypto';
import type { TlsOptions } from 'node:tls';

const PSK_CONTEXT = 'mendlog 2026-11 transport psk v1';
const OWNER_CONTEXT = 'mendlog 2026-12 owner token v1';
/** Prefix of the token that proves possession of the cluster secret. */
export const OWNER_PROOF = 'mendlog_owner_';
const PSK_IDENTITY = 'mendlog';
const PSK_BYTES = 32;

const SUITE = {
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
  ciphers: 'ECDHE-PSK-CHACHA20-POLY1305',
} as const;

/** Derives the cluster's TLS key. Other uses of the secret derive different keys. */
export function pskOf(secret: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, new Uint8Array(0), PSK_CONTEXT, PSK_BYTES));
}

/** The token that a client with the cluster secret presents. It grants full access. */
export function ownerProof(secret: Uint8Array): string {
  const proof = hkdfSync('sha256', secret, new Uint8Array(0), OWNER_CONTEXT, PSK_BYTES);
  return `${OWNER_PROOF}${Buffer.from(proof).toString('hex')}`;
}

export function pskServerOptions(psk: Uint8Array): TlsOptions {
  const pskCallback = (_socket: unknown, identity: string) => (identity === PSK_IDENTITY ? psk : null);
  return { ...SUITE, pskCallback };
}

export function pskClientOptions(psk: Uint8Array) {
  return {
    ...SUITE,
    pskCallback: () => ({ psk, identity: PSK_IDENTITY }),
    // There is no certificate to check: the key authenticates the server.
    checkServerIdentity: () => undefined,
  };
}

/** The name of this runtime if it has no TLS with pre-shared keys. */
export function runtimeWithoutPsk(): string | undefined {
  return ['Bun', 'Deno'].find((name) => name.toLowerCase() in process.versions);
}

export function isLoopback(host: string): boolean {
  const bare = host.replace(/^\[|\]$/g, '').replace(/^::ffff:/, '');
  return bare === 'localhost' || bare === '::1' || /^127\.[0-9.]+$/.test(bare);
}
