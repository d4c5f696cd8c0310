/**
 * Counts the stored consumers, so that health and the metrics can warn of their limits. Every replica of the consumers'
 * partition counts by itself, so a warning survives a change of coordinator.
 */

import { LIMITS, toMendlogError } from '@mendlog/core';
import {
  CONSUMERS_PARTITION,
  LIMIT_WARNING_SHARE,
  type LimitUsage,
  limitWarnings,
} from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { RequestCaller } from '../../protocol/request-caller.ts';
import { partitionOf } from './consumer-store.ts';
import type { HeadSources } from './partition-heads.ts';
import { type ConsumerRegistry, RECLAIMED_MAX } from './serve-leases-and-commits.ts';

interface CensusParts extends HeadSources {
  readonly runtime: Runtime;
  readonly registry: ConsumerRegistry;
}

const TICK_MS = 1000;
/** After a count, the census rests this many times as long as the count took, up to REST_MS_MAX. */
const REST_FACTOR = 50;
const REST_MS_MAX = 30_000;
/** The rest ends early once the stored records have grown by this share of the cluster's limit. */
const GROWTH_SHARE = 0.1;
const SCRAPE_MS_MAX = 1000;
/** How many of the partitions with the most consumers are reported. */
const PARTITIONS_MAX = 10;

export class ConsumerCensus {
  readonly #parts: CensusParts;
  readonly #task: Task;
  #latest: readonly LimitUsage[] = [];
  #notBeforeMs = 0;
  #countedRecords = 0;
  #countedHead = -1;
  #scraping: Promise<readonly LimitUsage[]> | undefined;

  constructor(parts: CensusParts) {
    this.#parts = parts;
    this.#task = tasksOf(parts.runtime).every('consumer census', TICK_MS, () => this.#tick());
  }

  /** The last count. Empty if it failed, if no limit can be near, or if this node is not a replica. */
  get latest(): readonly LimitUsage[] {
    return this.#latest;
  }

  /** Like `latest`, but counts now if there are too few consumers for the periodic count. */
  async forScrape(): Promise<readonly LimitUsage[]> {
    if (this.#records() === 0 || this.#mayBeNear()) return this.#latest;
    const { runtime } = this.#parts;
    const caller = new RequestCaller(undefined, runtime.now() + SCRAPE_MS_MAX, { clock: runtime });
    this.#scraping ??= this.#count(caller)
      .catch(() => [])
      .finally(() => {
        this.#scraping = undefined;
      });
    return await this.#scraping;
  }

  close(): Promise<void> {
    return this.#task.close();
  }

  /** The records in this node's replica of the consumers' partition. Each consumer takes at least one. */
  #records(): number {
    const { store, peers, placement } = this.#parts;
    if (!placement.replicaSet(CONSUMERS_PARTITION).includes(peers.self)) return 0;
    return store.summary(CONSUMERS_PARTITION)?.records ?? 0;
  }

  #mayBeNear(): boolean {
    return (
      this.#records() >= LIMIT_WARNING_SHARE * Math.min(LIMITS.consumersMax, LIMITS.partitionConsumersMax)
    );
  }

  #tick(): Promise<void> | undefined {
    const hasGrown = this.#records() - this.#countedRecords >= GROWTH_SHARE * LIMITS.consumersMax;
    // A drop can end a warning without changing the stored consumers.
    const isUnchanged =
      this.#parts.store.head(CONSUMERS_PARTITION) === this.#countedHead && !limitWarnings(this.#latest);
    if (!this.#mayBeNear()) this.#latest = [];
    else if (hasGrown || this.#parts.runtime.now() >= this.#notBeforeMs + (isUnchanged ? REST_MS_MAX : 0))
      return this.#update();
    return undefined;
  }

  async #update(): Promise<void> {
    const { runtime } = this.#parts;
    const beganMs = runtime.now();
    this.#countedRecords = this.#records();
    try {
      const head = this.#parts.store.head(CONSUMERS_PARTITION);
      this.#latest = await this.#count();
      this.#countedHead = head;
      this.#notBeforeMs = runtime.now() + Math.min(REST_FACTOR * (runtime.now() - beganMs), REST_MS_MAX);
    } catch (thrown) {
      this.#latest = [];
      // Health reports a missing quorum by itself.
      if (toMendlogError(thrown).code === 'INTERNAL') throw thrown;
    }
  }

  async #count(caller?: RequestCaller): Promise<LimitUsage[]> {
    const { registry } = this.#parts;
    const { consumersMax, partitionConsumersMax } = LIMITS;
    let { ids, used } = await registry.stored.count(caller);
    // Consumers of dropped partitions are removed when their place is needed, so they must not cause a warning.
    if (used >= LIMIT_WARNING_SHARE * consumersMax)
      for (let at = 0; at < ids.length && !this.#task.isClosed; at += RECLAIMED_MAX)
        used -= await registry.countReclaimable(ids.slice(at, at + RECLAIMED_MAX));
    const fullest = [...Map.groupBy(ids, partitionOf)]
      .sort((a, b) => b[1].length - a[1].length)
      .slice(0, PARTITIONS_MAX);
    return [
      { limit: 'consumers', used, max: consumersMax },
      ...fullest.map(
        ([partitionId, consumers]): LimitUsage => ({
          limit: 'partitionConsumers',
          partitionId,
          used: consumers.length,
          max: partitionConsumersMax,
        }),
      ),
    ];
  }
}
