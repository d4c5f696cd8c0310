/** Imports an exported partition into a store. */

import { randomBytes } from 'node:crypto';
import {
  checkNames,
  frameCounter,
  frameIsTombstone,
  isSerialPartition,
  MendlogError,
  namesOf,
  originFromBits,
  packItems,
  readFrame,
} from '@mendlog/core';
import { updatedEntry } from '@mendlog/core/cluster';
import { CONSUMERS_PARTITION, expectNotBallots, RULES_ENTRY, ruleFor } from '@mendlog/core/extensions';
import type { Chunks } from '@mendlog/node/decoded-input';
import { ExpiredRecords } from '../backup/expired-records.ts';
import { ImportConflictResolver } from './import-conflicts.ts';
import {
  IMPORT_OPTIONS,
  type ImportOptions,
  type ImportResult,
  type ImportTarget,
  importLines,
} from './import-lines.ts';
import { hasOtherNodes, type MemberStore } from './other-nodes.ts';
import { lacksOptions, type ReadingOptions } from './reading-options.ts';
import { recordPages } from './record-pages.ts';

/**
 * A store to import into. If it has a cluster layout, the import checks it for other nodes, which may hold newer values
 * of the keys.
 */
export interface ImportingStore extends MemberStore {
  readonly lineage?: { readonly backupMs: number | undefined; noteImport(partition: string): void };
}

const OPTION_NAMES = namesOf<ImportOptions>(IMPORT_OPTIONS);

/**
 * Imports an exported partition into a store. Applies the export in batches, flushing each before reading
 * more. Rejects with MALFORMED and a line number for an invalid line, with BAD_REQUEST if the export contains
 * a different partition, another node may have newer values, or records were left out, with BAD_CONFIG if
 * retention would delete them or the target cannot take the export's options, and with the errors of Store.apply(). Batches
 * applied before an error stay, as the message reports; importing them again adds nothing.
 */
export async function importPartition(
  store: ImportingStore,
  chunks: Chunks,
  options: ImportOptions = {},
): Promise<ImportResult> {
  checkNames('importPartition', options, OPTION_NAMES);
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
    const optionsOf = (name: string) =>
      store.catalog().find((entry) => entry.partition === name)?.options ?? {};
    const expired = new ExpiredRecords(
      optionsOf(partition).retention,
      ruleFor(optionsOf(RULES_ENTRY).rules ?? [], partition),
    );
    store.lineage?.noteImport(partition);
    return {
      // With `overwrite`, the caller vouches that the node has caught up. An existing partition is being mended.
      mayMissErasures: nodes.length > 1 && !options.overwrite && store.head(partition) === 0,
      adoptOptions: (source) => adoptOptions(store, partition, source),
      async store(given) {
        const frames = values.framesToStore(given);
        if (frames.length === 0) return;
        const watermark = store.summary(partition)?.trimmedTo ?? 0;
        if (!options.allowExpired)
          expired.expectKept(
            partition,
            frames.filter((frame) => frameCounter(frame) > watermark),
          );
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
      async *internalKeys(prefix) {
        for (const { frames } of recordPages(store, CONSUMERS_PARTITION))
          yield frames.filter(
            (frame) => !frameIsTombstone(frame) && readFrame(frame).key?.startsWith(prefix),
          );
      },
      outcome: () => ({ ...totals, kept: values.conflicts.kept, replaced: values.conflicts.replaced }),
    };
  };
  return await importLines(chunks, open, options);
}

/** Commits the options to the catalog, which a node may do alone only if it is the whole cluster. */
async function adoptOptions(store: ImportingStore, partition: string, source: ReadingOptions): Promise<void> {
  const slots = store.catalog();
  const slot = slots.find((entry) => entry.partition === partition);
  const hasRecords = store.head(partition) > (store.summary(partition)?.trimmedTo ?? 0);
  if (!lacksOptions({ partition, options: slot?.options, hasRecords }, source)) return;
  if (hasOtherNodes(store) || slot?.accepted !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `only the running cluster can give ${partition} the options ${JSON.stringify(source)}: import with --cluster (importIntoCluster), or leave them out with --keep-options (keepOptions)`,
    );
  const clock = slots.reduce(
    (highest, { version, promised }) => Math.max(highest, version.counter, promised?.counter ?? 0),
    0,
  );
  const version = { counter: clock + 1, origin: originFromBits(randomBytes(8).readBigUInt64BE()) };
  await store.putCatalogEntries([{ partition, version, ...updatedEntry(slot, source), chosen: true }]);
}
