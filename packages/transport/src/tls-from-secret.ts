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
const NAME_YOUR_KEY = 'mendlog key id v1';
const PSK_BYTES = 32;

const SUITE = {
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
  ciphers: 'ECDHE-PSK-CHACHA20-POLY1305',
  // An empty list keeps Node.js from parsing all its root certificates, which a pre-shared key does not need.
  ca: [],
} satisfies TlsOptions;

/** Derives the cluster's TLS key. Other uses of the secret derive different keys. */
export function pskOf(secret: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, new Uint8Array(0), PSK_CONTEXT, PSK_BYTES));
}

/** The token that a client with the cluster secret presents. It grants full access. */
export function ownerProof(secret: Uint8Array): string {
  const proof = hkdfSync('sha256', secret, new Uint8Array(0), OWNER_CONTEXT, PSK_BYTES);
  return `${OWNER_PROOF}${Buffer.from(proof).toString('hex')}`;
}

/** One key, or two while the secret is rotated. */
export type ServerPsk = Uint8Array | { readonly current: Uint8Array; readonly previous: Uint8Array };

/** Returns the server's TLS options. A server with two keys asks each client to identify its key. */
export function pskServerOptions(psk: ServerPsk): TlsOptions {
  const hasOne = ArrayBuffer.isView(psk);
  const keys = new Map(
    hasOne ? [[PSK_IDENTITY, psk]] : [psk.current, psk.previous].map((key) => [identityOf(key), key]),
  );
  const pskCallback = (_socket: unknown, identity: string) => keys.get(identity) ?? null;
  return { ...SUITE, pskCallback, ...(!hasOne && { pskIdentityHint: NAME_YOUR_KEY }) };
}

function identityOf(psk: Uint8Array): string {
  return Buffer.from(hkdfSync('sha256', psk, new Uint8Array(0), NAME_YOUR_KEY, 8)).toString('hex');
}

export function pskClientOptions(psk: Uint8Array) {
  return {
    ...SUITE,
    pskCallback: (hint: string | null) => ({
      psk,
      identity: hint === NAME_YOUR_KEY ? identityOf(psk) : PSK_IDENTITY,
    }),
    // There is no certificate to check: the key authenticates the server.
    checkServerIdentity: () => undefined,
  };
}

/** Returns `Bun` or `Deno` when running there, as neither supports TLS with pre-shared keys. Otherwise undefined. */
export function runtimeWithoutPsk(): string | undefined {
  return ['Bun', 'Deno'].find((name) => name.toLowerCase() in process.versions);
}

export function isLoopback(host: string): boolean {
  const bare = host.replace(/^\[|\]$/g, '').replace(/^::ffff:/, '');
  return bare === 'localhost' || bare === '::1' || /^127\.[0-9.]+$/.test(bare);
}
