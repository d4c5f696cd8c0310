/** Finds out which interpretation of the cluster secret a directory's data is keyed with. */
import type { DigestKernel, SecretReadings } from '@mendlog/core';
import { secretCheckOf, secretCheckText } from './meta-file.js';

/** Returns undefined if the directory has no data yet. Rejecting a wrong secret is left to the store. */
export function secretOfFolder(
  folder: string,
  { kernel, secrets: { meant, earlier } }: { kernel: DigestKernel; secrets: SecretReadings },
): Uint8Array | undefined {
  let known: string | undefined;
  try {
    known = secretCheckOf(folder);
  } catch {
    // Opening the store reports the problem.
  }
  if (known === undefined) return undefined;
  return [meant, ...earlier].find((secret) => secretCheckText(kernel, secret) === known) ?? meant;
}
