/** Finds the hash secret of a directory: the secret that its record hashes are keyed with. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type DecodedSecret, type DigestKernel, MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { secretCheckText, unsealSecret } from '../formats/hash-secret.ts';
import { checkedJson, readCheckedJson } from './checked-json.ts';
import { writeDurably } from './durable-file.ts';
import { metaOf, type StoreMeta } from './meta-file.ts';

/** The file that keeps a second copy of two fields of meta.json, since the records cannot be verified without them. */
const COPY_FILE = 'secret.json';
const Copy = z.object({ secretCheck: z.string(), sealedSecret: z.array(z.string()).readonly() });

export interface OpenedSecret {
  readonly hashSecret: Uint8Array;
  /** The cluster secret, among the candidates, that the directory accepts. */
  readonly by: Uint8Array;
}

/**
 * Finds the directory's hash secret by trying each candidate cluster secret. Returns undefined if the directory has no
 * data yet. Throws BAD_CONFIG if it accepts none of the candidates.
 */
export function openSecret(
  folder: string,
  kernel: DigestKernel,
  candidates: readonly Uint8Array[],
): OpenedSecret | undefined {
  const meta = metaOf(folder);
  const stored = meta?.secretCheck === undefined ? readCheckedJson(folder, COPY_FILE, Copy) : meta;
  const { secretCheck, sealedSecret } = stored ?? {};
  if (secretCheck === undefined) return undefined;
  for (const by of candidates) {
    const hashSecret = sealedSecret === undefined ? by : unsealSecret(sealedSecret, by);
    if (hashSecret !== undefined && secretCheckText(kernel, hashSecret) === secretCheck)
      return { hashSecret, by };
  }
  throw new MendlogError('BAD_CONFIG', `${folder} was written under another cluster secret: use that one`);
}

/**
 * Returns the directory's hash secret like openSecret(). The candidates are the ways in which this and earlier releases
 * decode one configured secret.
 */
export function secretOfFolder(
  folder: string,
  { kernel, secrets: { meant, earlier } }: { kernel: DigestKernel; secrets: DecodedSecret },
): Uint8Array | undefined {
  return openSecret(folder, kernel, [meant, ...earlier])?.hashSecret;
}

export function copySealedSecret(folder: string, { secretCheck, sealedSecret }: StoreMeta): void {
  const path = join(folder, COPY_FILE);
  if (`${readCheckedJson(folder, COPY_FILE, Copy)?.sealedSecret}` === `${sealedSecret}`) return;
  if (sealedSecret === undefined) rmSync(path);
  else writeDurably(path, checkedJson(COPY_FILE, { secretCheck, sealedSecret }));
}
