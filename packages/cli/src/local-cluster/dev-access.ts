/** The secret, the token and the access mode of `mendlog dev`, which are stored in the data directory. */
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { isForeignFile, MendlogError } from '@mendlog/core';
import { writePrivateFile } from '../common/private-file.ts';
import { readSecret } from '../common/secret.ts';
import { restCall, useCredentials } from '../connection/rest-call.ts';
import { ensureSavedToken } from '../connection/saved-token.ts';
import { retryDuringStartup } from '../connection/startup-retry.ts';
import type { ClusterProcesses } from './cluster-processes.ts';

const SECRET_BYTES = 32;
const ALL = ['*'];
const EVERYTHING = { read: ALL, append: ALL, put: ALL, delete: ALL, administer: ALL, operate: true };
/** An empty file that marks a directory which `--open-if-new` has created, and which has never required tokens. */
const OPEN_MARKER = 'needs-no-token';

export interface AccessFlags {
  readonly open?: boolean;
  readonly openIfNew?: boolean;
  readonly tokens?: boolean;
}

/**
 * Returns whether this start allows access without a token, and records that for `--open-if-new`. A directory without
 * the marker, such as one of an earlier release, requires tokens.
 */
export function settleAccess(
  dataDir: string,
  { isNew, open = false, openIfNew = false, tokens = false }: AccessFlags & { isNew: boolean },
): boolean {
  const marker = join(dataDir, OPEN_MARKER);
  const mayOpen = openIfNew && (open || !tokens);
  if (mayOpen && isNew && !existsSync(join(dataDir, 'token'))) writeFileSync(marker, '');
  const isOpen = open || (mayOpen && existsSync(marker));
  if (!isOpen) rmSync(marker, { force: true });
  return isOpen;
}

/**
 * Makes Git ignore the secret and the token, because the data directory is usually inside a project. If the directory
 * is empty, everything in it is ignored.
 */
export function keepOutOfGit(dataDir: string): void {
  const file = join(dataDir, '.gitignore');
  if (existsSync(file) && /^(\*|\/token)$/m.test(readFileSync(file, 'utf8'))) return;
  // A directory with Git's own files does not count as empty: it may be a new repository, which must not ignore all
  // that is added later.
  const isEmpty = readdirSync(dataDir).every((name) => isForeignFile(name) && !name.startsWith('.git'));
  appendFileSync(file, isEmpty ? '*\n' : '\n/secret\n/token\n');
}

/**
 * Returns the path of the secret file in the data directory, and creates the file for a new cluster. An open cluster
 * (`--open`) also gets a secret, because it may require tokens later and the secret of existing data cannot change.
 * Returns undefined for data written with the development key, which can only be served with `--open`.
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
    `tokens need the secret of the data in ${dataDir}: give it with --secret-file, or start with --open if it was created without one`,
  );
}

/** Returns a token with all permissions, once all four processes accept it. */
export async function devToken(
  { gatewayUrl, nodeUrls }: ClusterProcesses,
  { dataDir, secretFile }: { dataDir: string; secretFile: string | undefined },
  signal: AbortSignal,
): Promise<string> {
  const nodes = Object.values(nodeUrls);
  await using owner = createClient({ nodes, secret: readSecret(secretFile) });
  const { token } = await ensureSavedToken(owner, join(dataDir, 'token'), {
    name: 'dev',
    ...EVERYTHING,
    signal,
  });
  useCredentials({ token });
  for (const url of [...nodes, gatewayUrl])
    await retryDuringStartup(['UNAUTHORIZED', 'UNAVAILABLE'], signal, () =>
      restCall(`${url}/api/tokens`, { signal }),
    );
  return token;
}
