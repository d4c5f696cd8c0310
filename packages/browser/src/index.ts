/** A small browser client with a subset of the Node.js client's methods. Values are stored as JSON. */
import {
  checkNames,
  checkSchema,
  codeOf,
  cursorPages,
  eachKeyOnce,
  errorOfCall,
  MendlogError,
  namesOf,
  type Schema,
  type SchemaWithInput,
} from '@mendlog/core';
import {
  type AtomicWrite,
  conditionsOf,
  expectedHeadOf,
  expectedOf,
  expectSerialPartition,
  type HeadCondition,
  type KeyConditions,
  KeyModifier,
  modifiedValue,
} from '@mendlog/core/extensions';
import { type RetryPolicy, sendWithRetries } from '@mendlog/core/quorum';
import type { AppRouter } from '@mendlog/node';
import { AppendOrder } from './append-order.ts';
import { KeyOrder } from './key-order.ts';
import { pause } from './pause.ts';
import { type BrowserRecord, readOr, rewritable, textOf, typedRecordOf } from './record.ts';
import { type BrowserSearch, searchOver } from './search.ts';
import { SocketCaller } from './socket.ts';
import { type TailedRecord, type TailOptions, type TailPatternOptions, tailedRecords } from './tail.ts';

export { type ErrorCode, MendlogError, type Schema, type SchemaWithInput } from '@mendlog/core';
export type { AtomicWrite, HeadCondition, KeyConditions } from '@mendlog/core/extensions';
export { logsql, type QueryResult, type QueryValue } from '@mendlog/query';
export type { BrowserRecord } from './record.ts';
export type { QueryOptions, SearchHit, SearchOptions } from './search.ts';
export type {
  LostRecord,
  TailBeginning,
  TailedRecord,
  TailGap,
  TailOptions,
  TailPatternOptions,
} from './tail.ts';

/** The options of `createClient()`. */
export interface ClientOptions {
  /** URL of a node or gateway, or of a path proxied to one. Defaults to the page's origin. */
  readonly url?: string | undefined;
  /** Access token, if required. Anyone who loads the page can read it, so grant only what the page needs. */
  readonly token?: string | undefined;
  /** How long a read or write waits for its response, in milliseconds. Defaults to 10,000. */
  readonly timeoutMs?: number | undefined;
}

/** The options of `client.partition()`. */
export interface ValueOptions<T = unknown> {
  /** Validates values before they are written, and after they are read. */
  readonly schema?: Schema<T> | undefined;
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

/** The options that every write takes. */
export interface WriteOptions {
  /** Gives the write up. It then rejects with the signal's reason, and may still be stored. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `partition.put()` and `delete()`. */
export interface PutOptions extends KeyConditions, WriteOptions {}

/** The options of `partition.append()`. */
export interface AppendOptions extends HeadCondition, WriteOptions {
  /**
   * A key that makes the append safe to repeat, such as a request ID. For 24 hours by default, calls with the same key,
   * partition and token name store one record and return its version.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The options of `partition.writeAll()`. */
export interface WriteAllOptions extends WriteOptions {
  /** A key that makes the call safe to repeat after any error. A repeat returns the first result. */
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
  /** Called for each record that the schema refuses, which is skipped. Without this callback, the scan throws MALFORMED. */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
}

type Calls = AppRouter['_def']['record']['records'];
type Output<Name extends keyof Calls> = Calls[Name]['_def']['$types']['output'];
type Entry = ScanPage['records'][number];
type ScanPage = Omit<Output<'scan'>, 'partitionId'>;

const OPTION_NAMES = {
  createClient: namesOf<ClientOptions>({ url: true, token: true, timeoutMs: true }),
  append: namesOf<AppendOptions>({ ifHead: true, idempotencyKey: true, signal: true }),
  put: namesOf<PutOptions>({ ifAbsent: true, ifVersion: true, signal: true }),
  writeAll: namesOf<WriteAllOptions>({ idempotencyKey: true, signal: true }),
  scan: namesOf<ScanOptions>({ from: true, to: true, limit: true, reverse: true, onUnreadable: true }),
  partition: namesOf<ValueOptions>({ schema: true }),
  none: new Set<string>(),
};
const TIMEOUT_MS = 10_000;
const PAGE = 500;
const MODIFY_RETRIES: RetryPolicy = {
  budgetAfter: () => ({ sendsMax: 5 }),
  pause: (failures) => pause(50 * 2 ** failures * (1 + Math.random()), undefined),
};

/** What the partitions of one client share. */
interface ClientParts {
  readonly caller: SocketCaller;
  readonly modifier: KeyModifier;
  readonly order: KeyOrder;
  readonly appends: AppendOrder;
}

/**
 * A handle to one partition, returned by `client.partition()`. Values are stored as JSON. `Input` is what a write also
 * takes, such as a value without its schema's defaults.
 */
export class BrowserPartition<T = unknown, Input = T> {
  readonly name: string;
  readonly #schema: Schema<T> | undefined;
  readonly #client: ClientParts;

  /** @internal */
  constructor(name: string, client: ClientParts, schema: Schema<T> | undefined) {
    this.name = name;
    this.#client = client;
    this.#schema = schema;
  }

  /** Appends a record. A false condition gives CONFLICT. */
  append(value: T | Input, options: AppendOptions = {}): Promise<WriteResult> {
    return this.#named('append', () => {
      checkNames('append', options, OPTION_NAMES.append);
      const { idempotencyKey, signal } = options;
      const ifHead = expectedHeadOf(this.name, options);
      const input = { message: textOf(value, this.#schema), idempotencyKey, ifHead };
      return this.#client.appends.run(this.name, idempotencyKey !== undefined, () =>
        this.#write('append', input, signal),
      );
    });
  }

  /** Stores a value under a key, replacing the previous record. A false condition gives CONFLICT. */
  put(key: string, value: T | Input, options: PutOptions = {}): Promise<WriteResult> {
    return this.#named('put', () =>
      this.#writeKey('put', { key, message: textOf(value, this.#schema) }, options),
    );
  }

  /** Deletes a key. Succeeds even if the key does not exist. A false condition gives CONFLICT. */
  delete(key: string, options: PutOptions = {}): Promise<WriteResult> {
    return this.#named('delete', () => this.#writeKey('delete', { key }, options));
  }

  /**
   * Stores puts, deletes and appends all or none, in a partition whose name ends in `@serial`, and returns a result for
   * each. All conditions refer to the state before the call. If one is false, it rejects with CONFLICT.
   */
  writeAll(writes: readonly AtomicWrite<T | Input>[], options: WriteAllOptions = {}): Promise<WriteResult[]> {
    return this.#named('writeAll', async () => {
      checkNames('writeAll', options, OPTION_NAMES.writeAll);
      expectSerialPartition(this.name, 'writeAll');
      if (!Array.isArray(writes)) throw new MendlogError('BAD_REQUEST', 'writeAll takes an array of writes');
      conditionsOf(this.name, writes);
      if (writes.length === 0) return [];
      return await this.#writeAll(writes, options);
    });
  }

  /**
   * Replaces a key's value with the function's result, in a partition whose name ends in `@serial`. The function gets
   * undefined for an absent key. If another writer changes the key meanwhile, it is called again, up to 256 times, so it
   * should have no side effects. After a lost reply it finds out whether its write was stored, so it counts once.
   * Rejects with MALFORMED if the stored value is not JSON, or has a number that would be rounded or a field that
   * the schema drops.
   */
  async modify<Result extends T | Input>(
    key: string,
    change: (value: T | undefined) => Result | PromiseLike<Result>,
    options: Record<string, never> = {},
  ): Promise<WriteResult & { readonly value: Result }> {
    await this.#named('modify', async () => {
      checkNames('modify', options, OPTION_NAMES.none);
      expectSerialPartition(this.name, 'modify');
    });
    return await this.#client.modifier.run(`${this.name}/${key}`, async (withKey) => {
      const record = await this.#find('get', { key, consistency: 'QUORUM' });
      const value = modifiedValue(await change(record && rewritable(record, this.name, this.#schema)));
      const condition = record === undefined ? { ifAbsent: true } : { ifVersion: record.version };
      const send = async (idempotencyKey: string, isInDoubt: boolean) => {
        try {
          const [written] = await this.#writeAll([{ put: key, value, ...condition }], { idempotencyKey });
          return { ...(written as WriteResult), value };
        } catch (thrown) {
          if (!(thrown instanceof MendlogError) || thrown.code !== 'CONFLICT') throw thrown;
          // An earlier send may still arrive, at any time. Only a later version makes its condition false for good.
          if (isInDoubt && (record === undefined || thrown.details.version === undefined)) throw thrown;
          return errorOfCall(thrown, 'modify', this.name) as MendlogError;
        }
      };
      return await this.#named('modify', () =>
        withKey((once) =>
          sendWithRetries(MODIFY_RETRIES, ({ unknown }) => send(once, unknown !== undefined)),
        ),
      );
    });
  }

  /** Returns the highest counter of a partition whose name ends in `@serial`, or 0 if it was never written. */
  head(): Promise<number> {
    return this.#named('head', async () => {
      expectSerialPartition(this.name, 'head');
      return (await this.#call('query', 'head', {})).head;
    });
  }

  /** Returns the current record for a key, or undefined if there is none. */
  async get(key: string, options: Record<string, never> = {}): Promise<BrowserRecord<T> | undefined> {
    checkNames('get', options, OPTION_NAMES.none);
    const record = await this.#find('get', { key });
    return record && typedRecordOf(record, this.name, this.#schema);
  }

  /** Returns the record with this version or counter, or undefined if there is none. */
  async read(
    id: string | number,
    options: Record<string, never> = {},
  ): Promise<BrowserRecord<T> | undefined> {
    checkNames('read', options, OPTION_NAMES.none);
    const record = await this.#find('read', { id: String(id) });
    return record && typedRecordOf(record, this.name, this.#schema);
  }

  /**
   * Iterates over a range of records in order of version, or in reverse. Without bounds and limit, it yields each key
   * once, and a reverse scan ends with the keys that were written before it reached them. In a serial partition,
   * it is a snapshot instead, and throws CONFLICT if that is lost.
   */
  async *scan(options: ScanOptions = {}): AsyncGenerator<BrowserRecord<T>, void, undefined> {
    checkNames('scan', options, OPTION_NAMES.scan);
    const { from, to, limit = Number.POSITIVE_INFINITY, reverse: isReverse = false } = options;
    const isWhole = (from ?? to) === undefined && limit === Number.POSITIVE_INFINITY;
    if (limit <= 0) return;
    const first = await this.#page({ from, to, reverse: isReverse, limit: Math.min(limit, PAGE) });
    const pages = this.#scanned(first, options);
    const whole = { isReverse, keyOf: ({ key }: Entry) => key, listKeys: () => this.#listed() };
    for await (const page of isWhole && first.head === undefined ? eachKeyOnce(pages, whole) : pages)
      for (const entry of page) {
        const record = readOr(() => typedRecordOf(entry, this.name, this.#schema), options.onUnreadable);
        if (record !== undefined) yield record;
      }
  }

  async *#listed(): AsyncGenerator<Entry[]> {
    for await (const { records } of cursorPages((after) =>
      this.#call('query', 'entries', { after, limit: PAGE }),
    ))
      yield records;
  }

  async *#scanned(first: ScanPage, options: ScanOptions): AsyncGenerator<Entry[]> {
    const { from, to, limit = Number.POSITIVE_INFINITY, reverse = false } = options;
    for (let [page, left] = [first, limit]; ;) {
      const live = page.records.filter(({ deleted }) => deleted !== true);
      yield live;
      left -= live.length;
      if (page.next === undefined || left <= 0) return;
      page = await this.#page({ from, to, cursor: page.next, reverse, limit: Math.min(left, PAGE) });
    }
  }

  /**
   * Yields records in order of version until the signal aborts, and deletes with `deleted: true`. It reconnects
   * automatically, and skips duplicates among the last 20,000 records. Throws OVERLOADED at once if the node has too many
   * tails, unless `patienceMs` is infinite.
   */
  tail(options: TailOptions = {}): AsyncGenerator<TailedRecord<T>, void, undefined> {
    return tailedRecords(this.#client.caller, this.name, options, this.#schema);
  }

  async #call<Name extends keyof Calls>(
    kind: 'query' | 'mutation',
    name: Name,
    input: object,
    signal?: AbortSignal,
  ): Promise<Output<Name>> {
    const call = { kind, path: `records.${name}`, input: { partitionId: this.name, ...input } };
    return (await this.#client.caller.call(call, signal)) as Output<Name>;
  }

  /** Adds the names of the call and the partition to an error. */
  async #named<Result>(call: string, run: () => Promise<Result>): Promise<Result> {
    try {
      return await run();
    } catch (thrown) {
      throw errorOfCall(thrown, call, this.name);
    }
  }

  async #writeAll(writes: readonly AtomicWrite<unknown>[], options: WriteAllOptions): Promise<WriteResult[]> {
    const input = {
      writes: writes.map((write) => jsonOf(write, this.#schema)),
      idempotencyKey: options.idempotencyKey,
    };
    const keys = writes.flatMap((write) =>
      'put' in write ? write.put : 'delete' in write ? write.delete : [],
    );
    const { id, versions, acks } = await this.#client.order.run(
      { partition: this.name, keys, records: writes.length, signal: options.signal },
      (bounds) => this.#call('mutation', 'writeAll', { ...input, bounds }, options.signal),
    );
    return versions.map((version, i) => ({ version, id: id + i, acks }));
  }

  #writeKey(
    name: 'put' | 'delete',
    write: { key: string; message?: string },
    options: PutOptions,
  ): Promise<WriteResult> {
    checkNames(name, options, OPTION_NAMES.put);
    const { ifAbsent, ifVersion, signal } = options;
    const input = expectedOf(this.name, options) === undefined ? write : { ...write, ifAbsent, ifVersion };
    return this.#client.order.run({ partition: this.name, keys: [write.key], records: 1, signal }, (bounds) =>
      this.#write(name, { ...input, bounds }, signal),
    );
  }

  async #write(
    name: 'append' | 'put' | 'delete',
    input: object,
    signal: AbortSignal | undefined,
  ): Promise<WriteResult> {
    const { version, id, acks } = await this.#call('mutation', name, input, signal);
    return { version, id, acks };
  }

  async #find(name: 'get' | 'read', input: object): Promise<Output<'get'> | undefined> {
    try {
      const record = await this.#call('query', name, input);
      return record.deleted === true ? undefined : record;
    } catch (thrown) {
      if (codeOf(thrown) === 'NOT_FOUND') return undefined;
      throw errorOfCall(thrown, name, this.name);
    }
  }

  async #page(range: object): Promise<ScanPage> {
    try {
      return await this.#call('query', 'scan', range);
    } catch (thrown) {
      // A partition does not exist until its first write.
      if (codeOf(thrown) === 'NOT_FOUND') return { records: [] };
      throw thrown;
    }
  }
}

/** A client that talks to one node or gateway, over a WebSocket or else HTTP. */
export interface BrowserClient extends BrowserSearch {
  /** Returns a handle to the partition with this name. Pass a `schema` to validate its values. */
  partition<T = unknown>(name: string): BrowserPartition<T>;
  partition<T, Input>(
    name: string,
    options: { readonly schema: SchemaWithInput<T, Input> },
  ): BrowserPartition<T, Input>;
  partition<T>(name: string, options: ValueOptions<T>): BrowserPartition<T>;
  /**
   * Like `partition.tail()`, for all partitions that match names or `prefix*` patterns, including those that are created
   * later. Each partition's records come in order. A record's cursor resumes by time, and repeats about ten seconds.
   */
  tail<T = unknown>(
    partitions: string | readonly string[],
    options?: TailPatternOptions<T>,
  ): AsyncGenerator<TailedRecord<T>, void, undefined>;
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
  checkNames('createClient', options, OPTION_NAMES.createClient);
  const { url, token, timeoutMs = TIMEOUT_MS } = options;
  const caller = new SocketCaller({ url: url ?? location.origin, token, timeoutMs });
  const modifier = new KeyModifier({
    pause: (ms) => pause(ms, undefined),
    random: Math.random,
    randomBytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
  });
  const parts = { caller, modifier, order: new KeyOrder(), appends: new AppendOrder() };
  return {
    ...searchOver(caller),
    partition<T>(name: string, options: ValueOptions<T> = {}) {
      // The client for Node.js also takes a codec here, which must not be ignored.
      checkNames('partition', options, OPTION_NAMES.partition);
      if (options.schema !== undefined) checkSchema(options.schema);
      return new BrowserPartition(name, parts, options.schema);
    },
    tail: (partitions, options = {}) => tailedRecords(caller, [partitions].flat(), options),
    close: () => caller.close(),
  };
}

function jsonOf(write: AtomicWrite<unknown>, schema: Schema<unknown> | undefined): object {
  if ('append' in write) return { ...write, append: textOf(write.append, schema) };
  return 'put' in write ? { ...write, value: undefined, message: textOf(write.value, schema) } : write;
}
