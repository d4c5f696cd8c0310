/** Records the states of this node by looking at its parts, which therefore need not know about the history. */
import type { StoreIntegrity } from '@mendlog/core';
import type { DeliveryCounter } from './delivery-counter.js';
import { type OutageParts, OutageWatcher } from './outage-watcher.js';

/** Trouble is taken to last until the next look, which comes sooner than this. */
const TROUBLE_MS = 500;
/** A node that is still connecting to its peers steps aside without any fault. */
const CONNECTING_MS = 10_000;

interface StateParts extends OutageParts {
  readonly deliveries: DeliveryCounter;
  readonly integrity: StoreIntegrity;
  readonly antiEntropy: { readonly isPaused: boolean };
  readonly corruptRecords: { readonly lost: object | undefined };
}

export class StateWatcher {
  readonly #parts: StateParts;
  readonly #outages: OutageWatcher;
  readonly #startMs: number;
  #recovery: { readonly startMs: number; readonly merkleRecords: number } | undefined;
  #hasCoordinated = false;

  constructor(parts: StateParts) {
    this.#parts = parts;
    this.#startMs = parts.recorder.nowMs;
    this.#outages = new OutageWatcher(parts);
  }

  observe(): void {
    const { peers, recorder, antiEntropy } = this.#parts;
    this.#outages.observe();
    this.#observeCondition();
    this.#observeRecovery();
    this.#observeCorruption();
    recorder.state(antiEntropy.isPaused, { kind: 'repair-paused', node: peers.self });
  }

  #observeCondition(): void {
    const { peers, recorder, recovery, deliveries } = this.#parts;
    const { self, conditions } = peers;
    const { aside } = conditions;
    // Distance is no fault, and catching up is part of an outage.
    const reason = aside === 'distance' || aside === 'catching up' ? undefined : aside;
    const isConnecting = reason !== 'disk' && Math.abs(recorder.nowMs - this.#startMs) < CONNECTING_MS;
    recorder.state(this.#hasCoordinated && !isConnecting && reason !== undefined, {
      kind: 'stepped-aside',
      node: self,
      reason,
    });
    const isTroubled =
      !this.#hasCoordinated || reason !== undefined || !recovery.isInSync || conditions.isBehind(self);
    deliveries.troubledMs = isTroubled
      ? recorder.nowMs + TROUBLE_MS
      : Math.min(deliveries.troubledMs, recorder.nowMs);
    this.#hasCoordinated ||= reason === undefined;
  }

  /** Every new store begins out of sync. That is a recovery only if there is something to copy. */
  #observeRecovery(): void {
    const { peers, recorder, recovery, deliveries } = this.#parts;
    const { merkleRecords } = deliveries;
    if (!recovery.isInSync && peers.view.standing === 'member')
      this.#recovery ??= { startMs: recorder.nowMs, merkleRecords };
    if (this.#recovery === undefined) return;
    const seen = { kind: 'recovery', node: peers.self, startMs: this.#recovery.startMs } as const;
    recorder.state(merkleRecords > this.#recovery.merkleRecords, seen);
    if (!recovery.isInSync) return;
    recorder.state(false, seen);
    this.#recovery = undefined;
  }

  #observeCorruption(): void {
    const { peers, recorder, integrity, corruptRecords } = this.#parts;
    const counts = integrity
      .damaged()
      .map(({ partition, versions }) => ({ partitionId: partition, records: versions.length, bytes: 0 }));
    recorder.state(counts.length > 0, {
      kind: 'corruption-found',
      node: peers.self,
      counts,
      reason: corruptRecords.lost && 'lost',
    });
  }
}
