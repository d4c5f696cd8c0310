/** Imports an exported partition into a store. */

import { isSerialPartition, MendlogError, packItems, type Store } from '@mendlog/core';
import type { KnownLayout } from '@mendlog/core/cluster';
import { expectNotBallots } from '@mendlog/core/extensions';
import type { Chunks } from '@mendlog/node/decoded-input';
import { ImportConflictResolver } from './import-conflicts.js';
import { type ImportOptions, type ImportResult, type ImportTarget, importLines } from './import-lines.js';
import { recordPages } from './record-pages.js';

/**
 * A store to import into. If it has a cluster layout, the import checks it for other nodes, which may hold newer values
 * of the keys.
 */
export interface ImportingStore extends Store {
  layout?(): KnownLayout | undefined;
  readonly lineage?: { noteImport(partition: string): void };
}

/**
 * Imports an exported partition into a store. Applies the export in batches, flushing each before reading
 * more. Rejects with MALFORMED and a line number for an invalid line, with BAD_REQUEST if the export contains
 * a different partition or another node may have newer values, and with the errors of Store.apply(). Batches
 * applied before an error stay, as the message reports; importing them again adds nothing.
 */
export function importPartition(
  store: ImportingStore,
  chunks: Chunks,
  options: ImportOptions = {},
): Promise<ImportResult> {
  const open = (partition: string, head: number): ImportTarget => {
    expectNotBallots(partition);
    if (isSerialPartition(partition))
      throw new MendlogError(
        'BAD_REQUEST',
        `only a running node can import into the serial partition ${partition}: start it, and import with --cluster (importIntoCluster)`,
      );
    const nodes = store.layout?.()?.nodes ?? [];
    const values = new ImportConflictResolver(store, partition, {
      overwrite: options.overwrite ?? false,
      head,
      nodes,
    });
    const totals = { added: 0, trimmedTo: 0, fencedTo: 0 };
    store.lineage?.noteImport(partition);
    return {
      isOneOfSeveralNodes: nodes.length > 1,
      async store(given) {
        const frames = values.framesToStore(given);
        if (frames.length === 0) return;
        const { added, trimmed, fenced } = await store.apply([packItems(partition, frames)], []);
        totals.added += added;
        for (const { trimmedTo } of trimmed) totals.trimmedTo = trimmedTo;
        for (const { fencedTo } of fenced) totals.fencedTo = fencedTo;
      },
      countersOf: async (source) => ({
        from: (store.summary(source)?.trimmedTo ?? 0) + 1,
        to: store.head(source),
      }),
      async *pagesOf(source) {
        for (const { frames } of recordPages(store, source)) yield frames;
      },
      outcome: () => ({ ...totals, kept: values.conflicts.kept, replaced: values.conflicts.replaced }),
    };
  };
  return importLines(chunks, open, options);
}
