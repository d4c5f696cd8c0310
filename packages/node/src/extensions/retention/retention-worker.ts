/**
 * Enforces retention. Periodically, core's state machine examines the oldest records of each partition that
 * this node leads and that has limits, and the excess is trimmed page by page on all replicas. Then the
 * retention rules are applied to the other partitions.
 */

import { toMendlogError } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';
import {
  holdsUsedKeys,
  IDEMPOTENCY_PARTITION,
  type Retention,
  RetentionPass,
} from '@mendlog/core/extensions';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import type { HeldBack, HeldByKeys } from '../../protocol/node-status.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { TrimLimit } from '../consumers/hold-back-retention.ts';
import type { RuleEnforcer } from './rule-enforcer.ts';

export interface RetentionWorkerOptions
  extends Uses<'runtime' | 'log' | 'observer' | 'store' | 'recovery'>,
    Uses<'peers' | 'placement' | 'clocks' | 'catalog' | 'changes'> {
  /** Syncs a partition with a peer. Resolves to true if this node has all that the peer had at the start. */
  readonly compare: (partition: string, nodeId: string) => Promise<boolean>;
  /** Returns the function that limits one pass's trims to what the partition's `waitFor` consumer has handled. */
  readonly trimLimit: (partition: string) => TrimLimit;
  readonly enforcer: RuleEnforcer;
  readonly intervalMs: number;
  readonly idempotencyKeysMs: number;
}

/**
 * The most steps of removing trimmed records that a pass waits for. The rest continues in the background, and is
 * checked in the next pass.
 */
const TRIM_STEPS_MAX = 16;
const HELD_NAMED_MAX = 5;

export class RetentionWorker {
  readonly #options: RetentionWorkerOptions;
  readonly #task: Task;
  /** The partitions that kept expired records for their consumer in the last pass. */
  #held: HeldBack['first'] = [];
  #heldByKeys: string[] = [];
  /** The partitions in the catalog that have limits, and those whose entries have changed since the last pass. */
  readonly #limited: Set<string>;

  constructor(options: RetentionWorkerOptions) {
    this.#options = options;
    this.#limited = new Set(options.catalog.existing().map(({ partition }) => partition));
    options.catalog.onCommitted((partition) => this.#limited.add(partition));
    this.#task = tasksOf(options.runtime).every('retention', options.intervalMs, () => this.#trimAll());
  }

  async close(): Promise<void> {
    await this.#task.close();
  }

  get heldBack(): HeldBack | undefined {
    const held = this.#held;
    return held.length === 0 ? undefined : { count: held.length, first: held.slice(0, HELD_NAMED_MAX) };
  }

  get heldByKeys(): HeldByKeys | undefined {
    const held = this.#heldByKeys;
    return held.length === 0 ? undefined : { count: held.length, first: held.slice(0, HELD_NAMED_MAX) };
  }

  async #trimAll(): Promise<void> {
    const { catalog, log, peers, placement, store } = this.#options;
    const held: HeldBack['first'] = [];
    for (const name of this.#limited)
      if (!catalog.exists(name) || this.#retentionOf(name, catalog.optionsOf(name)) === undefined)
        this.#limited.delete(name);
    const partitions = [...this.#limited]
      .sort()
      .map((partition) => ({ partition, options: catalog.optionsOf(partition) }));
    for (const { partition } of store.summaries({ prefix: IDEMPOTENCY_PARTITION, hasRecords: true }))
      if (holdsUsedKeys(partition) && !catalog.exists(partition)) partitions.push({ partition, options: {} });
    for (const { partition, options } of partitions) {
      if (peers.fitness.coordinatorAmong(placement.oldReplicas(partition)) !== peers.self) continue;
      const isDone = await this.#trim(partition).catch((thrown: unknown) => {
        log.warn('retention could not trim', { partition, error: toMendlogError(thrown).message });
        return false;
      });
      if (!isDone && options.waitFor !== undefined)
        held.push({ partitionId: partition, consumer: options.waitFor });
    }
    const byRules =
      catalog.rules.length === 0
        ? []
        : [...(await this.#options.enforcer.runPass(() => this.#task.isClosed))];
    for (const [partitionId, reason] of byRules) {
      const { waitFor: consumer } = catalog.optionsOf(partitionId);
      if (reason === 'consumer' && consumer !== undefined) held.push({ partitionId, consumer });
    }
    this.#held = held;
    this.#heldByKeys = byRules.flatMap(([partition, reason]) => (reason === 'key' ? partition : [])).sort();
  }

  /**
   * Trims a partition to its own retention limits. Resolves to false if it has kept expired records for the partition's
   * consumer.
   */
  async #trim(partition: string): Promise<boolean> {
    const { runtime, store, catalog, clocks, peers, placement, recovery } = this.#options;
    const pass = new RetentionPass({
      self: peers.self,
      partition,
      get primaries() {
        return placement.oldReplicas(partition);
      },
      store,
      retention: () => this.#retentionOf(partition, catalog.optionsOf(partition)),
      isInSync: (nodeId) => peers.canStore(nodeId) && recovery.isInSyncOn(partition, nodeId),
      nowMs: () => clocks.trustedMs(),
    });
    const onTrim = this.#options.observer?.retentionPass(partition);
    const { changes, trimLimit } = this.#options;
    const { waitFor } = catalog.optionsOf(partition);
    const limit = waitFor === undefined ? undefined : trimLimit(partition);
    let step = pass.start();
    while (step.need !== 'nothing' && !this.#task.isClosed) {
      if (step.need === 'trim') {
        const counter = limit === undefined ? step.counter : await limit(step.counter);
        if (counter < step.counter && counter <= store.trimmedTo(partition)) return false;
        // @mutation former-limits-kept
        await changes.expectCurrentOptions(partition);
        if (catalog.optionsOf(partition).waitFor !== waitFor) break;
        onTrim?.(counter);
        await changes.trimReplicas(partition, counter);
        if (counter < step.counter) return false;
        step = pass.trimmed();
      } else if (step.need === 'level' && waitFor !== undefined) {
        // A trim that waits for a consumer needs every replica anyway. So sync with all of them, which lets the pass
        // count writes at consistency ONE too.
        const others = placement.oldReplicas(partition).filter((nodeId) => nodeId !== peers.self);
        const areAllUp = others.every((nodeId) => peers.canStore(nodeId));
        if (!areAllUp || !(await this.#syncWith(partition, others))) return false;
        step = pass.synced(true);
      } else if (step.need === 'level') step = pass.synced(await this.#syncWith(partition, step.nodes));
      else if (step.need === 'tombstones') step = await runCooperatively(runtime, pass.count());
      else {
        await this.#clean(partition);
        step = pass.cleaned();
      }
    }
    return true;
  }

  /**
   * Waits for trimmed records to be removed. When disk space is low, the removal takes many small steps, and each call
   * of `trim` waits for only one.
   */
  async #clean(partition: string): Promise<void> {
    for (let step = 0; step < TRIM_STEPS_MAX; step++) {
      const { trimmedTo = 0, cleanedTo = 0 } = this.#options.store.summary(partition) ?? {};
      if (cleanedTo >= trimmedTo) return;
      await this.#options.store.trim(partition, trimmedTo);
    }
  }

  async #syncWith(partition: string, nodeIds: readonly string[]): Promise<boolean> {
    for (const nodeId of nodeIds) if (!(await this.#options.compare(partition, nodeId))) return false;
    return true;
  }

  /** Returns a partition's retention limits. The internal partitions of idempotency keys have default ones. */
  #retentionOf(partition: string, { retention }: PartitionOptions): Retention | undefined {
    if (retention !== undefined || !holdsUsedKeys(partition)) return retention;
    const { catalog, idempotencyKeysMs } = this.#options;
    return catalog.optionsOf(IDEMPOTENCY_PARTITION).retention ?? { maxAgeMs: idempotencyKeysMs };
  }
}
