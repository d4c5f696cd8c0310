/** The tRPC subscriptions on a client's WebSocket. */
import { MendlogError } from '@mendlog/core';
import { SILENCE_MS_MAX, type SubscriptionEvent } from './event-stream.ts';
import { errorIn } from './server-error.ts';

export interface SocketMessage {
  readonly id?: number;
  readonly method?: string;
  readonly result?: { readonly type?: string; readonly data?: unknown };
  readonly error?: unknown;
}

interface Subscriber {
  onEvent(event: SubscriptionEvent): void;
  onEnd(error: MendlogError): void;
}

/** The number of unconsumed events at which a subscription is interrupted, since a WebSocket has no backpressure. */
const QUEUED_EVENTS_MAX = 64;

const ANSWER_MS = SILENCE_MS_MAX / 2;

export class SocketSubscriptions {
  readonly #subscribers = new Map<number, Subscriber>();
  #heardMs = 0;
  /** How long the server may be silent before it is pinged. A busy one announces a longer time. */
  #quietMs = ANSWER_MS;
  #watchdog: ReturnType<typeof setTimeout> | undefined;

  /**
   * Routes a message to its subscription, if any. Call it for every message, since each shows that the socket is alive.
   */
  receive({ id = 0, result, error }: SocketMessage, nextBeatMs: number): void {
    this.#heardMs = Date.now();
    if (nextBeatMs > 0) this.#quietMs = Math.max(ANSWER_MS, nextBeatMs);
    const subscriber = this.#subscribers.get(id);
    if (error !== undefined) subscriber?.onEnd(errorIn(error));
    else if (result?.type === 'data') subscriber?.onEvent(result.data as SubscriptionEvent);
    else if (result?.type === 'stopped')
      subscriber?.onEnd(new MendlogError('CONNECTION_LOST', 'the server ended the subscription'));
  }

  failAll(error: MendlogError): void {
    this.#quietMs = ANSWER_MS;
    for (const { onEnd } of this.#subscribers.values()) onEnd(error);
  }

  /**
   * Subscribes, and yields the events until the signal aborts. If the subscription ends otherwise, throws a
   * MendlogError.
   */
  async *events(
    socket: WebSocket,
    { id, params }: { readonly id: number; readonly params: object },
    signal: AbortSignal,
  ): AsyncGenerator<SubscriptionEvent, void, undefined> {
    const queue: SubscriptionEvent[] = [];
    let failure: MendlogError | undefined;
    let wake = () => {};
    const onEnd = (error: MendlogError): void => {
      failure ??= error;
      if (this.#subscribers.delete(id) && socket.readyState === socket.OPEN)
        socket.send(JSON.stringify({ id, method: 'subscription.stop' }));
      if (this.#subscribers.size === 0) clearTimeout(this.#watchdog);
      wake();
    };
    const onEvent = (event: SubscriptionEvent): void => {
      if (queue.push(event) >= QUEUED_EVENTS_MAX)
        onEnd(new MendlogError('OVERLOADED', 'the consumer is behind'));
      wake();
    };
    this.#subscribers.set(id, { onEvent, onEnd });
    signal.onabort = () => wake();
    if (this.#subscribers.size === 1) this.#watchdog = setTimeout(() => this.#watch(socket, 0), ANSWER_MS);
    try {
      socket.send(JSON.stringify({ id, method: 'subscription', params }));
      while (!signal.aborted) {
        const event = queue.shift();
        if (event !== undefined) yield event;
        else if (failure !== undefined) throw failure;
        else
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
      }
    } finally {
      onEnd(new MendlogError('CLOSED', 'the subscription has ended'));
    }
  }

  /** Pings a silent socket, and gives it up if that has no answer. */
  #watch(socket: WebSocket, pingedMs: number): void {
    if (this.#heardMs < pingedMs) {
      abandon(socket);
      return;
    }
    const nowMs = Date.now();
    const leftMs = this.#heardMs + this.#quietMs - nowMs;
    if (leftMs <= 0 && socket.readyState === socket.OPEN) socket.send('PING');
    this.#watchdog = setTimeout(
      () => this.#watch(socket, leftMs <= 0 ? nowMs : 0),
      leftMs <= 0 ? ANSWER_MS : leftMs,
    );
  }
}

/** Treats a socket as closed at once, since its close event could take minutes. */
export function abandon(socket: WebSocket): void {
  socket.close();
  socket.onclose?.(undefined as never);
}
