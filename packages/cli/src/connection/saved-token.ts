/** Keeps a token in a file, for startup scripts. It is created once, and again when no longer valid. */
import type { Client, CreatedToken, CreateTokenOptions } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { readPrivateFile, writePrivateFile } from '../common/private-file.js';
import { retryDuringStartup } from './startup-retry.js';

/**
 * Returns the token in the file if it is still valid, even if its permissions differ from `options`. Otherwise creates
 * a token and saves it there. Rejects with BAD_CONFIG if the file contains something other than a token.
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
  const kept = (await client.tokens({ signal })).find(({ id }) => id === keptId);
  if (kept?.state === 'valid') return { ...kept, token };
  // Check that the file is writable first, to avoid creating a token that cannot be saved.
  writePrivateFile(file, token);
  const created = await retryDuringStartup(['UNAVAILABLE'], signal, () => client.createToken(name, options));
  writePrivateFile(file, created.token);
  return created;
}
