/** A partition as an app sees it: append, put, get, delete, read and scan, with values of one type. */
import {
  checkPartitionName,
  type Draft,
  decodeFrame,
  decodeItems,
  draftOf,
  formatVersion,
  frameIsTombstone,
  frameVersion,
  type Level,
  MendlogError,
  messageOf,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  parseRecordId,
  putKey,
  type RecordId,
  type RetryBudget,
  toMendlogError,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { abortableIterator } from './abortable-iterator.js';
import { appendOnce } from './append-retry.js';
import {
  type AppendOptions,
  type CallOptions,
  checkScan,
  OPTION_NAMES,
  type ScanOptions,
  type WriteOptions,
} from './call-options.js';
import { type Codec, encodePooled } from './codec.js';
import { flattened } from './flattened.js';
import type { GetBatcher } from './get-batcher.js';
import type { NodeConnection, NodePool } from './node-pool.js';
import { checkNames } from './option-names.js';
import type { OrderedAppends } from './ordered-appends.js';
import type { PartitionChanges } from './partition-changes.js';
import {
  CHANGE_OPTION_NAMES,
  type ChangeOptions,
  type ConfigureOptions,
  type PartitionDetails,
} from './partition-options.js';
import type { ReadBatcher } from './read-batcher.js';
import { type ReadRecord, RecordReader } from './record-reader.js';
import { scanPages } from './scan-pages.js';
import type { SeenCounters } from './seen-counters.js';
import { TAIL_OPTION_NAMES, Tail, type TailedFrame, type TailOptions } from './tail.js';
import type { TailCursor } from './tail-cursor.js';
import { untilAborted } from './until-aborted.js';
import type { WriteBatcher, WriteHow, WriteResult } from './write-batcher.js';

/** A record that has arrived, or the deletion of a key: `deleted` tells. */
export type TailedRecord<T> = ((ReadRecord<T> & { readonly deleted?: never }) | DeletedKey) & {
  /** Plain JSON; `tail({ from: cursor })` goes on behind this record. */
  readonly cursor: TailCursor;
};

/** What a `delete` leaves: it has a version like any record, and no value. */
interface DeletedKey extends Omit<ReadRecord<never>, 'value'> {
  readonly value?: never;
  readonly deleted: true;
}

/** What became of one of many writes. */
export type WriteSettled =
  | ({ readonly ok: true } & WriteResult)
  | { readonly ok: false; readonly error: MendlogError };

export interface PartitionOptions<T> {
  readonly codec: Codec<T>;
  /** Undefined: what the partition, else the node says. */
  readonly consistency: Level | undefined;
  readonly pool: NodePool;
  readonly batcher: WriteBatcher;
  readonly ordered: OrderedAppends;
  readonly gets: GetBatcher;
  readonly reads: ReadBatcher;
  readonly seen: SeenCounters;
  readonly budget: RetryBudget;
  readonly changes: PartitionChanges;
}

export class Partition<T> {
  readonly name: string;
  readonly #options: PartitionOptions<T>;
  readonly #usual: WriteHow;
  readonly #reader: RecordReader<T>;

  /** @internal */
  constructor(name: string, options: PartitionOptions<T>) {
    checkPartitionName(name);
    this.name = name;
    this.#options = options;
    this.#usual = { level: options.consistency, order: undefined };
    this.#reader = new RecordReader({ partition: name, codec: options.codec, seen: options.seen });
  }

  /**
   * Appends a record. Resolves when as many replicas as the level asks for have flushed it.
   * An attempt of unknown outcome is followed by others, of which one record stays, and so is one that a busy node has
   * refused, or that a trim or a fence overtook. UNREACHABLE, UNAVAILABLE, OVERLOADED, DISK_FULL, DISK_FAILED, TRIMMED, FENCED,
   * CLOSED, TOO_LARGE and BAD_REQUEST (where the codec or schema refuses the value, its error is the cause): nothing was
   * written. WRITE_TIMEOUT, CONNECTION_LOST and INTERNAL: after all
   * attempts the outcome is unknown; another append would be a second record.
   */
  append(value: T, options: AppendOptions = {}): Promise<WriteResult> {
    return promised(options, () => {
      checkNames('append', options, OPTION_NAMES.append);
      const { batcher, budget, codec, ordered, pool } = this.#options;
      if (pool.isReady) batcher.checkRoom(this.name);
      const bytes = encoded(codec, value);
      checkPipeline(options);
      const how = this.#how(options);
      if (options.idempotent === false) return this.#write(draftOf({ value: bytes }), how);
      if (options.pipeline === 'ordered') return ordered.append(this.name, bytes, how);
      return this.#whenReady(() =>
        appendOnce(batcher, this.name, { value: bytes, how, budget, runtime: pool.runtime }),
      );
    });
  }

  /**
   * Appends many records, in their order where none is retried, and with `pipeline: 'ordered'` always. Never rejects:
   * each has a result of its own, since one may be refused, or have an unknown outcome, and the others not.
   */
  async appendMany(values: Iterable<T>, options: AppendOptions = {}): Promise<WriteSettled[]> {
    return await settled(
      Array.from(values, (value) => this.append(value, options)),
      options,
    );
  }

  /** Puts many records, each under its key. Never rejects, as `appendMany`. Of two of one key the later one stays. */
  async putMany(
    entries: Iterable<readonly [key: string, value: T]>,
    options: WriteOptions = {},
  ): Promise<WriteSettled[]> {
    return await settled(
      Array.from(entries, ([key, value]) => this.put(key, value, options)),
      options,
    );
  }

  /**
   * Puts a record under a key, in place of the one that holds it. Rejects as `append`, but a put of unknown outcome
   * is not retried: the retry would be a second write.
   */
  put(key: string, value: T, options: WriteOptions = {}): Promise<WriteResult> {
    return promised(options, () => {
      checkNames('put', options, OPTION_NAMES.write);
      checkKey(key);
      return this.#write(draftOf({ key, value: encoded(this.#options.codec, value) }), this.#how(options));
    });
  }

  /** Deletes a key, whether or not a record holds it. Rejects as `put`. */
  delete(key: string, options: WriteOptions = {}): Promise<WriteResult> {
    return promised(options, () => {
      checkNames('delete', options, OPTION_NAMES.write);
      checkKey(key);
      return this.#write(draftOf({ key, tombstone: true, value: NO_VALUE }), this.#how(options));
    });
  }

  /**
   * The record that holds a key, or undefined. Rejects with UNAVAILABLE, READ_TIMEOUT or OVERLOADED, and with
   * MALFORMED where the codec cannot read the value.
   */
  async get(key: string, options: CallOptions = {}): Promise<ReadRecord<T> | undefined> {
    checkNames('get', options, OPTION_NAMES.read);
    checkKey(key);
    const recordKey = putKey(key);
    const { gets, pool } = this.#options;
    const { consistency = this.#options.consistency, signal } = options;
    const ask = () => gets.get(this.name, recordKey, consistency);
    const frame = await (signal === undefined && pool.isReady
      ? ask()
      : untilAborted(signal, () => pool.ready().then(ask)));
    if (frame === undefined) return undefined;
    if (frameIsTombstone(frame)) {
      this.#options.seen.note(this.name, frameVersion(frame).counter);
      return undefined;
    }
    return this.#reader.read(frame);
  }

  /**
   * The record with this version or counter, or undefined. Rejects with AMBIGUOUS_ID, UNAVAILABLE or
   * READ_TIMEOUT, and with MALFORMED where the codec cannot read the value, the codec's error as its cause.
   */
  async read(id: string | number, options: CallOptions = {}): Promise<ReadRecord<T> | undefined> {
    checkNames('read', options, OPTION_NAMES.read);
    const text = recordIdText(id);
    const { consistency = this.#options.consistency, signal } = options;
    const frames = await untilAborted(signal, () => this.#options.reads.read(this.name, text, consistency));
    const found = frames.map((frame) => this.#reader.read(frame));
    if (found.length <= 1) return found[0];
    throw new MendlogError(
      'AMBIGUOUS_ID',
      `${found.length} records carry the counter ${text}: name one by its version`,
      {
        details: { versions: found.map(({ version }) => version) },
      },
    );
  }

  /** The records of a range in order of version, or from the last to the first, fetched page by page. */
  scan(options: ScanOptions = {}): AsyncGenerator<ReadRecord<T>, void, undefined> {
    return flattened(this.#scanned(options));
  }

  async *#scanned(options: ScanOptions): AsyncGenerator<Generator<ReadRecord<T>, void, undefined>> {
    checkNames('scan', options, OPTION_NAMES.scan);
    checkScan(options);
    const { consistency = this.#options.consistency, signal } = options;
    const range = {
      from: options.from === undefined ? VERSION_LOWEST : { origin: ORIGIN_LOWEST, ...idOf(options.from) },
      to: options.to === undefined ? VERSION_HIGHEST : { origin: ORIGIN_HIGHEST, ...idOf(options.to) },
      limit: options.limit ?? Number.POSITIVE_INFINITY,
      descending: options.reverse ?? false,
    };
    const time = { fromMs: options.fromTimeMs, toMs: options.toTimeMs };
    const pages = scanPages(this.#options.pool.runtime, range, async (asked) => {
      const input = { partition: this.name, range: asked, time, consistency };
      const ask = ({ call }: NodeConnection) => call.batches.scan.query(input, { signal });
      const { packed, next } = await untilAborted(signal, () =>
        this.#options.pool.read(this.name, ask, signal),
      );
      return { frames: decodeItems(packed), next };
    });
    for await (const frames of pages) yield this.#recordsOf(frames, options);
  }

  *#recordsOf(
    frames: readonly Uint8Array[],
    { onUnreadable }: ScanOptions,
  ): Generator<ReadRecord<T>, void, undefined> {
    for (const frame of frames) {
      const record = this.#reader.readOr(frame, onUnreadable);
      if (record !== undefined) yield record;
    }
  }

  /**
   * The records of the partition as they arrive at one of its replicas, each at least once, without an end: leave the
   * loop, or abort the signal. Goes on by itself when a connection or a replica is lost. Throws UNAVAILABLE when no
   * replica could be reached for `patienceMs`, CLOSED with the client, BAD_REQUEST for a cursor whose stores are gone,
   * and MALFORMED for a value that the codec cannot read.
   */
  tail(options: TailOptions = {}): AsyncGenerator<TailedRecord<T>, void, undefined> {
    checkNames('tail', options, TAIL_OPTION_NAMES);
    return abortableIterator(options.signal, (signal) => flattened(this.#tailed({ ...options, signal })));
  }

  async *#tailed(options: TailOptions): AsyncGenerator<Generator<TailedRecord<T>, void, undefined>> {
    for await (const page of new Tail(this.name, this.#options.pool, options).pages())
      yield this.#tailedOf(page, options);
  }

  *#tailedOf(page: Iterable<TailedFrame>, options: TailOptions): Generator<TailedRecord<T>, void, undefined> {
    for (const { frame, cursor } of page) {
      const record = frameIsTombstone(frame)
        ? deletedKey(frame)
        : this.#reader.readOr(frame, options.onUnreadable);
      if (record !== undefined) yield Object.assign(record, { cursor });
    }
  }

  /** How large the partition is, and its options; undefined where there is none of this name. */
  async details(options: ChangeOptions = {}): Promise<PartitionDetails | undefined> {
    checkNames('details', options, CHANGE_OPTION_NAMES.change);
    return await this.#options.changes.details(this.name, options);
  }

  /**
   * Replaces all options: what is left out follows the cluster's defaults again. Rejects with NOT_FOUND where there is
   * no such partition. WRITE_TIMEOUT and CONNECTION_LOST, here as of `trim` and `drop`: it may still take effect;
   * `details` tells.
   */
  async configure(options: ConfigureOptions): Promise<PartitionDetails> {
    checkNames('configure', options, CHANGE_OPTION_NAMES.configure);
    return await this.#options.changes.configure(this.name, options);
  }

  /** Removes all records up to this one, itself included, by version or counter. Rejects as `configure`. */
  async trim(to: string | number, options: ChangeOptions = {}): Promise<PartitionDetails> {
    checkNames('trim', options, CHANGE_OPTION_NAMES.change);
    return await this.#options.changes.trim(this.name, idOf(to).counter, options);
  }

  /** Removes all records and options; a later write begins the partition anew. Rejects as `configure`. */
  async drop(options: ChangeOptions = {}): Promise<PartitionDetails> {
    checkNames('drop', options, CHANGE_OPTION_NAMES.change);
    return await this.#options.changes.drop(this.name, options);
  }

  #write(draft: Draft, how: WriteHow): Promise<WriteResult> {
    return this.#whenReady(() => this.#options.batcher.write(this.name, draft, how));
  }

  #whenReady(write: () => Promise<WriteResult>): Promise<WriteResult> {
    const { pool } = this.#options;
    return pool.isReady ? write() : pool.ready().then(write);
  }

  #how({ consistency, order, signal }: WriteOptions): WriteHow {
    // One object for all calls that say nothing: a batch is of one kind.
    if (consistency === undefined && order === undefined && signal === undefined) return this.#usual;
    return { level: consistency ?? this.#options.consistency, order, signal };
  }
}

/**
 * What an async function would do with a throw, and nothing else: a call costs the batcher's promise. Each async
 * function on the way would add its own, a generator and a turn of the microtask queue, which at full load were a
 * quarter of what a record costs the client.
 */
function promised({ signal }: WriteOptions, write: () => Promise<WriteResult>): Promise<WriteResult> {
  try {
    return untilAborted(signal, write);
  } catch (thrown) {
    return Promise.reject(thrown);
  }
}

/** What is not retried under one key cannot be sent again in order. Throws BAD_REQUEST. */
function checkPipeline({ pipeline, idempotent }: AppendOptions): void {
  if (pipeline === undefined) return;
  if (pipeline !== 'ordered')
    throw new MendlogError('BAD_REQUEST', `pipeline is ${String(pipeline)}: expected 'ordered', or nothing`);
  if (idempotent === false)
    throw new MendlogError('BAD_REQUEST', "pipeline: 'ordered' retries appends: leave idempotent: false out");
}

async function settled(
  writes: readonly Promise<WriteResult>[],
  { signal }: WriteOptions,
): Promise<WriteSettled[]> {
  const outcomes = await Promise.allSettled(writes);
  return outcomes.map((outcome) =>
    outcome.status === 'fulfilled'
      ? { ok: true, ...outcome.value }
      : {
          ok: false,
          error: outcome.reason === signal?.reason ? aborted(signal) : toMendlogError(outcome.reason),
        },
  );
}

function aborted(signal: AbortSignal | undefined): MendlogError {
  const why = 'the caller has aborted the write: its outcome is unknown';
  return new MendlogError('CONNECTION_LOST', why, { cause: signal?.reason });
}

function deletedKey(frame: Uint8Array): DeletedKey {
  const { version, timeMs, key = '' } = decodeFrame(frame);
  return { version: formatVersion(version), id: version.counter, timeMs, key, deleted: true };
}

const NO_VALUE = new Uint8Array(0);

function encoded<T>(codec: Codec<T>, value: T): Uint8Array {
  try {
    return encodePooled(codec, value);
  } catch (cause) {
    const why = messageOf(cause);
    throw new MendlogError('BAD_REQUEST', `the value is not what the codec takes: ${why}`, { cause });
  }
}

/** JavaScript lets it through, and without a key a put would be an append. */
function checkKey(key: string): void {
  if (typeof key !== 'string') throw new MendlogError('BAD_REQUEST', `a key is text, not ${typeof key}`);
}

function recordIdText(id: string | number): string {
  const text = String(id);
  parseRecordId(text);
  return text;
}

function idOf(id: string | number): RecordId {
  return parseRecordId(String(id));
}
