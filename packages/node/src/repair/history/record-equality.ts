/**
 * Adds a `replicas-equal` event to the healing history for a node that had an outage, repair or similar incident, once
 * comparisons made since then have shown every partition shared with it to be equal.
 */
import { NOTHING_SHARED } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { HealingRecorder } from './healing-recorder.ts';

interface EqualityParts extends CommonParts<'store' | 'peers' | 'placement'> {
  readonly recovery: { readonly isInSync: boolean };
  readonly losses: { open(): readonly unknown[] };
  readonly verifiedTimes: {
    has(partition: string): boolean;
    verifiedAtMs(partition: string): number | undefined;
  };
}

export function recordEquality(
  recorder: HealingRecorder,
  { store, peers, placement, recovery, losses, verifiedTimes }: EqualityParts,
): void {
  // A recovering store does not yet know which partitions it shares.
  if (!recovery.isInSync) return;
  const unverified = recorder.log.unverified().filter(([node]) => peers.isAlive(node));
  // Record nothing while a data loss is open: replicas that have lost the same records also compare as equal.
  if (unverified.length === 0 || losses.open().length > 0) return;
  const held = store
    .summaries()
    .filter(({ partition, records }) => records > 0 || verifiedTimes.has(partition))
    .toArray();
  for (const [node, afterMs] of unverified) {
    const shared = held.filter(({ partition }) => {
      const replicas = placement.replicaSet(partition);
      return replicas.length > 1 && replicas.includes(node) && replicas.includes(peers.self);
    });
    const equalMs = shared.reduce(
      (oldest, { partition }) => Math.min(oldest, verifiedTimes.verifiedAtMs(partition) ?? 0),
      recorder.nowMs,
    );
    if (Math.floor(equalMs) > afterMs)
      recorder.event(
        { kind: 'replicas-equal', node, reason: shared.length === 0 ? NOTHING_SHARED : undefined },
        Math.floor(equalMs),
      );
  }
}
