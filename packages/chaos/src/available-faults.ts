/** Determines which of the chosen kinds of fault this machine can inject. */
import { buildFailingDisk } from '@mendlog/testing/failing-disk';
import { DISK_KINDS, type FaultKind } from './fault.ts';

export interface AvailableFaults {
  readonly kinds: readonly FaultKind[];
  /** The library that injects disk faults, if there are any. */
  readonly failingDisk: string | undefined;
}

export async function availableFaults(
  chosen: readonly FaultKind[],
  folder: string,
  say: (line: string) => void,
): Promise<AvailableFaults> {
  const others = chosen.filter((kind) => !DISK_KINDS.includes(kind));
  if (others.length === chosen.length) return { kinds: chosen, failingDisk: undefined };
  const failingDisk = await buildFailingDisk(folder);
  if (failingDisk !== undefined) return { kinds: chosen, failingDisk };
  say('skipping disk faults: they need Linux and a C compiler (cc)');
  return { kinds: others, failingDisk };
}
