/**
 * The token string is `mendlog_<id>_<secret>`, in hexadecimal. Only a hash of the secret is stored: that is
 * enough to verify it, and the secret is too long to find by brute force.
 */

import { hash, timingSafeEqual } from 'node:crypto';
import type { Runtime } from '@mendlog/transport/runtime';

const ID_BYTES = 6;
const SECRET_BYTES = 20;
const TOKEN_LENGTH = 'mendlog__'.length + 2 * (ID_BYTES + SECRET_BYTES);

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

/** The token strings that have matched an entry's hash. Hashing each would take a tenth of a small request's time. */
const matched = new WeakMap<object, Uint8Array>();

/** Whether a string, of which `tokenIdOf` has returned the entry's ID, is that token. It compares in constant time. */
export function isTokenOf(entry: { readonly hash: string }, text: string): boolean {
  const [known, presented] = [matched.get(entry), Buffer.from(text)];
  if (presented.length !== TOKEN_LENGTH) return false;
  if (known !== undefined) return timingSafeEqual(known, presented);
  const [expected, actual] = [Buffer.from(entry.hash), Buffer.from(hashOf(text.slice(-2 * SECRET_BYTES)))];
  if (expected.length !== actual.length || !timingSafeEqual(expected, actual)) return false;
  // A copy, because a small buffer is a view of a shared one.
  matched.set(entry, new Uint8Array(presented));
  return true;
}

function hashOf(secret: string): string {
  return hash('sha256', secret, 'hex');
}
