/**
 * Drives core's recovery state machine, which decides whether this store is in sync. Persists the recovery
 * marker, compares partitions with peers, queues the needed sessions, and logs which nodes it is waiting for.
 */

import { type Lineage, MendlogError, toMendlogError } from '@mendlog/core';
import {
  COMPARED_PAGE_MAX,
  type ComparedPage,
  type CompareWork,
  type HandshakeRequest,
  type HandshakeResponse,
  type MarkerReason,
  RecoveryState,
  replicaSummary,
  type SessionOutcome,
  summariesAreEqual,
  type VoteNote,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { Waiters } from '@mendlog/transport/timed-waits';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { RecoveryStatus } from '../../protocol/node-status.ts';
import type { ClusterGuard } from './cluster-guard.ts';

export interface ReplicaRecoveryOptions
  extends CommonParts<'runtime' | 'log' | 'store' | 'peers' | 'view' | 'placement'> {
  readonly lineage: Pick<Lineage, 'backupMs'>;
  readonly isOnNetwork: boolean;
  /** Fetches a peer's catalog, which determines placement. */
  readonly fetchCatalog: (nodeId: string) => Promise<void>;
  /** Copies a peer's promises and accepted entries. */
  readonly inheritCatalog: (nodeId: string) => Promise<void>;
  /** Stores a peer's tokens and revocations. */
  readonly inheritTokens: (nodeId: string) => Promise<void>;
  readonly cluster: Pick<ClusterGuard, 'hasJoined' | 'inSync'>;
  /** Whether the partition is placed here, and its replica count matches the one that a caller assumes. */
  readonly isPlacedHere: (partition: string, counted?: number) => boolean;
}

/** Queues a job on this node that compares a partition with these peers. */
type QueueSession = (partition: string, nodes: string[]) => Promise<unknown>;

type PendingPartitions = Pick<RecoveryStatus, 'partitions' | 'first'>;

const BEAT_MS = 250;
/** The maximum number of sessions queued at a time. */
const SESSIONS_MAX = 2048;
const REPEAT_MS = 5000;
const NAMES_SHOWN_MAX = 10;
const KEPT_MS_PER_THOUSAND = 200;

const FOUNDING_ADVICE = 'start all its peers, or remove from peers any that is gone for good';

export class ReplicaRecovery {
  readonly #runtime: Runtime;
  readonly #options: ReplicaRecoveryOptions;
  #state: RecoveryState;
  readonly #beats: Task;
  #marker: VoteNote | undefined;
  readonly #waiters = new Waiters();
  readonly #onStoreReplaced: ((nodeId: string) => void)[] = [];
  readonly #inFlight = new Set<Promise<void>>();
  readonly #counting = new Set<{ nodeId: string; storeId: string; ended: Promise<void> }>();
  #queueSession: QueueSession | undefined;
  #restartedMs = 0;
  #isQueueing = false;
  #requested = { sessions: [] as ReturnType<RecoveryState['nextSessions']>, atMs: 0 };
  #isClosed = false;
  #hasFounded = false;
  #pending: { readonly counted: PendingPartitions; readonly untilMs: number } | undefined;
  /** The last state that was logged, to avoid repeating it. */
  #lastLogged = '';

  constructor(options: ReplicaRecoveryOptions) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#marker = options.store.voteNote();
    this.#state = this.#newState();
    options.peers.onHeartbeat((nodeId, response, sentMs) => {
      // Ignore responses to heartbeats sent before recovery restarted: they may have announced the previous store ID.
      if (sentMs >= this.#restartedMs) this.#state.onHandshakeResponse(nodeId, response);
      this.#waiters.check();
    });
    this.#beats = tasksOf(this.#runtime)
      .every('recovery', BEAT_MS, () => this.#beat())
      .withoutBackoff();
    options.view.onChange(() => {
      // The replica sets have changed, so a recovery starts over.
      this.#restartedMs = this.#runtime.now();
      this.#state = this.#newState();
      this.#join();
    });
    this.#state.onHeartbeat();
    this.#join();
  }

  /** Marks the store as in sync if the current membership change has added it, since it has nothing to recover. */
  #join(): void {
    const { view, store } = this.#options;
    if (view.standing === 'member' && view.current.move?.stores.includes(store.storeId))
      this.#state.onJoined();
  }

  /** Restarts recovery after the store took a new ID. Work in flight still reports to the old state. */
  restart(): void {
    this.#restartedMs = this.#runtime.now();
    const { peers } = this.#options;
    this.#state = this.#newState();
    for (const listener of this.#onStoreReplaced) listener(peers.self);
    this.#runtime.queueMicrotask(() => peers.beatAll());
  }

  /**
   * The peers that recovery waits for. Joining nodes are left out until the joint phase of a membership change, because
   * they are in no quorum before it. Waiting for one that has failed would keep the change from being aborted.
   */
  get #others(): string[] {
    const { peers, view } = this.#options;
    return (view.isJoint ? peers.nodeIds : peers.voters).filter((nodeId) => nodeId !== peers.self);
  }

  /**
   * Reads the recovery marker from the store. If the store fails, returns the last known marker, because a membership
   * change cannot wait for it.
   */
  #storedMarker(): VoteNote | undefined {
    try {
      this.#marker = this.#options.store.voteNote();
    } catch (thrown) {
      tasksOf(this.#runtime).report('recovery', thrown);
    }
    return this.#marker;
  }

  #newState(): RecoveryState {
    const { store, peers, view, placement, cluster, log, lineage, isOnNetwork } = this.#options;
    const stored = this.#storedMarker();
    // @mutation joiners-found-a-cluster
    const state: RecoveryState = new RecoveryState(
      {
        self: peers.self,
        storeId: store.storeId,
        others: this.#others,
        isWaiting: view.standing !== 'member',
        mayHaveCallers: view.epoch === 0 && (lineage.backupMs !== undefined || isOnNetwork),
        // Any recovery marker means that a cluster existed, which may have records that are not here.
        wasEmpty:
          view.epoch === 0 && stored === undefined && !cluster.hasJoined && store.totals().records === 0,
        replicaSet: (partition) => placement.replicaSet(partition),
        isAlive: (nodeId) => peers.isAlive(nodeId),
        saveMarker: (marker, occasion) => this.#track(this.#persistMarker(state, marker, occasion)),
        fetchCatalog: (nodeId) => this.#track(this.#fetchCatalog(state, nodeId)),
        compare: (nodeId, work) => this.#track(this.#compare(state, nodeId, work)),
        storeReplaced: (nodeId) => {
          log.warn(
            'a peer now runs on another store; the new store counts towards quorums once it has caught up',
            { peer: nodeId },
          );
          for (const listener of this.#onStoreReplaced) listener(nodeId);
        },
      },
      stored,
    );
    return state;
  }

  /**
   * Sets the function that queues repair jobs. It is set late, because anti-entropy needs recovery and starts after it.
   */
  repairWith(queueSession: QueueSession): void {
    this.#queueSession = queueSession;
  }

  onStoreReplaced(listener: (nodeId: string) => void): void {
    this.#onStoreReplaced.push(listener);
  }

  /**
   * Begins a write that counts on what a peer's store holds. Returns the function that ends it, or undefined if that is
   * not the peer's store.
   */
  countOn(nodeId: string, storeId: string): (() => void) | undefined {
    if (this.#state.storeOf(nodeId) !== storeId) return undefined;
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const write = { nodeId, storeId, ended };
    this.#counting.add(write);
    return () => resolve(void this.#counting.delete(write));
  }

  /** The writes that count on an earlier store of a peer. Its handshake waits for them, so that it fetches them. */
  countingOnLostStore(nodeId: string): Promise<void>[] {
    const current = this.#state.storeOf(nodeId);
    return [...this.#counting].flatMap((one) =>
      one.nodeId === nodeId && one.storeId !== current ? one.ended : [],
    );
  }

  /** Whether this node is in sync on all partitions. */
  get isInSync(): boolean {
    return this.#state.isInSync;
  }

  /** Whether this process has taken part in founding its cluster. */
  get hasFounded(): boolean {
    return this.#hasFounded;
  }

  /** The peers that are down, and without which this empty node does not found a cluster. */
  get absentFounders(): string[] {
    return this.#state.awaitedFounders.filter((nodeId) => !this.#options.peers.isAlive(nodeId));
  }

  /**
   * Throws UNAVAILABLE while there are `absentFounders`. They may hold a whole cluster, whose records and trims would
   * hide what is written here at any level.
   */
  expectFounded(): void {
    const { absentFounders } = this;
    if (absentFounders.length > 0)
      throw new MendlogError(
        'UNAVAILABLE',
        `${this.#options.peers.self} is empty, and waits to found a cluster with ${absentFounders.join(', ')}: ${FOUNDING_ADVICE}`,
      );
  }

  /** This node's handshake request. `votes` means that it is in sync on all partitions. */
  get handshake(): HandshakeRequest {
    return { storeId: this.#options.store.storeId, votes: this.#state.isInSync };
  }

  onHandshakeRequest(nodeId: string, request: HandshakeRequest): HandshakeResponse {
    const response = this.#state.onHandshakeRequest(nodeId, request);
    this.#waiters.check();
    return response;
  }

  /**
   * Whether this node is a replica of the partition and is in sync on it. `replicas` is the replica count that a remote
   * caller assumes, which must match too.
   */
  isInSyncHere(partition: string, replicas?: number): boolean {
    // @mutation read-while-undecided
    return this.#state.isInSyncOn(partition) && this.#options.isPlacedHere(partition, replicas);
  }

  /**
   * Whether a node is in sync on a partition. This is exact for this node. For a peer, it is true only if the peer has
   * reported being in sync on all partitions.
   */
  isInSyncOn(partition: string, nodeId: string): boolean {
    return nodeId === this.#options.peers.self
      ? this.isInSyncHere(partition)
      : this.#state.isNodeInSync(nodeId);
  }

  /** Whether this node is about to fetch the partition from that node. */
  willFetch(partition: string, nodeId: string): boolean {
    return this.#state.willFetch(partition, nodeId);
  }

  /** Throws NO_VOTE if this node is not in sync on the partition, or the caller's replica count differs. */
  expectInSync(partition: string, replicas?: number): void {
    const { peers, isPlacedHere } = this.#options;
    // @mutation read-by-former-replicas
    if (!isPlacedHere(partition, replicas)) {
      const why = `${partition} is not placed on ${peers.self}, or its placement is still being decided`;
      throw new MendlogError('NO_VOTE', why);
    }
    const missing = this.#state.waitsFor(partition);
    if (missing.length === 0) return;
    throw new MendlogError(
      'NO_VOTE',
      `${peers.self} is recovering ${partition} and is waiting for ${missing.join(', ')}`,
      { details: { missing } },
    );
  }

  /** The progress of recovery; undefined if this node is in sync on all partitions. */
  status(): RecoveryStatus | undefined {
    if (this.#state.isInSync) return undefined;
    const { peers } = this.#options;
    const { missing } = this.#state;
    return {
      ...this.#pendingPartitions(),
      // A store that has caught up still needs every peer's catalog ballots and access tokens.
      waitsFor: missing.length > 0 ? [...missing] : this.#others.filter((nodeId) => !peers.canStore(nodeId)),
      ...(this.absentFounders.length > 0 && { isFounding: true }),
    };
  }

  /** The partitions that are not in sync. A count of thousands is kept for a while, because many callers poll it. */
  #pendingPartitions(): PendingPartitions {
    const { store, placement, peers } = this.#options;
    const nowMs = this.#runtime.now();
    if (this.#pending !== undefined && nowMs < this.#pending.untilMs) return this.#pending.counted;
    const { open, comparedTo: after } = this.#state;
    const known = new Set(open);
    if (after !== undefined) for (const { partition } of store.summaries({ after })) known.add(partition);
    const names = [...known]
      .filter((partition) => placement.replicaSet(partition).includes(peers.self))
      .filter((partition) => !this.#state.isInSyncOn(partition))
      .sort();
    const counted = { partitions: names.length, first: names.slice(0, NAMES_SHOWN_MAX) };
    this.#pending = { counted, untilMs: nowMs + Math.floor(known.size / 1000) * KEPT_MS_PER_THOUSAND };
    return counted;
  }

  /**
   * Call when a session begins, and call the returned function when it ends. The session counts towards recovery only
   * if its outcome has `isCaughtUp`, meaning that this node now has everything that the peer held.
   */
  sessionBegins(): (partition: string, nodeId: string, report: Pick<SessionOutcome, 'isCaughtUp'>) => void {
    const state = this.#state;
    const { tick } = state;
    return (partition, nodeId, { isCaughtUp }) => {
      if (!isCaughtUp) return;
      state.onFetched(partition, nodeId, tick);
      this.#waiters.check();
    };
  }

  /** Waits until `count` nodes, including this one, are in sync. Returns on timeout, or if too few are up. */
  async untilInSync(count: number, timeoutMs: number): Promise<void> {
    const { peers } = this.#options;
    const isEnough = () =>
      this.#state.isInSync &&
      peers.voters.filter((nodeId) => this.#state.isNodeInSync(nodeId)).length >= count;
    const alive = peers.voters.filter((nodeId) => peers.isAlive(nodeId)).length;
    if (alive < count || this.absentFounders.length > 0) return;
    await this.#waiters.until(this.#runtime, timeoutMs, isEnough);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#beats.stop();
    await Promise.all(this.#inFlight);
  }

  #beat(): void {
    if (this.#options.view.standing !== 'member') return;
    this.#join();
    this.#state.onHeartbeat();
    this.#logState();
    if (this.#state.isInSync || this.#isQueueing) return;
    this.#isQueueing = true;
    this.#track(
      this.#queueOpen().finally(() => {
        this.#isQueueing = false;
      }),
    );
  }

  async #queueOpen(): Promise<void> {
    const [state, nowMs] = [this.#state, this.#runtime.now()];
    // Requests are repeated until they are met, but not with every beat while the queue has plenty to do.
    const unmet = this.#requested.sessions.filter(({ partition, nodes }) =>
      nodes.some((nodeId) => state.willFetch(partition, nodeId)),
    );
    if (this.#isClosed || (unmet.length > SESSIONS_MAX / 2 && nowMs < this.#requested.atMs + REPEAT_MS))
      return;
    const sessions = state.nextSessions(SESSIONS_MAX);
    this.#requested = { sessions, atMs: nowMs };
    // Concurrently, so one flush persists many jobs, and a rejected one (a dropped partition) blocks none.
    await Promise.all(
      sessions.map(({ partition, nodes }) =>
        this.#queueSession?.(partition, [...nodes]).catch(this.#logFailure),
      ),
    );
  }

  async #persistMarker(state: RecoveryState, marker: VoteNote, occasion: MarkerReason): Promise<void> {
    const { store, peers, view, cluster, inheritCatalog, inheritTokens } = this.#options;
    try {
      if (view.cannotRejoin) view.expectMember();
      const others = this.#others;
      if (occasion === 'recovered')
        await Promise.all([...others.map(inheritCatalog), ...others.map(inheritTokens)]);
      // A state of an earlier epoch has not caught up with the current replicas.
      if (marker.storeId !== store.storeId || state !== this.#state) return;
      if (occasion !== 'peer changed') cluster.inSync(marker);
      await store.putVoteNote(marker);
      this.#marker = marker;
    } catch (thrown) {
      state.onMarkerSaveFailed();
      throw thrown;
    }
    const becomesInSync = !state.isInSync;
    state.onMarkerSaved(marker);
    this.#hasFounded ||= occasion === 'founded';
    if (becomesInSync) peers.beatAll();
    this.#logState();
    this.#waiters.check();
  }

  async #fetchCatalog(state: RecoveryState, nodeId: string): Promise<void> {
    try {
      await this.#options.fetchCatalog(nodeId);
      state.onCatalogFetched(nodeId);
    } catch (thrown) {
      state.onCatalogFetchFailed(nodeId);
      throw thrown;
    }
  }

  async #compare(state: RecoveryState, nodeId: string, { tick, after }: CompareWork): Promise<void> {
    try {
      state.onCompared(nodeId, tick, await this.#pageOf(nodeId, after));
      this.#waiters.check();
    } catch (thrown) {
      state.onCompareFailed(nodeId, tick);
      throw thrown;
    }
    if (!this.#isClosed) this.#beat();
  }

  async #pageOf(nodeId: string, after: string): Promise<ComparedPage> {
    const { store, peers, placement } = this.#options;
    const query = { after, limit: COMPARED_PAGE_MAX };
    const { roots } = await peers.connectionTo(nodeId).call.peer.roots.query(query);
    const last = roots.at(-1)?.partition ?? after;
    const isLast = roots.length < COMPARED_PAGE_MAX;
    if (!isLast && last <= after) throw new MendlogError('MALFORMED', `${nodeId} repeats its partitions`);
    const differing = roots
      .filter(({ partition }) => {
        const replicas = placement.replicaSet(partition);
        return replicas.includes(nodeId) && replicas.includes(peers.self);
      })
      .filter((there) => !summariesAreEqual(replicaSummary(store, there.partition), there));
    return { differing: differing.map(({ partition }) => partition), last, isLast };
  }

  #track(work: Promise<void>): void {
    const tracked = work.catch(this.#logFailure).finally(() => this.#inFlight.delete(tracked));
    this.#inFlight.add(tracked);
  }

  readonly #logFailure = (thrown: unknown): void => {
    const { code, message } = toMendlogError(thrown);
    this.#options.log.debug('a recovery step was not done and will be retried', { code, message });
  };

  #logState(): void {
    const { missing } = this.#state;
    const { absentFounders } = this;
    const summary = this.#state.isInSync
      ? 'in sync'
      : `waits for ${missing.join(', ')}; ${absentFounders.join()}`;
    if (summary === this.#lastLogged) return;
    // Being in sync is only logged after a recovery.
    const isUsual = this.#lastLogged === '' && this.#state.isInSync;
    this.#lastLogged = summary;
    if (isUsual) return;
    const { log } = this.#options;
    if (this.#state.isInSync) log.info('recovery finished: the new store is in sync on all partitions');
    else if (absentFounders.length > 0)
      log.info(`this node is empty, and waits to found a cluster: ${FOUNDING_ADVICE}`, {
        waitsFor: absentFounders,
      });
    else
      log.info('recovering a new store; it counts towards the quorums of a partition once it has caught up', {
        waitsFor: [...missing],
      });
  }
}
