/**
 * Makes tRPC calls over one WebSocket, and falls back to HTTP if it cannot be opened, as behind some proxies.
 * A call that was in flight when the connection closed may have been applied.
 *
 * It does not use `@trpc/client`, which sends concurrent calls as one message. Together they can exceed the size
 * limit of a message, and the server then closes the connection. Its WebSocket link also waits for a timer before each
 * send, and has no fallback. Its links add 13 KB gzipped to a page, where these calls take 3 KB.
 */
import { MendlogError } from '@mendlog/core';
import { eventsAt, type SubscriptionEvent } from './event-stream.ts';
import { errorIn, errorOfResponse } from './server-error.ts';
import { abandon, type SocketMessage, SocketSubscriptions } from './socket-subscriptions.ts';

export interface SocketCallerOptions {
  /** URL of a node or gateway, or of a path proxied to one. */
  readonly url: string;
  readonly token?: string | undefined;
  readonly timeoutMs: number;
}

type Kind = 'query' | 'mutation';

interface Call {
  readonly kind: Kind;
  readonly path: string;
  readonly input: unknown;
}

/** How long the first call waits for the WebSocket before it falls back to HTTP. */
const OPEN_MS = 3000;
/**
 * How long to use HTTP after a WebSocket fails to open, at least. Its node may only have been down, and an event stream
 * costs a node far more. The time doubles with each failure.
 */
const HTTP_MS = 15_000;
const HTTP_MS_MAX = 120_000;

export class SocketCaller {
  readonly #options: SocketCallerOptions;
  readonly #base: string;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #subscriptions = new SocketSubscriptions();
  readonly #closed = new AbortController();
  #socket: Promise<WebSocket | undefined> | undefined;
  #httpUntilMs = 0;
  #httpMs = HTTP_MS;
  #nextId = 1;

  constructor(options: SocketCallerOptions) {
    this.#options = options;
    this.#base = options.url.replace(/\/+$/, '');
  }

  /**
   * Calls a procedure over the WebSocket, or over HTTP if that is unavailable. Rejects with a MendlogError, or with the
   * signal's reason as soon as it aborts.
   */
  call(call: Call, signal?: AbortSignal): Promise<unknown> {
    if (signal === undefined) return this.#call(call, signal);
    return new Promise((resolve, reject) => {
      const abort = (): void => reject(signal.reason);
      signal.addEventListener('abort', abort);
      this.#call(call, signal)
        .then(resolve, reject)
        .finally(() => signal.removeEventListener('abort', abort));
    });
  }

  async #call(call: Call, signal: AbortSignal | undefined): Promise<unknown> {
    this.#expectOpen();
    const socket = await this.#open();
    signal?.throwIfAborted();
    return socket === undefined
      ? await this.#callOverHttp(call, AbortSignal.timeout(this.#options.timeoutMs))
      : await this.#callOverSocket(socket, call);
  }

  /** A query without a time limit. It uses HTTP, because the WebSocket cannot cancel a single query. */
  async longQuery(path: string, input: unknown, signal: AbortSignal | undefined): Promise<unknown> {
    const stopped = this.#untilClosed(signal);
    try {
      return await this.#callOverHttp({ kind: 'query', path, input }, stopped.signal);
    } catch (thrown) {
      signal?.throwIfAborted();
      this.#expectOpen();
      throw thrown;
    } finally {
      stopped.stop();
    }
  }

  /**
   * Yields a subscription's events until the signal aborts, the client closes, or it is time to try a WebSocket again.
   * If it ends otherwise, throws a MendlogError.
   */
  async *subscribe(
    path: string,
    input: object,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<SubscriptionEvent, void, undefined> {
    this.#expectOpen();
    const socket = await this.#open();
    const stopped = this.#untilClosed(signal);
    const isFallback = socket === undefined && this.#httpUntilMs > 0;
    const timer = isFallback ? setTimeout(stopped.stop, this.#httpUntilMs - Date.now()) : undefined;
    try {
      if (stopped.signal.aborted) return;
      const address = `${this.#base}/trpc/${path}?input=${encodeURIComponent(JSON.stringify(input))}`;
      yield* socket === undefined
        ? eventsAt(address, this.#authorization(), stopped.signal)
        : this.#subscriptions.events(socket, { id: this.#nextId++, params: { path, input } }, stopped.signal);
    } finally {
      clearTimeout(timer);
      stopped.stop();
    }
  }

  close(): void {
    this.#closed.abort();
    void this.#socket?.then((socket) => socket?.close());
  }

  /** A signal that aborts with the given one, or when the client closes. Stop it after use. */
  #untilClosed(signal: AbortSignal | undefined): { readonly signal: AbortSignal; stop(): void } {
    const stopped = new AbortController();
    const stop = () => stopped.abort();
    const sources = [signal, this.#closed.signal];
    for (const source of sources) source?.addEventListener('abort', stop, { signal: stopped.signal });
    if (sources.some((source) => source?.aborted)) stop();
    return { signal: stopped.signal, stop };
  }

  #expectOpen(): void {
    if (this.#closed.signal.aborted) throw new MendlogError('CLOSED', 'the client is closed');
  }

  #authorization(): Record<string, string> {
    const { token } = this.#options;
    return token === undefined ? {} : { authorization: `Bearer ${token}` };
  }

  #open(): Promise<WebSocket | undefined> {
    if (typeof WebSocket === 'undefined' || Date.now() < this.#httpUntilMs) return Promise.resolve(undefined);
    this.#socket ??= new Promise((resolve) => {
      const { token } = this.#options;
      // Send the token in the first message, because URLs end up in logs.
      const address = `${this.#base.replace(/^http/, 'ws')}/trpc?beats=1${token === undefined ? '' : '&connectionParams=1'}`;
      const socket = new WebSocket(address);
      const timer = setTimeout(() => socket.close(), OPEN_MS);
      let hasOpened = false;
      socket.onopen = () => {
        hasOpened = true;
        this.#httpMs = HTTP_MS;
        clearTimeout(timer);
        if (token !== undefined)
          socket.send(
            JSON.stringify({ method: 'connectionParams', data: { authorization: `Bearer ${token}` } }),
          );
        resolve(socket);
      };
      socket.onmessage = ({ data }) => this.#receive(socket, String(data));
      // A close follows each error, but the `ws` package throws one that has no handler.
      socket.onerror = () => {};
      socket.onclose = () => {
        socket.onclose = null;
        socket.onmessage = null;
        clearTimeout(timer);
        this.#socket = undefined;
        // If the socket had opened, the next call simply reconnects.
        if (!hasOpened) {
          this.#httpUntilMs = Date.now() + this.#httpMs * (1 + Math.random());
          this.#httpMs = Math.min(2 * this.#httpMs, HTTP_MS_MAX);
        }
        this.#rejectPending();
        resolve(undefined);
      };
    });
    return this.#socket;
  }

  async #callOverSocket(socket: WebSocket, { kind, path, input }: Call): Promise<unknown> {
    const [id, response] = [this.#nextId++, Promise.withResolvers<unknown>()];
    socket.send(JSON.stringify({ id, method: kind, params: { path, input } }));
    this.#waiting.set(id, response);
    const timer = setTimeout(() => {
      response.reject(
        new MendlogError('CONNECTION_LOST', `${this.#base} did not respond to ${path} in time`),
      );
    }, this.#options.timeoutMs);
    return await response.promise.finally(() => {
      clearTimeout(timer);
      this.#waiting.delete(id);
    });
  }

  #receive(socket: WebSocket, text: string): void {
    const message: SocketMessage = text.startsWith('{') ? JSON.parse(text) : {};
    this.#subscriptions.receive(message, Number(/^PONG (\d+)/.exec(text)?.[1]));
    // The node has more than its share of the pages. A call in flight would be left in doubt.
    if (message.method === 'reconnect' && this.#waiting.size === 0) abandon(socket);
    const call = this.#waiting.get(message.id ?? 0);
    if (message.error === undefined) call?.resolve(message.result?.data);
    else call?.reject(errorIn(message.error));
  }

  #rejectPending(): void {
    const why = `the connection to ${this.#base} closed without a response`;
    for (const { reject } of this.#waiting.values()) reject(new MendlogError('CONNECTION_LOST', why));
    this.#subscriptions.failAll(new MendlogError('CONNECTION_LOST', why));
  }

  async #callOverHttp({ kind, path, input }: Call, signal: AbortSignal): Promise<unknown> {
    const text = JSON.stringify(input);
    const isQuery = kind === 'query';
    const address = `${this.#base}/trpc/${path}${isQuery && text !== undefined ? `?input=${encodeURIComponent(text)}` : ''}`;
    let body: { result?: { data?: unknown }; error?: unknown } | null;
    let response: Response;
    try {
      response = await fetch(address, {
        method: isQuery ? 'GET' : 'POST',
        headers: {
          'content-type': 'application/json',
          ...this.#authorization(),
        },
        signal,
        ...(isQuery ? {} : { body: text ?? '{}' }),
      });
      body = await response.json();
    } catch (cause) {
      // A query has no side effects, so it is always safe to retry.
      const code = isQuery ? 'UNREACHABLE' : 'CONNECTION_LOST';
      throw new MendlogError(code, `${this.#base} did not respond to ${path}`, { cause });
    }
    if (body?.result === undefined) throw errorOfResponse(response.status, body);
    return body.result.data;
  }
}
