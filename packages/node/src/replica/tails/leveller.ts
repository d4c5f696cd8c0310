/**
 * Keeps this replica level with a majority in the partitions that it serves to readers (watch.ts), and wakes those
 * readers. Nothing is sent for a partition that does not change: the peers report the writes that this replica misses.
 */
import { drainingError, isSerialPartition, MendlogError, toMendlogError } from '@mendlog/core';
import type { Change } from '@mendlog/transport/tail';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import { HandoffLag, type HandoffLagOptions } from '../../repair/hints/handoff-lag.ts';
import type { ReplicaRecovery } from '../../repair/recovery/replica-recovery.ts';
import { CatchUp, type CatchUpParts } from './catch-up.ts';
import { type ChangeFeed, stateOf, stateText } from './change-feed.ts';
import { WatchedPartition } from './watched-partition.ts';
import { WitnessCalls } from './witness-calls.ts';

export interface LevellerParts
  extends CatchUpParts,
    CommonParts<'writeTimeoutMs'>,
    Pick<HandoffLagOptions, 'hints'> {
  readonly clocks: { stampMs(): number };
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncHere' | 'expectInSync' | 'isInSync'>;
  readonly serial: () => { head(partition: string): Promise<number> };
  readonly feed: ChangeFeed;
}

const TICK_MS = 500;
/** The readers that are woken in one iteration of the event loop. */
const WAKES_MAX = 256;
const CLOSED = new MendlogError('CLOSED', 'the partition has no readers');

export class Leveller {
  readonly #parts: LevellerParts;
  readonly #handoff: HandoffLag;
  readonly #calls: WitnessCalls;
  readonly #catchUp: CatchUp;
  readonly #watches = new Map<string, WatchedPartition>();
  /** The partitions whose cursors may have new places, and those whose time has not passed their last change. */
  readonly #progressed = new Set<WatchedPartition>();
  readonly #unsettled = new Set<WatchedPartition>();
  readonly #wakes: (() => void)[] = [];
  #running:
    | { readonly task: Task; readonly listening: Disposable; readonly stop: AbortController }
    | undefined;
  #isClosed = false;
  /** The store and the epoch, in which the watches are valid, and then also the live peers. */
  #base = '';
  #surroundings = '';

  constructor(parts: LevellerParts) {
    this.#parts = parts;
    this.#handoff = new HandoffLag(parts);
    this.#calls = new WitnessCalls({
      ...parts,
      questionFor: (watch, node) => watch.question(node, this.#settledMs()),
      onAnswer: (watch, ...answer) => this.#update(watch, () => watch.answered(...answer)),
      onChanges: (node, changes) => this.#heard(node, changes),
    });
    this.#catchUp = new CatchUp(parts, {
      change: (watch, apply) => {
        this.#update(watch, apply);
        this.#wake(watch);
      },
      // The owner of a serial partition is asked once in each round.
      askAgain: (watch) =>
        watch.published && watch.levelRound >= watch.round ? this.#refresh(watch) : this.#ask(watch),
    });
  }

  /** Adds a reader, and begins a round. Call `leave` afterwards. Throws NOT_REPLICA or NO_VOTE. */
  join(partition: string): WatchedPartition {
    const { store, peers, placement, recovery, clocks } = this.#parts;
    const replicas = placement.oldReplicas(partition);
    if (this.#isClosed) throw drainingError();
    if (!replicas.includes(peers.self))
      throw new MendlogError('NOT_REPLICA', `node ${peers.self} holds no replica of ${partition}`);
    recovery.expectInSync(partition);
    this.#start();
    this.#review();
    const watch = this.#watches.getOrInsertComputed(partition, () => {
      const others = replicas.filter((node) => node !== peers.self);
      const added = new WatchedPartition(
        partition,
        others,
        stateOf(store, partition),
        isSerialPartition(partition),
      );
      this.#unsettled.add(added);
      return Object.assign(added, { end: store.arrivalEnd(), changedMs: clocks.stampMs() });
    });
    watch.readers++;
    this.#refresh(watch, true);
    return watch;
  }

  leave(watch: WatchedPartition): void {
    if (--watch.readers === 0) this.#fail(watch, CLOSED);
  }

  /** The time before which a majority holds every record of the partition, or 0. */
  settledMs(watch: WatchedPartition): number {
    return watch.others.length > 0
      ? watch.settledMs
      : Math.min(this.#settledMs() ?? 0, Math.ceil(watch.changedMs) + 1);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const watch of this.#watches.values()) this.#fail(watch, drainingError());
    this.#stop();
  }

  #start(): void {
    const { runtime, feed } = this.#parts;
    this.#running ??= {
      listening: feed.listen((partitions) => {
        for (const partition of partitions) this.#arrived(this.#watches.get(partition));
      }),
      task: tasksOf(runtime)
        .every('tail-levelling', TICK_MS, () => this.#tick())
        .withoutBackoff()
        .unref(),
      stop: new AbortController(),
    };
  }

  #stop(): void {
    this.#running?.task.stop();
    this.#running?.listening[Symbol.dispose]();
    this.#running?.stop.abort();
    this.#running = undefined;
  }

  #fail(watch: WatchedPartition, failure: MendlogError): void {
    if (watch.failure !== undefined) return;
    watch.failure = failure;
    this.#watches.delete(watch.partition);
    for (const set of [this.#progressed, this.#unsettled]) set.delete(watch);
    this.#catchUp.account(watch);
    this.#wake(watch);
  }

  #tick(): void {
    if (this.#watches.size === 0) this.#stop();
    if (this.#running === undefined) return;
    this.#review();
    this.#calls.followPeers(this.#running.stop.signal);
    for (const watch of this.#progressed) {
      const timeMs = Math.min(this.settledMs(watch), watch.changedMs + 1);
      const places = watch.placesAt(watch.bound).map(({ store, isBehind }) => `${store} ${isBehind}`);
      const progress = [watch.changedRound, timeMs, ...places].join();
      if (progress !== watch.progress) this.#wake(watch);
      watch.progress = progress;
    }
    this.#progressed.clear();
    // One more round moves the cursors' time past the last record.
    const settledMs = this.#settledMs() ?? 0;
    for (const watch of this.#unsettled) {
      if (settledMs <= watch.changedMs + 1) continue;
      this.#unsettled.delete(watch);
      this.#progressed.add(watch);
      this.#ask(watch);
    }
  }

  /** Looks at all partitions again, if a peer, this store or the membership has changed. */
  #review(): void {
    const { store, peers, recovery } = this.#parts;
    const base = `${store.storeId} ${peers.view.epoch}`;
    const surroundings = `${base} ${recovery.isInSync} ${peers.nodeIds.filter((node) => peers.isAlive(node))}`;
    if (surroundings === this.#surroundings) return;
    const failure = base === this.#base ? undefined : new MendlogError('FENCED', 'the replicas have changed');
    [this.#base, this.#surroundings] = [base, surroundings];
    for (const watch of this.#watches.values()) {
      this.#unsettled.add(watch);
      if (failure === undefined) this.#refresh(watch);
      else this.#fail(watch, failure);
      this.#wake(watch);
    }
  }

  #arrived(watch: WatchedPartition | undefined): void {
    const { store, clocks } = this.#parts;
    if (watch === undefined) return;
    [watch.end, watch.changedMs, watch.emptyTo] = [store.arrivalEnd(), clocks.stampMs(), 0];
    this.#unsettled.add(watch);
    this.#refresh(watch);
    if (watch.eagerReaders > 0) this.#wake(watch);
  }

  #heard(node: string, changes: readonly Change[] | undefined): void {
    if (changes === undefined) for (const watch of this.#watches.values()) this.#refresh(watch);
    for (const { partition, state } of changes ?? []) {
      const watch = this.#watches.get(partition);
      // @mutation missed-write-unnoticed
      if (watch !== undefined && state !== stateText(watch.own)) this.#refresh(watch);
      else if (watch?.others.includes(node) && !watch.isCurrent(node)) {
        this.#unsettled.add(watch);
        this.#calls.ask(watch, [node]);
      }
    }
  }

  /** Begins a round. */
  #refresh(watch: WatchedPartition, isForNewReader = false): void {
    const { placement, recovery } = this.#parts;
    const { partition, others } = watch;
    const replicas = placement.oldReplicas(partition);
    const isSame = replicas.length === others.length + 1 && others.every((node) => replicas.includes(node));
    if (!isSame || !recovery.isInSyncHere(partition)) {
      this.#fail(watch, new MendlogError('NO_VOTE', `the replicas of ${partition} have changed`));
      return;
    }
    watch.round++;
    if (!isForNewReader) watch.changedRound = watch.round;
    this.#update(watch);
    this.#ask(watch);
  }

  #ask(watch: WatchedPartition): void {
    const { published, own, round } = watch;
    if (published === undefined || published.round >= round) this.#calls.ask(watch);
    else if (own.head <= Math.max(published.head, own.trimmedTo))
      this.#publish(watch, { head: Math.max(published.head, own.head), round });
    else if (!watch.isBusy) tasksOf(this.#parts.runtime).watch('tail-levelling', this.#askOwner(watch));
  }

  /** In a serial partition, only the owner knows whether the last write is whole. */
  async #askOwner(watch: WatchedPartition): Promise<void> {
    const { partition, round } = watch;
    watch.isBusy = true;
    // @mutation batch-ends-at-arrival
    const head = await this.#parts.serial().head(partition).catch(toMendlogError);
    watch.isBusy = false;
    if (typeof head !== 'number') watch.error = head;
    else if (watch.failure === undefined && round > (watch.published?.round ?? 0)) {
      this.#publish(watch, { head, round });
      if (watch.round > round) this.#ask(watch);
    }
  }

  #publish(watch: WatchedPartition, published: NonNullable<WatchedPartition['published']>): void {
    watch.published = published;
    this.#update(watch);
    this.#calls.ask(watch);
  }

  /** Notes this replica's state, applies a change, and wakes the readers that can go on. */
  #update(watch: WatchedPartition, apply?: () => void): void {
    const { bound, levelRound, failure } = watch;
    if (failure !== undefined) return;
    watch.observe(stateOf(this.#parts.store, watch.partition));
    apply?.();
    this.#progressed.add(watch);
    this.#catchUp.account(watch);
    if (watch.bound > bound || Math.min(watch.levelRound, watch.changedRound) > levelRound) this.#wake(watch);
    else this.#wakeAll(watch.beginning);
  }

  /** A time before which every write has reached a replica or timed out, if one is known. */
  #settledMs(): number | undefined {
    const { clocks, writeTimeoutMs } = this.#parts;
    const lagMs = this.#handoff.currentMs();
    return lagMs === undefined
      ? undefined
      : Math.max(0, Math.floor(clocks.stampMs() - lagMs - writeTimeoutMs));
  }

  #wake(watch: WatchedPartition): void {
    this.#wakeAll(watch.beginning);
    this.#wakeAll(watch.waiting);
  }

  #wakeAll(readers: Set<() => void>): void {
    if (readers.size === 0) return;
    if (this.#wakes.length === 0) this.#parts.runtime.queueMicrotask(this.#wakeSome);
    for (const wake of readers) this.#wakes.push(wake);
    readers.clear();
  }

  readonly #wakeSome = (): void => {
    for (const wake of this.#wakes.splice(0, WAKES_MAX)) wake();
    if (this.#wakes.length > 0) this.#parts.runtime.setImmediate(this.#wakeSome);
  };
}
