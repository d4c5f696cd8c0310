/** Where the cluster secret comes from: a file, else the environment, else nowhere (the development key). */
import { readFileSync } from 'node:fs';
import { MendlogError, type SecretReadings } from '@mendlog/core';
import { clusterSecrets } from '@mendlog/node/config';
import { whyUnreadable } from './file-errors.js';

const VARIABLE = 'MENDLOG_CLUSTER_SECRET';
/** Stands for bytes that are no text: all of them look the same in a variable that Node.js has read. */
const UNDECODED = '\ufffd';

/** The bytes of a file, or the text of the variable. Throws BAD_CONFIG. */
export function readSecret(secretFile: string | undefined): string | Uint8Array | undefined {
  if (secretFile === undefined) return secretOfEnvironment();
  try {
    return readFileSync(secretFile);
  } catch (cause) {
    throw new MendlogError(
      'BAD_CONFIG',
      `cannot read the secret file ${secretFile}: ${whyUnreadable(cause)}`,
      {
        cause,
      },
    );
  }
}

/** Every reading of the secret for a command that works on folders. Throws BAD_CONFIG for one that every process would refuse. */
export function readSecrets(secretFile: string | undefined): SecretReadings {
  return clusterSecrets(readSecret(secretFile), '127.0.0.1');
}

function secretOfEnvironment(): string | Uint8Array | undefined {
  const text = process.env[VARIABLE];
  return text?.includes(UNDECODED) ? (bytesOfVariable(VARIABLE) ?? text) : text;
}

/** As this process was given it; undefined where the system does not tell, or it was set since. */
function bytesOfVariable(name: string): Uint8Array | undefined {
  try {
    // Each variable ends with a zero; one more before the first makes them alike.
    const environment = Buffer.concat([Buffer.of(0), readFileSync('/proc/self/environ')]);
    const begin = `\0${name}=`;
    const at = environment.indexOf(begin);
    if (at === -1) return undefined;
    return environment.subarray(at + begin.length, environment.indexOf(0, at + begin.length));
  } catch {
    return undefined;
  }
}
