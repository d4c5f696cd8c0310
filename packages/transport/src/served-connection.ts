import { drainingError, type ErrorShape, LIMITS, MendlogError } from '@mendlog/core';
import { Abandonment } from './abandonment.ts';
import { CLUSTER_ID } from './cluster-label.ts';
import type { FaultReason } from './connection-faults.ts';
import { type Grant, isWithin } from './connection-limits.ts';
import { Deadlines } from './deadlines.ts';
import { Credits, sendItems } from './flow-control.ts';
import { Link } from './link/link.ts';
import {
  type CallMessage,
  decodeRequest,
  encodeResponse,
  hasMoreValuesThan,
  type ResponseMessage,
  type SubscribeMessage,
} from './messages.ts';
import {
  CLOCK_ID,
  CONDITION_ID,
  type ConditionNotice,
  DRAINED_CLOSE_CODE,
  hasLanes,
  NOTICE_ID,
} from './protocol.ts';
import type { Runtime, Timer } from './runtime.ts';
import type { Lane, MessageSocket, SocketEvents } from './socket.ts';

/** Resolves to the response or, for a subscription, to an async iterable of items. */
export type CallHandler = (call: IncomingCall) => Promise<unknown>;

export interface ServedConnectionOptions {
  readonly runtime: Runtime;
  readonly handler: CallHandler;
  /** Converts what a handler throws to the error that the caller receives. */
  readonly toErrorShape: (thrown: unknown) => ErrorShape;
  readonly grant: Grant;
  /** Whether the caller is a node or gateway rather than a client. */
  readonly isPeer: boolean;
  /** The protocol version negotiated in the handshake. */
  readonly protocol: string;
  /** Called at most once, when a fault ends the connection. */
  readonly onFault: (reason: FaultReason) => void;
  /** Called after a send that leaves many bytes unsent. */
  readonly onBacklog: () => void;
  readonly onClose: () => void;
}

interface IncomingCall {
  readonly type: 'query' | 'mutation' | 'subscription';
  readonly path: string;
  readonly input: unknown;
  /** Size of the request. */
  readonly bytes: number;
  readonly abandonment: Abandonment;
  /** The handler's deadline, on the runtime's monotonic clock. Infinity for a subscription. */
  readonly deadlineMs: number;
  readonly traceparent?: string | undefined;
}

interface ServedCall {
  readonly id: number;
  /** The lane on which the request arrived, and on which the response is sent. */
  readonly lane: Lane;
  /** When the caller has certainly stopped waiting. The handler's deadline is earlier by the age of the request. */
  readonly deadlineMs: number;
  readonly abandonment: Abandonment;
  readonly credits?: Credits;
}

interface Drain {
  readonly timer: Timer;
  /** A peer's calls that arrived during the drain. */
  readonly heldIds: number[];
  readonly onClosed: () => void;
}

const UNANSWERED_PINGS_MAX = 2;
const BACKLOG_BYTES = 1024 * 1024;
/**
 * The number of MessagePack values in a client's message above which the connection is closed. It exceeds the limit for
 * a call's input, which rejects only that call.
 */
const MESSAGE_VALUES_MAX = 4 * LIMITS.inputValuesMax;
/** Grace period for the closing handshake, after which the socket is terminated. */
const CLOSE_TIMEOUT_MS = 1000;
/**
 * If a request appears to have spent more than this fraction of its timeout in transit, the caller's estimate of the
 * server's clock may be off, so the server sends a new reading.
 */
const DOUBTFUL_AGE_SHARE = 0.1;
const CLOCK_REPORT_PAUSE_MS = 100;

export class ServedConnection implements SocketEvents {
  readonly #socket: MessageSocket;
  readonly #link: Link | undefined;
  readonly #options: ServedConnectionOptions;
  /** Calls whose caller is still waiting. */
  readonly #calls = new Map<number, ServedCall>();
  readonly #deadlines: Deadlines<ServedCall>;
  /** The number of handlers that are still running, including those of abandoned calls. */
  #running = 0;
  #runningBytes = 0;
  #subscriptions = 0;
  /** Pings sent since the last message or pong. */
  #unansweredPings = 0;
  #ended = false;
  #lastAcceptedId = 0;
  readonly #openedMs: number;
  #clockReportedMs = Number.NEGATIVE_INFINITY;
  #drain: Drain | undefined;

  constructor(socket: MessageSocket, options: ServedConnectionOptions) {
    if (hasLanes(options.protocol))
      this.#link = new Link(socket, options.runtime, (bytes, lane) => this.#take(bytes, lane));
    this.#socket = this.#link ?? socket;
    this.#options = options;
    this.#openedMs = options.runtime.now();
    this.#deadlines = new Deadlines({
      runtime: options.runtime,
      inFlight: () => this.#calls.values(),
      onDue: (call) => this.#abandon(call, 'the deadline of the call has passed'),
    });
  }

  get unsentBytes(): number {
    return this.#ended ? 0 : this.#socket.bufferedBytes;
  }

  /** Ends a connection whose responses pile up. */
  dropUnread(): void {
    this.fail('answers-unread');
    this.#socket.terminate();
  }

  notify(): void {
    this.#send({ id: NOTICE_ID, type: 'item', data: null }, 'control');
  }

  relabel(label: string): void {
    this.#send({ id: CLUSTER_ID, type: 'item', data: label }, 'control');
  }

  announce(notice: ConditionNotice): void {
    this.#send({ id: CONDITION_ID, type: 'item', data: notice }, 'control');
  }

  onPong(): void {
    this.#unansweredPings = 0;
  }

  onClose(): void {
    this.#stop();
    this.#options.onClose();
    this.#options.runtime.clearTimeout(this.#drain?.timer);
    this.#drain?.onClosed();
  }

  /**
   * Rejects new calls, and closes the connection once those in flight are answered, or after the timeout.
   * Subscriptions end with the connection. Resolves when it has closed.
   */
  drain(timeoutMs: number): Promise<void> {
    return new Promise((onClosed) => {
      const timer = this.#options.runtime.setTimeout(() => this.#endDrain(), timeoutMs);
      this.#drain = { timer, heldIds: [], onClosed };
      this.#endDrainIfIdle();
    });
  }

  /**
   * Rejects a call that arrives during a drain. A peer's rejection is held back until the drain ends: the peer reroutes
   * a rejected write at once, and that write must not overtake its earlier ones.
   */
  #refuseWhileDraining({ heldIds }: Drain, id: number): void {
    const { isPeer, grant } = this.#options;
    if (isPeer && heldIds.length < grant.calls) heldIds.push(id);
    else this.#send(refusal(id, drainingError(isPeer ? 'UNREACHABLE' : 'UNAVAILABLE').toShape()));
  }

  #endDrainIfIdle(): void {
    if (this.#drain === undefined) return;
    for (const { credits } of this.#calls.values()) if (credits === undefined) return;
    this.#endDrain();
  }

  #endDrain(): void {
    if (this.#ended) return;
    // The close reason may not cover the held calls, because a later one in another lane may have been accepted.
    const error = drainingError('UNREACHABLE').toShape();
    for (const id of this.#drain?.heldIds ?? []) this.#send(refusal(id, error));
    this.#end();
    this.#socket.close(DRAINED_CLOSE_CODE, String(this.#lastAcceptedId));
  }

  /** Sends a ping, or ends the connection if the last two got no reply. Must be called periodically. */
  checkAlive(): void {
    if (this.#ended) return;
    if (this.#unansweredPings >= UNANSWERED_PINGS_MAX) {
      this.fail(this.#socket.bufferedBytes > 0 ? 'answers-unread' : 'silent');
      this.#socket.terminate();
      return;
    }
    this.#unansweredPings++;
    this.#socket.ping();
    this.#reportClock();
  }

  #reportClock(): void {
    const { runtime } = this.#options;
    const nowMs = runtime.now();
    if (nowMs - this.#clockReportedMs < CLOCK_REPORT_PAUSE_MS) return;
    this.#clockReportedMs = nowMs;
    this.#send({ id: CLOCK_ID, type: 'item', data: Math.floor(nowMs - this.#openedMs) }, 'control');
  }

  /** The deadline for a call's handler, counted from when the request was sent. Throws if it has passed. */
  #deadlineOf(request: CallMessage | SubscribeMessage, { deadlineMs }: ServedCall): number {
    if (request.type === 'subscription' || request.sentMs === undefined) return deadlineMs;
    const { sentMs, timeoutMs } = request;
    const ageMs = Math.max(0, deadlineMs - timeoutMs - (this.#openedMs + sentMs));
    if (ageMs > timeoutMs * DOUBTFUL_AGE_SHARE) this.#reportClock();
    if (ageMs < timeoutMs) return deadlineMs - ageMs;
    throw new MendlogError('REQUEST_TIMEOUT', 'the request arrived after its deadline, and was not executed');
  }

  /** Ends the connection with a WebSocket close code. */
  refuse(reason: FaultReason, code: number, why: string): void {
    if (this.#ended) return;
    this.fail(reason);
    this.#socket.close(code, why);
  }

  terminate(): void {
    this.#socket.terminate();
  }

  onMessage(bytes: Uint8Array): void {
    if (this.#ended) return;
    this.#unansweredPings = 0;
    if (!this.#options.isPeer && hasMoreValuesThan(bytes, MESSAGE_VALUES_MAX)) {
      this.refuse('garbage', 1007, 'too many values');
      return;
    }
    try {
      if (this.#link === undefined) this.#take(bytes, 'call');
      else this.#link.receive(bytes);
    } catch {
      this.refuse('garbage', 1007, 'malformed message');
    }
  }

  #take(message: Uint8Array, lane: Lane): void {
    if (this.#ended) return;
    const request = decodeRequest(message);
    const bytes = message.length;
    const known = this.#calls.get(request.id);
    switch (request.type) {
      // A cancel or credit can arrive after its call has completed.
      case 'cancel':
        if (known !== undefined) this.#abandon(known, 'the caller cancelled the call');
        else this.#link?.withdraw(request.id);
        return;
      case 'credit':
        known?.credits?.grant(request.creditBytes);
        return;
      default:
        if (known !== undefined) throw new MendlogError('MALFORMED', 'two calls in flight have the same id');
        if (this.#drain !== undefined) this.#refuseWhileDraining(this.#drain, request.id);
        else if (this.#hasCapacityFor(bytes, lane)) void this.#serve(request, bytes, lane);
        else this.#send(refusal(request.id, { code: 'OVERLOADED', message: 'too many calls in flight' }));
    }
  }

  #hasCapacityFor(bytes: number, lane: Lane): boolean {
    return isWithin(
      this.#options.grant,
      { calls: this.#running - this.#subscriptions + 1, bytes: this.#runningBytes + bytes },
      lane === 'control',
    );
  }

  async #serve(request: CallMessage | SubscribeMessage, bytes: number, lane: Lane): Promise<void> {
    const call = this.#begin(request, lane);
    this.#running++;
    this.#runningBytes += bytes;
    try {
      const { abandonment, credits } = call;
      const deadlineMs = this.#deadlineOf(request, call);
      const { type, path, input } = request;
      const traceparent = type === 'subscription' ? undefined : request.traceparent;
      const incoming = { type, path, input, abandonment, deadlineMs, bytes, traceparent };
      const data = await this.#options.handler(incoming);
      if (credits === undefined) this.#respond(call, { id: call.id, type: 'answer', data });
      else {
        const send = (item: unknown) => this.#send({ id: call.id, type: 'item', data: item }, lane);
        this.#subscriptions++;
        await sendItems(data, { credits, signal: abandonment.signal, send }).finally(
          () => this.#subscriptions--,
        );
        this.#respond(call, { id: call.id, type: 'end' });
      }
    } catch (thrown) {
      this.#refuse(call, thrown);
    } finally {
      this.#running--;
      this.#runningBytes -= bytes;
      this.#endDrainIfIdle();
    }
  }

  #begin(request: CallMessage | SubscribeMessage, lane: Lane): ServedCall {
    const { id } = request;
    this.#lastAcceptedId = Math.max(this.#lastAcceptedId, id);
    const abandonment = new Abandonment();
    let call: ServedCall;
    if (request.type === 'subscription') {
      const credits = new Credits(request.creditBytes);
      call = { id, lane, abandonment, credits, deadlineMs: Number.POSITIVE_INFINITY };
    } else {
      const nowMs = this.#options.runtime.now();
      call = { id, lane, abandonment, deadlineMs: nowMs + request.timeoutMs };
      this.#deadlines.watch(call.deadlineMs, nowMs);
    }
    this.#calls.set(id, call);
    return call;
  }

  #refuse(call: ServedCall, thrown: unknown): void {
    try {
      this.#respond(call, refusal(call.id, this.#options.toErrorShape(thrown)));
    } catch {
      this.#respond(call, refusal(call.id, { code: 'INTERNAL', message: 'the error could not be sent' }));
    }
  }

  #respond(call: ServedCall, message: ResponseMessage): void {
    if (this.#calls.get(call.id) !== call) return;
    // If this throws, the call stays registered so that the error can be sent instead.
    this.#send(message, call.lane);
    this.#calls.delete(call.id);
  }

  /** Sends a response, and returns its size, or 0 if it was not sent. Throws TOO_LARGE above the message size limit. */
  #send(message: ResponseMessage, lane: Lane = 'call'): number {
    if (this.#ended || !this.#socket.isOpen) return 0;
    if (this.#socket.bufferedBytes > LIMITS.connectionBytesMax) {
      this.dropUnread();
      return 0;
    }
    const bytes = encodeResponse(message);
    if (bytes.length > LIMITS.messageBytesMax)
      throw new MendlogError('TOO_LARGE', 'the response exceeds the message size limit');
    this.#socket.send(bytes, lane, message.id);
    if (this.#socket.bufferedBytes > BACKLOG_BYTES) this.#options.onBacklog();
    return bytes.length;
  }

  #abandon(call: ServedCall, why: string): void {
    this.#calls.delete(call.id);
    call.abandonment.abandon(new MendlogError('CONNECTION_LOST', why));
  }

  /** Reports a fault, and stops serving. */
  fail(reason: FaultReason): void {
    if (this.#ended) return;
    this.#options.onFault(reason);
    this.#end();
  }

  #end(): void {
    this.#stop();
    this.#options.runtime.setTimeout(() => this.#socket.terminate(), CLOSE_TIMEOUT_MS).unref();
  }

  #stop(): void {
    this.#ended = true;
    this.#deadlines.stop();
    for (const call of this.#calls.values()) this.#abandon(call, 'the caller disconnected');
  }
}

function refusal(id: number, error: ErrorShape): ResponseMessage {
  return { id, type: 'refusal', error };
}
