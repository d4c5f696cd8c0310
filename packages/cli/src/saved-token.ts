/** A token in a file, for what runs at each start of a cluster: it is made once, and again when it has ended. */
import type { Client, CreateTokenOptions, Token } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { readPrivateFile, writePrivateFile } from './private-file.js';
import { whileStarting } from './startup-notice.js';

/** A valid token stays as it is, whatever it allows. Rejects with BAD_CONFIG where the file holds something else. */
export async function keptToken(
  client: Client,
  file: string,
  { name, ...options }: CreateTokenOptions & { readonly name: string; readonly signal: AbortSignal },
): Promise<Token & { readonly token: string }> {
  const { signal } = options;
  const token = readPrivateFile(file);
  const [, keptId] = /^mendlog_([0-9a-f]{12})_[0-9a-f]{40}$/.exec(token) ?? [];
  if (token !== '' && keptId === undefined)
    throw new MendlogError('BAD_CONFIG', `${file} holds something other than a token: move it away`);
  const kept = (await client.tokens({ signal })).find(({ id }) => id === keptId);
  if (kept?.state === 'valid') return { ...kept, token };
  // A file that cannot be written fails here, before there is a token that nobody has.
  writePrivateFile(file, token);
  const made = await whileStarting('UNAVAILABLE', signal, () => client.createToken(name, options));
  writePrivateFile(file, made.token);
  return made;
}
