/** The client's handle to a partition: append, put, get, delete, read, scan and tail, with typed values. */

import {
  checkNames,
  checkPartitionName,
  type Draft,
  draftBytes,
  draftHasPutKey,
  draftOf,
  errorOfCall,
  frameIsTombstone,
  frameVersion,
  isSerialPartition,
  MendlogError,
  newAppendDraft,
  parseRecordId,
  putKey,
  toMendlogError,
  unstorable,
} from '@mendlog/core';
import {
  type AtomicWrite,
  atomicDrafts,
  checkConsumerName,
  checkIdempotencyKey,
  expectedHeadOf,
  expectedOf,
  expectSerialPartition,
  type KeyModifier,
  type WithKey,
} from '@mendlog/core/extensions';
import type { Level } from '@mendlog/core/quorum';
import type { Erasure } from '@mendlog/node';
import { checkSignal, untilAborted } from '@mendlog/transport/abort-signals';
import { type EraseOptions, eraseWithCopies } from './admin/erase.ts';
import type { PartitionAdmin } from './admin/partition-admin.ts';
import {
  CHANGE_OPTION_NAMES,
  type ChangeOptions,
  type PartitionDetails,
  type UpdateOptions,
} from './admin/partition-options.ts';
import {
  type AppendOptions,
  type CallOptions,
  type EntriesOptions,
  OPTION_NAMES,
  optionsAt,
  type PutOptions,
  type ScanOptions,
  type WriteAllOptions,
  type WriteOptions,
} from './call-options.ts';
import { bytesCodec, type Codec, encodeBorrowed, forRewriting } from './codec.ts';
import { type ConditionalWrites, checkedSize } from './conditions/conditional-writes.ts';
import { modifyOnce } from './conditions/modify-once.ts';
import type { NodePool } from './connections/pick-and-pool-nodes.ts';
import { consume } from './consumers/consume.ts';
import { CONSUME_OPTION_NAMES, type ConsumeOptions, consumeSettings } from './consumers/consume-options.ts';
import type { DeliveryParts } from './consumers/deliver-and-retry-batches.ts';
import {
  type ConsumeContext,
  type ConsumeHandler,
  type Handling,
  handlingBatches,
  handlingRecords,
  type RecordHandler,
} from './consumers/handlers.ts';
import { runningConsumersOf } from './consumers/running-consumers.ts';
import { copyOptions } from './copy-options.ts';
import { flattenPages } from './reads/flatten-pages.ts';
import type { ReadById } from './reads/id-read-batcher.ts';
import type { KeyReadBatcher } from './reads/key-read-batcher.ts';
import {
  type ConsumedRecord,
  type ReadRecord,
  RecordDecoder,
  type TailedRecord,
} from './reads/record-decoder.ts';
import { type Entry, listedPages, type RecordSource, scannedPages } from './reads/record-listings.ts';
import { TAIL_OPTION_NAMES, type TailOptions, tailRecords } from './reads/tail-options.ts';
import type { KeyedAppends } from './writes/idempotency-key-appends.ts';
import type { KeyedAppend } from './writes/keyed-requests.ts';
import type { PendingWrites } from './writes/pending-writes.ts';
import type { SeenCounters } from './writes/seen-counters.ts';
import { allStored, expectAllStored, settled, type WriteSettled } from './writes/settled-writes.ts';
import type { WriteBatcher } from './writes/write-batcher.ts';
import { failAs } from './writes/write-errors.ts';
import type { WriteHow, WriteResult } from './writes/write-run.ts';

export interface PartitionOptions<T, Input = never> {
  readonly codec: Codec<T, T | Input>;
  /** The client's default consistency level. If undefined, the partition's level applies, then the node's. */
  readonly consistency: Level | undefined;
  readonly pool: NodePool;
  readonly batcher: WriteBatcher;
  readonly keyed: KeyedAppends;
  readonly conditional: ConditionalWrites;
  readonly modifier: KeyModifier;
  readonly pending: PendingWrites;
  readonly gets: KeyReadBatcher;
  readonly reads: ReadById;
  readonly seen: SeenCounters;
  readonly changes: PartitionAdmin;
}

/**
 * A handle to one partition, returned by `client.partition()`. `T` is the type of its values, and `Input` is
 * what a write also takes, such as a value without its schema's defaults. The first write creates the partition.
 */
export class Partition<T, Input = never> {
  /** The name of the partition. */
  readonly name: string;
  readonly #options: PartitionOptions<T, Input>;
  readonly #defaultHow: WriteHow;
  readonly #reader: RecordDecoder<T>;
  readonly #source: RecordSource<T>;

  /** @internal */
  constructor(name: string, options: PartitionOptions<T, Input>) {
    checkPartitionName(name);
    this.name = name;
    this.#options = options;
    this.#defaultHow = { level: options.consistency, order: undefined, isSerial: isSerialPartition(name) };
    this.#reader = new RecordDecoder({ partition: name, codec: options.codec, seen: options.seen });
    const { pool, consistency } = options;
    this.#source = { partition: name, pool, consistency, reader: this.#reader };
  }

  /**
   * Appends a record. Resolves once as many replicas as the consistency level requires have flushed it. Appends
   * get their versions in the order of the calls. Retries without
   * creating duplicates after an unknown outcome, an overloaded node, or a concurrent trim or fence (the version cutoff
   * that replicas set before they purge deleted keys).
   *
   * Nothing was written after UNREACHABLE, UNAVAILABLE, OVERLOADED, RATE_LIMITED, DISK_FULL, DISK_FAILED, TRIMMED,
   * FENCED, CLOSED, TOO_LARGE or BAD_REQUEST (whose `cause` is the codec's or schema's error, if any). After
   * WRITE_TIMEOUT, CONNECTION_LOST or INTERNAL the outcome is unknown: appending again may store a duplicate,
   * unless both calls have the same `idempotencyKey`.
   */
  append(value: T | Input, options: AppendOptions = {}): Promise<WriteResult> {
    return this.#promised('append', options, () => {
      checkNames('append', options, OPTION_NAMES.append);
      const ifHead = expectedHeadOf(this.name, options);
      const { idempotencyKey: key } = options;
      if (key !== undefined) checkIdempotencyKey(key);
      if (ifHead !== undefined || (key !== undefined && this.#defaultHow.isSerial))
        return this.#writeAll('append', appendsOf([value], ifHead), options).then(only);
      const { batcher, codec, keyed, pending, pool } = this.#options;
      try {
        batcher.checkCapacity(this.name);
      } catch (thrown) {
        return pool.rejectLater(thrown).catch(failAs('append', this.name));
      }
      const bytes = encoded(codec, value);
      if (key === undefined) return this.#write(newAppendDraft(pool.runtime, this.name, bytes), options);
      pending.expectOpen();
      const append = this.#keyedAppend(key, bytes, options);
      return pending.track(keyed.append(append).catch(failAs('append', this.name)));
    });
  }

  /**
   * Appends several records, and resolves once all are stored. They keep their order.
   * It is not atomic: if any fails, it waits for the others, and rejects with an `AppendAllError` whose `results` say
   * which are stored. If its `idempotencyKey` was used with other values, it stores nothing. With `ifHead` it is atomic,
   * and rejects like `writeAll()`.
   */
  async appendAll(values: Iterable<T | Input>, options: AppendOptions = {}): Promise<WriteResult[]> {
    if (typeof values !== 'object' || typeof values?.[Symbol.iterator] !== 'function')
      throw new MendlogError('BAD_REQUEST', 'appendAll takes an array of values; for one value, use append');
    checkNames('appendAll', options, OPTION_NAMES.append);
    const ifHead = expectedHeadOf(this.name, options);
    const { idempotencyKey: key } = options;
    const allOf = async (appends: Promise<WriteResult>[]) => allStored(await settled(appends, options));
    if (ifHead === undefined && key === undefined)
      return await allOf(Array.from(values, (value) => this.append(value, options)));
    const all = [...values];
    // This is known at once, so that the values keep their place among the partition's writes.
    let isTooLarge = false;
    const appendWhole = () =>
      this.#promised('appendAll', options, () => {
        if (key !== undefined) checkIdempotencyKey(key);
        if (all.length === 0) throw new MendlogError('BAD_REQUEST', 'ifHead needs at least one value');
        try {
          return this.#writeAll('appendAll', appendsOf(all, ifHead), options);
        } catch (thrown) {
          isTooLarge = toMendlogError(thrown).code === 'TOO_LARGE';
          throw thrown;
        }
      });
    if (ifHead !== undefined) return await appendWhole();
    // A key means the same with and without `ifHead`. Values that are too many for one write cannot have had one.
    if (this.#defaultHow.isSerial && all.length > 0) {
      const whole = appendWhole();
      if (!isTooLarge) return await allOf(all.map(async (_, i) => (await whole)[i] as WriteResult));
      whole.catch(() => {});
    }
    return await allOf(this.#appendKeyed(all, options));
  }

  /**
   * Appends values under one idempotency key, and returns a promise for each. If any value is invalid, none is sent, so
   * that the call can be repeated with that value corrected.
   */
  #appendKeyed(values: readonly (T | Input)[], options: AppendOptions): Promise<WriteResult>[] {
    const { codec, keyed, pending } = this.#options;
    const appends = values.map((given, index) => {
      try {
        checkIdempotencyKey(options.idempotencyKey);
        checkSignal(options.signal);
        pending.expectOpen();
        const key = optionsAt(options, index).idempotencyKey ?? '';
        return this.#keyedAppend(key, encoded(codec, given), options);
      } catch (thrown) {
        return toMendlogError(thrown);
      }
    });
    const fail = failAs('append', this.name, options.signal);
    return keyed.appendAll(appends).map((appending) => pending.track(appending.catch(fail)));
  }

  #keyedAppend(key: string, borrowed: Uint8Array, options: WriteOptions): KeyedAppend {
    const { value } = draftOf({ value: Buffer.from(borrowed) });
    return { ...this.#how(options), partition: this.name, key, value };
  }

  /**
   * Puts several records, and resolves once all are stored. If a key repeats, the later entry wins. It is not atomic,
   * and rejects like `appendAll()`.
   */
  async putMany(
    entries: Iterable<readonly [key: string, value: T | Input]>,
    options: PutOptions = {},
  ): Promise<WriteSettled[]> {
    checkNames('putMany', options, OPTION_NAMES.write);
    if (typeof entries?.[Symbol.iterator] !== 'function') throw notPairs();
    // Each value is encoded before the next is taken, because a generator may reuse its buffer.
    const puts = Array.from(entries, (pair) =>
      Array.isArray(pair) && pair.length === 2
        ? this.put(pair[0], pair[1], options)
        : Promise.reject(notPairs()),
    );
    const results = await settled(puts, options);
    expectAllStored(results);
    return results;
  }

  /**
   * Stores a value under a key, replacing the previous record. Rejects like `append()`, but is not retried
   * after an unknown outcome, because the retry would be a second write. A false condition gives CONFLICT.
   */
  put(key: string, value: T | Input, options: PutOptions = {}): Promise<WriteResult> {
    return this.#promised('put', options, () => {
      checkNames('put', options, OPTION_NAMES.write);
      checkKey(key);
      if (expectedOf(this.name, options) !== undefined)
        return this.#writeIf('put', { put: key, value }, options);
      return this.#write(draftOf({ key, value: encoded(this.#options.codec, value) }), options);
    });
  }

  /** Deletes a key. Succeeds even if the key does not exist. Rejects like `put()`. */
  delete(key: string, options: PutOptions = {}): Promise<WriteResult> {
    return this.#promised('delete', options, () => {
      checkNames('delete', options, OPTION_NAMES.write);
      checkKey(key);
      if (expectedOf(this.name, options) !== undefined)
        return this.#writeIf('delete', { delete: key }, options);
      return this.#write(draftOf({ key, tombstone: true, value: NO_VALUE }), options);
    });
  }

  /**
   * Stores puts, deletes and appends all or none, in a partition whose name ends in `@serial`, and returns a result for
   * each. All conditions refer to the state before the call. If one is false, it rejects with CONFLICT, whose
   * `details.index` names a put or delete. Otherwise it rejects like `put()`. With an `idempotencyKey`, it is retried
   * like `append()`.
   */
  writeAll(writes: readonly AtomicWrite<T | Input>[], options: WriteAllOptions = {}): Promise<WriteResult[]> {
    return this.#promised('writeAll', options, () => {
      checkNames('writeAll', options, OPTION_NAMES.writeAll);
      expectSerialPartition(this.name, 'writeAll');
      if (!Array.isArray(writes)) throw new MendlogError('BAD_REQUEST', 'writeAll takes an array of writes');
      if (options.idempotencyKey !== undefined) checkIdempotencyKey(options.idempotencyKey);
      return writes.length === 0 ? Promise.resolve([]) : this.#writeAll('writeAll', writes, options);
    });
  }

  /**
   * Replaces a key's value with the function's result, in a partition whose name ends in `@serial`. The function gets
   * undefined for an absent key. If another writer changes the key meanwhile, it is called again, up to 256 times,
   * so it should have no side effects. This client's calls for one key run in turn. Rejects with the function's error,
   * or like `get()` and `put()`, and with MALFORMED if the stored JSON has a number that would be rounded, or a field that
   * the schema drops. After a lost reply it finds out whether its write was stored, so it counts once.
   */
  async modify<Result extends T | Input>(
    key: string,
    change: (value: T | undefined) => Result | PromiseLike<Result>,
    options: Omit<WriteOptions, 'order'> = {},
  ): Promise<WriteResult & { readonly value: Result }> {
    const { modifier, pending } = this.#options;
    const { consistency, signal } = options;
    try {
      checkNames('modify', options, OPTION_NAMES.read);
      expectSerialPartition(this.name, 'modify');
      checkKey(key);
      if (typeof change !== 'function')
        throw new MendlogError('BAD_REQUEST', 'the second argument of modify() must be a function');
      pending.expectOpen();
    } catch (thrown) {
      throw errorOfCall(thrown, 'modify', this.name);
    }
    const source = new Partition(this.name, { ...this.#options, codec: forRewriting(this.#options.codec) });
    const attempt = (withKey: WithKey) =>
      modifyOnce({
        partition: this.name,
        key,
        change,
        signal,
        withKey,
        get: () => source.get(key, { consistency: 'QUORUM', signal }),
        write: (write, idempotencyKey) =>
          this.#send([write], { consistency, signal, idempotencyKey }).then(only),
      });
    return await untilAborted(signal, () => pending.track(modifier.run(`${this.name}/${key}`, attempt)));
  }

  /**
   * Returns the highest counter of a partition whose name ends in `@serial`, or 0 if it was never written. A scan at
   * QUORUM finds every retained record up to it. Rejects with UNAVAILABLE, READ_TIMEOUT or OVERLOADED.
   */
  async head(options: Pick<CallOptions, 'signal'> = {}): Promise<number> {
    const { signal } = options;
    try {
      checkNames('head', options, OPTION_NAMES.head);
      expectSerialPartition(this.name, 'head');
      return await untilAborted(signal, () => this.#options.conditional.head(this.name, signal));
    } catch (thrown) {
      return failAs('head', this.name, signal)(thrown);
    }
  }

  /**
   * Returns the record stored under a key, or undefined. Rejects with UNAVAILABLE, READ_TIMEOUT or
   * OVERLOADED, or with MALFORMED if the codec cannot decode the value.
   */
  async get(key: string, options: CallOptions = {}): Promise<ReadRecord<T> | undefined> {
    try {
      checkNames('get', options, OPTION_NAMES.read);
      checkKey(key);
      const recordKey = putKey(key);
      const { gets, pool } = this.#options;
      const { consistency = this.#options.consistency, signal } = options;
      const level = copyOptions(consistency);
      const send = () => gets.get(this.name, recordKey, level);
      const frame = await (signal === undefined && pool.isReady
        ? send()
        : untilAborted(signal, () => pool.ready().then(send)));
      if (frame === undefined) return undefined;
      if (frameIsTombstone(frame)) {
        this.#options.seen.note(this.name, frameVersion(frame).counter);
        return undefined;
      }
      return this.#reader.read(frame);
    } catch (thrown) {
      return failAs('get', this.name, options.signal)(thrown);
    }
  }

  /**
   * Returns the record with this version or counter, or undefined. Rejects with AMBIGUOUS_ID, UNAVAILABLE or
   * READ_TIMEOUT, or with MALFORMED if the codec cannot decode the value (`cause` is the codec's error).
   */
  async read(id: string | number, options: CallOptions = {}): Promise<ReadRecord<T> | undefined> {
    try {
      checkNames('read', options, OPTION_NAMES.read);
      const text = String(id);
      parseRecordId(text);
      const { consistency = this.#options.consistency, signal } = options;
      const frames = await untilAborted(signal, () =>
        this.#options.reads(this.name, text, copyOptions(consistency)),
      );
      const found = frames.map((frame) => this.#reader.read(frame));
      if (found.length <= 1) return found[0];
      throw new MendlogError(
        'AMBIGUOUS_ID',
        `${found.length} records have the counter ${text}: specify the full version`,
        {
          details: { versions: found.map(({ version }) => version) },
        },
      );
    } catch (thrown) {
      return failAs('read', this.name, options.signal)(thrown);
    }
  }

  /**
   * Iterates over a range of records in order of version, or in reverse. Without bounds and limit, it yields each key
   * once: a reverse scan ends with the keys that were written before it reached them, and a scan of a serial partition
   * is a snapshot. There, a scan with only `to` yields the state at `to`. Throws like `get()`, or CONFLICT if that state
   * is lost, or if the keys exceed 64 MiB and one is written meanwhile.
   */
  scan(options: ScanOptions = {}): AsyncGenerator<ReadRecord<T>, void, undefined> {
    return flattenPages(scannedPages(this.#source, copyOptions(options)));
  }

  /**
   * Iterates over the live keys and their records, in the order of the keys' UTF-8 bytes. A key that exists
   * throughout appears exactly once, even if it is rewritten meanwhile. In a serial partition, it is a snapshot.
   * Throws like `get()`, or CONFLICT if a snapshot exceeds 64 MiB and one of its keys is written meanwhile.
   */
  entries(options: EntriesOptions = {}): AsyncGenerator<Entry<T>, void, undefined> {
    return flattenPages(listedPages(this.#source, copyOptions(options)));
  }

  /**
   * Streams records in order, at least once each, until you exit the loop or abort the signal. Reconnects and fails
   * over automatically. Throws UNAVAILABLE if no majority of the replicas is reachable for
   * `patienceMs`, CLOSED if the client is closed, UNAUTHORIZED or FORBIDDEN without access, BAD_REQUEST for another
   * partition's cursor, MALFORMED if the codec cannot decode a value, and RECORDS_MISSED at a gap.
   * If the client's `consistency` is ONE, a single replica is enough, and records come in the order in which they reach it.
   */
  tail(options: TailOptions = {}): AsyncGenerator<TailedRecord<T>, void, undefined> {
    checkNames('tail', options, TAIL_OPTION_NAMES);
    return tailRecords(this.name, this.#options, options);
  }

  /**
   * Calls the handler with one record after another, at least once each, from the position `from` or from where the
   * consumer of this name stopped. A record whose handler throws is retried, and a clean stop neither skips nor repeats
   * one. If several processes use the same consumer name, one is active and the others stand by.
   *
   * Waits out outages, and resolves after the signal aborts. Rejects with UNAUTHORIZED, FORBIDDEN, MALFORMED,
   * RECORDS_MISSED or CLOSED, or if it cannot commit at the end.
   */
  async consumeEach(
    name: string,
    handler: RecordHandler<ConsumedRecord<T>>,
    options: ConsumeOptions = {},
  ): Promise<void> {
    await this.#consume(name, handlingRecords(handler, this.#options.pool.runtime), options);
  }

  /**
   * Like `consumeEach()`, but calls the handler with batches of records. A batch counts as handled when the handler
   * returns. If the handler uses `markHandled`, or the consumer is stopped meanwhile, only the marked records do.
   * So mark the records that you skip too, and end with `markHandled(records)` to avoid a repeat after a stop.
   *
   * In a serial partition, writes that were decided together stay in one batch, which can therefore exceed its limits,
   * usually by at most 4,096 records. Only marks and dead letters split a write. Repeated records come out of order, and
   * so do those that an import adds below the consumer's position.
   */
  async consume(
    name: string,
    handler: ConsumeHandler<ConsumedRecord<T>, ConsumeContext>,
    options: ConsumeOptions = {},
  ): Promise<void> {
    await this.#consume(name, handlingBatches(handler), options);
  }

  async #consume(
    name: string,
    handling: Handling<ConsumedRecord<T>>,
    options: ConsumeOptions,
  ): Promise<void> {
    checkConsumerName(name);
    checkNames(handling.isPerRecord ? 'consumeEach' : 'consume', options, CONSUME_OPTION_NAMES);
    const settings = consumeSettings(this.name, name, options);
    const parts = Partition.deliveryOf(this, handling, settings);
    await runningConsumersOf(parts.pool).run(settings.signal, (signal) =>
      consume(parts, { ...settings, signal }),
    );
  }

  /** @internal */
  static deliveryOf<T, Input>(
    source: Partition<T, Input>,
    handling: Handling<ConsumedRecord<T>>,
    { onUnreadable }: Pick<ConsumeOptions, 'onUnreadable'>,
  ): DeliveryParts<ConsumedRecord<T>> {
    return {
      pool: source.#options.pool,
      handling,
      decode: (frame) => source.#reader.arrived(frame, onUnreadable),
      bytesOf: (partition) => new Partition(partition, { ...source.#options, codec: bytesCodec }),
    };
  }

  /** Returns the partition's size, replicas and options, or undefined if it does not exist. */
  async details(options: ChangeOptions = {}): Promise<PartitionDetails | undefined> {
    checkNames('details', options, CHANGE_OPTION_NAMES.change);
    return await this.#options.changes.details(this.name, options);
  }

  /**
   * Changes only the options and retention limits that are named; null removes one. Rejects with NOT_FOUND if the
   * partition does not exist. After WRITE_TIMEOUT or CONNECTION_LOST the change may still take effect: check with
   * `details()`.
   */
  async update(options: UpdateOptions): Promise<PartitionDetails> {
    checkNames('update', options, CHANGE_OPTION_NAMES.update);
    return await this.#options.changes.update(this.name, copyOptions(options));
  }

  /** Removes all records up to and including this version or counter. Rejects like `update()`. */
  async trim(to: string | number, options: ChangeOptions = {}): Promise<PartitionDetails> {
    checkNames('trim', options, CHANGE_OPTION_NAMES.change);
    return await this.#options.changes.trim(this.name, parseRecordId(String(to)).counter, options);
  }

  /**
   * Erases up to 1,000 appended records by their versions, and deletes their dead letters. No quorum read returns them
   * afterwards, and no repair brings them back. Their bytes stay on disk until `client.cluster.wipe()`. Needs the
   * permissions `administer` and `read`. Safe to repeat. Rejects with CONFLICT if some are puts or have other copies,
   * after erasing the rest.
   */
  async erase(versions: readonly string[], options: EraseOptions = {}): Promise<Erasure> {
    return await eraseWithCopies(this.#options.pool, this.name, versions, options);
  }

  /**
   * Removes all records and options. A later write recreates the partition. Rejects like `update()`.
   *
   * Each node keeps the name and last ID for good, so that the records cannot return and their IDs are not used again.
   * A name of 10 characters takes about 250 bytes of memory and 250 of disk, and a serial partition up to three times
   * that. The disk also keeps what identifies up to 65,536 of the last appends, so that a late retry stores nothing.
   * The rest is freed within about two minutes, although the process may keep freed memory for later use.
   */
  async drop(options: ChangeOptions = {}): Promise<PartitionDetails> {
    checkNames('drop', options, CHANGE_OPTION_NAMES.change);
    return await this.#options.changes.drop(this.name, options);
  }

  /**
   * Turns a synchronous throw into a rejection without the overhead of an async function. Each async function
   * on this path would add a promise, a generator and a microtask, which at full load measured a quarter of the
   * client's cost per record.
   */
  #promised<Result>(call: string, { signal }: WriteOptions, write: () => Promise<Result>): Promise<Result> {
    try {
      if (signal === undefined) return write();
      return untilAborted(signal, () => this.#promised(call, {}, write));
    } catch (thrown) {
      return Promise.reject(errorOfCall(thrown, call, this.name));
    }
  }

  /** Sends a put or delete with its condition. It leaves out an `idempotencyKey`, which these calls do not take. */
  #writeIf(call: string, write: AtomicWrite<T | Input>, options: PutOptions): Promise<WriteResult> {
    const { ifAbsent, ifVersion, consistency, signal } = options;
    return this.#writeAll(call, [{ ...write, ifAbsent, ifVersion }], { consistency, signal }).then(only);
  }

  #writeAll(
    call: string,
    writes: readonly AtomicWrite<T | Input>[],
    options: WriteAllOptions,
  ): Promise<WriteResult[]> {
    const { pending } = this.#options;
    pending.expectOpen();
    return pending.track(this.#send(writes, options).catch(failAs(call, this.name, options.signal)));
  }

  #send(writes: readonly AtomicWrite<T | Input>[], options: WriteAllOptions): Promise<WriteResult[]> {
    const { codec, conditional, keyed, pool } = this.#options;
    const { level, signal } = this.#how(options);
    const { drafts, conditions, ifHead } = atomicDrafts(this.name, writes, {
      encode: (value) => Buffer.from(encoded(codec, value)),
      appendDraft: (value) => newAppendDraft(pool.runtime, this.name, value),
    });
    const { idempotencyKey } = options;
    const request = { partition: this.name, drafts, conditions, ifHead, idempotencyKey, level, signal };
    const bytes = checkedSize(request);
    const release = () => conditional.write(request);
    return keyed.holdsUp(this.name) ? keyed.hold({ partition: this.name, bytes, release }) : release();
  }

  #write(draft: Draft, options: WriteOptions): Promise<WriteResult> {
    const { batcher, keyed, pending } = this.#options;
    pending.expectOpen();
    if (keyed.holdsUp(this.name)) return pending.track(this.#hold(draft, this.#how(options)));
    return batcher.write(this.name, draft, this.#how(options));
  }

  /** Queues a write behind appends with idempotency keys. */
  #hold(borrowed: Draft, how: WriteHow): Promise<WriteResult> {
    const [{ batcher, keyed }, partition] = [this.#options, this.name];
    const draft = { ...borrowed, value: Buffer.from(borrowed.value) };
    return keyed.hold({
      partition,
      bytes: draftBytes(draft),
      append: draftHasPutKey(draft) ? undefined : { ...how, partition, value: draft.value },
      release: () => batcher.write(partition, draft, how),
    });
  }

  #how({ consistency, order, signal }: WriteOptions): WriteHow {
    const defaults = this.#defaultHow;
    // Calls without options share one object, so the batcher can compare them by identity.
    if (consistency === undefined && order === undefined && signal === undefined) return defaults;
    return { level: copyOptions(consistency) ?? defaults.level, order, isSerial: defaults.isSerial, signal };
  }
}

function appendsOf<T>(values: readonly T[], ifHead: number | undefined): AtomicWrite<T>[] {
  return values.map((append) => (ifHead === undefined ? { append } : { append, ifHead }));
}

function only(results: readonly WriteResult[]): WriteResult {
  return results[0] as WriteResult;
}

const NO_VALUE = new Uint8Array(0);

function encoded<T>(codec: Codec<unknown, T>, value: T): Uint8Array {
  try {
    return encodeBorrowed(codec, value);
  } catch (cause) {
    throw unstorable(cause);
  }
}

/**
 * Throws BAD_REQUEST unless the key is a string. JavaScript callers can omit it, which would turn a put into an append.
 */
function checkKey(key: string): void {
  if (typeof key !== 'string')
    throw new MendlogError('BAD_REQUEST', `key must be a string, not ${typeof key}`);
}

function notPairs(): MendlogError {
  return new MendlogError(
    'BAD_REQUEST',
    'putMany takes pairs of key and value, such as a Map or Object.entries(object)',
  );
}
