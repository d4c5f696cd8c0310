/**
 * Checks the state of the disks once the faults are over and the replicas have healed.
 *
 *   I2  the replicas of a partition hold the same records and watermarks, no corrupt record, and no hint
 *   I5  no key has reverted to a state older than an acknowledged write
 */
import { compareVersions, decodeFrame, formatVersion, putKey } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { type Disk, recordName } from '../cluster/disk.ts';
import type { History } from '../history/history.ts';
import type { FinalRead } from '../history/history-line.ts';

const decoder = new TextDecoder();

/** The records and watermarks of a partition on one disk, as text. */
function stateOf({ contents }: Disk, partition: string): string[] {
  const { records = new Map(), trimmedTo = 0, purgedTo = 0 } = contents.partitions.get(partition) ?? {};
  return [...records.keys(), `trimmed to ${trimmedTo}`, `purged to ${purgedTo}`];
}

/** Why the cluster has not converged yet; undefined if it has. */
export function differenceOf(cluster: Cluster): string | undefined {
  for (const { id, disk } of cluster.members) {
    const corrupt = [...disk.corrupt.values()].find((record) => disk.holds(record));
    if (corrupt !== undefined) return `${recordName(corrupt)} is corrupt on ${id}`;
    if (disk.contents.hints.length > 0) return `${id} has hints`;
  }
  for (const partition of cluster.scenario.partitions) {
    const replicas = cluster
      .currentReplicasOf(partition)
      .map(({ id, disk }) => ({ id, state: new Set(stateOf(disk, partition)) }));
    for (const [i, { id, state }] of replicas.entries()) {
      const next = replicas[(i + 1) % replicas.length];
      const missing = [...state].filter((item) => next?.state.has(item) !== true);
      if (missing.length > 0)
        return `${partition}: ${id} has ${missing.slice(0, 5).join(', ')}, and ${next?.id} has not`;
    }
  }
  return undefined;
}

export function checkKeysKept(cluster: Cluster, { operations }: History): void {
  for (const { op, partition, key, version, outcome } of operations) {
    if (outcome !== 'ok' || key === null || version === null) continue;
    const isKept = cluster.replicasOf(partition).every(({ disk: { flushed } }) => {
      const [state = 'absent'] = flushed.keyStates(partition, [putKey(key)]);
      return typeof state === 'string'
        ? version.counter <= flushed.purgedTo(partition)
        : compareVersions(state.version, version) >= 0;
    });
    if (!isKept)
      cluster.world.violated(
        'I5',
        `${partition}/${key} has gone back behind a ${op} at ${formatVersion(version)}`,
        partition,
      );
  }
}

/** Builds a partition's final read from the appends on the disk of its first replica. */
export function finalReadOf(cluster: Cluster, partition: string): FinalRead {
  const stored =
    cluster.replicasOf(partition)[0]?.disk.contents.partitions.get(partition)?.records.values() ?? [];
  const records = [...stored]
    .map(({ frame }) => decodeFrame(frame))
    .filter(({ key }) => key === undefined)
    .map(({ version, value }) => ({ version, value: decoder.decode(value) }))
    .sort((a, b) => compareVersions(a.version, b.version));
  return { op: 'final', partition, records };
}
