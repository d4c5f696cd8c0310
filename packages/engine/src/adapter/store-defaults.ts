/** Stand-ins for the optional members of a store. */

import {
  type DamagedBlock,
  type EngineStore,
  type EraserPage,
  formatVersion,
  frameCounter,
  frameIsEraser,
  isInNameRange,
  LIMITS,
  ORIGIN_LOWEST,
  type PartitionHandover,
  type PartitionRange,
  type PartitionSummary,
  type Store,
  type StoreTotals,
  type StoreUsage,
  VERSION_HIGHEST,
} from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';

const ERASER_PAGE = { records: 4096, bytes: 4 * 1024 * 1024 };

export const NO_HANDOVER: PartitionHandover = {
  discard: async () => {},
  highestTrimmedKey: () => undefined,
  forgetKeys: async () => {},
};

export function completeIntegrity(store: EngineStore): Store['integrity'] {
  const { integrity } = store;
  return {
    checkSteps: (scope) => integrity?.checkSteps(scope) ?? [].values(),
    damaged: () => integrity?.damaged() ?? [],
    damagedBlocks: () => integrity?.damagedBlocks?.() ?? recordsAsBlocks(store),
    missingFiles: (blocks) => integrity?.missingFiles?.(blocks) ?? [],
    suspectPartitions: () => integrity?.suspectPartitions?.() ?? [],
    checkSuspects: () => integrity?.checkSuspects?.() ?? [],
    isIndexCorrupt: () => integrity?.isIndexCorrupt?.(),
    rememberDamaged: async () => await integrity?.rememberDamaged(),
    placeholders: (...args) => integrity?.placeholders(...args) ?? [],
    applyPlaceholders: async (...args) => await integrity?.applyPlaceholders(...args),
  };
}

/** The default for an engine without `damagedBlocks`: each corrupt record counts as a block of its own. */
function recordsAsBlocks(store: EngineStore): DamagedBlock[] {
  return (store.integrity?.damaged() ?? []).flatMap(({ partition, versions }) =>
    versions
      .filter(({ counter }) => counter > store.trimmedTo(partition))
      .map((version) => ({
        partition,
        id: `${partition} ${formatVersion(version)}`,
        records: 1,
        counters: { from: version.counter, to: version.counter },
        written: undefined,
        versions: () => [version],
      })),
  );
}

/** An engine lists all its partitions at once, in any order. */
export function summariesWithin(store: EngineStore, range: PartitionRange): ReturnType<Store['summaries']> {
  return store
    .partitions()
    .filter(({ partition, records }) => isInNameRange(partition, range) && (records > 0 || !range.hasRecords))
    .sort((a, b) => (a.partition < b.partition ? -1 : 1))
    .values();
}

export function largestPartitionsOf(store: EngineStore): string[] {
  const { usage } = store;
  const sizeOf = ({ partition, bytes }: PartitionSummary): number =>
    usage ? Iterator.from(usage.extents(partition)).reduce((sum, extent) => sum + extent.bytes, 0) : bytes;
  return store
    .partitions()
    .flatMap((summary) => (summary.records > 0 ? { name: summary.partition, bytes: sizeOf(summary) } : []))
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, LIMITS.largestPartitionsMax)
    .map(({ name }) => name);
}

export function totalsOf(store: EngineStore): StoreTotals {
  const all = store.partitions();
  const users = all.filter(({ partition, records }) => records > 0 && !isInternalPartition(partition));
  const sum = (field: 'records' | 'bytes', some = all): number =>
    some.reduce((total, one) => total + one[field], 0);
  const ofUsers = { partitions: users.length, records: sum('records', users) };
  return { partitions: all.length, records: sum('records'), bytes: sum('bytes'), ofUsers };
}

/** The default for an engine without `usage`. It assumes that frames are stored uncompressed, and skips no records. */
export function usageFromSummary(store: EngineStore): StoreUsage {
  return {
    extents(partition) {
      const { cleanedTo = 0, head = 0, bytes = 0 } = store.summary(partition) ?? {};
      return [{ from: cleanedTo + 1, to: head, bytes }];
    },
    checkpoint: async () => {},
    approximateTimeMs: () => undefined,
    skipOlder: (_partition, from) => from,
    skipKeyless: (_partition, { from }) => from,
  };
}

/** The default for an engine without `erasers`. */
export function readErasers(store: EngineStore, partition: string, from: number): EraserPage {
  if (store.storesErasers !== true) return { groups: [], next: undefined };
  const range = { from: { counter: from, origin: ORIGIN_LOWEST }, to: VERSION_HIGHEST };
  const { frames, truncated } = store.readRange(
    partition,
    { ...range, limit: ERASER_PAGE.records },
    ERASER_PAGE.bytes,
  );
  // Several records may share the last counter, so the next page begins with it.
  const last = truncated ? frames.at(-1) : undefined;
  const next = last && Math.max(frameCounter(last), from + 1);
  const groups = frames
    .filter((frame) => frameIsEraser(frame) && frameCounter(frame) !== next)
    .map((frame) => ({
      from: frameCounter(frame),
      to: frameCounter(frame),
      records: 1,
      bytes: frame.length,
    }));
  return { groups, next };
}
