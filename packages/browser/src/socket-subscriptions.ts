/** The tRPC subscriptions on a client's WebSocket. */
import { MendlogError } from '@mendlog/core';
import { SILENCE_MS_MAX, type SubscriptionEvent } from './event-stream.ts';
import { errorIn } from './server-error.ts';

export interface SocketMessage {
  readonly id?: number;
  readonly result?: { readonly type?: string; readonly data?: unknown };
  readonly error?: unknown;
}

interface Subscriber {
  onEvent(event: SubscriptionEvent): void;
  onEnd(error: MendlogError): void;
}

/** The number of unconsumed events at which a subscription is interrupted, since a WebSocket has no backpressure. */
const QUEUED_EVENTS_MAX = 64;

export class SocketSubscriptions {
  readonly #subscribers = new Map<number, Subscriber>();
  #heardMs = 0;

  /**
   * Routes a message to its subscription, if any. Call it for every message, since each shows that the socket is alive.
   */
  receive({ id = 0, result, error }: SocketMessage): void {
    this.#heardMs = Date.now();
    const subscriber = this.#subscribers.get(id);
    if (error !== undefined) subscriber?.onEnd(errorIn(error));
    else if (result?.type === 'data') subscriber?.onEvent(result.data as SubscriptionEvent);
    else if (result?.type === 'stopped')
      subscriber?.onEnd(new MendlogError('CONNECTION_LOST', 'the server ended the subscription'));
  }

  failAll(error: MendlogError): void {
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
      wake();
    };
    const onEvent = (event: SubscriptionEvent): void => {
      if (queue.push(event) >= QUEUED_EVENTS_MAX)
        onEnd(new MendlogError('OVERLOADED', 'the consumer is behind'));
      wake();
    };
    this.#subscribers.set(id, { onEvent, onEnd });
    signal.onabort = () => wake();
    const stopPinging = this.#keepAlive(socket);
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
      stopPinging();
      onEnd(new MendlogError('CLOSED', 'the subscription has ended'));
    }
  }

  /**
   * Pings the socket periodically. If it stays silent, treats it as closed at once, since its close event could take
   * minutes. Returns a function that stops the pings.
   */
  #keepAlive(socket: WebSocket): () => void {
    let pingedMs = 0;
    const timer = setInterval(() => {
      if (this.#heardMs < pingedMs) {
        socket.close();
        socket.onclose?.(undefined as never);
      } else if (socket.readyState === socket.OPEN) socket.send('PING');
      pingedMs = Date.now();
    }, SILENCE_MS_MAX / 2);
    return () => clearInterval(timer);
  }
}
