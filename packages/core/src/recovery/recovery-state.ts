/**
 * Whether this node's store votes: in reads, and in the counter rounds of writes. A vote says "I hold all that I have ever
 * acknowledged", which a store that is wiped, lost in part, restored or replaced cannot say.
 *
 *   note of this store is there ------------------------------------------------------> votes
 *   a majority of the nodes is here, all empty, and none remembers another store ------> votes: the cluster is new
 *   else so many nodes have told who holds what that one of them knows each placement that is in force;
 *     then, partition by partition: every other primary
 *     has been told of this store --> is compared, and a session brings what it holds --> votes there
 *   all nodes are told and done ------------------------------------------------------> votes, and notes it
 *
 * An empty disk does not remember that it was another one, so a store is new until it holds a note that it votes. All are
 * told before any is compared: from then on no coordinator counts what the store before has acknowledged, so what was
 * acknowledged with its help is on the others when they are compared. docs/replication.md has the argument.
 *
 * A synchronous state machine. Its time is a count of the peers that were told.
 */
import { majorityOf } from '../consistency.js';
import { CatchUp, type ComparedPage } from './catch-up.js';
import type { HandshakeRequest, HandshakeResponse, VoteNote } from './recovery-marker.js';

export interface RecoveryPorts {
  readonly self: string;
  readonly storeId: string;
  /** The other nodes of the cluster. */
  readonly others: readonly string[];
  /** The store held no record when this process opened it. */
  readonly wasEmpty: boolean;
  replicaSet(partition: string): readonly string[];
  isAlive(node: string): boolean;
  /** Keeps a note: `kept` follows when it is flushed, `notKept` where it could not be; neither before this returns. */
  keep(note: VoteNote, occasion: NoteOccasion): void;
  /** Brings here what a peer knows of who holds what: `learned` or `notLearned` follows. */
  learn(node: string): void;
  /** Compares the partitions of a peer behind a name: `compared` or `notCompared` follows, with the same tick. */
  compare(node: string, work: CompareWork): void;
  /** A node has another store than before: what the one before has acknowledged is gone. Called before anything is answered. */
  storeReplaced(node: string): void;
}

/** Before a `recovered` note is kept, the store must inherit the catalog ballots of all its peers. */
export type NoteOccasion = 'founded' | 'recovered' | 'peer changed';

export interface CompareWork {
  readonly tick: number;
  readonly after: string;
}

/** A session that is needed: with these peers, about this partition. */
export interface OpenSession {
  readonly partition: string;
  readonly nodes: readonly string[];
}

/** So many beats a new cluster waits for all of its nodes; then a majority will do. */
const BEATS_FOR_ALL = 4;

export class RecoveryState {
  readonly #ports: RecoveryPorts;
  #note: VoteNote | undefined;
  #isInSync: boolean;
  /** The stores that other nodes have now, as far as they have said so. */
  readonly #stores: Map<string, string>;
  readonly #voting = new Map<string, string>();
  /** When each node was told of this store. */
  readonly #told = new Map<string, number>();
  /** Whether each node that was asked has told who holds what. */
  readonly #learned = new Map<string, boolean>();
  readonly #catchUps = new Map<string, CatchUp>();
  #isKeeping = false;
  #tick = 0;
  #beats = 0;
  /** Somebody has said that there is a cluster, in which this store is new. */
  #isNewcomer = false;

  constructor(ports: RecoveryPorts, note: VoteNote | undefined) {
    this.#ports = ports;
    this.#isInSync = note?.storeId === ports.storeId;
    this.#note = this.#isInSync ? note : undefined;
    this.#stores = new Map(Object.entries(this.#note?.known ?? {}));
    for (const node of ports.others) this.#catchUps.set(node, new CatchUp());
  }

  /** On all partitions. */
  get isInSync(): boolean {
    return this.#isInSync;
  }

  isInSyncOn(partition: string): boolean {
    return this.#isInSync || this.waitsFor(partition).length === 0;
  }

  /** Whether a peer has said that it votes on all partitions; where not, it may still do so on some. */
  isNodeInSync(node: string): boolean {
    if (node === this.#ports.self) return this.#isInSync;
    const store = this.#voting.get(node);
    return store !== undefined && store === this.#stores.get(node);
  }

  /** The primaries without which this store does not vote on the partition yet; none where it votes. */
  waitsFor(partition: string): readonly string[] {
    if (this.#isInSync) return [];
    if (!this.#knowsPlacement) return this.#silent;
    const others = this.#ports.replicaSet(partition).filter((node) => node !== this.#ports.self);
    const untold = others.filter((node) => !this.#told.has(node));
    if (untold.length > 0) return untold;
    const since = Math.max(0, ...others.map((node) => this.#told.get(node) ?? 0));
    return others.filter((node) => this.#catchUps.get(node)?.hasBrought(partition, since) !== true);
  }

  /** The nodes without which this store does not vote on all partitions yet; none where it does. */
  get missing(): readonly string[] {
    if (this.#isInSync) return [];
    return this.#knowsPlacement ? this.#ports.others.filter((node) => !this.#isDone(node)) : this.#silent;
  }

  /** A peer tells which store it has and whether that votes, and is told whether it is known. */
  greeted(node: string, { storeId, votes }: HandshakeRequest): HandshakeResponse {
    this.#sees(node, storeId, votes);
    const knows =
      this.#note?.known[node] === storeId
        ? 'you'
        : this.#note === undefined && this.#ports.wasEmpty && !this.#isNewcomer
          ? 'nothing'
          : 'another';
    return { storeId: this.#ports.storeId, votes: this.#isInSync, knows };
  }

  /** A peer has been told of this store, and this is what it says. */
  welcomed(node: string, { storeId, votes, knows }: HandshakeResponse): void {
    this.#sees(node, storeId, votes);
    if (this.#isInSync || !this.#ports.others.includes(node)) return;
    if (knows === 'another') this.#isNewcomer = true;
    if (!this.#told.has(node)) this.#tell(node);
    this.#found();
    this.#proceed();
  }

  /** Called with each round of heartbeats. */
  beat(): void {
    this.#beats++;
    if (this.#isInSync) this.#remember();
    else {
      this.#found();
      this.#proceed();
    }
  }

  learned(node: string): void {
    this.#learned.set(node, true);
    this.#proceed();
  }

  /** The next beat tries again. */
  notLearned(node: string): void {
    this.#learned.delete(node);
  }

  compared(node: string, tick: number, page: ComparedPage): void {
    const catchUp = this.#catchUps.get(node);
    if (catchUp?.beganAt !== tick) return;
    catchUp.compared(page);
    this.#proceed();
  }

  notCompared(node: string, tick: number): void {
    const catchUp = this.#catchUps.get(node);
    if (catchUp?.beganAt === tick) catchUp.notCompared();
  }

  /** Partitions that differ from a peer's. */
  get open(): ReadonlySet<string> {
    return new Set(this.#isInSync ? [] : [...this.#catchUps.values()].flatMap(({ open }) => [...open]));
  }

  /** Whether this store is about to bring what a node holds of the partition: nobody else needs to. */
  brings(partition: string, node: string): boolean {
    const catchUp = this.#catchUps.get(node);
    if (this.#isInSync || !this.#knowsPlacement || catchUp === undefined || catchUp.beganAt === 0)
      return false;
    return !catchUp.hasBrought(partition, catchUp.beganAt);
  }

  /** Sessions that are needed now, so many at most. What the two do not both hold any more needs none. */
  nextSessions(countMax: number): OpenSession[] {
    const sessions = new Map<string, string[]>();
    if (this.#isInSync) return [];
    for (const [node, catchUp] of this.#catchUps) {
      for (const partition of catchUp.open) {
        const nodes = sessions.get(partition);
        if (nodes === undefined && sessions.size >= countMax) continue;
        const primaries = this.#ports.replicaSet(partition);
        if (!primaries.includes(node) || !primaries.includes(this.#ports.self)) catchUp.brought(partition);
        else if (nodes !== undefined) nodes.push(node);
        else sessions.set(partition, [node]);
      }
    }
    this.#proceed();
    return [...sessions].map(([partition, nodes]) => ({ partition, nodes }));
  }

  /** To be taken when a session begins, and handed in with what it has brought. */
  get tick(): number {
    return this.#tick;
  }

  /** A session that began at this tick has brought all that the peer held of the partition. */
  brought(partition: string, node: string, tick: number): void {
    const catchUp = this.#catchUps.get(node);
    if (this.#isInSync || catchUp === undefined || tick < catchUp.beganAt) return;
    catchUp.brought(partition);
    this.#proceed();
  }

  /** A note that was to be kept is flushed. */
  kept(note: VoteNote): void {
    this.#isKeeping = false;
    this.#note = note;
    this.#isInSync = true;
  }

  /** It could not be: the next beat tries again. */
  notKept(): void {
    this.#isKeeping = false;
  }

  #sees(node: string, storeId: string, votes: boolean): void {
    if (!this.#ports.others.includes(node)) return;
    const before = this.#stores.get(node);
    this.#stores.set(node, storeId);
    if (votes) this.#voting.set(node, storeId);
    if (before !== undefined && before !== storeId) this.#ports.storeReplaced(node);
  }

  #tell(node: string): void {
    this.#tick++;
    this.#told.set(node, this.#tick);
    for (const told of this.#told.keys()) this.#catchUps.get(told)?.begin(this.#tick);
  }

  /** Whether this is a new cluster; then those that are here vote. */
  #found(): void {
    const { others, wasEmpty } = this.#ports;
    if (this.#isInSync || this.#isNewcomer || (!wasEmpty && others.length > 0)) return;
    const here = others.filter((node) => this.#ports.isAlive(node) && this.#told.has(node));
    const isEnough =
      here.length === others.length ||
      (this.#beats >= BEATS_FOR_ALL && here.length + 1 >= majorityOf(others.length + 1));
    if (isEnough)
      this.#keep(Object.fromEntries(here.map((node) => [node, this.#stores.get(node) ?? ''])), 'founded');
  }

  /** Every majority has a node among those that have told, beside this one, which has forgotten. */
  get #knowsPlacement(): boolean {
    const nodes = this.#ports.others.length + 1;
    const told = [...this.#learned.values()].filter((hasTold) => hasTold).length;
    return told >= Math.min(nodes - 1, nodes - majorityOf(nodes) + 1);
  }

  /** Those that have not told. */
  get #silent(): readonly string[] {
    return this.#ports.others.filter((node) => this.#learned.get(node) !== true);
  }

  #learn(): void {
    for (const node of this.#ports.others) {
      if (this.#learned.has(node) || !this.#ports.isAlive(node)) continue;
      this.#learned.set(node, false);
      this.#ports.learn(node);
    }
  }

  #proceed(): void {
    if (this.#isInSync) return;
    if (!this.#knowsPlacement) {
      this.#learn();
      return;
    }
    for (const node of this.#told.keys()) {
      const catchUp = this.#catchUps.get(node);
      const after = this.#ports.isAlive(node) ? catchUp?.next() : undefined;
      if (after !== undefined) this.#ports.compare(node, { tick: this.#tick, after });
    }
    if (this.#ports.others.every((node) => this.#isDone(node)))
      this.#keep(Object.fromEntries(this.#voting), 'recovered');
  }

  #isDone(node: string): boolean {
    return this.#told.has(node) && (this.#catchUps.get(node)?.doneAt ?? 0) >= this.#tick;
  }

  /** Of a node whose store votes, any other store is a new one from now on. */
  #remember(): void {
    const known = { ...this.#note?.known, ...Object.fromEntries(this.#voting) };
    const isNews = [...this.#voting].some(([node, storeId]) => this.#note?.known[node] !== storeId);
    if (isNews) this.#keep(known, 'peer changed');
  }

  #keep(known: VoteNote['known'], occasion: NoteOccasion): void {
    if (this.#isKeeping) return;
    this.#isKeeping = true;
    this.#ports.keep({ storeId: this.#ports.storeId, known }, occasion);
  }
}
