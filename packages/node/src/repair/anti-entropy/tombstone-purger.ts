/**
 * Purges tombstones in the background. Periodically runs one round of core's purge state machine, with all
 * replicas, for each partition that this node leads. It looks only at those that have changed since they last had
 * nothing to purge. See docs/consistency.md for what is purged when.
 */

import { type DigestKernel, MendlogError, prefixDigest, type Store, toMendlogError } from '@mendlog/core';
import { lastTombstone } from '@mendlog/core/extensions';
import {
  type PurgeDigest,
  type PurgeOutcome,
  type PurgeStep,
  SettledHeads,
  TombstonePurge,
} from '@mendlog/core/repair';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import type { Backlog, ChangedPartitions } from './changed-partitions.ts';
import type { PurgeAdoption } from './purge-adoption.ts';

export interface TombstonePurgerOptions
  extends CommonParts<'runtime' | 'log' | 'kernel' | 'store' | 'peers' | 'writeTimeoutMs'> {
  readonly catalog: { readonly writes: Pick<Store, 'fence'> };
  readonly purges: Pick<PurgeAdoption, 'raise'>;
  readonly changedPartitions: ChangedPartitions;
  readonly placement: Pick<Placement, 'replicaSet'>;
  /** The interval between passes; 0 disables purging. */
  readonly intervalMs: number;
  /** Runs an anti-entropy session immediately. */
  readonly compare: (partition: string, nodeId: string) => Promise<void>;
  /** Called with the outcome of each round. */
  readonly ended: (outcome: PurgeOutcome | 'failed') => void;
}

/**
 * Resolves to the highest counter in the range up to which tombstones may be removed, as consumers may still need them.
 */
export type PurgeLimit = (partition: string, counters: { from: number; to: number }) => Promise<number>;

/** Lowers a counter to one up to which the partition may be fenced. */
type FenceLimit = (partition: string, counter: number) => Promise<number>;

const PARTITIONS_PER_YIELD = 256;

export class TombstonePurger {
  readonly #options: TombstonePurgerOptions;
  readonly #task: Task;
  readonly #heads: SettledHeads;
  readonly #changes: Backlog | undefined;
  /** The partitions that may have tombstones, or an unfinished purge. */
  readonly #open = new Set<string>();
  #limit: PurgeLimit = async (_, { to }) => to;
  #fenceLimit: FenceLimit = async (_, counter) => counter;

  constructor(options: TombstonePurgerOptions) {
    this.#options = options;
    this.#changes = options.intervalMs > 0 ? options.changedPartitions.follow() : undefined;
    this.#heads = new SettledHeads(2 * options.writeTimeoutMs);
    this.#task = tasksOf(options.runtime).every('tombstone-purge', options.intervalMs, () => this.#runPass());
  }

  async close(): Promise<void> {
    await this.#task.close();
  }

  limitWith(limit: PurgeLimit): void {
    this.#limit = limit;
  }

  fenceWithin(limit: FenceLimit): void {
    this.#fenceLimit = limit;
  }

  /** Fences all replicas at the counter, and resolves to whether they are identical up to it. Purges nothing new. */
  async prove(partition: string, counter: number): Promise<boolean> {
    const { peers, placement } = this.#options;
    const areAllUp = placement.replicaSet(partition).every((nodeId) => peers.isAlive(nodeId));
    if (!areAllUp || peers.view.current.move !== undefined) return false;
    if ((await this.#fenceLimit(partition, counter)) < counter) return false;
    return (await this.#run(partition, counter, async () => 0)) !== 'unproven';
  }

  async #runPass(): Promise<void> {
    const { runtime, peers } = this.#options;
    const { epoch, move } = peers.view.current;
    // Purge nothing during a membership change, because a new replica would take no part in the proof.
    if (move !== undefined) return;
    for (const partition of this.#changes?.takeAll() ?? []) this.#open.add(partition);
    let visited = 0;
    for (const partition of this.#open) {
      if (this.#task.isClosed || peers.view.epoch !== epoch) return;
      if (await this.#visit(partition)) this.#open.delete(partition);
      if (++visited % PARTITIONS_PER_YIELD === 0) await runtime.nextIteration();
    }
    this.#heads.keep(this.#open);
  }

  /** Runs a round if one is due. Resolves to whether nothing is left to do until the partition changes. */
  async #visit(partition: string): Promise<boolean> {
    const { runtime, store, peers, placement, log, ended } = this.#options;
    const { head = 0, records = 0, fencedTo = 0 } = store.summary(partition) ?? {};
    const replicas = placement.replicaSet(partition);
    if (records + fencedTo === 0 || !replicas.includes(peers.self)) return true;
    const settledHead = this.#heads.settled(partition, head, runtime.now());
    if (settledHead === undefined) return false;
    try {
      if (peers.fitness.coordinatorAmong(replicas) === peers.self) {
        // A purge needs every replica: nothing is purged while one is down.
        if (!replicas.every((nodeId) => peers.isAlive(nodeId))) return false;
        const last = await this.#lastTombstone(partition, settledHead);
        // With a fence, another replica may have missed the end of a purge.
        if (last + fencedTo > 0 && (await this.#round(partition, last)) === 'unproven') return false;
      }
      // A follower keeps a partition with tombstones too, because it may come to lead it.
      return settledHead === head && (await this.#lastTombstone(partition, head)) === 0;
    } catch (thrown) {
      ended('failed');
      const { code, message } = toMendlogError(thrown);
      log.warn('tombstones could not be purged', { partition, code, error: message });
      return false;
    }
  }

  #lastTombstone(partition: string, upTo: number): Promise<number> {
    const { runtime, store } = this.#options;
    return runCooperatively(runtime, lastTombstone(store, partition, upTo));
  }

  /**
   * Goes no further than the last tombstone. A higher fence would needlessly reject imports of old records, and a higher
   * purge watermark would make readers report gaps where nothing was removed.
   */
  async #round(partition: string, last: number): Promise<PurgeOutcome> {
    const { store, log, ended } = this.#options;
    const limit = (to: number) => {
      const from = Math.max(store.purgedTo(partition), store.trimmedTo(partition)) + 1;
      // @mutation purge-ignores-consumer
      return this.#limit(partition, { from, to });
    };
    const outcome = await this.#run(partition, await this.#fenceLimit(partition, last), async (to) =>
      this.#lastTombstone(partition, await limit(to)),
    );
    ended(outcome);
    if (outcome === 'unproven')
      log.info('tombstone purge postponed: the replicas still differ', { partition });
    return outcome;
  }

  /**
   * Drives core's purge state machine to its end. Once the replicas are proven identical up to a counter, `limit`
   * returns the counter up to which to purge.
   */
  async #run(
    partition: string,
    settledHead: number,
    limit: (counter: number) => Promise<number>,
  ): Promise<PurgeOutcome> {
    const { store, peers, placement } = this.#options;
    const replicas = placement.replicaSet(partition);
    const purge = new TombstonePurge({ self: peers.self, primaries: replicas, settledHead });
    const { epoch } = peers.view;
    let step = purge.start();
    while (step.need !== 'nothing') {
      if (step.need === 'purge' && purge.isProven) {
        const counter: number = Math.min(step.counter, await limit(step.counter));
        if (counter < step.counter && counter <= store.purgedTo(partition)) return 'idle';
        step = { ...step, counter };
      }
      const next = step;
      step = await peers.view.within(epoch, () => this.#perform(partition, purge, next));
    }
    return step.outcome;
  }

  async #perform(
    partition: string,
    purge: TombstonePurge,
    step: Exclude<PurgeStep, { need: 'nothing' }>,
  ): Promise<PurgeStep> {
    const { compare, placement } = this.#options;
    const replicas = placement.replicaSet(partition);
    switch (step.need) {
      case 'states':
        return purge.states(await this.#digests(partition, undefined));
      case 'fence': {
        const { counter, purgedTo } = step;
        const raised = await this.#callAll(replicas, (nodeId) =>
          this.#fence(nodeId, { partition, counter, purgedTo }),
        );
        return purge.fenced(raised);
      }
      case 'digests':
        return purge.digests(await this.#digests(partition, step.upTo));
      case 'sessions':
        for (const nodeId of step.nodes) await compare(partition, nodeId);
        return purge.compared();
      case 'purge':
        await this.#callAll(step.nodes, (nodeId) =>
          this.#purge(nodeId, { partition, counter: step.counter }),
        );
        return purge.purged();
    }
  }

  #digests(partition: string, upTo: number | undefined): Promise<Map<string, PurgeDigest>> {
    const { store, kernel, peers, placement } = this.#options;
    return this.#callAll(placement.replicaSet(partition), async (nodeId) => {
      if (nodeId === peers.self) return purgeDigest(store, kernel, { partition, upTo });
      return await peers.connectionTo(nodeId).call.peer.purgeDigest.query({ partition, upTo });
    });
  }

  async #fence(
    nodeId: string,
    fence: { partition: string; counter: number; purgedTo: number },
  ): Promise<boolean> {
    const { catalog, peers } = this.#options;
    if (nodeId === peers.self)
      return await catalog.writes.fence(fence.partition, fence.counter, fence.purgedTo);
    return (await peers.connectionTo(nodeId).call.peer.fence.mutate(fence)).raised;
  }

  async #purge(nodeId: string, to: { partition: string; counter: number }): Promise<void> {
    const { purges, peers } = this.#options;
    if (nodeId === peers.self) await purges.raise(to.partition, to.counter);
    else await peers.connectionTo(nodeId).call.peer.purge.mutate(to);
  }

  /** Calls all nodes and waits for all of them. Rejects if any call failed. */
  async #callAll<Result>(
    nodeIds: readonly string[],
    call: (nodeId: string) => Promise<Result>,
  ): Promise<Map<string, Result>> {
    const results = await Promise.allSettled(nodeIds.map(call));
    return new Map(
      nodeIds.map((nodeId, i): [string, Result] => {
        const result = results[i];
        if (result?.status === 'fulfilled') return [nodeId, result.value];
        const { code, message, details } = toMendlogError(result?.reason);
        throw new MendlogError(code, `${nodeId}: ${message}`, { details, cause: result?.reason });
      }),
    );
  }
}

/** Returns a partition's watermarks and, with `upTo`, its digest up to that counter. */
export function purgeDigest(
  store: Store,
  kernel: DigestKernel,
  { partition, upTo }: { readonly partition: string; readonly upTo?: number | undefined },
): PurgeDigest {
  const { fencedTo = 0, purgedTo = 0 } = store.summary(partition) ?? {};
  const digest = upTo === undefined ? undefined : prefixDigest(store, kernel, { partition, upTo });
  return { fencedTo, purgedTo, digest };
}
