/**
 * An RPC connection to one node, using binary WebSocket messages.
 *
 * It reconnects with jittered backoff and never queues calls while disconnected: they are rejected unsent, with
 * UNREACHABLE, or UNAUTHORIZED if the node rejected the credentials. A call that times out, is aborted or loses its
 * socket rejects with CONNECTION_LOST, and may or may not have been executed. The node is notified and stops working on
 * it. The limits that the node grants in the handshake bound the number and size of calls in flight; calls beyond them
 * are rejected unsent with OVERLOADED.
 *
 * It also replaces an open socket that is silent, or leads to the wrong node or to one without a quorum: see
 * redial-rule.ts. A socket that leads to another cluster never opens: see expected-cluster.ts.
 */

import type { Duplex } from 'node:stream';
import { type Backoff, backoffMs, LIMITS, MendlogError } from '@mendlog/core';
import { callsOver, type Outcome, type OutgoingCall, type SendCall, type SentCall } from './calls.ts';
import { CLUSTER_ID, type ClusterLabel, parseLabel } from './cluster-label.ts';
import { ServerClock } from './deadlines.ts';
import type { ExpectedCluster, Sighting } from './expected-cluster.ts';
import { Link } from './link/link.ts';
import { decodeInSlices } from './long-lists.ts';
import { encodeRequest, ITEM_OVERHEAD_BYTES, type RequestMessage, type ResponseMessage } from './messages.ts';
import { type PendingCall, PendingCalls } from './pending-calls.ts';
import { CLOCK_ID, CONDITION_ID, DRAINED_CLOSE_CODE, hasLanes, NOTICE_ID } from './protocol.ts';
import { DEFECT, defectOf } from './redial-rule.ts';
import type { Timer } from './runtime.ts';
import { SilenceDetector } from './silence-detector.ts';
import type { Dial, DialEvents, Lane, MessageSocket, NetworkPorts, SocketTarget } from './socket.ts';
import { type OpenSocket, SpareSocket } from './spare-socket.ts';
import { type Task, tasksOf } from './tasks/index.ts';
import { Waiters } from './timed-waits.ts';
import { systemNetwork } from './websocket.ts';

export interface ConnectionKey {
  /** Proof of the cluster secret, for the peer procedures. */
  readonly token?: string | undefined;
  /** The cluster's pre-shared key (`pskOf`). If set, nodes that are not on loopback are reached over TLS. */
  readonly psk?: Uint8Array | undefined;
}

export interface ConnectionOptions extends ConnectionKey {
  /** `http://host:port` of a node. */
  readonly url: string;
  /** Opens a stream to an in-process node. If it returns undefined, the network is used. */
  readonly connect?: (() => Duplex | undefined) | undefined;
  /** Path of the binary endpoint. */
  readonly path?: string;
  /** Fallback credentials, tried in order when the node rejects the previous ones. */
  readonly otherKeys?: readonly ConnectionKey[];
  /** Whether to use TLS on loopback too. */
  readonly tls?: 'off-loopback' | 'always';
  readonly timeoutMs?: number;
  /** Protocol versions, the latest first. Defaults to all that this release supports. */
  readonly protocols?: readonly string[];
  /** The lane (priority class) of each procedure, by path. Unlisted procedures use the `call` lane. */
  readonly lanes?: ReadonlyMap<string, Lane>;
  /** How long a ping may stay unanswered before the node is suspected. */
  readonly suspectAfterMs?: number | undefined;
  /** The ID of the node that the URL should lead to. Undefined if any will do. */
  readonly expectedNode?: () => string | undefined;
  /** Judges the cluster that the other end names. Its sightings must include this connection's. */
  readonly expectedCluster?: Pick<ExpectedCluster, 'review' | 'refusalOf'>;
  /** Whether a procedure may be called on the open socket. Any other call is rejected unsent, with UNREACHABLE. */
  readonly mayCall?: (path: string) => boolean;
  /** Checks continuously that the node responds. By default, a connection without calls is probed every two seconds. */
  readonly isAlwaysWatched?: boolean;
  /** Called when `isSuspected` changes on the open connection. */
  readonly onSuspicion?: () => void;
  /**
   * Called when the node reports a change in the health of its disk or its peer links, with the IDs of the peers that
   * have stopped responding to it. `aside` is up to date by then.
   */
  readonly onCondition?: (silentPeers: readonly string[]) => void;
  /** Called up to ten times a second while a partly transferred message makes progress, in either direction. */
  readonly onProgress?: () => void;
  readonly onOpen?: () => void;
  /** Called when the node reports that the members of the cluster may have changed. */
  readonly onNotice?: () => void;
  /** Called whenever a socket closes, even one that never opened. */
  readonly onClose?: () => void;
  /**
   * Called when the node closes the connection in a graceful shutdown. In a rolling restart, the node before it is back
   * by then, and may be needed before its reconnect backoff ends.
   */
  readonly onShutDown?: () => void;
}

const TIMEOUT_MS_DEFAULT = 5000;
const HELD_UP_MS = 500;
const REVIEW_MS = 1000;
const REVIEWS_PER_PROBE = 2;
const BACKOFF: Backoff = { firstMs: 50, maxMs: 1000 };

export class Connection<Calls extends object> {
  readonly url: string;
  /** The node's procedures. */
  readonly call: Calls;
  readonly #options: ConnectionOptions;
  #keys: readonly ConnectionKey[];
  readonly #pending: PendingCalls;
  readonly #silence: SilenceDetector;
  readonly #openWaiters = new Waiters();
  readonly #ports: NetworkPorts;
  #attempt: ReturnType<Dial> | undefined;
  /** The listener of the current socket. A socket that was replaced may still fire events. */
  #events: DialEvents | undefined;
  #isInProcess = false;
  #reviews: Task | undefined;
  #spare: SpareSocket | undefined;
  #sparesDialled = 0;
  /** Counts the responses and items that a caller was waiting for. */
  #deliveries = 0;
  #node: string | undefined;
  /** The other end of the open socket, or of the last one if that was refused for its cluster. */
  #reached: { readonly node: string | undefined; readonly label: ClusterLabel | undefined } | undefined;
  /** Whether the current attempt has been refused, by either end. */
  #isRefused = false;
  /** Set while the connection is open. */
  #socket: MessageSocket | undefined;
  /** The Link that multiplexes the socket into priority lanes, if the protocol version supports them. */
  #link: Link | undefined;
  /** The estimate of the server's clock. Set if calls carry their send time in this protocol version. */
  #serverClock: ServerClock | undefined;
  #aside: string | undefined;
  #silentPeerMs: number | undefined;
  #arrivals = 0;
  #progressMs = Number.NEGATIVE_INFINITY;
  #closed = false;
  #hasShutDown = false;
  #failures = 0;
  #refusal: MendlogError | undefined;
  #unreachable: MendlogError | undefined;
  #nextId = 1;
  #reconnectTimer: Timer | undefined;

  constructor(options: ConnectionOptions, ports: NetworkPorts = systemNetwork) {
    const { runtime } = ports;
    this.#ports = ports;
    this.url = options.url;
    this.#options = options;
    this.#keys = [options, ...(options.otherKeys ?? [])];
    this.#pending = new PendingCalls(options.url, {
      runtime,
      onGivenUp: (call) => this.#cancel(call),
      progressMs: () => this.#lastProgressMs(),
    });
    this.#silence = new SilenceDetector({
      runtime,
      suspectAfterMs: options.suspectAfterMs,
      onSuspicion: options.onSuspicion,
      onSilent: () => this.#review(),
      isWaiting: () => options.isAlwaysWatched === true || this.#pending.isWaiting,
      ping: () => this.#socket?.ping(),
    });
    const send: SendCall = (call, outcome) => this.#send(call, outcome);
    this.call = callsOver<Calls>(send, options.timeoutMs ?? TIMEOUT_MS_DEFAULT);
    this.#connect();
  }

  get isOpen(): boolean {
    return this.#socket !== undefined && !this.#closed;
  }

  /** Whether the connection is open and the node still responds. A frozen or isolated node does not. */
  get isResponsive(): boolean {
    return this.isOpen && !this.#silence.isSilent;
  }

  /**
   * Whether the node has left a ping unanswered for `suspectAfterMs`, which is well before it counts as unresponsive.
   */
  get isSuspected(): boolean {
    return this.#silence.isSuspected;
  }

  /** The ID of the node at the other end of the open socket, if it is known. */
  get node(): string | undefined {
    return this.#node;
  }

  get sighting(): Omit<Sighting, 'isGiven'> {
    const { node, label } = this.#reached ?? {};
    const isReached = this.#reached
      ? !this.isOpen || this.isResponsive
      : this.#failures > 0
        ? false
        : undefined;
    const member = this.#options.expectedNode?.();
    const isListed = member !== undefined;
    return { url: this.url, isReached, label, isListed, hasMemberId: isListed && node === member };
  }

  /** The reason why the node has stepped aside (left coordination to other replicas), or undefined if it has not. */
  get aside(): string | undefined {
    return this.#aside;
  }

  /** When the node last reported a silent peer, or undefined if it has none. */
  get silentPeerMs(): number | undefined {
    return this.#silentPeerMs;
  }

  /** A count of the frames and progress reports received. Replies to pings are not counted. */
  get arrivals(): number {
    return this.#arrivals;
  }

  /** The size of the requests in flight. */
  get pendingBytes(): number {
    return this.#pending.bytes;
  }

  /**
   * How long the oldest undelivered message has been delayed (see `Link.backlogMs`), or 0 if the protocol has no lanes.
   */
  get backlogMs(): number {
    return this.#link?.backlogMs ?? 0;
  }

  /** Returns the highest `backlogMs` since the last call. */
  takePeakBacklogMs(): number {
    return this.#link?.takePeakBacklogMs() ?? 0;
  }

  /** Why either end rejected the last connection attempt: UNAUTHORIZED or UNREACHABLE. */
  get refusal(): MendlogError | undefined {
    return this.#refusal;
  }

  /** Whether the node has closed the connection in a graceful shutdown, and is not back yet. */
  get hasShutDown(): boolean {
    return this.#hasShutDown;
  }

  /** Why the connection is not open: the node's rejection if any, otherwise the network error. */
  get failure(): MendlogError | undefined {
    return this.#refusal ?? this.#unreachable;
  }

  /** Resolves to true as soon as the connection is open, or to false on timeout or `close()`. */
  async waitUntilOpen(timeoutMs: number): Promise<boolean> {
    if (this.isOpen || this.#closed) return this.isOpen;
    await this.#openWaiters.until(this.#ports.runtime, timeoutMs, () => this.isOpen || this.#closed);
    return this.isOpen;
  }

  /**
   * Rejects the pending calls whose path matches `isMeant` with CONNECTION_LOST, so that their callers can try another
   * node. Calls with `mayAbandon: false` keep waiting. The error message is the URL followed by `why`.
   */
  abandon(isMeant: (path: string) => boolean, why: string): void {
    this.#pending.abandon(isMeant, why);
  }

  /** Call it when the expected cluster has changed: drops a socket to any other, or reconnects at once. */
  recheckCluster(): void {
    // A node that is still founding its cluster may finish its calls, and is judged once it names the cluster.
    const isFounding = this.#reached?.label?.founders.length === 0 && this.#pending.isWaiting;
    if (!this.isOpen) this.connectNow();
    else if (!isFounding) this.#refuseStranger();
  }

  /** Drops the socket of an unresponsive node and reconnects. */
  reset(): void {
    this.#attempt?.terminate();
  }

  close(): void {
    this.#closed = true;
    this.#ports.runtime.clearTimeout(this.#reconnectTimer);
    this.#attempt?.terminate();
    this.#spare?.terminate();
    this.#stopWatching();
    this.#pending.failAll('CLOSED', 'the connection was closed');
    this.#openWaiters.check();
  }

  #connect(): void {
    this.#reconnectTimer = undefined;
    const stream = this.#options.connect?.();
    this.#isInProcess = stream !== undefined;
    this.#attempt = this.#ports.dial({ ...this.#target, stream }, this.#listen());
  }

  get #target(): SocketTarget {
    const { path = '/trpc/binary', tls = 'off-loopback', protocols } = this.#options;
    const [key] = this.#keys;
    return { url: this.url, path, token: key?.token, psk: key?.psk, tls, protocols };
  }

  /** Returns a listener that moves on to the next credentials if the node rejects the current ones. */
  #keyRotation(): (refusal: MendlogError) => void {
    const [key, ...others] = this.#keys;
    return ({ code }) => {
      if (key !== undefined && code === 'UNAUTHORIZED') this.#keys = [...others, key];
    };
  }

  /** Returns the listener for a new socket, and ignores the previous socket from now on. */
  #listen(): DialEvents {
    const { runtime } = this.#ports;
    const rotateKeys = this.#keyRotation();
    const isCurrent = (): boolean => this.#events === events;
    this.#isRefused = false;
    const events: DialEvents = {
      onRefused: (refusal) => {
        if (!isCurrent()) return;
        this.#reached = undefined;
        this.#refusal = refusal;
        this.#isRefused = true;
        rotateKeys(refusal);
      },
      onUnreachable: (error) => {
        if (isCurrent()) this.#unreachable = error;
      },
      onOpen: (socket, handshake) =>
        this.#onSocketOpen({ socket, handshake, clock: new ServerClock(runtime) }),
      onPong: () => {
        if (isCurrent()) this.#silence.heard();
      },
      onProgress: () => {
        if (!isCurrent()) return;
        this.#progressMs = runtime.now();
        this.#arrivals++;
        this.#silence.heard();
        this.#options.onProgress?.();
      },
      onMessage: (bytes) => {
        if (isCurrent() && !this.#isRefused) this.#receiveFrame(bytes);
      },
      onClose: (code, reason) => {
        if (!isCurrent()) return;
        if (!this.#isRefused) [this.#reached, this.#refusal] = [undefined, undefined];
        // The node closes with this code when the client's token has expired or was revoked.
        if (code === 1008)
          this.#refusal = new MendlogError('UNAUTHORIZED', `${this.url} closed the connection: ${reason}`);
        this.#hasShutDown ||= code === DRAINED_CLOSE_CODE;
        this.#spare?.terminate();
        this.#onSocketClosed(code === DRAINED_CLOSE_CODE ? Number.parseInt(reason, 10) : undefined);
        if (code === DRAINED_CLOSE_CODE) this.#options.onShutDown?.();
        this.#reconnectLater();
        this.#options.expectedCluster?.review();
      },
    };
    this.#events = events;
    return events;
  }

  #onSocketOpen({ socket, handshake: { grant, protocol, node, cluster }, clock }: OpenSocket): void {
    if (!this.#admit(node, cluster)) return;
    if (hasLanes(protocol))
      this.#link = new Link(socket, this.#ports.runtime, (bytes) => this.#receive(bytes));
    this.#socket = this.#link ?? socket;
    this.#pending.grant = grant;
    this.#node = node;
    this.#serverClock = clock;
    this.#failures = 0;
    this.#refusal = undefined;
    this.#unreachable = undefined;
    this.#hasShutDown = false;
    if (!this.#isInProcess) this.#startReviews();
    this.#options.onOpen?.();
    this.#openWaiters.check();
  }

  /** Notes who is at the other end, and returns whether the socket may be used. */
  #admit(node: string | undefined, label: unknown): boolean {
    this.#reached = { node, label: parseLabel(label) };
    this.#options.expectedCluster?.review();
    this.#refuseStranger();
    return !this.#isRefused;
  }

  #refuseStranger(): void {
    const refusal = this.#options.expectedCluster?.refusalOf(this.url, this.#reached?.label);
    if (refusal === undefined) return;
    this.#refusal = refusal;
    this.#isRefused = true;
    this.#socket = undefined;
    this.#attempt?.terminate();
  }

  #startReviews(): void {
    let count = 0;
    this.#reviews = tasksOf(this.#ports.runtime)
      .every('socket-review', REVIEW_MS, () => {
        // @mutation idle-socket-unwatched
        if (++count % REVIEWS_PER_PROBE === 0) this.#silence.probe();
        this.#review();
      })
      .withoutBackoff()
      .unref();
  }

  #stopWatching(): void {
    this.#silence.stop();
    this.#reviews?.stop();
  }

  #defect(isSilent: boolean): number {
    return defectOf({ isSilent, node: this.#node, aside: this.#aside }, this.#options.expectedNode?.());
  }

  /** Dials a spare socket if the open one has a defect (redial-rule.ts), and switches to it if it proves better. */
  #review(): void {
    if (this.#isInProcess || this.#spare?.isOnTrial) return;
    const wasSilent = this.#silence.isSilent;
    if (this.#defect(wasSilent) === DEFECT.none) return;
    const deliveries = this.#deliveries;
    const target = { ...this.#target, firstAddress: this.#sparesDialled++ };
    const spare: SpareSocket = new SpareSocket(this.#ports, target, {
      onRefused: this.#keyRotation(),
      onReady: (open, state) => {
        // A socket that has delivered responses meanwhile is not silent: on a slow link, pings wait behind them.
        const isSilent = wasSilent && this.#silence.isSilent && this.#deliveries === deliveries;
        if (defectOf(state, this.#options.expectedNode?.()) < this.#defect(isSilent))
          this.#switchTo(spare, open);
        else spare.terminate();
      },
    });
    this.#spare = spare;
  }

  #switchTo(spare: SpareSocket, open: OpenSocket): void {
    const events = this.#listen();
    this.#attempt?.terminate();
    this.#attempt = spare;
    this.#spare = undefined;
    this.#onSocketClosed(undefined);
    if (this.#closed) return;
    this.#onSocketOpen(open);
    spare.handOver(events);
  }

  #onSocketClosed(lastAcceptedId: number | undefined): void {
    this.#socket = undefined;
    this.#link = undefined;
    this.#aside = undefined;
    this.#silentPeerMs = undefined;
    this.#node = undefined;
    this.#stopWatching();
    if (lastAcceptedId !== undefined) this.#pending.failAfter(lastAcceptedId);
    this.#pending.failAll(
      'CONNECTION_LOST',
      `the connection to ${this.url} closed before the response arrived`,
    );
    this.#options.onClose?.();
  }

  #reconnectLater(): void {
    if (this.#closed) return;
    this.#failures++;
    const waitMs = backoffMs(BACKOFF, this.#failures, this.#ports.runtime.random());
    this.#reconnectTimer = this.#ports.runtime.setTimeout(() => this.#connect(), waitMs);
  }

  /** Skips the reconnect backoff. Call it when the node is likely to be up. */
  connectNow(): void {
    if (this.#closed || this.#reconnectTimer === undefined) return;
    this.#ports.runtime.clearTimeout(this.#reconnectTimer);
    this.#connect();
  }

  /**
   * Returns when a transfer last made progress, which extends the timeouts of bulk calls. Progress outside the bulk
   * lane counts only while the link is backlogged, because large calls arrive in parts on a fast link too.
   */
  #lastProgressMs(): number {
    const link = this.#link;
    if (link === undefined) return this.#progressMs;
    return link.backlogMs > HELD_UP_MS
      ? Math.max(link.bulkProgressMs, this.#progressMs)
      : link.bulkProgressMs;
  }

  #receiveFrame(bytes: Uint8Array): void {
    this.#arrivals++;
    this.#silence.messageArrived();
    if (this.#link === undefined) {
      this.#receive(bytes);
      return;
    }
    try {
      const kind = this.#link.receive(bytes);
      if (kind === 'chunk' || kind === 'receipt') this.#silence.heard();
    } catch {
      this.#socket?.close(1007, 'malformed frame');
    }
  }

  #receive(bytes: Uint8Array): void {
    let response: ResponseMessage;
    try {
      response = decodeInSlices(bytes, this.#ports.runtime);
    } catch {
      this.#socket?.close(1007, 'malformed response');
      return;
    }
    if (response.id === NOTICE_ID) this.#options.onNotice?.();
    else if (response.id === CLUSTER_ID && response.type === 'item') this.#admit(this.#node, response.data);
    else if (response.id === CLOCK_ID && response.type === 'item')
      this.#serverClock?.addReading(Number(response.data));
    else if (response.id === CONDITION_ID && response.type === 'item') {
      const { aside, silent } = Object(response.data);
      this.#aside = typeof aside === 'string' ? aside : undefined;
      const silentPeers = Array.isArray(silent) ? silent : [];
      this.#silentPeerMs = silentPeers.length > 0 ? this.#ports.runtime.now() : undefined;
      this.#options.onCondition?.(silentPeers);
    } else if (this.#pending.has(response.id)) {
      this.#deliveries++;
      this.#pending.settle(response, bytes.length + ITEM_OVERHEAD_BYTES);
    }
  }

  #sendMessage(message: RequestMessage, lane: Lane): void {
    this.#socket?.send(encodeRequest(message), lane);
  }

  #cancel({ id, lane }: Pick<PendingCall, 'id' | 'lane'>): void {
    if (this.#link?.withdraw(id)) return;
    // Behind a full send window, a cancellation would reach a paused node only after it has served the call. It must not
    // overtake the rest of its own request, though.
    this.#sendMessage({ id, type: 'cancel' }, this.#link?.isQueued(id) === false ? 'control' : lane);
  }

  #messageOf(id: number, call: OutgoingCall, sentMs: number | undefined): RequestMessage {
    if (call.type === 'subscription') return { id, ...call };
    const { type, path, input, timeoutMs, traceparent } = call;
    return { id, type, path, input, timeoutMs, sentMs, traceparent };
  }

  /** Sends a call and registers it as pending. If this throws, nothing was sent. */
  #send(call: OutgoingCall, outcome: Outcome): SentCall {
    if (this.#closed) throw new MendlogError('CLOSED', 'the connection was closed');
    const socket = this.#socket;
    if (socket === undefined || this.#options.mayCall?.(call.path) === false)
      throw new MendlogError(
        this.failure?.code ?? 'UNREACHABLE',
        this.failure?.message ?? `no connection to ${this.url}`,
      );
    const id = this.#nextId++;
    const lane = call.lane ?? this.#options.lanes?.get(call.path) ?? 'call';
    const nowMs = this.#ports.runtime.now();
    // Only the call lane carries a send time, by which the server drops late requests: a bulk call has no fixed
    // deadline, and a late heartbeat is still a sign of life.
    const sentMs = lane === 'call' ? this.#serverClock?.at(nowMs) : undefined;
    const bytes = encodeRequest(this.#messageOf(id, call, sentMs));
    if (bytes.length > LIMITS.messageBytesMax) {
      throw new MendlogError(
        'TOO_LARGE',
        `a message of ${bytes.length} bytes is over the limit of ${LIMITS.messageBytesMax}`,
      );
    }
    this.#pending.checkCapacity(bytes.length, lane);
    const timeoutMs = call.type === 'subscription' ? Number.POSITIVE_INFINITY : call.timeoutMs;
    this.#pending.add({
      id,
      path: call.path,
      bytes: bytes.length,
      timeoutMs,
      lane,
      mayAbandon: call.mayAbandon,
      sentMs: nowMs,
      deadlineMs: nowMs + timeoutMs,
      resolve: outcome.resolve,
      reject: outcome.reject,
      onItem: outcome.onItem,
    });
    this.#silence.watch();
    socket.send(bytes, lane, id);
    return {
      cancel: () => {
        if (this.#pending.drop(id)) this.#cancel({ id, lane });
      },
      grant: (creditBytes) => {
        if (this.#pending.has(id)) this.#sendMessage({ id, type: 'credit', creditBytes }, lane);
      },
    };
  }
}
