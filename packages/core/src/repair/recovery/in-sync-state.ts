/**
 * Tracks whether this node's store is in sync, and so counts toward reads and counter rounds. An in-sync
 * store holds everything it ever acknowledged; a wiped, partly lost, restored or replaced one may not.
 *
 * A store is either recovering or in sync. It is in sync from the start if it has its own recovery marker. It saves one
 * at once if it was added to a cluster while empty, or founds a new cluster: every listed node is up, all are
 * empty, and none remembers another store. Any other store recovers in these stages:
 *
 *   1. learn placement  fetch the catalog from enough nodes to know every committed replica set
 *   2. notify           tell the peers this store's ID, by heartbeat
 *   3. catch up         compare partitions with each peer, and fetch those that differ (catch-up.ts)
 *   4. save the marker  once all peers are notified and caught up with
 *
 * Invariant: a recovering store counts as in sync on a partition only when it has notified all other replicas of that
 * partition, and after that has caught up on it with each of them.
 *
 * An empty disk cannot know what it replaced, so a store is recovering until it has a marker. Once all replicas are
 * notified, no coordinator counts the old store's acknowledgements, so every write that it helped acknowledge is on the
 * others by then. A comparison from before that point could miss such a write. See docs/internals/replication.md.
 *
 * Example: of replicas A, B and C, only A and B stored a write, and then A's disk is replaced. A read from A and C
 * would miss the write, so A does not count until it has notified B and C and fetched the partition from both.
 *
 * A synchronous state machine. Its logical clock, the tick, counts the peers notified.
 */

import type { VoteNote } from '../../ports/stored/recovery.ts';
import { majorityOf } from '../../quorum/consistency-levels.ts';
import { CatchUp, type ComparedPage } from './catch-up.ts';
import type { HandshakeRequest, HandshakeResponse } from './recovery-marker.ts';

export interface RecoveryPorts {
  readonly self: string;
  readonly storeId: string;
  /** The other nodes of the cluster. */
  readonly others: readonly string[];
  /** The store held no record when this process opened it. */
  readonly wasEmpty: boolean;
  /** The node waits to be added to a cluster, so it must not found one. */
  readonly isWaiting?: boolean;
  /** The store may replace one that has gained peers which `others` lacks, as after a restore or a lost disk. */
  readonly mayHaveCallers?: boolean;
  replicaSet(partition: string): readonly string[];
  isAlive(node: string): boolean;
  /**
   * Saves the marker. Calls `onMarkerSaved` once it is flushed or `onMarkerSaveFailed` on failure, never synchronously.
   */
  saveMarker(note: VoteNote, occasion: MarkerReason): void;
  /** Fetches a peer's catalog. Calls `onCatalogFetched` or `onCatalogFetchFailed`. */
  fetchCatalog(node: string): void;
  /** Compares a peer's partitions after a name. Calls `onCompared` or `onCompareFailed` with the same tick. */
  compare(node: string, work: CompareWork): void;
  /** A node's store was replaced, so its acknowledgements are lost. Called before any response is sent. */
  storeReplaced(node: string): void;
}

/**
 * Why a recovery marker is saved. Before saving a `recovered` one, the node must copy the Paxos ballots of the catalog
 * from all its peers, because a new store has forgotten its own promises.
 */
export type MarkerReason = 'founded' | 'joined' | 'recovered' | 'peer changed';

export interface CompareWork {
  readonly tick: number;
  readonly after: string;
}

/** A partition that needs a session with each of these peers. */
interface OpenSession {
  readonly partition: string;
  readonly nodes: readonly string[];
}

/** Heartbeats for which a store that a founder has counted still waits to hear from all nodes itself. */
const BEATS_FOR_ALL = 4;
/**
 * The heartbeats for which a new store with no known peers waits, so that nodes which were added to its predecessor can
 * contact it. Peers try to reconnect at least every four heartbeats.
 */
const BEATS_FOR_CALLERS = 8;

export class RecoveryState {
  readonly #ports: RecoveryPorts;
  #marker: VoteNote | undefined;
  #isInSync: boolean;
  /** The store ID that each peer last reported. */
  readonly #stores: Map<string, string>;
  readonly #inSyncStores = new Map<string, string>();
  /** The tick at which each node was notified of this store. */
  readonly #notifiedAt = new Map<string, number>();
  /** Per node queried, whether its catalog has been received. */
  readonly #hasCatalogOf = new Map<string, boolean>();
  readonly #catchUps = new Map<string, CatchUp>();
  #isSavingMarker = false;
  #tick = 0;
  #beats = 0;
  /** A peer reported an existing cluster to which this store is new. */
  #isNewcomer = false;
  /** A peer has founded a cluster with this store, and so has found all nodes empty. */
  #isNamedFounder = false;

  constructor(ports: RecoveryPorts, note: VoteNote | undefined) {
    this.#ports = ports;
    this.#isInSync = note?.storeId === ports.storeId;
    this.#marker = this.#isInSync ? note : undefined;
    this.#stores = new Map(Object.entries(this.#marker?.known ?? {}));
    for (const node of ports.others) this.#catchUps.set(node, new CatchUp());
  }

  /** Whether this store is in sync on all partitions. */
  get isInSync(): boolean {
    return this.#isInSync;
  }

  isInSyncOn(partition: string): boolean {
    // @mutation new-store-in-sync
    return this.#isInSync || this.waitsFor(partition).length === 0;
  }

  /** The ID of the store that a peer has last reported. */
  storeOf(node: string): string | undefined {
    return this.#stores.get(node);
  }

  /** Whether a node has reported being in sync on all partitions. If not, it may still be on some. */
  isNodeInSync(node: string): boolean {
    if (node === this.#ports.self) return this.#isInSync;
    const store = this.#inSyncStores.get(node);
    return store !== undefined && store === this.#stores.get(node);
  }

  /**
   * The nodes without which this store cannot tell whether its cluster is new. Any of them may hold all that the others
   * have lost.
   */
  get awaitedFounders(): readonly string[] {
    const ports = this.#ports;
    return this.#mayFound
      ? ports.others.filter((node) => !ports.isAlive(node) || !this.#notifiedAt.has(node))
      : [];
  }

  /** The nodes that recovery of this partition is waiting for; empty if it is in sync. */
  waitsFor(partition: string): readonly string[] {
    if (this.#isInSync) return [];
    if (this.#awaitsCallers) return ['any former peers'];
    const { awaitedFounders } = this;
    if (awaitedFounders.length > 0) return awaitedFounders;
    if (!this.#knowsPlacement) return this.#silent;
    const others = this.#ports.replicaSet(partition).filter((node) => node !== this.#ports.self);
    const unnotified = others.filter((node) => !this.#notifiedAt.has(node));
    if (unnotified.length > 0) return unnotified;
    const since = Math.max(0, ...others.map((node) => this.#notifiedAt.get(node) ?? 0));
    // @mutation caught-up-with-one
    return others.filter((node) => this.#catchUps.get(node)?.hasFetched(partition, since) !== true);
  }

  /** The nodes that recovery as a whole is waiting for; empty if the store is in sync. */
  get missing(): readonly string[] {
    if (this.#isInSync) return [];
    return this.#knowsPlacement ? this.#ports.others.filter((node) => !this.#isDone(node)) : this.#silent;
  }

  /** Handles a peer's handshake request and returns the response. */
  onHandshakeRequest(node: string, { storeId, votes: isInSync }: HandshakeRequest): HandshakeResponse {
    this.#recordStore(node, storeId, isInSync);
    const knows =
      this.#marker?.known[node] === storeId
        ? 'you'
        : this.#marker === undefined && this.#ports.wasEmpty && !this.#isNewcomer
          ? 'nothing'
          : 'another';
    return { storeId: this.#ports.storeId, votes: this.#isInSync, knows };
  }

  /** Handles a peer's handshake response, which confirms that it knows of this store. */
  onHandshakeResponse(node: string, { storeId, votes: isInSync, knows }: HandshakeResponse): void {
    this.#recordStore(node, storeId, isInSync);
    if (this.#isInSync || !this.#ports.others.includes(node)) return;
    if (knows === 'another') this.#isNewcomer = true;
    if (knows === 'you') this.#isNamedFounder = true;
    if (!this.#notifiedAt.has(node)) this.#markNotified(node);
    this.#foundClusterIfNew();
    this.#proceed();
  }

  /**
   * Call if the store was empty when it was added to the cluster. It has nothing to recover, so its marker is saved.
   */
  onJoined(): void {
    if (!this.#isInSync) this.#saveMarker({}, 'joined');
  }

  /** Called with each round of heartbeats. */
  onHeartbeat(): void {
    this.#beats++;
    if (this.#isInSync) this.#savePeerStores();
    else {
      this.#foundClusterIfNew();
      this.#proceed();
    }
  }

  onCatalogFetched(node: string): void {
    this.#hasCatalogOf.set(node, true);
    this.#proceed();
  }

  /** A peer's catalog could not be fetched. The next heartbeat tries again. */
  onCatalogFetchFailed(node: string): void {
    this.#hasCatalogOf.delete(node);
  }

  onCompared(node: string, tick: number, page: ComparedPage): void {
    const catchUp = this.#catchUps.get(node);
    if (catchUp?.beganAt !== tick) return;
    catchUp.onCompared(page);
    this.#proceed();
  }

  onCompareFailed(node: string, tick: number): void {
    const catchUp = this.#catchUps.get(node);
    if (catchUp?.beganAt === tick) catchUp.onCompareFailed();
  }

  /** Partitions that differ from a peer's. */
  get open(): ReadonlySet<string> {
    return new Set(this.#isInSync ? [] : [...this.#catchUps.values()].flatMap(({ open }) => [...open]));
  }

  /** Up to this name, each partition is in sync or `open`. Undefined if that holds for all. */
  get comparedTo(): string | undefined {
    if (this.#awaitsCallers || this.awaitedFounders.length > 0) return '';
    return [...this.#catchUps.values()].flatMap(({ comparedTo }) => comparedTo ?? []).sort()[0];
  }

  /** Whether recovery will fetch this node's records of the partition, so that no other repair needs to. */
  willFetch(partition: string, node: string): boolean {
    const catchUp = this.#catchUps.get(node);
    if (this.#isInSync || !this.#knowsPlacement || catchUp === undefined || catchUp.beganAt === 0)
      return false;
    return !catchUp.hasFetched(partition, catchUp.beganAt);
  }

  /** Up to `countMax` sessions to run now. Skips partitions that the two nodes no longer share. */
  nextSessions(countMax: number): OpenSession[] {
    const sessions = new Map<string, string[]>();
    if (this.#isInSync) return [];
    for (const [node, catchUp] of this.#catchUps) {
      for (const partition of catchUp.open) {
        const nodes = sessions.get(partition);
        if (nodes === undefined && sessions.size >= countMax) continue;
        const replicas = this.#ports.replicaSet(partition);
        if (!replicas.includes(node) || !replicas.includes(this.#ports.self)) catchUp.onFetched(partition);
        else if (nodes !== undefined) nodes.push(node);
        else sessions.set(partition, [node]);
      }
    }
    this.#proceed();
    return [...sessions].map(([partition, nodes]) => ({ partition, nodes }));
  }

  /** The logical clock. Read it when a session begins, and pass it to `onFetched`. */
  get tick(): number {
    return this.#tick;
  }

  /** A session that began at this tick has fetched all of the peer's records of the partition. */
  onFetched(partition: string, node: string, tick: number): void {
    const catchUp = this.#catchUps.get(node);
    if (this.#isInSync || catchUp === undefined || tick < catchUp.beganAt) return;
    catchUp.onFetched(partition);
    this.#proceed();
  }

  /** Call when the marker has been flushed. The store is in sync from then on. */
  onMarkerSaved(note: VoteNote): void {
    this.#isSavingMarker = false;
    this.#marker = note;
    this.#isInSync = true;
  }

  /** The marker could not be saved. The next heartbeat retries. */
  onMarkerSaveFailed(): void {
    this.#isSavingMarker = false;
  }

  #recordStore(node: string, storeId: string, isInSync: boolean): void {
    if (!this.#ports.others.includes(node)) return;
    const before = this.#stores.get(node);
    this.#stores.set(node, storeId);
    if (isInSync) this.#inSyncStores.set(node, storeId);
    if (before !== undefined && before !== storeId) this.#ports.storeReplaced(node);
  }

  #markNotified(node: string): void {
    this.#tick++;
    this.#notifiedAt.set(node, this.#tick);
    for (const peer of this.#notifiedAt.keys()) this.#catchUps.get(peer)?.begin(this.#tick);
  }

  get #mayFound(): boolean {
    const { others, wasEmpty, isWaiting = false } = this.#ports;
    return !this.#isInSync && !this.#isNewcomer && !isWaiting && (wasEmpty || others.length === 0);
  }

  /** Founds a new cluster if the conditions hold, which makes the nodes present in sync. */
  #foundClusterIfNew(): void {
    if (!this.#mayFound) return;
    const { others } = this.#ports;
    const { awaitedFounders } = this;
    const here = others.filter((node) => !awaitedFounders.includes(node));
    // @mutation founded-without-all
    const isEnough = awaitedFounders.length === 0 || (this.#isNamedFounder && this.#beats >= BEATS_FOR_ALL);
    if (isEnough)
      this.#saveMarker(
        Object.fromEntries(here.map((node) => [node, this.#stores.get(node) ?? ''])),
        'founded',
      );
  }

  /**
   * Whether the peers whose catalogs were fetched intersect every majority, so that every committed replica set is
   * known. This node does not count, because it may have lost its own catalog.
   */
  get #knowsPlacement(): boolean {
    const nodes = this.#ports.others.length + 1;
    const learned = [...this.#hasCatalogOf.values()].filter((isLearned) => isLearned).length;
    return learned >= Math.min(nodes - 1, nodes - majorityOf(nodes) + 1);
  }

  /** The peers whose catalog has not been received. */
  get #silent(): readonly string[] {
    return this.#ports.others.filter((node) => this.#hasCatalogOf.get(node) !== true);
  }

  #fetchCatalogs(): void {
    for (const node of this.#ports.others) {
      if (this.#hasCatalogOf.has(node) || !this.#ports.isAlive(node)) continue;
      this.#hasCatalogOf.set(node, false);
      this.#ports.fetchCatalog(node);
    }
  }

  #proceed(): void {
    if (this.#isInSync || this.#ports.isWaiting === true) return;
    if (!this.#knowsPlacement) {
      this.#fetchCatalogs();
      return;
    }
    for (const node of this.#notifiedAt.keys()) {
      const catchUp = this.#catchUps.get(node);
      const after = this.#ports.isAlive(node) ? catchUp?.next() : undefined;
      if (after !== undefined) this.#ports.compare(node, { tick: this.#tick, after });
    }
    if (this.#ports.others.every((node) => this.#isDone(node)))
      this.#saveMarker(Object.fromEntries(this.#inSyncStores), 'recovered');
  }

  #isDone(node: string): boolean {
    return this.#notifiedAt.has(node) && (this.#catchUps.get(node)?.doneAt ?? 0) >= this.#tick;
  }

  /** Saves the peers' in-sync store IDs, so that any other store of theirs is recognised as new. */
  #savePeerStores(): void {
    const isNews = [...this.#inSyncStores].some(([node, storeId]) => this.#marker?.known[node] !== storeId);
    if (isNews)
      this.#saveMarker({ ...this.#marker?.known, ...Object.fromEntries(this.#inSyncStores) }, 'peer changed');
  }

  get #awaitsCallers(): boolean {
    const { others, mayHaveCallers = false } = this.#ports;
    return mayHaveCallers && others.length === 0 && this.#beats < BEATS_FOR_CALLERS;
  }

  #saveMarker(known: VoteNote['known'], occasion: MarkerReason): void {
    if (this.#isSavingMarker || this.#awaitsCallers) return;
    this.#isSavingMarker = true;
    this.#ports.saveMarker({ storeId: this.#ports.storeId, known }, occasion);
  }
}
