/** Finds out what is lost with a corrupt hint that carried writes at the level ANY. */
import { formatVersion, frameVersion, type StoredHintBatch, type Version } from '@mendlog/core';
import { counterSpan, hintedVersions, type LostRange } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import { framePages } from '../anti-entropy/frame-pages.ts';
import type { LossRecorder } from './loss-recorder.ts';

interface HintParts extends CommonParts<'store' | 'peers' | 'placement'> {
  readonly losses: LossRecorder;
}

/** Records a loss unless other hints or the replicas have all of the records. Call before the hint is deleted. */
export async function recordCorruptHint(parts: HintParts, hint: StoredHintBatch): Promise<void> {
  const { store, peers, losses } = parts;
  // Look for other copies only in nearby hints: the hints of one write have consecutive sequence numbers.
  const nearby = {
    after: Math.max(0, hint.sequence - 2 * peers.nodeIds.length),
    limit: 4 * peers.nodeIds.length,
  };
  const carried = store
    .hintTargets()
    .flatMap((target) => store.hints({ target, ...nearby }))
    .flatMap(({ sequence, payload, isDamaged, groups }) =>
      sequence !== hint.sequence && payload && !isDamaged ? groups : [],
    );
  const partitions: LostRange[] = [];
  for (const { partition, versions } of hint.groups) {
    const alike = carried.filter((group) => group.partition === partition);
    const safe = new Set(alike.flatMap((group) => hintedVersions(group.versions).map(formatVersion)));
    const left = await absentFromReplicas(
      parts,
      partition,
      hintedVersions(versions).filter((one) => !safe.has(formatVersion(one))),
    );
    if (left.length === 0) continue;
    const { from, to } = counterSpan(left);
    // Report 0 records as certainly lost: a replica that is down may have them, or they may have been overwritten.
    partitions.push({ partitionId: partition, records: 0, fromId: from, toId: to });
  }
  if (partitions.length > 0)
    losses.add({ cause: 'corrupt hint', status: 'lost', partitions, hasMorePartitions: false });
}

async function absentFromReplicas(
  { peers, placement }: HintParts,
  partition: string,
  versions: readonly Version[],
): Promise<Version[]> {
  const left = new Map(versions.map((version) => [formatVersion(version), version]));
  for (const node of placement.replicaSet(partition).filter((one) => one !== peers.self)) {
    try {
      for await (const { frames } of framePages(peers.connectionTo(node), partition, [...left.values()]))
        for (const frame of frames) left.delete(formatVersion(frameVersion(frame)));
    } catch {
      // The records still count as absent if a replica cannot be asked.
    }
  }
  return [...left.values()];
}
