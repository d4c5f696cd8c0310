/** Finds the hash secret of a directory: the secret that its records are keyed with. */

import { type DigestKernel, MendlogError, type SecretReadings } from '@mendlog/core';
import { secretCheckText } from '../../common/cluster-secret.js';
import { unsealSecret } from '../../common/sealed-secret.js';
import { peekMeta, type StoreMeta } from './meta-file.js';

export interface OpenedSecret {
  readonly hashSecret: Uint8Array;
  /** The candidate that the directory accepts. */
  readonly by: Uint8Array;
}

/** Returns undefined if the directory has no data yet. Throws BAD_CONFIG if it accepts none of the candidates. */
export function openSecret(
  folder: string,
  kernel: DigestKernel,
  candidates: readonly Uint8Array[],
): OpenedSecret | undefined {
  const { secretCheck, sealedSecret } = metaOf(folder) ?? {};
  if (secretCheck === undefined) return undefined;
  for (const by of candidates) {
    const hashSecret = sealedSecret === undefined ? by : unsealSecret(sealedSecret, by);
    if (hashSecret !== undefined && secretCheckText(kernel, hashSecret) === secretCheck)
      return { hashSecret, by };
  }
  throw new MendlogError('BAD_CONFIG', `${folder} was written under another cluster secret: use that one`);
}

/** Like openSecret(), for the interpretations of one secret. */
export function secretOfFolder(
  folder: string,
  { kernel, secrets: { meant, earlier } }: { kernel: DigestKernel; secrets: SecretReadings },
): Uint8Array | undefined {
  return openSecret(folder, kernel, [meant, ...earlier])?.hashSecret;
}

function metaOf(folder: string): StoreMeta | undefined {
  try {
    return peekMeta(folder);
  } catch {
    // Opening the store reports the problem.
    return undefined;
  }
}
