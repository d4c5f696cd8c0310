/**
 * Has core decide whether this node's store votes, and does what that takes: keeps the note, compares partitions with
 * peers, queues the sessions that are needed, and says what it waits for.
 */

import {
  COMPARED_PAGE_MAX,
  type ComparedPage,
  type CompareWork,
  type Greeting,
  MendlogError,
  type NoteOccasion,
  type Store,
  StoreVotes,
  sideSummary,
  sidesAreEqual,
  toMendlogError,
  type VoteNote,
  type Welcome,
} from '@mendlog/core';
import { timers } from '@mendlog/transport/timers';
import type { JobOptions } from '../anti-entropy/job-options.js';
import type { SessionReport } from '../anti-entropy/run-session.js';
import type { Log } from '../log.js';
import type { ClusterGuard } from '../membership/cluster-guard.js';
import type { WithoutVote } from '../membership/node-totals.js';
import type { Peers } from '../membership/peers.js';
import type { Placement } from '../membership/placement.js';

export interface VoteKeeperOptions {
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
  /** Queues a job here that compares a partition with these peers. */
  readonly queueSession: (partition: string, options: JobOptions) => Promise<string>;
}

const BEAT_MS = 250;
/** Sessions that are asked for at a time. */
const SESSIONS_MAX = 2048;
const NAMES_SHOWN_MAX = 10;

export class VoteKeeper {
  readonly #options: VoteKeeperOptions;
  #votes: StoreVotes;
  readonly #timer: NodeJS.Timeout;
  readonly #listeners = new Set<() => void>();
  readonly #onStoreReplaced: ((nodeId: string) => void)[] = [];
  readonly #underWay = new Set<Promise<void>>();
  #restartedMs = 0;
  #isQueueing = false;
  #isClosed = false;
  /** What was last said, so that it is said once. */
  #lastSaid = '';

  constructor(options: VoteKeeperOptions) {
    this.#options = options;
    this.#votes = this.#newVotes();
    options.peers.onHeartbeat((nodeId, welcome, askedMs) => {
      // An earlier heartbeat announced the previous store id.
      if (askedMs >= this.#restartedMs) this.#votes.welcomed(nodeId, welcome);
      this.#tell();
    });
    this.#timer = timers.setInterval(() => this.#beat(), BEAT_MS);
    this.#votes.beat();
  }

  /** The store has taken a new id, and recovers from the beginning. Work in flight still reports to the old state. */
  restart(): void {
    this.#restartedMs = timers.now();
    const { peers } = this.#options;
    this.#votes = this.#newVotes();
    for (const listener of this.#onStoreReplaced) listener(peers.self);
    timers.queueMicrotask(() => peers.beatAll());
  }

  #newVotes(): StoreVotes {
    const { store, peers, placement, cluster, log } = this.#options;
    const votes: StoreVotes = new StoreVotes(
      {
        self: peers.self,
        storeId: store.storeId,
        others: peers.nodeIds.filter((nodeId) => nodeId !== peers.self),
        // A note of any store says that there was a cluster, which may have records that are not here.
        wasEmpty:
          store.voteNote() === undefined &&
          cluster?.hasJoined !== true &&
          store.partitions().every(({ records }) => records === 0),
        primaries: (partition) => placement.primaries(partition),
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

  /** Calls back when a peer has another store than before. */
  onStoreReplaced(listener: (nodeId: string) => void): void {
    this.#onStoreReplaced.push(listener);
  }

  /** What this node tells its peers. */
  get greeting(): Greeting {
    return { storeId: this.#options.store.storeId, votes: this.#votes.hasVote };
  }

  greeted(nodeId: string, greeting: Greeting): Welcome {
    const welcome = this.#votes.greeted(nodeId, greeting);
    this.#tell();
    return welcome;
  }

  /** `replicas`: how many another node that asks counts on. */
  votesHere(partition: string, replicas?: number): boolean {
    return this.#votes.votes(partition) && this.#options.isPlacedHere(partition, replicas);
  }

  /** Exact of this node. Of a peer: whether it has said that it votes on all partitions. */
  votes(partition: string, nodeId: string): boolean {
    return nodeId === this.#options.peers.self ? this.votesHere(partition) : this.#votes.isVoter(nodeId);
  }

  /** Whether this node is about to bring here what another one holds of the partition. */
  brings(partition: string, nodeId: string): boolean {
    return this.#votes.brings(partition, nodeId);
  }

  /** Throws NO_VOTE where this node has none on the partition, or not for who counts on another number of replicas. */
  expectVote(partition: string, replicas?: number): void {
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
  withoutVote(): WithoutVote | undefined {
    if (this.#votes.hasVote) return undefined;
    const { store, placement, peers } = this.#options;
    const known = new Set(store.partitions().map(({ partition }) => partition));
    for (const partition of this.#votes.open) known.add(partition);
    const names = [...known]
      .filter((partition) => placement.primaries(partition).includes(peers.self))
      .filter((partition) => !this.#votes.votes(partition))
      .sort();
    return {
      partitions: names.length,
      first: names.slice(0, NAMES_SHOWN_MAX),
      waitsFor: [...this.#votes.missing],
    };
  }

  /** What is to be called with the end of a session that begins now. */
  sessionBegins(): (partition: string, nodeId: string, report: Pick<SessionReport, 'isWhole'>) => void {
    const votes = this.#votes;
    const { tick } = votes;
    return (partition, nodeId, { isWhole }) => {
      if (!isWhole) return;
      votes.brought(partition, nodeId, tick);
      this.#tell();
    };
  }

  /** Resolves when so many nodes vote, this one included; at once where not so many are alive, or when time is up. */
  async untilVoting(count: number, timeoutMs: number): Promise<void> {
    const { peers } = this.#options;
    const isEnough = () =>
      this.#votes.hasVote && peers.nodeIds.filter((nodeId) => this.#votes.isVoter(nodeId)).length >= count;
    const alive = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length;
    if (alive < count || isEnough()) return;
    await new Promise<void>((resolve) => {
      const end = () => {
        timers.clearTimeout(timer);
        this.#listeners.delete(check);
        resolve();
      };
      const check = () => {
        if (isEnough()) end();
      };
      const timer = timers.setTimeout(end, timeoutMs);
      this.#listeners.add(check);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    timers.clearInterval(this.#timer);
    await Promise.all(this.#underWay);
  }

  #beat(): void {
    this.#votes.beat();
    this.#say();
    if (this.#votes.hasVote || this.#isQueueing) return;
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
        .map(({ partition, nodes }) =>
          this.#options.queueSession(partition, { nodes: [...nodes] }).catch(this.#notDone),
        ),
    );
  }

  async #keep(votes: StoreVotes, note: VoteNote, occasion: NoteOccasion): Promise<void> {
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
    const isNews = !votes.hasVote;
    votes.kept(note);
    if (isNews) peers.beatAll();
    this.#say();
    this.#tell();
  }

  async #learn(votes: StoreVotes, nodeId: string): Promise<void> {
    try {
      await this.#options.fetchCatalog(nodeId);
      votes.learned(nodeId);
    } catch (thrown) {
      votes.notLearned(nodeId);
      throw thrown;
    }
  }

  async #compare(votes: StoreVotes, nodeId: string, { tick, after }: CompareWork): Promise<void> {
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
        const primaries = placement.primaries(partition);
        return primaries.includes(nodeId) && primaries.includes(peers.self);
      })
      .filter((there) => !sidesAreEqual(sideSummary(store, there.partition), there));
    return { differing: differing.map(({ partition }) => partition), last, isLast };
  }

  #track(work: Promise<void>): void {
    const tracked = work.catch(this.#notDone).finally(() => this.#underWay.delete(tracked));
    this.#underWay.add(tracked);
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
    const said = this.#votes.hasVote ? 'votes' : `waits for ${missing.join(', ')}`;
    if (said === this.#lastSaid) return;
    // That it votes is worth a word where it has not, for a while.
    const isUsual = this.#lastSaid === '' && this.#votes.hasVote;
    this.#lastSaid = said;
    if (isUsual) return;
    const { log } = this.#options;
    if (this.#votes.hasVote) log.info('this store votes on all partitions');
    else
      log.info('this store is new: it votes on a partition when it has caught up', {
        waitsFor: [...missing],
      });
  }
}
