/** Decides whether a cluster may continue the backups of a location. */

import { type LogRecord, readFrame } from '@mendlog/core';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { readChunk } from './chunks.ts';
import { backupIds, type Manifest, readManifest } from './manifest.ts';
import type { RestoreMarkers } from './restore-markers.ts';

interface Compared {
  readonly calls: ClusterCalls;
  readonly store: ObjectStore;
  readonly markers: RestoreMarkers;
  readonly founders: readonly string[];
  readonly warnings: string[];
}

const PARTITIONS_MAX = 16;
const SAMPLE_RECORDS = 3;

/** Fetches the founder IDs that identify the cluster. Empty for a cluster on custom engines. */
export function foundersOf(calls: ClusterCalls): Promise<readonly string[]> {
  return calls.call('', (call) => call.transfer.founders.query({}));
}

/** Whether the backup was made of this cluster, or this cluster was restored from the location. */
export async function continues(previous: Manifest, compared: Compared): Promise<boolean> {
  const { store, markers, founders } = compared;
  const { founders: known = [] } = previous;
  if (founders.some((founder) => known.includes(founder))) return true;
  if ((await markers.founders()).some((founder) => known.includes(founder))) return true;
  const id = await markers.finished();
  if (id !== undefined && (await backupIds(store)).includes(id)) {
    // Another cluster may have taken over the location since that restore, so compare the two backups' founders.
    const { founders: source = [] } = (await readManifest(store, id).catch(() => undefined)) ?? {};
    if (source.length === 0 || known.length === 0 || source.some((founder) => known.includes(founder)))
      return true;
  }
  return (known.length === 0 || founders.length === 0) && (await sharesRecords(previous, compared));
}

/**
 * Returns whether the cluster holds any of a sample of the backup's records. A version includes a random writer ID, so
 * another cluster has none of them. Also true if all sampled records may have been trimmed or replaced.
 */
async function sharesRecords(
  { id, partitions }: Manifest,
  { calls, store, warnings }: Compared,
): Promise<boolean> {
  const filled = partitions.filter(({ ranges }) => ranges.some(({ chunks }) => chunks.length > 0));
  let mayHaveRemovedAll = true;
  for (const { name, ranges } of filled.slice(0, PARTITIONS_MAX)) {
    const source = new PartitionSource(calls, name);
    const chunks = ranges.flatMap((range) => range.chunks);
    // Sample the oldest records as well as the newest, in case the cluster was restored from an earlier backup.
    const [first = [], last = []] = await Promise.all(
      [...chunks.slice(0, 1), ...chunks.slice(-1)].map((chunk) => readChunk(store, chunk).catch(() => [])),
    );
    const sample = [...first.slice(0, SAMPLE_RECORDS), ...last.slice(-SAMPLE_RECORDS)].map(readFrame);
    const { trimmedTo } = await source.describe();
    for (const { version, key, timeMs } of sample) {
      if ((await source.frames([version]))[0] !== undefined) return true;
      mayHaveRemovedAll &&=
        version.counter <= trimmedTo ||
        (key !== undefined && (await isReplaced(source, { key, version, timeMs })));
    }
  }
  if (mayHaveRemovedAll && filled.length > 0)
    warnings.push(`the records of ${id} were since trimmed or replaced, unless it is of another cluster`);
  return mayHaveRemovedAll;
}

async function isReplaced(
  source: PartitionSource,
  old: Required<Pick<LogRecord, 'key' | 'version' | 'timeMs'>>,
): Promise<boolean> {
  const { value: frames } = await source.keys({ prefix: old.key }).next();
  const current = frames?.[0] && readFrame(frames[0]);
  return (
    current?.key === old.key && current.version.counter > old.version.counter && current.timeMs >= old.timeMs
  );
}
