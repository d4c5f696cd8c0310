/** The secret and the token of `mendlog dev`: the first start makes them, and they stay beside the data. */
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { ClusterProcesses } from './cluster-processes.js';
import { writePrivateFile } from './private-file.js';
import { restCall, showCredentials } from './rest-call.js';
import { keptToken } from './saved-token.js';
import { readSecret } from './secret.js';
import { whileStarting } from './startup-notice.js';

const SECRET_BYTES = 32;
const ALL = ['*'];
const EVERYTHING = { read: ALL, append: ALL, put: ALL, delete: ALL, administer: ALL, operate: true };

/** The folder usually lies in a project, whose repository must get neither secret nor token. */
export function keepOutOfGit(dataDir: string): void {
  const file = join(dataDir, '.gitignore');
  if (existsSync(file) && /^(\*|\/token)$/m.test(readFileSync(file, 'utf8'))) return;
  appendFileSync(file, readdirSync(dataDir).length === 0 ? '*\n' : '\n/secret\n/token\n');
}

/**
 * An open cluster gets a secret too, since data cannot change its secret and may be closed later. Undefined for data of the
 * development key, which can only be served open.
 */
export function devSecretFile(
  dataDir: string,
  { isNew, open }: { isNew: boolean; open: boolean },
): string | undefined {
  const file = join(dataDir, 'secret');
  if (isNew && !existsSync(file)) writePrivateFile(file, randomBytes(SECRET_BYTES).toString('hex'));
  if (existsSync(file)) return file;
  if (open) return undefined;
  throw new MendlogError(
    'BAD_CONFIG',
    `tokens need the secret of the data in ${dataDir}: give it with --secret-file, or start with --open if it was made without one`,
  );
}

/** A token that allows everything. Resolves when each of the four processes takes it. */
export async function devToken(
  { gatewayUrl, nodeUrls }: ClusterProcesses,
  { dataDir, secretFile }: { dataDir: string; secretFile: string | undefined },
  signal: AbortSignal,
): Promise<string> {
  const nodes = Object.values(nodeUrls);
  await using owner = createClient({ nodes, secret: readSecret(secretFile) });
  const { token } = await keptToken(owner, join(dataDir, 'token'), { name: 'dev', ...EVERYTHING, signal });
  showCredentials({ token });
  for (const url of [...nodes, gatewayUrl])
    await whileStarting('UNAUTHORIZED', signal, () => restCall(`${url}/api/tokens`, { signal }));
  return token;
}
