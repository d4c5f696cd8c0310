/** Reads the cluster secret from a file or the environment. Without one, the development key is used. */
import { readFileSync } from 'node:fs';
import type { DecodedSecret } from '@mendlog/core';
import { clusterSecrets } from '@mendlog/node/config';
import { cannotRead, ifAvailable } from './file-errors.ts';

const VARIABLE = 'MENDLOG_CLUSTER_SECRET';
/** Node.js decodes every invalid UTF-8 byte in an environment variable to this character. */
const UNDECODED = '\ufffd';

/**
 * Returns the cluster secret from the file, if one is given, or else from the environment variable. Returns undefined
 * if neither is set. Throws BAD_CONFIG if the file is unreadable.
 */
export function readSecret(
  secretFile: string | undefined,
  variable = VARIABLE,
): string | Uint8Array | undefined {
  if (secretFile === undefined) return secretOfEnvironment(variable);
  try {
    return readFileSync(secretFile);
  } catch (cause) {
    throw cannotRead(`the secret file ${secretFile}`, cause);
  }
}

/** The secret that is being rotated out, if any. An empty variable counts as none. */
export function readPreviousSecret(secretFile: string | undefined): string | Uint8Array | undefined {
  return readSecret(secretFile, 'MENDLOG_PREVIOUS_SECRET') || undefined;
}

/**
 * Returns the cluster secret for offline commands, both as this release decodes it (`meant`) and as earlier releases do
 * (`earlier`). Throws BAD_CONFIG if it is invalid.
 */
export function readSecrets(secretFile: string | undefined): DecodedSecret {
  return clusterSecrets(readSecret(secretFile), '127.0.0.1');
}

/**
 * Returns the secrets with which stored data may have been written: the decodings of the current secret and, for data
 * that predates a rotation, those of the previous secret.
 */
export function readSecretsOfData(config: {
  readonly secretFile?: string | undefined;
  readonly previousSecretFile?: string | undefined;
}): DecodedSecret {
  const { meant, earlier } = readSecrets(config.secretFile);
  const previous = readPreviousSecret(config.previousSecretFile);
  if (previous === undefined) return { meant, earlier };
  const before = clusterSecrets(previous, '127.0.0.1');
  return { meant, earlier: [...earlier, before.meant, ...before.earlier] };
}

function secretOfEnvironment(variable: string): string | Uint8Array | undefined {
  const text = process.env[variable];
  return text?.includes(UNDECODED) ? (bytesOfVariable(variable) ?? text) : text;
}

/** Returns a variable's raw bytes at process start, or undefined if /proc does not have them. */
function bytesOfVariable(name: string): Uint8Array | undefined {
  const entries = ifAvailable(() => readFileSync('/proc/self/environ'));
  if (entries === undefined) return undefined;
  // Entries end with NUL. Prepend one so that the first entry matches like the rest.
  const environment = Buffer.concat([Buffer.of(0), entries]);
  const begin = `\0${name}=`;
  const at = environment.indexOf(begin);
  if (at === -1) return undefined;
  return environment.subarray(at + begin.length, environment.indexOf(0, at + begin.length));
}
