/**
 * Tells which segment files with damaged blocks are missing or truncated. Each file is looked for once, so one that is
 * put back counts as missing until the store is reopened, just as its records stay marked as corrupt.
 */

import type { DamagedBlock } from '@mendlog/core';
import { IN_DATABASE } from '../blocks/block.ts';
import { segmentName } from '../blocks/segment-files.ts';
import type { StoreState } from '../index/store-state.ts';
import type { Files } from '../ports/files.ts';

export class MissingFiles {
  /** Whether each file that was looked for is missing, by its number. Holds only files that still have blocks. */
  readonly #isMissing = new Map<number, boolean>();

  /** Returns the sorted paths of the blocks' missing files, relative to the data directory. */
  of({ partitions, storage }: StoreState, files: Files, blocks: readonly DamagedBlock[]): string[] {
    const numbers = [
      ...new Set(
        blocks.map(
          ({ partition, id }) =>
            partitions.get(partition)?.blocks.get(Number(id))?.stored?.file ?? IN_DATABASE,
        ),
      ),
    ].filter((number) => number !== IN_DATABASE);
    for (const number of this.#isMissing.keys())
      if (storage.segments.blocksIn(number).size === 0) this.#isMissing.delete(number);
    const unknown = numbers.filter((number) => !this.#isMissing.has(number));
    const existing = unknown.length === 0 ? undefined : namesIn(files);
    if (existing !== undefined)
      for (const { number, bytesMin } of storage.segments.all())
        if (unknown.includes(number))
          this.#isMissing.set(number, (existing.get(segmentName(number)) ?? -1) < bytesMin);
    return numbers
      .flatMap((number) => (this.#isMissing.get(number) ? `log/${segmentName(number)}` : []))
      .sort();
  }
}

/** Returns undefined while the directory cannot be listed, which must not keep a loss from being reported. */
function namesIn(files: Files): ReadonlyMap<string, number> | undefined {
  try {
    return files.list();
  } catch {
    return undefined;
  }
}
