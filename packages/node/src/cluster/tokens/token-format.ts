/**
 * The token string is `mendlog_<id>_<secret>`, in hexadecimal. Only a hash of the secret is stored: that is
 * enough to verify it, and the secret is too long to find by brute force.
 */

import { hash, timingSafeEqual } from 'node:crypto';
import type { Runtime } from '@mendlog/transport/runtime';

const ID_BYTES = 6;
const SECRET_BYTES = 20;
const TOKEN = /^mendlog_([0-9a-f]{12})_([0-9a-f]{40})$/;

interface NewToken {
  readonly id: string;
  readonly hash: string;
  /** The token string, shown only once. */
  readonly text: string;
}

export function newToken(runtime: Runtime): NewToken {
  const id = runtime.randomBytes(ID_BYTES).toString('hex');
  const secret = runtime.randomBytes(SECRET_BYTES).toString('hex');
  return { id, hash: hashOf(secret), text: `mendlog_${id}_${secret}` };
}

/** Returns the ID in a token string, or undefined if the text is not a token. */
export function tokenIdOf(text: string): string | undefined {
  return TOKEN.exec(text)?.[1];
}

/** Like `tokenIdOf`, but also hashes the secret. */
export function readToken(text: string): { readonly id: string; readonly hash: string } | undefined {
  const [, id, secret] = TOKEN.exec(text) ?? [];
  return id === undefined || secret === undefined ? undefined : { id, hash: hashOf(secret) };
}

/** Compares in constant time. */
export function isSameHash(a: string, b: string): boolean {
  return a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b));
}

function hashOf(secret: string): string {
  return hash('sha256', secret, 'hex');
}
