/**
 * Adds a `replicas-equal` event to the healing history for a node that had an outage, repair or similar incident, once
 * comparisons made since then have shown every partition shared with it to be equal.
 */
import { NOTHING_SHARED } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { HealingRecorder } from './healing-recorder.ts';

interface EqualityParts extends CommonParts<'peers'> {
  readonly recovery: { readonly isInSync: boolean };
  readonly losses: { open(): readonly unknown[] };
  readonly verifiedTimes: { refreshSteps(): Iterator<void>; oldestWith(node: string): number };
}

export function recordEquality(
  recorder: HealingRecorder,
  { peers, recovery, losses, verifiedTimes }: EqualityParts,
): void {
  // A recovering store does not yet know which partitions it shares, and a new replica has no verified times yet.
  if (!recovery.isInSync || peers.view.isJoint) return;
  const unverified = recorder.log.unverified().filter(([node]) => peers.isAlive(node));
  // Record nothing while a data loss is open: replicas that have lost the same records also compare as equal.
  if (unverified.length === 0 || losses.open().length > 0) return;
  // A long backlog takes several calls.
  if (verifiedTimes.refreshSteps().next().done !== true) return;
  for (const [node, afterMs] of unverified) {
    const oldestMs = verifiedTimes.oldestWith(node);
    const equalMs = Math.floor(Math.min(oldestMs, recorder.nowMs));
    const reason = Number.isFinite(oldestMs) ? undefined : NOTHING_SHARED;
    if (equalMs > afterMs) recorder.event({ kind: 'replicas-equal', node, reason }, equalMs);
  }
}
