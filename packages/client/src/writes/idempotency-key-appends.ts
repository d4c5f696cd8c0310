/**
 * Sends appends that have an idempotency key, in call order. The cluster recognizes a repeated one, so any node may get a
 * retry. Its record cannot be written again once the key has its result, so it must not overlap with the other writes of
 * its partition. While a partition has such appends, all its writes therefore wait in a line here:
 *
 *   the batcher's earlier writes end --> one request of keyed appends --> the writes behind them go to the batcher
 *
 * A plain append between two keyed ones gets a random key, so that it shares their request.
 */

import { createHash } from 'node:crypto';
import { errorOfCall, formatVersion, LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { decideRetry, FIRST_SEND, isOutcomeUnknown, type RetryPolicy } from '@mendlog/core/quorum';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { isOfEarlierCall, outOfOrder } from './append-order.ts';
import { type KeyedAppend, KeyedRequests, type Written } from './keyed-requests.ts';
import { type AppendRetries, retryPolicyOf } from './retry-limits-and-backoff.ts';
import type { SeenCounters } from './seen-counters.ts';
import { withRepeat } from './settled-writes.ts';
import type { WriteBatcher } from './write-batcher.ts';
import { isSameLevel, type KeyedCall, type WriteResult } from './write-run.ts';

/** Another write, which waits behind keyed appends. */
export interface HeldWrite<Result> {
  readonly partition: string;
  readonly bytes: number;
  /** Set for a plain append. */
  readonly append?: Omit<KeyedAppend, 'key'> | undefined;
  /** Passes the write to the batcher. */
  release(): Promise<Result>;
}

interface Waiting {
  readonly bytes: number;
  resolve(result: WriteResult | Promise<unknown>): void;
  reject(error: unknown): void;
}

interface Keyed extends Waiting, KeyedCall {
  readonly append: KeyedAppend;
  /** Shared by the appends of an `appendAll()`. While it is set, a failure ends the others too. */
  readonly batch?: { mayConflict: boolean } | undefined;
}

type Entry = Keyed | (Waiting & { readonly held: HeldWrite<unknown> });

interface Line {
  readonly partition: string;
  entries: Entry[];
  /** The highest counter that an earlier append has got. */
  floor: number;
  /** The number of appends for the next request. It shrinks while the node does only the first ones. */
  appendsMax: number;
}

/** The bytes that a keyed append and another write count toward the queue limit, in addition to their values. */
const OVERHEAD_BYTES = { keyed: 1024, held: 128 };

export class KeyedAppends {
  readonly #pool: NodePool;
  readonly #seen: SeenCounters;
  readonly #batcher: Pick<WriteBatcher, 'drained'>;
  readonly #retries: RetryPolicy;
  readonly #requests: KeyedRequests;
  readonly #lines = new Map<string, Line>();
  #bytes = 0;

  constructor(
    pool: NodePool,
    { seen, batcher, retries }: { seen: SeenCounters; batcher: WriteBatcher; retries: AppendRetries },
  ) {
    this.#pool = pool;
    this.#seen = seen;
    this.#batcher = batcher;
    this.#retries = retryPolicyOf(pool.runtime, retries);
    this.#requests = new KeyedRequests(pool);
  }

  /** Whether the partition's other writes must be passed to `hold()`. */
  holdsUp(partition: string): boolean {
    return this.#lines.size > 0 && this.#lines.has(partition);
  }

  hold<Result>(held: HeldWrite<Result>): Promise<Result> {
    return this.#queued(held.partition, OVERHEAD_BYTES.held + held.bytes, (waiting) => ({
      ...waiting,
      held,
    }));
  }

  append(append: KeyedAppend, batch?: Keyed['batch']): Promise<WriteResult> {
    return this.#queued(append.partition, OVERHEAD_BYTES.keyed + append.value.length, (waiting) => ({
      ...waiting,
      append,
      batch,
      send: FIRST_SEND,
    }));
  }

  /**
   * Appends values that each have an idempotency key. The first append registers a hash of all the values, and a node
   * stops at a conflict, so a batch that conflicts stores nothing. If the first key was already used without that hash,
   * that holds up to the first unused key.
   */
  appendAll(given: readonly (KeyedAppend | MendlogError)[]): Promise<WriteResult>[] {
    // A batch with an invalid value has no hash to compare, so none of it is sent.
    const cause = given.find((append) => append instanceof MendlogError);
    if (cause !== undefined) {
      const why = `not sent, because of the value at index ${given.indexOf(cause)}: ${cause.message}`;
      const unsent = new MendlogError(cause.code, why, { cause });
      return given.map((append) => Promise.reject(append instanceof MendlogError ? append : unsent));
    }
    const appends = given as readonly KeyedAppend[];
    const [batchHash, batch] = [batchHashOf(appends), { mayConflict: true }];
    let isFull = false;
    return appends.map((append, i) => {
      // A repeat of the call would store a refused value after a smaller one that still fits.
      isFull ||= !this.#fits(OVERHEAD_BYTES.keyed + append.value.length);
      if (isFull) return this.#refuse();
      return untilAborted(append.signal, () =>
        this.append(i === 0 ? { ...append, batchHash } : append, batch),
      );
    });
  }

  #fits(bytes: number): boolean {
    return this.#bytes + bytes <= LIMITS.writeQueueBytesMax;
  }

  #refuse(): Promise<never> {
    return this.#pool.rejectLater(
      new MendlogError('OVERLOADED', 'too many writes are waiting; await some before you send more'),
    );
  }

  #queued<Result>(partition: string, bytes: number, entryOf: (waiting: Waiting) => Entry): Promise<Result> {
    if (!this.#fits(bytes)) return this.#refuse();
    this.#bytes += bytes;
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const running = this.#lines.get(partition);
    const line = running ?? { partition, entries: [], floor: 0, appendsMax: LIMITS.keyedAppendsMax };
    line.entries.push(entryOf({ bytes, resolve, reject }));
    if (running === undefined) void this.#drain(line);
    return promise as Promise<Result>;
  }

  async #drain(line: Line): Promise<void> {
    this.#lines.set(line.partition, line);
    for (let hasReleased = true; line.entries.length > 0;) {
      if (hasReleased) line.floor = Math.max(line.floor, await this.#batcher.drained(line.partition));
      else await this.#pool.runtime.nextIteration();
      const run = this.#takeRun(line);
      if (run.length > 0) await this.#send(line, run);
      const keyedAt = line.entries.findIndex((entry) => 'append' in entry);
      const released = line.entries.splice(0, keyedAt < 0 ? line.entries.length : keyedAt);
      for (const entry of released) if ('held' in entry) this.#ended(entry).resolve(entry.held.release());
      hasReleased = released.length > 0;
    }
    this.#lines.delete(line.partition);
  }

  /** Removes the appends for the next request from the line, and drops the aborted ones among them. */
  #takeRun(line: Line): Keyed[] {
    const { entries } = line;
    let [first, end, bytes]: [Omit<KeyedAppend, 'key'> | undefined, number, number] = [undefined, 0, 0];
    for (const [i, entry] of entries.entries()) {
      const append = 'held' in entry ? entry.held.append : entry.append;
      first ??= append;
      if (append === undefined || first === undefined || i >= line.appendsMax) break;
      bytes += append.value.length;
      if (i > 0 && (bytes > LIMITS.batchBytesTarget || !isSameLevel(append, first))) break;
      if ('held' in entry) continue;
      // The owner of a serial partition does not stop at a conflict.
      const isAlone = append.isSerial && entry.batch?.mayConflict;
      if (!isAlone || i === 0) end = i + 1;
      if (isAlone) break;
    }
    return entries.splice(0, end).flatMap((entry) => {
      const keyed = 'held' in entry ? this.#withKey(entry, entry.held) : entry;
      const { signal } = keyed.append;
      if (signal?.aborted) this.#ended(keyed).reject(signal.reason);
      return signal?.aborted ? [] : keyed;
    });
  }

  #withKey({ bytes, resolve, reject }: Waiting, { partition, append }: HeldWrite<unknown>): Keyed {
    return {
      bytes,
      append: { ...(append as KeyedAppend), key: `__mendlog.order:${this.#pool.runtime.randomUUID()}` },
      send: FIRST_SEND,
      // The copy has no `isRepeat`.
      resolve: (result: WriteResult) => resolve({ ...result }),
      reject: (error) => reject(errorOfCall(error, 'append', partition)),
    };
  }

  /** Sends one request, and puts the appends that have no outcome yet back in the line. Never rejects. */
  async #send(line: Line, run: Keyed[]): Promise<void> {
    const keys = new Set<string>();
    for (const entry of run) {
      entry.seenBefore ??= this.#seen.of(line.partition);
      entry.isSecondCall ||= keys.has(entry.append.key);
      keys.add(entry.append.key);
    }
    let response: Written;
    try {
      response = await this.#requests.send(
        run.map(({ append }) => append),
        line.floor,
      );
    } catch (thrown) {
      return await this.#failed(line, run, toMendlogError(thrown));
    }
    const results = [response, ...(response.rest ?? [])];
    if (response.wasInDoubt) for (const entry of run) entry.send = { ...entry.send, unknown: inDoubt() };
    for (const [i, written] of results.entries()) this.#stored(line, run[i] as Keyed, written);
    line.entries.unshift(...run.slice(results.length));
    const growsFrom = results.length < run.length ? results.length : line.appendsMax;
    line.appendsMax = Math.min(2 * growsFrom, LIMITS.keyedAppendsMax);
  }

  #stored(line: Line, entry: Keyed, written: Written): void {
    const { firstCounter: id, origin, acks, isRepeat, isSameBatch } = written;
    const { batch } = this.#ended(entry);
    this.#seen.note(line.partition, id);
    if (batch !== undefined && (!isRepeat || isSameBatch)) batch.mayConflict = false;
    if (id <= line.floor && !isOfEarlierCall({ counter: id, isRepeat }, entry)) entry.reject(outOfOrder());
    else entry.resolve(withRepeat({ version: formatVersion({ counter: id, origin }), id, acks }, written));
    line.floor = Math.max(line.floor, id);
  }

  async #failed(line: Line, run: readonly Keyed[], error: MendlogError): Promise<void> {
    // The next request drops aborted appends.
    if (run.every(({ append }) => append.signal?.aborted)) return void line.entries.unshift(...run);
    const budget = this.#retries.budgetAfter(error);
    const ended = new Map<Keyed, MendlogError>();
    // A conflict is that of the first append, and the node has done none of the others.
    for (const entry of error.code === 'IDEMPOTENCY_CONFLICT' ? run.slice(0, 1) : run) {
      const decision = decideRetry(error, entry.send, budget);
      entry.send = decision.next;
      if (decision.action !== 'retry') ended.set(entry, decision.error);
    }
    line.entries.unshift(...run);
    const [head] = run as [Keyed];
    if (ended.size > 0) this.#reject(line, ended);
    if (!ended.has(head)) await this.#retries.pause(head.send.sends - 1, error);
  }

  /**
   * Rejects appends that have failed, and the rest of their batches. After an outage, it rejects all waiting ones, which
   * would otherwise time out one request after another.
   */
  #reject(line: Line, ended: ReadonlyMap<Keyed, MendlogError>): void {
    const batches = new Map(Array.from(ended, ([{ batch }, error]) => [batch?.mayConflict && batch, error]));
    const cause = ended.values().find(isOutage);
    const why = `earlier appends to ${line.partition} have timed out, and this one was not sent`;
    // The cluster may come back from a backup, with lower counters.
    if (cause !== undefined) line.floor = 0;
    const unsent = cause && new MendlogError('UNAVAILABLE', why, { cause });
    line.entries = line.entries.filter((entry) => {
      if ('held' in entry) return true;
      const error =
        ended.get(entry) ??
        (entry.batch && batches.get(entry.batch)) ??
        (unsent && (entry.send.unknown ?? unsent));
      if (error !== undefined) this.#ended(entry).reject(error);
      return error === undefined;
    });
  }

  #ended<One extends Waiting>(entry: One): One {
    this.#bytes -= entry.bytes;
    return entry;
  }
}

function inDoubt(): MendlogError {
  return new MendlogError(
    'WRITE_TIMEOUT',
    'outcome unknown: repeat the append with the same idempotency key',
  );
}

function isOutage(error: MendlogError): boolean {
  return isOutcomeUnknown(error) || error.code === 'READ_TIMEOUT' || error.code === 'UNREACHABLE';
}

function batchHashOf(appends: readonly KeyedAppend[]): string {
  const hash = createHash('sha256');
  for (const { value } of appends) hash.update(`${value.length}:`).update(value);
  return hash.digest().toString('base64url', 0, 18);
}
