/**
 * Records this node's states, such as recovering or refusing writes, in the healing history. It polls the node's
 * components, which therefore need not know about the history.
 */

import type { DamagedBlock, DiskTrouble } from '@mendlog/core';
import { type NodeLoss, rangesOfBlocks } from '@mendlog/core/repair';
import type { DeliveryCounter } from './delivery-counter.ts';
import { type OutageParts, OutageWatcher } from './outage-watcher.ts';

/** How long a replica that may be missing writes is assumed to stay so. The next observation comes sooner than this. */
const TROUBLE_MS = 500;
/**
 * How long after its start a node may decline to coordinate without any fault, because it is still connecting to peers.
 */
const CONNECTING_MS = 10_000;
/** How long a store may be out of sync before that alone counts as a recovery. A new cluster is in sync sooner. */
const FOUNDING_MS = 3000;

interface StateParts extends OutageParts {
  readonly deliveries: DeliveryCounter;
  readonly recovery: OutageParts['recovery'] & { status(): { readonly partitions: number } | undefined };
  readonly disk: { readonly diskTrouble: DiskTrouble | undefined; readonly indexRepairs: number };
  readonly antiEntropy: { readonly isPaused: boolean };
  readonly losses: { open(): readonly NodeLoss[]; damaged(): readonly DamagedBlock[] };
}

export class StateWatcher {
  readonly #parts: StateParts;
  readonly #outages: OutageWatcher;
  readonly #uptimeMs: () => number;
  #recovery:
    | { readonly elapsedMs: () => number; readonly merkleRecords: number; isIncident?: boolean }
    | undefined;
  #hasCoordinated = false;
  #asideReason: string | undefined;
  #indexRepairs = 0;

  constructor(parts: StateParts) {
    this.#parts = parts;
    this.#uptimeMs = parts.recorder.stopwatch();
    this.#outages = new OutageWatcher(parts);
  }

  observe(): void {
    const { peers, recorder, antiEntropy, disk } = this.#parts;
    this.#outages.observe();
    this.#observeCondition();
    this.#observeRecovery();
    this.#observeCorruption();
    const reason = disk.diskTrouble;
    recorder.state(reason !== undefined, { kind: 'writes-refused', node: peers.self, reason });
    recorder.state(antiEntropy.isPaused, { kind: 'repair-paused', node: peers.self });
  }

  #observeCondition(): void {
    const { peers, recorder, recovery, deliveries } = this.#parts;
    const { self, fitness } = peers;
    const { aside } = fitness;
    // Ignore two reasons for not coordinating: being far from the peers is no fault, and catching up is recorded as
    // part of an outage.
    const reason = aside === 'distance' || aside === 'catching up' ? undefined : aside;
    // When a missing quorum returns, its links need a moment too. That is not why the node stepped aside.
    if (reason !== 'links' || this.#asideReason !== 'no quorum') this.#asideReason = reason;
    const isConnecting = reason !== 'disk' && this.#uptimeMs() < CONNECTING_MS;
    recorder.state(this.#hasCoordinated && !isConnecting && reason !== undefined, {
      kind: 'stepped-aside',
      node: self,
      reason: this.#asideReason,
    });
    const isTroubled =
      !this.#hasCoordinated || reason !== undefined || !recovery.isInSync || fitness.isBehind(self);
    deliveries.troubledMs = isTroubled
      ? recorder.nowMs + TROUBLE_MS
      : Math.min(deliveries.troubledMs, recorder.nowMs);
    this.#hasCoordinated ||= reason === undefined;
  }

  /**
   * Records this node's recovery. Every new store begins out of sync, so it counts as a recovery only if there is
   * something to copy or wait for.
   */
  #observeRecovery(): void {
    const { peers, recorder, recovery, deliveries } = this.#parts;
    const { merkleRecords } = deliveries;
    if (!recovery.isInSync && peers.view.standing === 'member')
      this.#recovery ??= { elapsedMs: recorder.stopwatch(), merkleRecords };
    if (this.#recovery === undefined) return;
    const seen = {
      kind: 'recovery',
      node: peers.self,
      startMs: recorder.nowMs - this.#recovery.elapsedMs(),
    } as const;
    this.#recovery.isIncident ||=
      merkleRecords > this.#recovery.merkleRecords ||
      (recorder.nowMs - seen.startMs > FOUNDING_MS && (recovery.status()?.partitions ?? 0) > 0);
    recorder.state(this.#recovery.isIncident, seen);
    if (!recovery.isInSync) return;
    recorder.state(false, seen);
    this.#recovery = undefined;
  }

  #observeCorruption(): void {
    const { peers, recorder, disk, losses } = this.#parts;
    const { indexRepairs } = disk;
    if (indexRepairs > this.#indexRepairs)
      recorder.event({ kind: 'corruption-repaired', node: peers.self, reason: 'index' });
    this.#indexRepairs = indexRepairs;
    const counts = Array.from(rangesOfBlocks(losses.damaged()).values(), ({ partitionId, records }) => ({
      partitionId,
      records,
      bytes: 0,
    }));
    const isLost = counts.length > 0 && losses.open().some(({ cause }) => cause === 'corrupt records');
    recorder.state(counts.length > 0, {
      kind: 'corruption-found',
      node: peers.self,
      counts,
      reason: isLost ? 'lost' : undefined,
    });
  }
}
