/**
 * Makes tRPC calls over one WebSocket, and falls back to HTTP if it cannot be opened, as behind some proxies.
 * A call that was in flight when the connection closed may have been applied.
 */
import { type ErrorShape, isErrorCode, MendlogError } from '@mendlog/core';

export interface CallerOptions {
  /** URL of a node or gateway, or of a path proxied to one. */
  readonly url: string;
  readonly token?: string | undefined;
  readonly timeoutMs: number;
}

type Kind = 'query' | 'mutation';

interface Waiting {
  readonly resolve: (data: unknown) => void;
  readonly reject: (error: MendlogError) => void;
  readonly timer: ReturnType<typeof setTimeout>;
}

/** How long the first call waits for the WebSocket before it falls back to HTTP. */
const OPEN_MS = 3000;
/** How long to use HTTP after a WebSocket fails to open. */
const HTTP_MS = 30_000;

export class Caller {
  readonly #options: CallerOptions;
  readonly #base: string;
  readonly #waiting = new Map<number, Waiting>();
  #socket: Promise<WebSocket | undefined> | undefined;
  #httpUntilMs = 0;
  #nextId = 1;
  #isClosed = false;

  constructor(options: CallerOptions) {
    this.#options = options;
    this.#base = options.url.replace(/\/+$/, '');
  }

  /** Rejects with a MendlogError. */
  async call(kind: Kind, path: string, input: unknown): Promise<unknown> {
    if (this.#isClosed) throw new MendlogError('CLOSED', 'the client is closed');
    const socket = await this.#open();
    return socket === undefined
      ? await this.#callOverHttp(kind, path, input)
      : await this.#callOverSocket(socket, { kind, path, input });
  }

  close(): void {
    this.#isClosed = true;
    void this.#socket?.then((socket) => socket?.close());
  }

  #open(): Promise<WebSocket | undefined> {
    if (typeof WebSocket === 'undefined' || Date.now() < this.#httpUntilMs) return Promise.resolve(undefined);
    this.#socket ??= new Promise((resolve) => {
      const { token } = this.#options;
      // Send the token in the first message, because URLs end up in logs.
      const address = `${this.#base.replace(/^http/, 'ws')}/trpc${token === undefined ? '' : '?connectionParams=1'}`;
      const socket = new WebSocket(address);
      const timer = setTimeout(() => socket.close(), OPEN_MS);
      let hasOpened = false;
      socket.onopen = () => {
        hasOpened = true;
        clearTimeout(timer);
        if (token !== undefined)
          socket.send(
            JSON.stringify({ method: 'connectionParams', data: { authorization: `Bearer ${token}` } }),
          );
        resolve(socket);
      };
      socket.onmessage = ({ data }) => this.#receive(String(data));
      socket.onclose = () => {
        clearTimeout(timer);
        this.#socket = undefined;
        // If the socket had opened, the next call simply reconnects.
        if (!hasOpened) this.#httpUntilMs = Date.now() + HTTP_MS;
        this.#rejectPending();
        resolve(undefined);
      };
    });
    return this.#socket;
  }

  #callOverSocket(
    socket: WebSocket,
    { kind, path, input }: { kind: Kind; path: string; input: unknown },
  ): Promise<unknown> {
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(id);
        reject(new MendlogError('CONNECTION_LOST', `${this.#base} did not respond to ${path} in time`));
      }, this.#options.timeoutMs);
      this.#waiting.set(id, { resolve, reject, timer });
      socket.send(JSON.stringify({ id, method: kind, params: { path, input } }));
    });
  }

  #receive(text: string): void {
    const message: { id?: number; result?: { data?: unknown }; error?: unknown } = text.startsWith('{')
      ? JSON.parse(text)
      : {};
    const call = this.#waiting.get(message.id ?? 0);
    if (call === undefined) return;
    this.#waiting.delete(message.id ?? 0);
    clearTimeout(call.timer);
    if (message.error === undefined) call.resolve(message.result?.data);
    else call.reject(errorIn(message.error));
  }

  #rejectPending(): void {
    for (const { reject, timer } of this.#waiting.values()) {
      clearTimeout(timer);
      reject(
        new MendlogError('CONNECTION_LOST', `the connection to ${this.#base} closed without a response`),
      );
    }
    this.#waiting.clear();
  }

  async #callOverHttp(kind: Kind, path: string, input: unknown): Promise<unknown> {
    const { token, timeoutMs } = this.#options;
    const text = JSON.stringify(input);
    const isQuery = kind === 'query';
    const address = `${this.#base}/trpc/${path}${isQuery && text !== undefined ? `?input=${encodeURIComponent(text)}` : ''}`;
    let body: { result?: { data?: unknown }; error?: unknown };
    try {
      const response = await fetch(address, {
        method: isQuery ? 'GET' : 'POST',
        headers: {
          'content-type': 'application/json',
          ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        },
        signal: AbortSignal.timeout(timeoutMs),
        ...(isQuery ? {} : { body: text ?? '{}' }),
      });
      body = await response.json();
    } catch (cause) {
      // A query has no side effects, so it is always safe to retry.
      const code = isQuery ? 'UNREACHABLE' : 'CONNECTION_LOST';
      throw new MendlogError(code, `${this.#base} did not respond to ${path}`, { cause });
    }
    if (body.error !== undefined) throw errorIn(body.error);
    return body.result?.data;
  }
}

/** Falls back to INTERNAL for errors from other servers, or with a code from a later release. */
function errorIn(error: unknown): MendlogError {
  const shape = shapeIn(error);
  return shape === undefined
    ? new MendlogError('INTERNAL', 'the server returned an error with an unknown code')
    : MendlogError.fromShape(shape);
}

function shapeIn(error: unknown): ErrorShape | undefined {
  let value = error;
  for (const name of ['data', 'mendlog'])
    value = typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
  const isShape = typeof value === 'object' && value !== null && isErrorCode(Reflect.get(value, 'code'));
  return isShape ? (value as ErrorShape) : undefined;
}
