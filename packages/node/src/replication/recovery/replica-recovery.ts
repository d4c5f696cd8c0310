/**
 * Has core decide whether this node's store votes, and does what that takes: keeps the note, compares partitions with
 * peers, queues the sessions that are needed, and says what it waits for.
 */

import {
  COMPARED_PAGE_MAX,
  type ComparedPage,
  type CompareWork,
  type HandshakeRequest,
  type HandshakeResponse,
  MendlogError,
  type NoteOccasion,
  RecoveryState,
  replicaSummary,
  type SessionOutcome,
  type Store,
  summariesAreEqual,
  toMendlogError,
  type VoteNote,
} from '@mendlog/core';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { Peers } from '../membership/peer-liveness.js';
import type { Placement } from '../membership/placement.js';
import type { RecoveryStatus } from '../protocol/node-status.js';
import type { ClusterGuard } from './cluster-guard.js';

export interface ReplicaRecoveryOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly peers: Peers;
  readonly placement: Placement;
  readonly log: Log;
  /** Brings here what a peer knows of who holds what. */
  readonly fetchCatalog: (nodeId: string) => Promise<void>;
  /** Copies a peer's promises and accepted entries. */
  readonly inheritCatalog: (nodeId: string) => Promise<void>;
  readonly cluster: Pick<ClusterGuard, 'hasJoined' | 'inSync'> | undefined;
  /** Whether this node holds the partition, also for who counts on so many replicas of it. */
  readonly isPlacedHere: (partition: string, counted?: number) => boolean;
}

/** Queues a job on this node that compares a partition with these peers. */
type QueueSession = (partition: string, nodes: string[]) => Promise<unknown>;

const BEAT_MS = 250;
/** Sessions that are asked for at a time. */
const SESSIONS_MAX = 2048;
const NAMES_SHOWN_MAX = 10;

export class ReplicaRecovery {
  readonly #runtime: Runtime;
  readonly #options: ReplicaRecoveryOptions;
  #votes: RecoveryState;
  readonly #timer: Timer;
  readonly #listeners = new Set<() => void>();
  readonly #onStoreReplaced: ((nodeId: string) => void)[] = [];
  readonly #inFlight = new Set<Promise<void>>();
  #queueSession: QueueSession | undefined;
  #restartedMs = 0;
  #isQueueing = false;
  #isClosed = false;
  /** What was last said, so that it is said once. */
  #lastSaid = '';

  constructor(options: ReplicaRecoveryOptions) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#votes = this.#newVotes();
    options.peers.onHeartbeat((nodeId, welcome, askedMs) => {
      // An earlier heartbeat announced the previous store id.
      if (askedMs >= this.#restartedMs) this.#votes.welcomed(nodeId, welcome);
      this.#tell();
    });
    this.#timer = this.#runtime.setInterval(() => this.#beat(), BEAT_MS);
    this.#votes.beat();
  }

  /** The store has taken a new id, and recovers from the beginning. Work in flight still reports to the old state. */
  restart(): void {
    this.#restartedMs = this.#runtime.now();
    const { peers } = this.#options;
    this.#votes = this.#newVotes();
    for (const listener of this.#onStoreReplaced) listener(peers.self);
    this.#runtime.queueMicrotask(() => peers.beatAll());
  }

  #newVotes(): RecoveryState {
    const { store, peers, placement, cluster, log } = this.#options;
    const votes: RecoveryState = new RecoveryState(
      {
        self: peers.self,
        storeId: store.storeId,
        others: peers.nodeIds.filter((nodeId) => nodeId !== peers.self),
        // A note of any store says that there was a cluster, which may have records that are not here.
        wasEmpty:
          store.voteNote() === undefined &&
          cluster?.hasJoined !== true &&
          store.partitions().every(({ records }) => records === 0),
        replicaSet: (partition) => placement.replicaSet(partition),
        isAlive: (nodeId) => peers.isAlive(nodeId),
        keep: (note, occasion) => this.#track(this.#keep(votes, note, occasion)),
        learn: (nodeId) => this.#track(this.#learn(votes, nodeId)),
        compare: (nodeId, work) => this.#track(this.#compare(votes, nodeId, work)),
        storeReplaced: (nodeId) => {
          log.warn('a peer has another store than before: it votes when it has caught up', { peer: nodeId });
          for (const listener of this.#onStoreReplaced) listener(nodeId);
        },
      },
      store.voteNote(),
    );
    return votes;
  }

  /** Anti-entropy registers here: it starts after recovery, whose state it needs. */
  repairWith(queueSession: QueueSession): void {
    this.#queueSession = queueSession;
  }

  /** Calls back when a peer has another store than before. */
  onStoreReplaced(listener: (nodeId: string) => void): void {
    this.#onStoreReplaced.push(listener);
  }

  /** What this node tells its peers. */
  get greeting(): HandshakeRequest {
    return { storeId: this.#options.store.storeId, votes: this.#votes.isInSync };
  }

  greeted(nodeId: string, greeting: HandshakeRequest): HandshakeResponse {
    const welcome = this.#votes.greeted(nodeId, greeting);
    this.#tell();
    return welcome;
  }

  /** `replicas`: how many another node that asks counts on. */
  isInSyncHere(partition: string, replicas?: number): boolean {
    return this.#votes.isInSyncOn(partition) && this.#options.isPlacedHere(partition, replicas);
  }

  /** Exact of this node. Of a peer: whether it has said that it votes on all partitions. */
  isInSyncOn(partition: string, nodeId: string): boolean {
    return nodeId === this.#options.peers.self
      ? this.isInSyncHere(partition)
      : this.#votes.isNodeInSync(nodeId);
  }

  /** Whether this node is about to bring here what another one holds of the partition. */
  brings(partition: string, nodeId: string): boolean {
    return this.#votes.brings(partition, nodeId);
  }

  /** Throws NO_VOTE where this node has none on the partition, or not for who counts on another number of replicas. */
  expectInSync(partition: string, replicas?: number): void {
    const { peers, isPlacedHere } = this.#options;
    if (!isPlacedHere(partition, replicas)) {
      const why = `${partition} is not placed on ${peers.self}, or it is being decided which nodes hold it`;
      throw new MendlogError('NO_VOTE', why);
    }
    const missing = this.#votes.waitsFor(partition);
    if (missing.length === 0) return;
    throw new MendlogError(
      'NO_VOTE',
      `the store of ${peers.self} is new and waits for ${missing.join(', ')} to vote on ${partition}`,
      { details: { missing } },
    );
  }

  /** Undefined where it votes on all partitions. */
  withoutVote(): RecoveryStatus | undefined {
    if (this.#votes.isInSync) return undefined;
    const { store, placement, peers } = this.#options;
    const known = new Set(store.partitions().map(({ partition }) => partition));
    for (const partition of this.#votes.open) known.add(partition);
    const names = [...known]
      .filter((partition) => placement.replicaSet(partition).includes(peers.self))
      .filter((partition) => !this.#votes.isInSyncOn(partition))
      .sort();
    return {
      partitions: names.length,
      first: names.slice(0, NAMES_SHOWN_MAX),
      waitsFor: [...this.#votes.missing],
    };
  }

  /** What is to be called with the end of a session that begins now. */
  sessionBegins(): (partition: string, nodeId: string, report: Pick<SessionOutcome, 'isWhole'>) => void {
    const votes = this.#votes;
    const { tick } = votes;
    return (partition, nodeId, { isWhole }) => {
      if (!isWhole) return;
      votes.brought(partition, nodeId, tick);
      this.#tell();
    };
  }

  /** Resolves when so many nodes vote, this one included; at once where not so many are alive, or when time is up. */
  async untilInSync(count: number, timeoutMs: number): Promise<void> {
    const { peers } = this.#options;
    const isEnough = () =>
      this.#votes.isInSync &&
      peers.nodeIds.filter((nodeId) => this.#votes.isNodeInSync(nodeId)).length >= count;
    const alive = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length;
    if (alive < count || isEnough()) return;
    await new Promise<void>((resolve) => {
      const end = () => {
        this.#runtime.clearTimeout(timer);
        this.#listeners.delete(check);
        resolve();
      };
      const check = () => {
        if (isEnough()) end();
      };
      const timer = this.#runtime.setTimeout(end, timeoutMs);
      this.#listeners.add(check);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#runtime.clearInterval(this.#timer);
    await Promise.all(this.#inFlight);
  }

  #beat(): void {
    this.#votes.beat();
    this.#say();
    if (this.#votes.isInSync || this.#isQueueing) return;
    this.#isQueueing = true;
    this.#track(
      this.#queueOpen().finally(() => {
        this.#isQueueing = false;
      }),
    );
  }

  async #queueOpen(): Promise<void> {
    if (this.#isClosed) return;
    // Together, so that one flush keeps many. One that is refused, since the partition has just been dropped, keeps no other
    // waiting.
    await Promise.all(
      this.#votes
        .nextSessions(SESSIONS_MAX)
        .map(({ partition, nodes }) => this.#queueSession?.(partition, [...nodes]).catch(this.#notDone)),
    );
  }

  async #keep(votes: RecoveryState, note: VoteNote, occasion: NoteOccasion): Promise<void> {
    const { store, peers, cluster, inheritCatalog } = this.#options;
    try {
      if (occasion === 'recovered')
        await Promise.all(peers.nodeIds.filter((nodeId) => nodeId !== peers.self).map(inheritCatalog));
      if (note.storeId !== store.storeId) return;
      if (occasion !== 'peer changed') cluster?.inSync(note);
      await store.putVoteNote(note);
    } catch (thrown) {
      votes.notKept();
      throw thrown;
    }
    const isNews = !votes.isInSync;
    votes.kept(note);
    if (isNews) peers.beatAll();
    this.#say();
    this.#tell();
  }

  async #learn(votes: RecoveryState, nodeId: string): Promise<void> {
    try {
      await this.#options.fetchCatalog(nodeId);
      votes.learned(nodeId);
    } catch (thrown) {
      votes.notLearned(nodeId);
      throw thrown;
    }
  }

  async #compare(votes: RecoveryState, nodeId: string, { tick, after }: CompareWork): Promise<void> {
    try {
      votes.compared(nodeId, tick, await this.#pageOf(nodeId, after));
      this.#tell();
    } catch (thrown) {
      votes.notCompared(nodeId, tick);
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
        const primaries = placement.replicaSet(partition);
        return primaries.includes(nodeId) && primaries.includes(peers.self);
      })
      .filter((there) => !summariesAreEqual(replicaSummary(store, there.partition), there));
    return { differing: differing.map(({ partition }) => partition), last, isLast };
  }

  #track(work: Promise<void>): void {
    const tracked = work.catch(this.#notDone).finally(() => this.#inFlight.delete(tracked));
    this.#inFlight.add(tracked);
  }

  readonly #notDone = (thrown: unknown): void => {
    const { code, message } = toMendlogError(thrown);
    this.#options.log.debug('what a new store needs was not done', { code, message });
  };

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }

  #say(): void {
    const { missing } = this.#votes;
    const said = this.#votes.isInSync ? 'votes' : `waits for ${missing.join(', ')}`;
    if (said === this.#lastSaid) return;
    // That it votes is worth a word where it has not, for a while.
    const isUsual = this.#lastSaid === '' && this.#votes.isInSync;
    this.#lastSaid = said;
    if (isUsual) return;
    const { log } = this.#options;
    if (this.#votes.isInSync) log.info('this store votes on all partitions');
    else
      log.info('this store is new: it votes on a partition when it has caught up', {
        waitsFor: [...missing],
      });
  }
}
