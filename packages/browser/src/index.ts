/** A small browser client with a subset of the Node.js client's methods. Values are stored as JSON. */
import { errorOfCall, MendlogError, RecentVersions } from '@mendlog/core';
import type { AppRouter, TailEvent } from '@mendlog/node';
import { type BrowserRecord, recordOf } from './record.js';
import { type BrowserSearch, searchOver } from './search.js';
import { SocketCaller } from './socket.js';

export { type ErrorCode, MendlogError } from '@mendlog/core';
export { logsql, type QueryResult, type QueryValue } from '@mendlog/query';
export type { BrowserRecord } from './record.js';
export type { CountOptions, CountResult, QueryOptions, SearchHit, SearchOptions } from './search.js';

/** The options of `createClient()`. */
export interface ClientOptions {
  /** URL of a node or gateway, or of a path proxied to one. Defaults to the page's origin. */
  readonly url?: string | undefined;
  /** Access token, if required. Anyone who loads the page can read it, so grant only what the page needs. */
  readonly token?: string | undefined;
  /** How long a read or write waits for its response, in milliseconds. Defaults to 10,000. */
  readonly timeoutMs?: number | undefined;
}

/** The acknowledgement of a write. */
export interface WriteResult {
  /** The record's permanent, unique identifier. */
  readonly version: string;
  /** The counter part of the version. Two records can share it. */
  readonly id: number;
  /** Number of replicas that had flushed the record when the node responded. */
  readonly acks: number;
}

/** The options of `partition.append()`. */
export interface AppendOptions {
  /**
   * A key that makes the append safe to repeat, such as a request ID. For 24 hours by default, calls with the same key,
   * partition and token store one record and return its version.
   */
  readonly idempotencyKey?: string | undefined;
}

export interface ScanOptions {
  /** The lower bound of the range: a version or a counter, inclusive. */
  readonly from?: string | undefined;
  /** The upper bound of the range: a version or a counter, inclusive. */
  readonly to?: string | undefined;
  /** The maximum number of records. By default, there is no limit. */
  readonly limit?: number | undefined;
  /** Returns the newest record first. */
  readonly reverse?: boolean | undefined;
}

export interface TailOptions {
  /** Stops the tail. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Where to start. `now` (default): records written from now on. `start`: all existing records too. A `Date`: those
   * since then.
   */
  readonly from?: 'now' | 'start' | Date | undefined;
  /** Called when a trim or purge has removed records that the tail had not delivered. */
  readonly onGap?: ((gap: TailGap) => void) | undefined;
  /** Called for each record of which no replica has an intact copy. By default, the console shows a warning. */
  readonly onLost?: ((record: LostRecord) => void) | undefined;
  /** How long to retry without a connection before throwing. Defaults to 60,000. */
  readonly patienceMs?: number | undefined;
  /** The pause before reconnecting, in milliseconds. Defaults to 1000. */
  readonly everyMs?: number | undefined;
  /** Called once the tail has started. Records written after that are delivered. */
  readonly onBegin?: (() => void) | undefined;
}

export type TailGap = TailEvent['gaps'][number];
export type LostRecord = NonNullable<TailEvent['lost']>[number];

type Calls = AppRouter['_def']['record']['records'];
type Output<Name extends keyof Calls> = Calls[Name]['_def']['$types']['output'];

const TIMEOUT_MS = 10_000;
const PAGE = 500;
const EVERY_MS = 1000;
const PATIENCE_MS = 60_000;
const REMEMBERED_MAX = 20_000;

/** A handle to one partition, returned by `client.partition()`. Values are stored as JSON. */
export class BrowserPartition {
  readonly name: string;
  readonly #caller: SocketCaller;

  constructor(name: string, caller: SocketCaller) {
    this.name = name;
    this.#caller = caller;
  }

  /** Appends a record. */
  append(value: unknown, { idempotencyKey }: AppendOptions = {}): Promise<WriteResult> {
    return this.#write('append', { message: textOf(value), idempotencyKey });
  }

  /** Stores a value under a key, replacing the previous record. */
  put(key: string, value: unknown): Promise<WriteResult> {
    return this.#write('put', { key, message: textOf(value) });
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  delete(key: string): Promise<WriteResult> {
    return this.#write('delete', { key });
  }

  /** Returns the current record for a key, or undefined if there is none. */
  get(key: string): Promise<BrowserRecord | undefined> {
    return this.#find('get', { key });
  }

  /** Returns the record with this version or counter, or undefined if there is none. */
  read(id: string | number): Promise<BrowserRecord | undefined> {
    return this.#find('read', { id: String(id) });
  }

  /** Iterates over a range of records in order of version, or in reverse. */
  async *scan({
    from,
    to,
    limit = Number.POSITIVE_INFINITY,
    reverse = false,
  }: ScanOptions = {}): AsyncGenerator<BrowserRecord, void, undefined> {
    let range = { from, to };
    for (let left = limit; left > 0; ) {
      const page = await this.#page({ ...range, reverse, limit: Math.min(left, PAGE) });
      const live = page.records.filter(({ deleted }) => deleted !== true);
      yield* live.map(recordOf);
      left -= live.length;
      if (page.next === undefined) return;
      range = reverse ? { from, to: page.next } : { from: page.next, to };
    }
  }

  /**
   * Yields records in arrival order until the signal aborts. It reconnects automatically, and skips records that it has
   * recently yielded.
   */
  async *tail(options: TailOptions = {}): AsyncGenerator<BrowserRecord, void, undefined> {
    const { signal, from = 'now', everyMs = EVERY_MS, patienceMs = PATIENCE_MS, onBegin, onGap } = options;
    const yielded = new RecentVersions(REMEMBERED_MAX);
    const isOver = () => signal?.aborted === true;
    let lastEventId: string | undefined;
    let failingSinceMs: number | undefined;
    while (!isOver()) {
      const events = this.#caller.subscribe(
        'records.tail',
        { partitionId: this.name, from, lastEventId },
        signal,
      );
      try {
        for await (const { id, data } of events) {
          const { records, gaps, lost = [] } = data as TailEvent;
          if (lastEventId === undefined) onBegin?.();
          [lastEventId, failingSinceMs] = [id, undefined];
          for (const gap of gaps) onGap?.(gap);
          for (const record of lost) (options.onLost ?? warnOfLoss)(record);
          for (const record of records)
            if (record.deleted !== true && !isOver() && yielded.add(record.version)) yield recordOf(record);
        }
      } catch (thrown) {
        failingSinceMs ??= Date.now();
        if (!isTransient(thrown) || Date.now() - failingSinceMs >= patienceMs) throw thrown;
        await pause(everyMs, signal);
      }
    }
  }

  async #write(name: 'append' | 'put' | 'delete', input: object): Promise<WriteResult> {
    try {
      const response = await this.#caller.call('mutation', `records.${name}`, {
        partitionId: this.name,
        ...input,
      });
      const { version, id, acks } = response as Output<typeof name>;
      return { version, id, acks };
    } catch (thrown) {
      throw errorOfCall(thrown, name, this.name);
    }
  }

  async #find(name: 'get' | 'read', input: object): Promise<BrowserRecord | undefined> {
    try {
      const response = await this.#caller.call('query', `records.${name}`, {
        partitionId: this.name,
        ...input,
      });
      const record = response as Output<typeof name>;
      return record.deleted === true ? undefined : recordOf(record);
    } catch (thrown) {
      if (isNotFound(thrown)) return undefined;
      throw errorOfCall(thrown, name, this.name);
    }
  }

  async #page(range: object): Promise<Pick<Output<'scan'>, 'records' | 'next'>> {
    try {
      const response = await this.#caller.call('query', 'records.scan', { partitionId: this.name, ...range });
      return response as Output<'scan'>;
    } catch (thrown) {
      // A partition does not exist until its first write.
      if (isNotFound(thrown)) return { records: [] };
      throw thrown;
    }
  }
}

/** A client that talks to one node or gateway, over a WebSocket or else HTTP. */
export interface BrowserClient extends BrowserSearch {
  /** Returns a handle to the partition with this name. */
  partition(name: string): BrowserPartition;
  /** Closes the connection. */
  close(): void;
}

/** Creates a client. It connects on the first call. */
export function createClient(options: ClientOptions = {}): BrowserClient {
  // Bundlers resolve `mendlog/client` to this client too. Ignoring `nodes` would misdirect the token.
  if ('nodes' in options || 'secret' in options)
    throw new TypeError(
      "the client for browsers takes url and token, not nodes or secret: in Node.js import from 'mendlog'",
    );
  const { url, token, timeoutMs = TIMEOUT_MS } = options;
  const caller = new SocketCaller({ url: url ?? location.origin, token, timeoutMs });
  return {
    ...searchOver(caller),
    partition: (name) => new BrowserPartition(name, caller),
    close: () => caller.close(),
  };
}

function textOf(value: unknown): string {
  const text = JSON.stringify(value);
  if (text === undefined) throw new TypeError('the value cannot be serialised as JSON');
  return text;
}

function isTransient(thrown: unknown): boolean {
  if (!(thrown instanceof MendlogError) || thrown.code === 'CLOSED') return false;
  return thrown.retryable || thrown.code === 'CONNECTION_LOST' || thrown.details.hookFailed === true;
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

function warnOfLoss({ partition, version }: LostRecord): void {
  console.warn(`record ${version} of ${partition} is corrupt on all replicas, and was skipped`);
}
