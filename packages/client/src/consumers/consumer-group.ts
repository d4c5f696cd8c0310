/**
 * Runs a consumer over all partitions that match, a few at a time. No coordinator assigns partitions: each process
 * lists the partitions and their leases, and consumes those that lag and have no owner, each for a limited time (a
 * turn).
 *
 *   idle --lag or sweep--> waiting --free slot and lease--> running --others wait--> idle or waiting
 *
 * A turn holds the partition's lease like any single-partition consumer (consume.ts). So a mistake here can delay
 * records, but cannot skip one. The lag does not reveal a record that arrives late with a low counter, so a periodic
 * sweep gives idle partitions a turn too.
 */
import { LinkedAbort, untilAborted } from '@mendlog/transport/abort-signals';
import { PartitionAdmin } from '../admin/partition-admin.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { expectTransient } from './consumer-lease.ts';
import type { DeliveryParts } from './deliver-and-retry-batches.ts';
import { covers, type GroupSettings } from './group-options.ts';
import { awaitFirstRun, hasPosition, storePosition } from './group-position.ts';
import { leasePollsOf } from './lease-polls.ts';
import { PartitionTurns, type TurnHost } from './partition-turns.ts';

/** The mean interval of polls. It is jittered, or a process that polls just after another would find no work. */
const POLL_MS = 1000;
/** The interval between partition listings, per partition, so that long listings are repeated less often. */
const LISTING_MS_PER_PARTITION = 1.25;
/** Failures that are closer together than this are one outage. */
const OUTAGE_GAP_MS = 20_000;
const SWEEP_MS = 60_000;
const SWEEPS_PER_POLL_MAX = 2;

export class ConsumerGroup<Item extends { readonly version: string }> implements TurnHost {
  readonly settings: GroupSettings;
  readonly #pool: NodePool;
  readonly #partsOf: (partition: string) => DeliveryParts<Item>;
  readonly #ended: LinkedAbort;
  readonly #partitions = new Map<string, PartitionTurns<Item>>();
  /** The partitions that are waiting for a free slot, longest-waiting first. */
  readonly #waiting = new Set<PartitionTurns<Item>>();
  readonly #running = new Map<PartitionTurns<Item>, Promise<void>>();
  /** Each partition's highest counter at the first listing, kept until the consumer reaches it. Drives `onCaughtUp`. */
  #backlog: Map<PartitionTurns<Item>, number> | undefined;
  /**
   * Whether `onCaughtUp` waits for another listing. Until a consumer from the end has a position somewhere, another
   * process may find a partition that this one has not, and skip to its end at any later time.
   */
  #mustListAgain = false;
  #onCaughtUp: GroupSettings['onCaughtUp'];
  #failedMs = Number.NEGATIVE_INFINITY;
  #failure: { readonly thrown: unknown } | undefined;

  constructor(pool: NodePool, settings: GroupSettings, partsOf: (partition: string) => DeliveryParts<Item>) {
    this.settings = settings;
    this.#pool = pool;
    this.#partsOf = partsOf;
    this.#ended = new LinkedAbort(settings.signal);
    this.#onCaughtUp = settings.onCaughtUp;
  }

  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  async run(): Promise<void> {
    using _ended = this.#ended;
    // From the end, only the first listing tells where each partition begins.
    if (!this.settings.startsAtEnd) this.#follow(this.#named());
    // A slow listing must not interrupt the polls, or a dead owner's lease would never expire.
    await Promise.all([
      this.#repeat(
        () => this.#list(),
        () => Math.max(POLL_MS, LISTING_MS_PER_PARTITION * this.#partitions.size),
      ).catch(this.#end),
      this.#repeat(
        () => this.#pollLeases([...this.#partitions.values()]).then(() => this.#sweep()),
        () => POLL_MS,
      ).catch(this.#end),
    ]);
    await Promise.all(this.#running.values());
    if (this.#failure !== undefined) throw this.#failure.thrown;
  }

  failed(thrown: unknown): void {
    expectTransient(this.#pool, thrown);
    const nowMs = this.#pool.runtime.now();
    if (nowMs - this.#failedMs > OUTAGE_GAP_MS) this.settings.onError(thrown);
    this.#failedMs = nowMs;
  }

  /** Starts turns in the free slots, and ends one running turn, where possible, for each partition that still waits. */
  review(): void {
    if (this.signal.aborted) return;
    for (const partition of this.#waiting) {
      // @mutation concurrency-ignored
      if (this.#running.size >= this.settings.concurrency) break;
      this.#waiting.delete(partition);
      this.#running.set(partition, this.#runTurn(partition).catch(this.#end));
    }
    const nowMs = this.#pool.runtime.now();
    const running = [...this.#running.keys()].sort((a, b) => a.visitedMs - b.visitedMs);
    let needed = this.#waiting.size - running.filter(({ isEnding }) => isEnding).length;
    for (const partition of running)
      if (partition.canYield(nowMs) && (needed-- > 0 || partition.head === undefined)) partition.endTurn();
    this.#checkBacklog();
  }

  async #runTurn(partition: PartitionTurns<Item>): Promise<void> {
    await partition.takeTurn();
    this.#running.delete(partition);
    if (partition.isDue(this.#pool.runtime.now())) this.#waiting.add(partition);
    this.review();
  }

  async #repeat(poll: () => Promise<void>, meanMs: () => number): Promise<void> {
    const { runtime } = this.#pool;
    while (!this.signal.aborted) {
      this.#pool.expectOpen();
      await untilAborted(this.signal, poll).catch(
        (thrown: unknown) => this.signal.aborted || this.failed(thrown),
      );
      this.#enqueue();
      await runtime.pause(meanMs() * (0.5 + runtime.random()), this.signal);
    }
  }

  /** The partitions that are given by name. They are consumed even before they exist. */
  #named(): Map<string, number> {
    const names = this.settings.patterns.filter((one) => !one.endsWith('*') && covers(this.settings, one));
    return new Map(names.map((name) => [name, 0]));
  }

  async #list(): Promise<void> {
    const { patterns } = this.settings;
    const isFirst = this.#backlog === undefined;
    const isFirstRun =
      isFirst && this.settings.startsAtEnd && !(await hasPosition(this.#pool, this.settings, this.signal));
    const isAfterBacklog = this.#mustListAgain && this.#backlog?.size === 0;
    const heads = this.#named();
    for await (const { name, head } of new PartitionAdmin(this.#pool).list({
      prefix: commonPrefix(patterns),
    }))
      if (covers(this.settings, name)) heads.set(name, head);
    // Check again, because a partition that is newer than the consumer may have appeared during the listing.
    const skipsListed = isFirstRun && !(await hasPosition(this.#pool, this.settings, this.signal));
    const partitions = [...heads.keys()].filter((name) => heads.get(name));
    if (skipsListed && partitions.length === 0)
      await storePosition(this.#pool, this.settings, [...heads.keys()]);
    if (isFirst && this.settings.startsAtEnd && !skipsListed)
      await awaitFirstRun(this.#pool, this.settings, { partitions, signal: this.signal });
    const added = this.#follow(heads);
    for (const one of added) if (!skipsListed || !one.head) one.markNew();
    if (isFirstRun) this.#mustListAgain = true;
    if (isAfterBacklog) {
      this.#mustListAgain = false;
      // Any progress shows that the partition's position is stored.
      for (const one of this.#partitions.values()) if (one.head) this.#backlog?.set(one, 1);
    }
    this.#backlog ??= new Map([...this.#partitions.values()].map((one) => [one, one.head ?? 0]));
    await this.#pollLeases(added);
  }

  /** Updates the tracked partitions and their highest counters from a listing. Returns the partitions that are new. */
  #follow(heads: ReadonlyMap<string, number>): PartitionTurns<Item>[] {
    const added = [...heads.keys()]
      .filter((name) => !this.#partitions.has(name))
      .map((name) => new PartitionTurns(name, this, this.#partsOf(name)));
    for (const partition of added) this.#partitions.set(partition.name, partition);
    for (const [name, partition] of this.#partitions) {
      partition.head = heads.get(name);
      if (partition.head !== undefined || this.#running.has(partition)) continue;
      this.#partitions.delete(name);
      this.#waiting.delete(partition);
    }
    return added;
  }

  async #pollLeases(partitions: readonly PartitionTurns<Item>[]): Promise<void> {
    const { consumer, concurrency } = this.settings;
    const states = await leasePollsOf(this.#pool).wanted.ask(partitions.map(({ name }) => [name, consumer]));
    for (const [i, partition] of partitions.entries()) {
      [partition.isFree, partition.seenTo] = states[i] ?? [true, partition.seenTo];
      // With a slot for each partition, all keep a tail, and their records need not wait for a listing.
      if (partition.isFree && this.#partitions.size <= concurrency) partition.isForced = true;
    }
  }

  #sweep(): void {
    const nowMs = this.#pool.runtime.now();
    // @mutation no-sweep
    const due = [...this.#partitions.values()].filter(
      (one) => nowMs - one.visitedMs >= SWEEP_MS && one.isAvailable(nowMs),
    );
    for (const partition of this.#shuffled(due)
      .sort((a, b) => a.visitedMs - b.visitedMs)
      .slice(0, SWEEPS_PER_POLL_MAX))
      partition.isForced = true;
  }

  #enqueue(): void {
    const nowMs = this.#pool.runtime.now();
    for (const partition of this.#waiting) if (!partition.isDue(nowMs)) this.#waiting.delete(partition);
    for (const partition of this.#shuffled([...this.#partitions.values()].filter((one) => one.isDue(nowMs))))
      this.#waiting.add(partition);
    for (const partition of this.#running.keys()) partition.reportIfHung(nowMs);
    this.review();
  }

  /** Shuffles partitions to break ties, so that processes seldom choose the same one. */
  #shuffled(partitions: readonly PartitionTurns<Item>[]): PartitionTurns<Item>[] {
    return partitions
      .map((partition) => ({ partition, rank: this.#pool.runtime.random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ partition }) => partition);
  }

  #checkBacklog(): void {
    if (this.#backlog === undefined) return;
    for (const [partition, head] of this.#backlog) {
      const { refusal } = partition;
      if (partition.seenTo < head && partition.head !== undefined) {
        if (refusal === undefined) return;
        // As in a query, a pattern covers only the partitions that the token may read.
        if (this.#onCaughtUp && refusal.details.operation !== 'read')
          this.#onCaughtUp = () => this.#end(refusal);
      }
      // A partition that was dropped or refused has no position yet, and must not skip what is written from now on.
      if (partition.seenTo < head) partition.markNew();
      this.#backlog.delete(partition);
    }
    if (this.#mustListAgain) return;
    const onCaughtUp = this.#onCaughtUp;
    this.#onCaughtUp = undefined;
    onCaughtUp?.();
  }

  readonly #end = (thrown: unknown): void => {
    this.#failure ??= { thrown };
    this.#ended.abort();
  };
}

function commonPrefix(patterns: readonly string[]): string {
  let prefix = patterns[0]?.replace('*', '') ?? '';
  while (!patterns.every((pattern) => pattern.startsWith(prefix))) prefix = prefix.slice(0, -1);
  return prefix;
}
