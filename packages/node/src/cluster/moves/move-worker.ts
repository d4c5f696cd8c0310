/**
 * Does this node's work for the current phase of a move (a membership change), and reports whether it is done.
 *
 *   pass the barrier --> discard what is not placed here --> copy, or hand over hints
 *
 * The barrier flushes the epoch and waits for the writes of earlier epochs. Partitions are discarded after a move, to
 * free their space, and also before one: otherwise a former replica's leftover records would be mistaken for a copy
 * that has taken part in every tombstone purge since.
 */

import { toMendlogError } from '@mendlog/core';
import { blockingPartition, idsOf, type Membership, requiredFor } from '@mendlog/core/cluster';
import type { MemberReport } from '../../protocol/membership-messages.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import type { AntiEntropy } from '../../repair/anti-entropy/anti-entropy.ts';
import type { ChangedPartitions } from '../../repair/anti-entropy/changed-partitions.ts';
import type { HintedHandoff } from '../../repair/hints/hinted-handoff.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { MoveCopier, type MoveCopierOptions } from './move-copier.ts';
import type { StoredMembership } from './stored-membership.ts';

export interface MoveWorkerOptions extends MoveCopierOptions {
  readonly storedMembership: StoredMembership;
  readonly catalog: Catalog;
  readonly changedPartitions: ChangedPartitions;
  readonly antiEntropy: Pick<AntiEntropy, 'jobs'>;
  readonly hints: Pick<HintedHandoff, 'counts'>;
  readonly isInSync: () => boolean;
}

const RETRY_MS = 500;

export class MoveWorker {
  readonly #options: MoveWorkerOptions;
  readonly #copier: MoveCopier;
  readonly #isClosed: () => boolean;
  /** The epoch and store for which the work is done. */
  #done = '';
  #blocking: { readonly state: string; readonly why: string | undefined } | undefined;
  /** The sizes of the partitions that this node gains in the current epoch, as of a revision of the changes. */
  #gained = { revision: 0, sizes: new Map<string, number>(), bytes: 0 };
  #failure: { readonly message: string; readonly count: number; readonly atMs: number } | undefined;

  constructor(options: MoveWorkerOptions, isClosed: () => boolean) {
    this.#options = options;
    this.#isClosed = isClosed;
    this.#copier = new MoveCopier(options, isClosed);
    options.view.onChange(() => {
      this.#failure = undefined;
      this.#gained = { revision: 0, sizes: new Map(), bytes: 0 };
    });
  }

  get state(): Pick<MemberReport, 'isReady' | 'error' | 'copiedBytes'> {
    const { view, peers, catalog } = this.#options;
    const { current } = view;
    const missing = requiredFor(current).filter((nodeId) => !peers.isAlive(nodeId));
    const error =
      current.move !== undefined && missing.length > 0
        ? `cannot reach ${missing.join(', ')}`
        : (this.#currentError ??
          catalog.blockedWithout(current.move?.gone ?? []) ??
          (current.move && this.#blockingPartition()));
    const isSettled =
      current.move?.phase !== 'settling' || (catalog.undecided.length === 0 && !this.#hasStrays);
    const isReady = this.#done === this.#task && isSettled && (error ?? this.#failure) === undefined;
    return { isReady, error, copiedBytes: current.move === undefined ? 0 : this.#copiedBytes() };
  }

  /** A partition change may have raced with the start of the move. */
  #blockingPartition(): string | undefined {
    const { view, catalog } = this.#options;
    const state = `${view.epoch} ${catalog.digest}`;
    if (this.#blocking?.state !== state)
      this.#blocking = { state, why: blockingPartition(catalog.existing(), view.current) };
    return this.#blocking.why;
  }

  /** Does any work that the current epoch still requires. Never rejects: a later call retries after a failure. */
  async step(): Promise<void> {
    const { runtime, view, storedMembership, log } = this.#options;
    const [task, { current }] = [this.#task, view];
    if (this.#failure !== undefined && runtime.now() < this.#failure.atMs + RETRY_MS) return;
    try {
      await storedMembership.flush();
      if (task === this.#done || current.epoch === 0 || view.standing !== 'member') return;
      if (await this.#work(current)) this.#done = task;
      this.#failure = undefined;
    } catch (thrown) {
      if (view.epoch !== current.epoch || this.#isClosed()) return;
      const { message } = toMendlogError(thrown);
      // A joining node's first attempt often precedes its connections.
      const count = message === this.#failure?.message ? this.#failure.count + 1 : 1;
      if (count === 2) log.warn('a membership change is held up', { error: thrown });
      this.#failure = { message, count, atMs: runtime.now() };
    }
  }

  /** The error to report in the move's status. A first failure is hidden during its retry, which may copy for hours. */
  get #currentError(): string | undefined {
    const { message, count, atMs = 0 } = this.#failure ?? {};
    return count === 1 && this.#options.runtime.now() >= atMs + RETRY_MS ? undefined : message;
  }

  get #task(): string {
    return `${this.#options.view.epoch} ${this.#options.store.storeId}`;
  }

  /** Does the epoch's work. Resolves to true when it is done, or to false if it has to wait and be called again. */
  async #work(current: Membership): Promise<boolean> {
    const { view, peers, storedMembership, hints, isInSync } = this.#options;
    const { epoch, base, move } = current;
    await storedMembership.barrier();
    const sweptTo = move === undefined ? base : base + 1;
    if (storedMembership.sweptTo < sweptTo) {
      if (this.#hasStrays) return false;
      await this.#sweep(epoch);
      await storedMembership.putSweptTo(sweptTo);
    }
    view.expect(epoch);
    if (move === undefined || move.phase === 'settling') return true;
    if (!isInSync()) return false;
    if (!idsOf(move.to).includes(peers.self)) return move.phase === 'learning' || !hints.counts.hasPayloads;
    await (move.phase === 'joint' ? this.#copier.complete(move) : this.#copier.learn(move));
    return true;
  }

  /**
   * Whether a repair job is still sending stray records to their replicas. These are records that were written here
   * before their partition was created with a replica set that excludes this node.
   */
  get #hasStrays(): boolean {
    const { antiEntropy, placement, peers } = this.#options;
    return antiEntropy.jobs
      .openPartitions()
      .some((partition) => !placement.replicaSet(partition).includes(peers.self));
  }

  async #sweep(epoch: number): Promise<void> {
    const { store, view, placement, peers, purges, log } = this.#options;
    await purges.settled();
    let discarded = 0;
    for (const { partition, records, fencedTo, trimmedTo } of store.summaries()) {
      view.expect(epoch);
      if (this.#isClosed()) throw new Error('the node is closing');
      if (records + fencedTo === 0 || placement.replicaSet(partition).includes(peers.self)) continue;
      // @mutation discard-by-trimming
      // @mutation leftovers-kept
      await store.handover.discard(partition);
      // Every node keeps the floor of a dropped partition.
      if (trimmedTo > 0) await adoptTrim(store, { partition, counter: trimmedTo });
      discarded++;
    }
    if (discarded > 0)
      log.info('discarded partitions that are placed on other nodes', { partitions: discarded });
  }

  #copiedBytes(): number {
    const { store, placement, peers, changedPartitions } = this.#options;
    const gained = this.#gained;
    const isGained = (partition: string): boolean =>
      placement.newReplicas(partition).includes(peers.self) &&
      !placement.oldReplicas(partition).includes(peers.self);
    const { revision, partitions } = changedPartitions.changedSince(gained.revision);
    for (const partition of partitions.filter(isGained)) {
      const bytes = store.summary(partition)?.bytes ?? 0;
      gained.bytes += bytes - (gained.sizes.get(partition) ?? 0);
      gained.sizes.set(partition, bytes);
    }
    gained.revision = revision;
    return gained.bytes;
  }
}
