/**
 * Record hashes stay keyed with the cluster's first secret, the hash secret, when another is added or rotated in.
 * It is then stored and sent encrypted under each secret that the node accepts.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import type { DigestKernel } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

const CONTEXT = 'mendlog 2026-12 sealed hash secret v1';
const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export function sealSecret(hashSecret: Uint8Array, secret: Uint8Array, runtime: Runtime): string {
  const nonce = runtime.randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyOf(secret), nonce);
  return Buffer.concat([nonce, cipher.update(hashSecret), cipher.final(), cipher.getAuthTag()]).toString(
    'base64',
  );
}

/**
 * Decrypts the hash secret from one of its encrypted copies. Returns undefined if none was encrypted under `secret`.
 */
export function unsealSecret(sealed: readonly string[], secret: Uint8Array): Uint8Array | undefined {
  for (const bytes of sealed.map((text) => Buffer.from(text, 'base64'))) {
    try {
      const decipher = createDecipheriv(CIPHER, keyOf(secret), bytes.subarray(0, NONCE_BYTES));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      return Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
    } catch {
      // This copy was encrypted under another secret.
    }
  }
  return undefined;
}

function keyOf(secret: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, new Uint8Array(0), CONTEXT, 32));
}

/** Derives a value that identifies a secret without revealing it. */
export function secretCheckText(kernel: DigestKernel, secret: Uint8Array): string {
  const key = kernel.deriveKey('mendlog 2026-11 secret check v1', secret);
  return Buffer.from(key.subarray(0, 16)).toString('hex');
}
