/** Coordinates writes and key reads. Core makes the decisions; this class adds promises and metrics. */

import type { PackedGroup } from '@mendlog/core';
import {
  Coordinator,
  type KeyOutcome,
  type KeyQuery,
  type KeyReadRequest,
  type Level,
  type WriteLevel,
  type WriteOptions,
  type WriteOutcome,
} from '@mendlog/core/quorum';
import type { ReplicationMetrics } from '../ports/metrics.ts';
import { LOCAL_CALLER, type RequestCaller } from '../protocol/request-caller.ts';
import type { RequestSettings } from '../settings/node-settings.ts';
import { countReads, countWrites } from './count-outcomes.ts';
import { type KeyReadAdapterOptions, keyReadPorts } from './key-read-adapter.ts';
import { TracedWork } from './traced-work.ts';
import { type WriteAdapterOptions, writePorts } from './write-adapter.ts';

export interface NodeCoordinatorOptions
  extends Pick<RequestSettings, 'readRepair' | 'readRepairChance'>,
    Omit<WriteAdapterOptions, 'traced'>,
    Omit<KeyReadAdapterOptions, 'traced'> {
  readonly placement: WriteAdapterOptions['placement'] & KeyReadAdapterOptions['placement'];
  readonly recovery: WriteAdapterOptions['recovery'] & KeyReadAdapterOptions['recovery'];
  readonly metrics: Pick<ReplicationMetrics, 'wrote' | 'read' | 'readRepair'>;
  readonly levelOf: <Requested extends WriteLevel>(
    partition: string,
    level: Requested | undefined,
  ) => Requested | Level;
}

export class NodeCoordinator {
  /** The state of the write coordinator, which answers the counter rounds and fast-path writes of peers. */
  readonly writes: Pick<Coordinator['writes'], 'accepts' | 'reportHeads' | 'queuedBytes'>;
  /** The key read coordinator, which range reads also use. */
  readonly keyReads: Coordinator['reads'];
  readonly #options: NodeCoordinatorOptions;
  readonly #core: Coordinator;
  readonly #traced: TracedWork;
  #idle: (() => void) | undefined;

  constructor(options: NodeCoordinatorOptions) {
    this.#options = options;
    this.#traced = new TracedWork(options.runtime);
    const adapted = { ...options, traced: this.#traced };
    this.#core = new Coordinator({
      writes: writePorts(
        adapted,
        () => this.#core.writes,
        () => this.#checkIdle(),
      ),
      reads: keyReadPorts(adapted, () => this.keyReads),
    });
    this.writes = this.#core.writes;
    this.keyReads = this.#core.reads;
  }

  get isIdle(): boolean {
    return this.#core.writes.isIdle;
  }

  /** Requests arrive faster than they complete, so background work should wait. */
  get isBusy(): boolean {
    return this.#core.writes.isOverloaded || this.keyReads.isOverloaded;
  }

  /** A peer's store was replaced, so responses from the old store no longer count. */
  storeReplaced(nodeId: string): void {
    this.#core.writes.onStoreReplaced(nodeId);
    this.keyReads.onStoreReplaced(nodeId);
    this.#checkIdle();
  }

  /** Restarts the requests in flight on the replicas of the new membership epoch. */
  epochChanged(): void {
    this.#core.writes.onEpochChanged();
    this.keyReads.onEpochChanged();
    this.#checkIdle();
  }

  /** The partition's replica set has changed: ends the writes in flight to the old replicas. */
  moved(partition: string): void {
    this.#core.writes.onMoved(partition);
    this.#checkIdle();
  }

  /** Writes groups of drafts. Returns one outcome per group, in order. Never rejects: errors are outcomes. */
  write(
    groups: readonly PackedGroup[],
    { level, order, byToken, areErasers, areDecided, isAdmitted, settles }: WriteOptions,
    caller: RequestCaller = LOCAL_CALLER,
  ): Promise<WriteOutcome[]> {
    const { metrics, levelOf } = this.#options;
    const startedMs = this.#options.runtime.now();
    this.#traced.note(
      groups.map(({ bytes }) => bytes.buffer),
      caller.traceparent,
    );
    return new Promise((resolve) => {
      const request = {
        groups,
        order,
        byToken,
        areErasers,
        areDecided,
        isAdmitted,
        settles,
        caller,
        levelOf: (partition: string) => levelOf(partition, level),
      };
      this.#core.write(request, (outcomes) => {
        if (!settles)
          metrics.wrote(
            countWrites(groups, outcomes, request.levelOf),
            (this.#options.runtime.now() - startedMs) / 1000,
          );
        resolve(outcomes);
      });
    });
  }

  /**
   * Reads keys from a quorum. Returns one outcome per key, in order; TOO_LARGE for keys beyond `bytesMax`. Never
   * rejects.
   */
  readKeys(
    questions: readonly KeyQuery[],
    level: Level | undefined,
    {
      caller,
      bytesMax,
      isAdmitted,
      repair = this.#options.readRepair,
    }: Partial<Pick<KeyReadRequest, 'bytesMax' | 'repair' | 'isAdmitted'>> & {
      readonly caller?: RequestCaller | undefined;
    } = {},
  ): Promise<KeyOutcome[]> {
    const { metrics, levelOf: levelAt, readRepairChance } = this.#options;
    const levelOf = (partition: string) => levelAt(partition, level);
    const startedMs = this.#options.runtime.now();
    this.#traced.note(questions, caller?.traceparent);
    if (this.#options.runtime.random() < readRepairChance && !this.isBusy) this.#repairAll(questions);
    return new Promise((resolve) => {
      this.keyReads.submit({ questions, levelOf, repair, caller, bytesMax, isAdmitted }, (outcomes) => {
        metrics.read(
          countReads(questions, outcomes, levelOf),
          (this.#options.runtime.now() - startedMs) / 1000,
        );
        resolve(outcomes);
      });
    });
  }

  /** Rejects queued and new writes. Resolves when writes in flight have ended and their hints are stored. */
  async close(): Promise<void> {
    this.#core.writes.close();
    await new Promise<void>((resolve) => {
      this.#idle = resolve;
      this.#checkIdle();
    });
  }

  #checkIdle(): void {
    if (this.#core.writes.isIdle) this.#idle?.();
  }

  /** Compares all live replicas in the background, and repairs any differences. */
  #repairAll(questions: readonly KeyQuery[]): void {
    const { placement, peers } = this.#options;
    const levelOf = (partition: string): Level => {
      const alive = placement.replicaSet(partition).filter((node) => peers.isAlive(node)).length;
      return { r: Math.max(1, alive), w: 1 };
    };
    // Failures here are left to anti-entropy.
    this.keyReads.submit({ questions, levelOf, repair: 'blocking' }, () => {});
  }
}
