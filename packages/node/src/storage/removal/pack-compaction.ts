/** Rewrites a pack without its dead records, or removes it if it has no live one. */
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { runCooperatively } from '../../common/run-cooperatively.js';
import type { ArrivedEntry } from '../index/entry-usages.js';
import { liveRecordsOf } from '../index/live-records.js';
import type { VersionIndex } from '../index/version-index.js';
import type { Cooperative } from '../index/work-slices.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import { packThread } from '../packs/pack-thread.js';

interface Parts {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
}

/** Entries looked up between two yields. */
const SLICE_ENTRIES = 16;

/** Whether less than half of the pack is live, or it has records that must leave the log. */
export function isPackDue({ log, index }: Parts, pack: number): boolean {
  const arrivals = entriesOf(log, pack);
  const directory = log.packs.table.directory(pack);
  if (directory === undefined || arrivals.some((arrival) => index.isUrgent(arrival))) return true;
  const live = arrivals.reduce((sum, arrival) => sum + (index.live(arrival)?.bytes ?? 0), 0);
  return 2 * live < directory.blocks.reduce((sum, { frameBytes }) => sum + frameBytes, 0);
}

/** Returns false, having changed nothing, if the index points to records that the pack cannot provide. */
export async function rewritePack({ log, index }: Parts, pack: number): Promise<boolean> {
  const { table } = log.packs;
  const arrivals = entriesOf(log, pack);
  const live = await runCooperatively(systemRuntime, liveEntries({ log, index }, arrivals));
  if (live === undefined) return false;
  const { encoded } = await packThread.build({ intact: live, checksumKey: table.checksumKey });
  const replace = table.replacing(pack, encoded);
  await index.flushed();
  await log.commit(replace);
  const sizes = new Map(live.map(({ arrival, entry }) => [arrival, entry.frameBytes(0, entry.records)]));
  const indexed = arrivals.filter((arrival) => arrival <= index.applied);
  await index.settle(indexed.map((arrival) => ({ arrival, bytesInLog: sizes.get(arrival) ?? 0 })));
  await log.reuseFreed();
  return true;
}

function entriesOf(log: ArrivalLog, pack: number): number[] {
  return log.packs.arrivalsOf(pack).filter((arrival) => !log.hasUnpacked(arrival));
}

function* liveEntries(
  { log, index }: Parts,
  arrivals: readonly number[],
): Cooperative<ArrivedEntry[] | undefined> {
  const entries: ArrivedEntry[] = [];
  for (const [i, arrival] of arrivals.entries()) {
    if (i % SLICE_ENTRIES === 0) yield;
    const { entry, hasLoss } = log.packs.read(arrival);
    if (arrival > index.applied) {
      if (entry === undefined || hasLoss) return undefined;
      entries.push({ arrival, entry });
      continue;
    }
    const live = entry && liveRecordsOf(index, arrival, entry);
    if ((live?.records ?? 0) !== (index.live(arrival)?.records ?? 0)) return undefined;
    if (entry !== undefined && live !== undefined && live.records > 0)
      entries.push({ arrival, entry: log.writer.rewrite(entry, live.groups, arrival) });
  }
  return entries;
}
