/** Keeps a token in a file, for startup scripts. It is created once, and again when no longer valid. */
import type { Client, CreatedToken, CreateTokenOptions, Token } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { endsInSeparator, grantBeyond } from '@mendlog/core/cluster';
import { readPrivateFile, writePrivateFile } from '../common/private-file.ts';
import { retryDuringStartup } from './startup-retry.ts';

/**
 * Returns the token in the file if it is still valid. Otherwise creates a token and saves it there. Rejects with
 * BAD_CONFIG if the file contains anything else, or a valid token that differs from `options`.
 */
export async function ensureSavedToken(
  client: Client,
  file: string,
  { name, ...options }: CreateTokenOptions & { readonly name: string; readonly signal: AbortSignal },
): Promise<CreatedToken> {
  const { signal } = options;
  const token = readPrivateFile(file);
  const [, keptId] = /^mendlog_([0-9a-f]{12})_[0-9a-f]{40}$/.exec(token) ?? [];
  if (token !== '' && keptId === undefined)
    throw new MendlogError('BAD_CONFIG', `${file} does not contain a token: name another file`);
  const listed = await client.tokens({ signal });
  const kept = listed.find(({ id }) => id === keptId);
  if (kept?.state === 'valid') {
    const difference = differenceOf(kept, options, listed.find(({ id }) => id === kept.issuer)?.prefix);
    if (difference === undefined) return { ...kept, token };
    throw new MendlogError(
      'BAD_CONFIG',
      `the token in ${file} ${difference}: to replace it, run mendlog token revoke ${kept.id} first, or name another file`,
    );
  }
  // Check that the file is writable first, to avoid creating a token that cannot be saved.
  writePrivateFile(file, token);
  const created = await retryDuringStartup(['UNAVAILABLE'], signal, () => client.createToken(name, options));
  writePrivateFile(file, created.token);
  return created;
}

function differenceOf(kept: Token, asked: CreateTokenOptions, issuerPrefix = ''): string | undefined {
  const [more, less] = [grantBeyond(asked, kept), grantBeyond(kept, asked)];
  if (more !== undefined) return `has a permission that was not asked for (${more})`;
  if (less !== undefined) return `lacks a permission (${less})`;
  if ((kept.prefix ?? '') !== issuerPrefix + (asked.prefix ?? ''))
    return kept.prefix === undefined ? 'has no prefix' : `has the prefix ${kept.prefix}`;
  if (kept.prefix !== undefined && !endsInSeparator(kept.prefix))
    return `has the prefix ${kept.prefix}, which does not end in a separator`;
  if (asked.expiresAt !== undefined && kept.expiresAt > asked.expiresAt)
    return `expires later, at ${kept.expiresAt.toISOString()}`;
  return undefined;
}
