import { frameVersion, groupValues, itemsOf, type PackedGroup, type Store } from '@mendlog/core';
import { missingVersions, type PartitionSnapshot } from '@mendlog/core/repair';
import type { Intake } from '../copying/receive-repairs.ts';

/**
 * Stores partition snapshots. Returns, for each, the number of new records (`added`) and whether all its records were
 * accepted (`taken`). They are not if a trim or purge watermark has passed some, or if the write fails.
 */
export async function storeSnapshots(
  { store, intake }: { readonly store: Store; readonly intake: Intake },
  snapshots: readonly PartitionSnapshot[],
): Promise<{ taken: boolean[]; added: number[] }> {
  const before = snapshots.map(({ records }) => ({
    partition: records.partition,
    missing: missingVersions(
      store,
      records.partition,
      Array.from(itemsOf(records), (frame) => frameVersion(frame)),
    ),
  }));
  const withRecords = snapshots.filter(({ records }) => records.ends.length > 0);
  const byMark = groupValues(withRecords, ({ records, side }) => [side.purgedTo, records]);
  const refused = new Set<string>();
  const take = async (groups: readonly PackedGroup[], purgedTo: number): Promise<void> => {
    try {
      const { trimmed, purged } = await intake.store(groups, { source: { purgedTo } });
      for (const { partition } of [...trimmed, ...purged]) refused.add(partition);
    } catch {
      // One failing partition must not block the others. Its own session will report the error.
      if (groups.length > 1) await Promise.all(groups.map((group) => take([group], purgedTo)));
      else for (const { partition } of groups) refused.add(partition);
    }
  };
  await Promise.all([...byMark].map(([purgedTo, groups]) => take(groups, purgedTo)));
  return {
    taken: before.map(({ partition }) => !refused.has(partition)),
    added: before.map(
      ({ partition, missing }) => missing.length - missingVersions(store, partition, missing).length,
    ),
  };
}
