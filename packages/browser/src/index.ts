/**
 * A client for web pages: small, without Node.js, and with the calls of the usual client that a page needs. Values are JSON, as
 * they are there by default.
 */
import type { AppRouter } from '@mendlog/node';
import { Caller } from './socket.js';

export { type ErrorCode, MendlogError } from '@mendlog/core';

export interface ClientOptions {
  /** Of a node or gateway, or of a path that leads to one; the page's own site unless told. */
  readonly url?: string | undefined;
  /** Where the cluster asks for one. Whoever has the page can read it: give it what the page needs, and no more. */
  readonly token?: string | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface BrowserRecord {
  readonly version: string;
  readonly id: number;
  /** Milliseconds since 1970. */
  readonly timeMs: number;
  readonly key?: string;
  readonly value: unknown;
}

export interface WriteResult {
  readonly version: string;
  readonly id: number;
  readonly acks: number;
}

export interface ScanOptions {
  /** Version or counter of the first and the last record, both included. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly limit?: number | undefined;
  /** From the last to the first. */
  readonly reverse?: boolean | undefined;
}

export interface TailOptions {
  /** Ends it. */
  readonly signal?: AbortSignal | undefined;
  /** Between two looks for new records. */
  readonly everyMs?: number | undefined;
  /** Called when it has begun: what is written from then on is seen. */
  readonly onBegin?: (() => void) | undefined;
}

type Calls = AppRouter['_def']['record']['records'];
type Output<Name extends keyof Calls> = Calls[Name]['_def']['$types']['output'];
type Entry = Output<'scan'>['records'][number];

const TIMEOUT_MS = 10_000;
const PAGE = 500;
const EVERY_MS = 1000;

export class BrowserPartition {
  readonly name: string;
  readonly #caller: Caller;

  constructor(name: string, caller: Caller) {
    this.name = name;
    this.#caller = caller;
  }

  append(value: unknown): Promise<WriteResult> {
    return this.#write('append', { message: textOf(value) });
  }

  put(key: string, value: unknown): Promise<WriteResult> {
    return this.#write('put', { key, message: textOf(value) });
  }

  delete(key: string): Promise<WriteResult> {
    return this.#write('delete', { key });
  }

  /** The record that holds a key; undefined where none does. */
  get(key: string): Promise<BrowserRecord | undefined> {
    return this.#find('get', { key });
  }

  /** By version or counter. */
  read(id: string | number): Promise<BrowserRecord | undefined> {
    return this.#find('read', { id: String(id) });
  }

  async *scan({
    from,
    to,
    limit = Number.POSITIVE_INFINITY,
    reverse = false,
  }: ScanOptions = {}): AsyncGenerator<BrowserRecord, void, undefined> {
    let range = { from, to };
    for (let left = limit; left > 0; ) {
      const page = await this.#page({ ...range, reverse, limit: Math.min(left, PAGE) });
      for (const record of page.records) if (record.deleted !== true) yield recordOf(record);
      left -= page.records.length;
      if (page.next === undefined) return;
      range = reverse ? { from, to: page.next } : { from: page.next, to };
    }
  }

  /** Records that are written from now on, in order of version, until the signal aborts. */
  async *tail({
    signal,
    everyMs = EVERY_MS,
    onBegin,
  }: TailOptions = {}): AsyncGenerator<BrowserRecord, void, undefined> {
    const newest = await this.#page({ reverse: true, limit: 1 });
    let last = newest.records[0]?.version;
    onBegin?.();
    const isOver = () => signal?.aborted === true;
    while (!isOver()) {
      const page = await this.#page({ from: last, limit: PAGE });
      for (const record of page.records) {
        if (record.version === last || isOver()) continue;
        last = record.version;
        if (record.deleted !== true) yield recordOf(record);
      }
      if (page.next === undefined) await pause(everyMs, signal);
    }
  }

  async #write(name: 'append' | 'put' | 'delete', input: object): Promise<WriteResult> {
    const answer = await this.#caller.ask('mutation', `records.${name}`, {
      partitionId: this.name,
      ...input,
    });
    const { version, id, acks } = answer as Output<typeof name>;
    return { version, id, acks };
  }

  async #find(name: 'get' | 'read', input: object): Promise<BrowserRecord | undefined> {
    try {
      const answer = await this.#caller.ask('query', `records.${name}`, { partitionId: this.name, ...input });
      const record = answer as Output<typeof name>;
      return record.deleted === true ? undefined : recordOf(record);
    } catch (thrown) {
      if (isNotFound(thrown)) return undefined;
      throw thrown;
    }
  }

  async #page(range: object): Promise<Pick<Output<'scan'>, 'records' | 'next'>> {
    try {
      const answer = await this.#caller.ask('query', 'records.scan', { partitionId: this.name, ...range });
      return answer as Output<'scan'>;
    } catch (thrown) {
      // It begins with its first record.
      if (isNotFound(thrown)) return { records: [] };
      throw thrown;
    }
  }
}

export interface BrowserClient {
  partition(name: string): BrowserPartition;
  close(): void;
}

/** Connects with the first call. */
export function createClient(options: ClientOptions = {}): BrowserClient {
  // Bundlers give pages this client as `mendlog/client` too: its token must not go to another address than was meant.
  if ('nodes' in options || 'secret' in options)
    throw new TypeError(
      "the client for browsers takes url and token, not nodes or secret: in Node.js import from 'mendlog'",
    );
  const { url, token, timeoutMs = TIMEOUT_MS } = options;
  const caller = new Caller({ url: url ?? location.origin, token, timeoutMs });
  return { partition: (name) => new BrowserPartition(name, caller), close: () => caller.close() };
}

function textOf(value: unknown): string {
  const text = JSON.stringify(value);
  if (text === undefined) throw new TypeError('this value has no JSON');
  return text;
}

/** What is no JSON, as other programs may store, is text. */
function recordOf({ version, id, timeMs, key, message, messageBase64 }: Entry): BrowserRecord {
  let value: unknown = message ?? messageBase64;
  try {
    if (message !== undefined) value = JSON.parse(message);
  } catch {
    // It stays text.
  }
  return { version, id, timeMs, ...(key === undefined ? {} : { key }), value };
}

function isNotFound(thrown: unknown): boolean {
  return typeof thrown === 'object' && thrown !== null && Reflect.get(thrown, 'code') === 'NOT_FOUND';
}

async function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  await new Promise<void>((resolve) => {
    const done = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal?.addEventListener('abort', done);
  });
}
