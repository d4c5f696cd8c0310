// A few procedures behind a real HTTP server, and raw WebSocket clients that can send anything.
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type ErrorShape, LIMITS, MendlogError } from '@mendlog/core';
import { WebSocket } from 'ws';
import type { Abandonment } from '../src/abandonment.ts';
import type { Mutation, Query, Subscription } from '../src/calls.ts';
import { Connection, type ConnectionOptions } from '../src/connection.ts';
import { ConnectionFaults } from '../src/connection-faults.ts';
import { PROTOCOLS } from '../src/protocol.ts';
import { BinaryAdapter, type BinaryAdapterOptions } from '../src/serve-websocket-upgrades.ts';

interface Context {
  readonly authorization: string | undefined;
  /** Calls of `wait` that have begun. */
  readonly waiting: Set<(value: string) => void>;
  /** The reasons for which calls of `wait` were abandoned. */
  readonly aborts: string[];
  readonly abandonment: Abandonment;
  readonly generators: Generators;
}

/** What the subscriptions of a server have done. */
interface Generators {
  begun: number;
  ended: number;
  /** Total items pulled from all subscriptions. */
  produced: number;
}

interface ItemsInput {
  readonly items: number;
  readonly bytes: number;
  /** Then it throws, waits for its end, or returns something that is too long. */
  readonly finish?: 'refuse' | 'wait' | 'too-long';
}

/** The test procedures, with their input and output types. */
export interface TestCalls {
  readonly echo: Query<unknown, unknown>;
  readonly length: Mutation<Uint8Array, { readonly length: number }>;
  readonly authorization: Query<void, string | undefined>;
  readonly bytes: Query<number, Uint8Array>;
  readonly wait: Query<void, string>;
  readonly items: Subscription<ItemsInput, { readonly number: number; readonly bytes: Uint8Array }>;
  readonly refuse: Query<void, never>;
  readonly fail: Query<void, never>;
}

const CALLS: Readonly<Record<string, (input: unknown, context: Context) => unknown>> = {
  'query echo': (input) => input,
  'mutation length': (input) => ({ length: bytesOf(input).length }),
  'query authorization': (_, { authorization }) => authorization,
  'query bytes': (input) => new Uint8Array(Number(input)),
  'query wait': (_, { abandonment: { signal }, waiting, aborts }) =>
    new Promise<string>((resolve) => {
      waiting.add(resolve);
      signal.addEventListener('abort', () => aborts.push(String(signal.reason.message)));
    }),
  'subscription items': (input, context) => producedItems(itemsInputOf(input), context),
  'query refuse': () => {
    throw new MendlogError('AMBIGUOUS_ID', 'two records', {
      details: { versions: ['1-a', '1-b'], needed: 2 },
    });
  },
  'query fail': () => {
    throw new Error('a secret of the server');
  },
};

async function* producedItems(
  { items, bytes, finish }: ItemsInput,
  { generators, abandonment }: Context,
): AsyncGenerator<{ readonly number: number; readonly bytes: Uint8Array }> {
  generators.begun++;
  try {
    for (let number = 0; number < items; number++) {
      generators.produced++;
      yield { number, bytes: new Uint8Array(bytes) };
    }
    if (finish === 'refuse') throw new MendlogError('NOT_FOUND', 'no more of them');
    if (finish === 'too-long') yield { number: items, bytes: new Uint8Array(LIMITS.messageBytesMax) };
    const { signal } = abandonment;
    if (finish === 'wait' && !signal.aborted) await once(signal, 'abort');
  } finally {
    generators.ended++;
  }
}

function itemsInputOf(input: unknown): ItemsInput {
  const { items, bytes, finish } = Object(input);
  return { items: Number(items), bytes: Number(bytes), finish };
}

function bytesOf(input: unknown): Uint8Array {
  if (input instanceof Uint8Array) return input;
  throw new TypeError('bytes are needed here');
}

function toErrorShape(thrown: unknown): ErrorShape {
  return thrown instanceof MendlogError
    ? thrown.toShape()
    : { code: 'INTERNAL', message: 'an internal error' };
}

type AdapterOptions = Partial<BinaryAdapterOptions>;

export class TestServer implements AsyncDisposable {
  /** Calls of `wait` on any connection, to be answered by the test. */
  readonly waiting = new Set<(value: string) => void>();
  readonly aborts: string[] = [];
  readonly generators: Generators = { begun: 0, ended: 0, produced: 0 };
  readonly #opened: { close(): void }[] = [];
  #running: { server: Server; adapter: BinaryAdapter } | undefined;
  #port = 0;

  /** What was logged of connections that were ended. */
  readonly logged: Readonly<Record<string, unknown>>[] = [];
  readonly faults = new ConnectionFaults({ warn: (_, facts) => this.logged.push(facts) });

  readonly #options: AdapterOptions;

  private constructor(options: AdapterOptions) {
    this.#options = options;
  }

  static async start(options: AdapterOptions = {}): Promise<TestServer> {
    const server = new TestServer(options);
    await server.listen();
    return server;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get connections(): number {
    return this.#running?.adapter.size ?? 0;
  }

  /** On a free port at first, and on the same one after `die`. */
  async listen(): Promise<void> {
    const adapter = new BinaryAdapter({
      handlerFor:
        ({ headers: { authorization } }) =>
        async ({ type, path, input, abandonment }) => {
          const { waiting, aborts, generators } = this;
          const call = CALLS[`${type} ${path}`];
          if (call === undefined) throw new MendlogError('NOT_FOUND', `there is no ${type} ${path}`);
          return call(input, { authorization, waiting, aborts, abandonment, generators });
        },
      toErrorShape,
      faults: this.faults,
      ...this.#options,
    });
    const server = createServer();
    server.on('upgrade', (request, socket, head) => {
      socket.on('error', () => socket.destroy());
      adapter.handleUpgrade(request, socket, head);
    });
    server.listen(this.#port, '127.0.0.1');
    await once(server, 'listening');
    this.#running = { server, adapter };
    const address = server.address();
    if (address === null || typeof address === 'string') throw new Error('the server has no port');
    this.#port = address.port;
  }

  announce(...notice: Parameters<BinaryAdapter['announce']>): void {
    this.#running?.adapter.announce(...notice);
  }

  async drain(...how: Parameters<BinaryAdapter['drain']>): Promise<void> {
    await this.#running?.adapter.drain(...how);
  }

  /** Every connection breaks and the port is free, as when the process dies. */
  async die(): Promise<void> {
    if (this.#running === undefined) return;
    const { server, adapter } = this.#running;
    this.#running = undefined;
    const closed = once(server, 'close');
    server.close();
    adapter.close();
    server.closeAllConnections();
    await closed;
  }

  connect(options: Partial<ConnectionOptions> = {}): Connection<TestCalls> {
    const connection = new Connection<TestCalls>({ url: this.url, ...options });
    this.#opened.push(connection);
    return connection;
  }

  async connectOpen(options: Partial<ConnectionOptions> = {}): Promise<Connection<TestCalls>> {
    const connection = this.connect(options);
    if (!(await connection.waitUntilOpen(5000))) throw new Error('the connection did not open');
    return connection;
  }

  async connectRaw(): Promise<RawClient> {
    const client = new RawClient(this.url);
    this.#opened.push(client);
    await client.opened;
    return client;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const opened of this.#opened) opened.close();
    await this.die();
  }
}

/** A raw WebSocket that need not follow the protocol. */
export class RawClient {
  readonly socket: WebSocket;
  readonly opened: Promise<unknown>;
  /** The close code, once the connection has ended. */
  readonly ended: Promise<number>;
  readonly received: Uint8Array[] = [];

  constructor(url: string) {
    this.socket = new WebSocket(url.replace(/^http/, 'ws'), [...PROTOCOLS]);
    this.socket.binaryType = 'nodebuffer';
    this.opened = once(this.socket, 'open');
    this.ended = once(this.socket, 'close').then(([code]) => code);
    this.socket.on('message', (bytes: Buffer) => this.received.push(bytes));
    this.socket.on('error', () => {});
  }

  close(): void {
    this.socket.terminate();
  }
}
