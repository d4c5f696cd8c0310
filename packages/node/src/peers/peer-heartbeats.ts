/**
 * Maintains a connection to each other node of the cluster, and tracks which nodes are alive.
 *
 * Each peer is in one of two states. How well a live peer works is judged in disk-and-link-health.ts.
 *
 *   down --it responds to a heartbeat, in this node's epoch-------------------------------> alive
 *   alive --its connection closes, it rejects this node, or it is silent for deadAfterMs--> down
 *
 * Other traffic from the peer counts as a sign of life while a heartbeat response is due.
 *
 * Invariant: a heartbeat is sent only once the other end is known to be the expected node, so a peer whose address
 * leads to another node is never alive. A socket carries no other call until a heartbeat has shown that it leads to this
 * cluster.
 *
 * Example: B restarts, so its connection closes and A marks it as down. Once B is listening, its heartbeats name it as
 * the sender. A then reconnects at once, and marks B as alive when B responds to A's own heartbeat.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { idsOf, type Membership, membersOf } from '@mendlog/core/cluster';
import { majorityOf, type ReplicaSet } from '@mendlog/core/quorum';
import type { Subscription } from '@mendlog/transport/calls';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import { runsPreviousRelease } from '@mendlog/transport/previous-release';
import { PEER_PROTOCOLS } from '@mendlog/transport/protocol';
import type { Timer } from '@mendlog/transport/runtime';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { ChangesPage, ChangesRequest, FollowPage, FollowRequest } from '@mendlog/transport/tail';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { Waiters } from '@mendlog/transport/timed-waits';
import type { Log } from '../common/log.ts';
import { PEER_LANES } from '../protocol/call-routing.ts';
import type { CallsOf } from '../protocol/handler-types.ts';
import type { Heartbeat, HeartbeatRequest } from '../protocol/heartbeat-messages.ts';
import type { PeerCallTable, peer as peerProcedures } from '../protocol/peer-procedures.ts';
import { SERVER_DEFAULTS } from '../settings/server-settings.ts';
import { Fitness } from './disk-and-link-health.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import { callsInEpoch } from './epoch-calls.ts';
import { epochRequestFor, isUsableUrl } from './epoch-gossip.ts';
import { EraserSupport } from './eraser-support.ts';
import { MembershipView } from './membership-view.ts';

interface FailureTimeouts {
  /** The interval between heartbeats. */
  readonly heartbeatMs: number;
  /** The silence after which calls move to other nodes. */
  readonly suspectAfterMs: number;
  /** The silence after which a peer is down. */
  readonly deadAfterMs: number;
}

export interface PeersOptions extends NetworkPorts, Partial<FailureTimeouts> {
  readonly self: string;
  /** URL by node id, this node's own included. */
  readonly nodes: ReadonlyMap<string, string>;
  /** The membership view. Defaults to one in epoch 0 whose members are `nodes`. */
  readonly view?: MembershipView;
  /** The peer calls of the extensions. */
  readonly extensionCalls?: PeerCallTable;
  readonly token: string;
  /** The pre-shared key for connections to non-loopback peers. */
  readonly psk: Uint8Array;
  /**
   * Further keys to try, for a process that does not know yet how the nodes derive their key from the cluster secret.
   */
  readonly otherKeys?: readonly ConnectionKey[];
  readonly log: Log;
  readonly diskMonitor?: DiskMonitor;
  /** Builds the handshake request for a peer. A gateway sends none. */
  readonly handshake?: (nodeId: string) => HeartbeatRequest;
  /** Checks a heartbeat response before its sender counts as alive. Throws to refuse the peer. */
  readonly admit?: (heartbeat: Heartbeat) => void;
  /** Checks that a response with a new epoch comes from this cluster. Throws to refuse the peer. */
  readonly admitEpoch?: (heartbeat: Heartbeat, membership: Membership) => void;
  /** Checks each heartbeat response before it has any effect, even one from another epoch. Rejects to refuse the peer. */
  readonly onResponse?: (heartbeat: Heartbeat) => Promise<void>;
  /** Called when a connection has closed, or an attempt to open it has failed. */
  readonly onClosed?: (nodeId: string) => void;
  /** Returns the error for a response from another cluster, and undefined for any other. */
  readonly strangerErrorOf?: (heartbeat: Heartbeat) => MendlogError | undefined;
}

const SECRETS_DIFFER = 'a peer rejected this node: their cluster secrets differ';

export type PeerCalls = CallsOf<{ peer: typeof peerProcedures }> & {
  readonly batches: {
    readonly follow: Subscription<FollowRequest, FollowPage>;
    readonly changes: Subscription<ChangesRequest, ChangesPage>;
  };
};
export type PeerConnection<Calls extends PeerCalls = PeerCalls> = Pick<Connection<Calls>, 'call'>;

/** How long the connection to a removed node stays open, so that the calls forwarded to it can finish. */
const LINGER_MS = 10_000;
/**
 * The heartbeat timeout for a live peer. It is long, because the response may be queued behind data that was sent
 * before the link became slow.
 */
const HEARTBEAT_WAIT_MS = 30_000;
/** How often an unreachable peer must advertise its usual address before that replaces the configured one. */
const STRAY_BEATS_MAX = 8;
/** After this many heartbeats that may have met another cluster, the address is dialled again: a name may be stale. */
const FOREIGN_BEATS_MAX = 8;

/** Receives a heartbeat response. `sentMs` is when the request was sent, on the monotonic clock. */
type HeartbeatListener = (nodeId: string, heartbeat: Heartbeat, sentMs: number) => void;

interface Peer<Calls extends PeerCalls = PeerCalls> {
  readonly id: string;
  readonly connection: Connection<Calls>;
  /** The peer's calls in the current epoch. */
  bound?: PeerConnection<Calls> | undefined;
  /** The epoch that the peer last reported on this connection. */
  epoch?: number | undefined;
  /** Whether to send another heartbeat as soon as the one in flight has ended. */
  isDue: boolean;
  /** How often the peer has advertised its usual address while it was unreachable at the configured one. */
  strayBeats: number;
  /** The heartbeats on the open socket that were refused because the clusters differ, or may. */
  foreignBeats: number;
  /** Resolves when the first connection attempt has succeeded or failed. */
  readonly firstAttempt: Promise<void>;
  readonly endFirstAttempt: () => void;
  /**
   * The heartbeat intervals since the peer's last sign of life. Silence is not counted in time: after this process was
   * paused, only one interval ends before the responses that arrived in the meantime are read.
   */
  silentIntervals: number;
  beating: boolean;
  /** The connection's count of arrivals at the last heartbeat interval. `hasTraffic` says whether it had grown. */
  arrivals: number;
  hasTraffic: boolean;
  /** Whether the peer has sent this node a heartbeat, and so sees it as alive. */
  hasCalled: boolean;
  /** Whether its last heartbeat came from this release. */
  isUpgraded?: boolean;
  alive: boolean;
  /** Whether the peer has been alive on the open socket, and has not been refused since. */
  isAdmitted: boolean;
  /** The error with which the peer or this node rejects the other. */
  refusal?: MendlogError | undefined;
  /** Why the peer gave up its last start, if it has not been alive since. */
  failedStart?: string | undefined;
  /** The last warning logged about the peer, to avoid repeating it with every heartbeat. */
  lastWarning: string;
}

/**
 * The connections to all peers. `Calls` is the type of their RPCs: replication makes only peer calls, and the API layer
 * passes a wider type in order to forward client requests.
 */
export class Peers<Calls extends PeerCalls = PeerCalls> {
  readonly self: string;
  readonly view: MembershipView;
  readonly erasers = new EraserSupport(() => this.#nodeIds.filter((nodeId) => nodeId !== this.self));
  readonly fitness: Fitness;
  readonly #options: PeersOptions;
  #nodeIds: readonly string[] = [];
  #voters: readonly string[] = [];
  /** The connections to former peers, with the timers that close them. */
  readonly #lingering = new Map<Connection<Calls>, Timer>();
  #isClosed = false;
  readonly #peers = new Map<string, Peer<Calls>>();
  readonly #ticks: Task;
  readonly #aliveListeners: ((nodeId: string) => void)[] = [];
  readonly #heartbeatListeners: HeartbeatListener[] = [];
  #announced = false;
  #ticksSinceAnnounced = 0;
  readonly #timeouts: FailureTimeouts;

  constructor(options: PeersOptions) {
    this.self = options.self;
    this.#options = options;
    const { heartbeatMs = 250, suspectAfterMs = SERVER_DEFAULTS.suspectAfterMs } = options;
    const { deadAfterMs = SERVER_DEFAULTS.deadAfterMs } = options;
    this.#timeouts = { heartbeatMs, suspectAfterMs, deadAfterMs };
    this.fitness = new Fitness({
      ...options,
      ...this.#timeouts,
      peers: this.#peers,
      voters: () => this.#voters,
      replicationFactor: () => this.view.current.roster.replicationFactor,
    });
    this.view = options.view ?? new MembershipView({ ...options, replicationFactor: 1 });
    this.view.fetch = () => this.#beatSoon();
    this.view.onChange(() => {
      this.#follow();
      // Spread the new epoch, but only after the other listeners have switched to it.
      options.runtime.queueMicrotask(() => this.#beatSoon());
    });
    this.view.onAddress(() => this.#follow());
    this.#follow();
    this.#ticks = tasksOf(options.runtime)
      .every('heartbeats', this.#timeouts.heartbeatMs, () => this.#tick())
      .withoutBackoff();
  }

  /** Whether every peer is known to run this release. */
  get areAllUpgraded(): boolean {
    return this.#peers.values().every(({ isUpgraded }) => isUpgraded);
  }

  isUpgraded(nodeId: string): boolean {
    return this.#peers.get(nodeId)?.isUpgraded ?? false;
  }

  /** All members, including those that are joining. */
  get nodeIds(): readonly string[] {
    return this.#nodeIds;
  }

  /**
   * The members whose majority makes decisions about the whole cluster. During a membership change, the old members.
   */
  get voters(): readonly string[] {
    return this.#voters;
  }

  urlOf(nodeId: string): string {
    return this.view.urlOf(nodeId);
  }

  /** Whether a node is connected and responds to heartbeats. Always true for this node. */
  isAlive(nodeId: string): boolean {
    return this.fitness.isAlive(nodeId);
  }

  /** Whether a live node has briefly stopped responding, or reports a stalled disk. */
  isImpaired(nodeId: string): boolean {
    return this.fitness.isImpaired(nodeId);
  }

  canStore(nodeId: string): boolean {
    return this.isAlive(nodeId) && !this.isImpaired(nodeId);
  }

  /** Returns the live nodes that an update should wait for. Includes impaired peers only if a majority needs them. */
  worthWaitingFor(nodeIds: ReplicaSet): string[] {
    const fit = nodeIds.filter((nodeId) => nodeId === this.self || this.canStore(nodeId));
    return fit.length >= majorityOf(nodeIds) ? fit : nodeIds.filter((nodeId) => this.isAlive(nodeId));
  }

  /** Orders nodes by health and measured latency. Among equals this node comes first, and the rest keep their order. */
  nearestFirst(nodeIds: readonly string[]): string[] {
    const distanceTo = (nodeId: string) => this.fitness.distanceTo(nodeId) - (nodeId === this.self ? 1 : 0);
    return [...nodeIds].sort((a, b) => distanceTo(a) - distanceTo(b));
  }

  /**
   * Picks a live node, unimpaired if possible, for a call that any of them can take. To choose a partition's
   * coordinator, see coordinator-of-partition.ts.
   */
  firstAlive(nodeIds: readonly string[]): string | undefined {
    return nodeIds.find((nodeId) => this.canStore(nodeId)) ?? nodeIds.find((nodeId) => this.isAlive(nodeId));
  }

  /** Returns the connection to a live peer, bound to the current epoch. Throws UNREACHABLE if the peer is not alive. */
  connectionTo(nodeId: string): PeerConnection<Calls> {
    const peer = this.#peers.get(nodeId);
    if (peer?.alive) {
      peer.bound ??=
        this.view.epoch === 0
          ? peer.connection
          : { call: callsInEpoch(peer.connection.call, this.view, this.#options.extensionCalls) };
      return peer.bound;
    }
    throw new MendlogError('UNREACHABLE', `node ${nodeId} is not alive`, { details: { node: nodeId } });
  }

  /** Calls back each time a peer has become alive. */
  onAlive(listener: (nodeId: string) => void): void {
    this.#aliveListeners.push(listener);
  }

  onHeartbeat(listener: HeartbeatListener): void {
    this.#heartbeatListeners.push(listener);
  }

  /** Resolves when each peer has responded to a heartbeat, or was unreachable at the first attempt. */
  async firstContact(): Promise<void> {
    await Promise.all([...this.#peers.values()].map(({ firstAttempt }) => firstAttempt));
  }

  /** Resolves when `count` voters are alive, including this one, or on timeout. */
  async untilAlive(count: number, timeoutMs: number): Promise<void> {
    const isEnough = () => this.voters.filter((nodeId) => this.isAlive(nodeId)).length >= count;
    const waiters = new Waiters();
    this.onAlive(() => waiters.check());
    await waiters.until(this.#options.runtime, timeoutMs, isEnough);
  }

  /** Announces in all further heartbeats that this node is listening. */
  announce(): void {
    this.#announced = true;
    this.beatAll();
  }

  /** Sends a heartbeat to all connected peers immediately. */
  beatAll(): void {
    for (const peer of this.#peers.values()) if (peer.connection.isOpen) this.#startBeat(peer);
  }

  /** Reconnects immediately to a peer that has announced that it is listening. */
  heardFrom(nodeId: string): void {
    const peer = this.#peers.get(nodeId);
    if (peer !== undefined) peer.hasCalled = true;
    peer?.connection.connectNow();
  }

  /**
   * Handles a URL that a member has advertised. It is adopted only while the member is unreachable at the known one.
   */
  advertised(nodeId: string, url: string): void {
    const peer = this.#peers.get(nodeId);
    if (peer === undefined || peer.alive || url === peer.connection.url || !isUsableUrl(url)) return;
    // The configured address may differ from the peer's usual one on purpose, as with a proxy, so give it a few tries.
    if (url === this.view.advertisedBy(nodeId) && ++peer.strayBeats < STRAY_BEATS_MAX) return;
    this.#options.log.info('a peer has a new address', { peer: nodeId, url });
    this.view.setUrl(nodeId, url);
  }

  /** Asks which process has a peer's address and ID, even if the peer is not alive. Undefined if none responds. */
  async processAt(nodeId: string, timeoutMs: number): Promise<string | undefined> {
    const peer = this.#peers.get(nodeId);
    peer?.connection.connectNow();
    const heartbeat = peer && (await this.#probe(peer, timeoutMs));
    return heartbeat?.node === nodeId ? heartbeat.process : undefined;
  }

  /** Whether a peer has sent this process a heartbeat. */
  hasCalled(nodeId: string): boolean {
    return this.#peers.get(nodeId)?.hasCalled ?? false;
  }

  /** Whether this node has just started, and a live peer may still consider it down. */
  get isAwaitingPeers(): boolean {
    if (this.#ticksSinceAnnounced * this.#timeouts.heartbeatMs > 2 * this.#timeouts.deadAfterMs) return false;
    return [...this.#peers.values()].some(({ alive, hasCalled }) => alive && !hasCalled);
  }

  /** The errors with which peers reject this node. `details.refused` gives the reason (peer-admission.ts). */
  get refusals(): readonly MendlogError[] {
    return [...this.#peers.values()].flatMap(({ refusal }) => refusal ?? []);
  }

  /** Says why this node and the process at a peer's address do not accept each other. Undefined if they do. */
  refusalOf(nodeId: string): string | undefined {
    const { refusal, connection, failedStart } = this.#peers.get(nodeId) ?? {};
    const { code, details, message } = connection?.refusal ?? {};
    const isLasting = code === 'UNAUTHORIZED' || details?.refused === 'release';
    return refusal?.message ?? (isLasting ? message : failedStart);
  }

  /** The results of refusalOf(), by peer. Undefined if there are none. */
  get refusalReasons(): Record<string, string> | undefined {
    const reasons = [...this.#peers.values()].flatMap(({ id }) => {
      const reason = this.refusalOf(id);
      return reason === undefined ? [] : [[id, reason] as const];
    });
    return reasons.length > 0 ? Object.fromEntries(reasons) : undefined;
  }

  noteFailedStart({ node, reason }: { readonly node: string; readonly reason: string }): void {
    const peer = this.#peers.get(node);
    if (peer?.alive === false) peer.failedStart = reason;
  }

  /** Whether a peer reports another process with this node's ID. No peer counts as alive while that lasts. */
  get #hasDuplicateId(): boolean {
    return [...this.#peers.values()].some(({ refusal }) => refusal?.details.refused === 'twin');
  }

  close(): void {
    this.#ticks.stop();
    for (const peer of this.#peers.values()) peer.connection.close();
    this.#isClosed = true;
    for (const connection of this.#lingering.keys()) this.#endLingering(connection);
  }

  /** Connects to the members of the current epoch, at their current addresses. */
  #follow(): void {
    const { view, self } = this;
    this.#nodeIds = membersOf(view.current).map(({ id }) => id);
    this.#voters = idsOf(view.current.roster);
    const wanted =
      view.standing === 'member' && !this.#isClosed ? this.#nodeIds.filter((id) => id !== self) : [];
    for (const [id, peer] of this.#peers) {
      const { connection } = peer;
      peer.bound = undefined;
      if (wanted.includes(id) && (peer.alive || connection.url === view.urlOf(id))) continue;
      this.#peers.delete(id);
      if (!peer.alive) connection.close();
      else
        this.#lingering.set(
          connection,
          this.#options.runtime.setTimeout(() => this.#endLingering(connection), LINGER_MS),
        );
      peer.alive = false;
    }
    for (const id of wanted) if (!this.#peers.has(id)) this.#peers.set(id, this.#connect(id, view.urlOf(id)));
    this.fitness.livenessChanged();
  }

  #endLingering(connection: Connection<Calls>): void {
    this.#options.runtime.clearTimeout(this.#lingering.get(connection));
    this.#lingering.delete(connection);
    connection.close();
  }

  /** Like beatAll(), but a peer that has a heartbeat in flight gets another one right after it. */
  #beatSoon(): void {
    for (const peer of this.#peers.values()) peer.isDue = peer.beating;
    this.beatAll();
  }

  #connect(id: string, url: string): Peer<Calls> {
    const { promise: firstAttempt, resolve: endFirstAttempt } = Promise.withResolvers<void>();
    const peer: Peer<Calls> = {
      id,
      firstAttempt,
      endFirstAttempt,
      connection: new Connection<Calls>(
        {
          url,
          token: this.#options.token,
          psk: this.#options.psk,
          otherKeys: this.#options.otherKeys ?? [],
          protocols: PEER_PROTOCOLS,
          lanes: PEER_LANES,
          suspectAfterMs: this.#timeouts.suspectAfterMs,
          isAlwaysWatched: true,
          expectedNode: () => id,
          mayCall: (path) => peer.isAdmitted || path === 'peer.heartbeat',
          onSuspicion: () => this.fitness.update(),
          onCondition: () => {
            this.fitness.update();
            peer.isDue = peer.beating;
            this.#startBeat(peer);
          },
          onOpen: () => this.#startBeat(peer),
          onNotice: () => this.#beatSoon(),
          onShutDown: () => {
            for (const other of this.#peers.values()) other.connection.connectNow();
          },
          onClose: () => {
            endFirstAttempt();
            // A stranger is remembered until the next attempt, so that health keeps naming it.
            if (peer.foreignBeats < FOREIGN_BEATS_MAX) {
              peer.refusal = undefined;
              if (this.#peers.get(id) === peer) this.#options.onClosed?.(id);
            }
            peer.foreignBeats = 0;
            peer.epoch = undefined;
            peer.isAdmitted = false;
            this.#setAlive(peer, false);
            const { refusal, failure } = peer.connection;
            if (refusal !== undefined) this.#warnOnce(peer, warningOf(refusal));
            else if (failure?.details.isDns === true && !this.#isClosed)
              this.#warnOnce(peer, `the DNS lookup of ${new URL(url).hostname} fails or is slow`);
          },
        },
        this.#options,
      ),
      isDue: false,
      strayBeats: 0,
      foreignBeats: 0,
      silentIntervals: 0,
      beating: false,
      arrivals: 0,
      hasTraffic: false,
      hasCalled: false,
      alive: false,
      isAdmitted: false,
      lastWarning: '',
    };
    return peer;
  }

  #tick(): void {
    const { heartbeatMs, deadAfterMs } = this.#timeouts;
    if (this.#announced) this.#ticksSinceAnnounced++;
    for (const peer of this.#peers.values()) {
      peer.hasTraffic = peer.connection.arrivals > peer.arrivals;
      peer.arrivals = peer.connection.arrivals;
      if (!peer.connection.isOpen) continue;
      if (peer.beating && peer.hasTraffic) peer.silentIntervals = 0;
      peer.silentIntervals++;
      if (peer.alive && peer.silentIntervals * heartbeatMs > deadAfterMs) {
        this.#setAlive(peer, false);
        peer.connection.reset();
      } else {
        this.#startBeat(peer);
      }
    }
    this.fitness.tick();
  }

  #startBeat(peer: Peer): void {
    tasksOf(this.#options.runtime).watch('heartbeat-calls', this.#beat(peer));
  }

  async #beat(peer: Peer): Promise<void> {
    if (peer.beating || this.#peers.get(peer.id) !== peer) return;
    peer.beating = true;
    peer.isDue = false;
    try {
      const to = peer.connection.node;
      // @mutation addressee-unchecked
      if (to !== peer.id) {
        const why = `the address of a peer leads to ${this.#describe(to)}`;
        this.#refused(peer, new MendlogError('BAD_CONFIG', why));
        return;
      }
      const handshake = this.#options.handshake?.(peer.id);
      const { epoch } = this.view;
      const input = {
        to,
        ...(this.#announced && { from: this.self }),
        ...(handshake && { store: handshake }),
        ...(epoch > 0 && { membership: epochRequestFor(this, peer.epoch, this.#announced) }),
      };
      const sentMs = this.#options.runtime.now();
      const heartbeat = await peer.connection.call.peer.heartbeat.query(input, {
        timeoutMs: Math.max(this.#timeouts.deadAfterMs, peer.alive ? HEARTBEAT_WAIT_MS : 0),
      });
      peer.refusal = undefined;
      if (heartbeat.node !== peer.id) return;
      if (this.#options.onResponse !== undefined) await this.#options.onResponse(heartbeat);
      if (!this.#sharesEpoch(peer, heartbeat, epoch)) return;
      this.#options.admit?.(heartbeat);
      this.erasers.record(heartbeat);
      peer.isUpgraded = !runsPreviousRelease(heartbeat);
      this.fitness.reported(peer, heartbeat, sentMs);
      peer.silentIntervals = 0;
      this.#setAlive(peer, peer.connection.isOpen && !this.#hasDuplicateId);
      for (const listener of this.#heartbeatListeners) listener(peer.id, heartbeat, sentMs);
    } catch (error) {
      // Rejections must be logged. Timeouts are handled by deadAfterMs.
      const refusal = toMendlogError(error);
      const { code, message, details } = refusal;
      if (code === 'UNAUTHORIZED') this.#warnOnce(peer, SECRETS_DIFFER);
      else if (details.refused === 'twin') await this.#refusedAsDuplicate(peer, refusal);
      else if (code === 'BAD_CONFIG' || details.refused === 'cluster') this.#refused(peer, refusal);
      else this.#options.log.debug('a heartbeat failed', { peer: peer.id, code, message });
      const mayBeForeign = peer.refusal?.details.refused === 'cluster' || code === 'UNAVAILABLE';
      if (mayBeForeign && ++peer.foreignBeats === FOREIGN_BEATS_MAX) peer.connection.reset();
    } finally {
      peer.beating = false;
      if (peer.isDue && peer.connection.isOpen)
        tasksOf(this.#options.runtime).watch('heartbeat-calls', this.#beat(peer).then(peer.endFirstAttempt));
      else peer.endFirstAttempt();
    }
  }

  #describe(nodeId: string | undefined): string {
    if (nodeId === undefined) return 'a gateway';
    return nodeId === this.self ? 'a node with the same ID as this one' : `node ${nodeId}`;
  }

  /**
   * Adopts the peer's epoch if it is later. Returns whether the heartbeat counts, which it does only if the peer is a
   * member and both nodes were in the same epoch from request to response.
   */
  #sharesEpoch(peer: Peer, heartbeat: Heartbeat, sentEpoch: number): boolean {
    const { view } = this;
    const { epoch = 0, state, urls = {}, isOutside = false } = heartbeat.membership ?? {};
    // If the peer's epoch has decreased, for example on a new disk, send it this epoch in another heartbeat at once.
    if (epoch < sentEpoch && peer.epoch === sentEpoch) peer.isDue = true;
    peer.epoch = epoch;
    if (state !== undefined && view.isNews(state)) {
      this.#options.admitEpoch?.(heartbeat, state);
      view.adopt(state);
      peer.isDue = true;
    }
    if (isOutside) this.#setAlive(peer, false);
    if (isOutside || epoch !== sentEpoch || epoch !== view.epoch || this.#peers.get(peer.id) !== peer)
      return false;
    for (const [nodeId, url] of Object.entries(urls)) this.advertised(nodeId, url);
    return true;
  }

  /** A report of a duplicate ID takes all peers down, so it counts only from a node of this cluster. */
  async #refusedAsDuplicate(peer: Peer, refusal: MendlogError): Promise<void> {
    const heartbeat = await this.#probe(peer, this.#timeouts.deadAfterMs);
    if (heartbeat !== undefined) this.#refused(peer, this.#options.strangerErrorOf?.(heartbeat) ?? refusal);
  }

  /** Sends a heartbeat that has no effect. Resolves to undefined if it fails. */
  async #probe({ connection }: Peer, timeoutMs: number): Promise<Heartbeat | undefined> {
    return await connection.call.peer.heartbeat.query({}, { timeoutMs }).catch(() => undefined);
  }

  #refused(peer: Peer, refusal: MendlogError): void {
    peer.refusal = refusal;
    peer.isAdmitted = false;
    this.#warnOnce(peer, refusal.message);
    for (const other of this.#hasDuplicateId ? this.#peers.values() : [peer]) this.#setAlive(other, false);
  }

  #warnOnce(peer: Peer, warning: string): void {
    if (peer.lastWarning === warning) return;
    peer.lastWarning = warning;
    this.#options.log.warn(warning, { peer: peer.id });
  }

  #setAlive(peer: Peer, alive: boolean): void {
    if (alive)
      Object.assign(peer, {
        isAdmitted: true,
        lastWarning: '',
        strayBeats: 0,
        foreignBeats: 0,
        failedStart: undefined,
      });
    if (peer.alive === alive) return;
    peer.alive = alive;
    this.#options.log.info(alive ? 'peer is up' : 'peer is down', { peer: peer.id });
    if (!this.#isClosed) this.fitness.livenessChanged();
    if (alive) for (const listener of this.#aliveListeners) listener(peer.id);
  }
}

function warningOf(refusal: MendlogError): string {
  return refusal.code === 'UNAUTHORIZED' ? SECRETS_DIFFER : refusal.message;
}

/** Whether this process is in contact with a majority of these nodes. A node counts itself. */
export function isMajorityAlive(peers: Pick<Peers, 'isAlive'>, nodeIds: readonly string[]): boolean {
  return nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length >= majorityOf(nodeIds.length);
}
