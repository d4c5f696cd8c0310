/** Finds out what is lost with a corrupt hint that carried writes at the level ANY. */
import { formatVersion, type StoredHintBatch } from '@mendlog/core';
import { counterSpan, hintedVersions, type LostRange } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import { fetchFromReplicas } from '../anti-entropy/frame-pages.ts';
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
    const unsafe = hintedVersions(versions).filter((one) => !safe.has(formatVersion(one)));
    // The records still count as absent if a replica cannot be asked.
    const { left } = await fetchFromReplicas(parts, { partition, versions: unsafe });
    if (left.length === 0) continue;
    const { from, to } = counterSpan(left);
    // Report 0 records as certainly lost: a replica that is down may have them, or they may have been overwritten.
    partitions.push({ partitionId: partition, records: 0, fromId: from, toId: to });
  }
  if (partitions.length > 0)
    losses.add({ cause: 'corrupt hint', status: 'lost', partitions, hasMorePartitions: false });
}
