/**
 * A run: successive writes to one partition with the same settings, encoded back to back in one buffer. It is
 * routed, queued, timed out and acknowledged as a whole, so all that a write keeps on the heap is its promise.
 */
import {
  type Draft,
  type DraftRun,
  draftBytes,
  draftHasPutKey,
  formatVersion,
  frameAppendKeyAt,
  frameIsTombstone,
  frameKeyAt,
  type MendlogError,
  PUT_NAMESPACE,
  type Version,
  writeDraft,
} from '@mendlog/core';
import type { ConditionalWrite } from '@mendlog/core/extensions';
import { FIRST_SEND, type WriteLevel, type WriteOrder } from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import type { Span } from '@mendlog/transport/tracing';
import type { NodeConnection } from '../connections/pick-and-pool-nodes.ts';
import type { ReroutedWrite } from './rejected-writes.ts';
import type { AppendRetries } from './retry-limits-and-backoff.ts';
import { failAs } from './write-errors.ts';

/** The acknowledgement of a write. */
export interface WriteResult {
  /** The record's permanent, unique identifier, such as `1042-0k3v9x2m7q1ab`. */
  readonly version: string;
  /** The counter part of the version. It identifies the record unless another has the same counter. */
  readonly id: number;
  /** Number of replicas that had flushed the record when the node responded. */
  readonly acks: number;
  /**
   * For an append with an `idempotencyKey`: whether an earlier request had already stored the record. That may be an
   * automatic retry's first attempt, whose response was lost. The property is not enumerable, so the results of
   * repeated calls compare equal.
   */
  readonly isRepeat?: boolean | undefined;
}

/** Write settings. */
export interface WriteHow {
  readonly level: WriteLevel | undefined;
  readonly order: WriteOrder | undefined;
  readonly isSerial: boolean;
  /** Whether an earlier attempt may have been stored. Retries have requests of their own, which nodes route differently. */
  readonly isRetry?: boolean;
  /** A queued write is dropped once this aborts. */
  readonly signal?: AbortSignal | undefined;
  /** Replaces the client's retry budget for these appends. */
  readonly retries?: AppendRetries | undefined;
  /**
   * For a put that its caller repeats under an idempotency key. An unknown outcome then adds a function here instead of
   * abandoning the put (head-limits.ts), and the caller calls it if it gives up.
   */
  readonly abandonLater?: (() => void)[] | undefined;
}

/** The result of a run: the version of its first record, which the others follow. */
export type Stored = Version & Pick<WriteResult, 'acks' | 'isRepeat'>;

/** What makes a write to a serial partition conditional or repeatable. */
export type Atomic = Pick<ConditionalWrite, 'conditions' | 'ifHead' | 'idempotencyKey'>;

/** Whether a write of only appends is retried by the batcher, which keeps it in call order. */
export function isOrdered(atomic: Atomic | undefined): boolean {
  return atomic === undefined || (atomic.idempotencyKey !== undefined && atomic.ifHead === undefined);
}

/** What a client knows of an append with an idempotency key. */
export interface KeyedCall {
  send: typeof FIRST_SEND;
  /** The partition's highest known counter before the first send. */
  seenBefore?: number;
  /** Whether it follows another call with the same key that had no outcome yet. */
  isSecondCall?: boolean;
}

/** The place of a run of appends in its partition's line (append-order.ts). */
export interface Place {
  readonly run: WriteRun;
  readonly line: Line;
  previous: Place | undefined;
  next: Place | undefined;
  /** The request in which it was last sent. */
  request: SentTo | undefined;
  /** The turn of its group, and the one that the group follows; 0 for none. No later request follows a turn of 0. */
  turn: number;
  follows: number;
  /** Its result, while an earlier run has none. */
  stored: Stored | undefined;
}

export interface SentTo {
  readonly connection: NodeConnection;
}

export interface Line {
  readonly partition: string;
  first: Place | undefined;
  last: Place | undefined;
  lastSent: Place | undefined;
  /** The last run in the line with each idempotency key. */
  byKey: Map<string, Place> | undefined;
  /** The last counter that was acknowledged. */
  floor: number;
  /** Other writes wait behind held runs too, except while an append that was called up to this one is being retried. */
  retriedTo: number;
  held: WriteRun[];
  /** The sequence number of the oldest held run. */
  heldFrom: number;
}

type RunOptions = Pick<WriteRun, 'sequence' | 'partition' | 'how' | 'deadlineMs' | 'span'>;

/**
 * The size limit of a run, which a single large value may exceed. Runs are never split, so they are kept small compared
 * to a batch.
 */
const RUN_BYTES_MAX = 64 * 1024;
const RUN_RECORDS_MAX = 256;
const NO_NODES: readonly NodeConnection[] = [];

export class WriteRun implements DraftRun, ReroutedWrite, KeyedCall {
  /** Numbers the runs in the order of their first calls. */
  readonly sequence: number;
  readonly partition: string;
  how: WriteHow;
  /** When the run times out, on the runtime's monotonic clock. */
  deadlineMs: number;
  /** The span of the first write. A write with a span always starts a run. */
  readonly span: Span | undefined;
  ends: number[] = [];
  buffer: Uint8Array;
  bytes = 0;
  tried = NO_NODES;
  /** Whether the run contains a put or a delete. */
  hasPutKeys = false;
  /** How many times a coordinator has refused the run's head limit (head-limits.ts). */
  limitRefusals = 0;
  /** Called once the writes have their outcome. */
  onSettled: ((run: WriteRun) => void) | undefined;
  /** Set if the run is one write, which its caller retries unless it has a `place`. */
  atomic: Atomic | undefined;
  seenBefore = 0;
  isSecondCall = false;
  /** Set for a run of appends, which the batcher retries and keeps in order. */
  place: Place | undefined;
  send = FIRST_SEND;
  /** Whether the coordinator must look for an earlier attempt, because none was settled. */
  needsLookup = false;
  #isWhole = false;
  #putKeys: readonly string[] | undefined;
  #resolvers: ((result: WriteResult | Promise<WriteResult>) => void)[] = [];

  constructor({ sequence, partition, how, deadlineMs, span }: RunOptions, firstBytes: number) {
    this.sequence = sequence;
    this.partition = partition;
    this.how = how;
    this.deadlineMs = deadlineMs;
    this.span = span;
    this.buffer = acquireBuffer(firstBytes);
  }

  get records(): number {
    return this.ends.length;
  }

  /** Whether the writes are sent again after an unknown outcome. */
  get isRepeatable(): boolean {
    return this.place !== undefined;
  }

  /** Whether the partition's next write may join. Appends and puts do not share a run, because only appends are retried. */
  accepts(draft: Draft, bytes: number, how: WriteHow): boolean {
    if (this.#isWhole || this.needsLookup || draftHasPutKey(draft) !== this.hasPutKeys) return false;
    if (this.bytes + bytes > RUN_BYTES_MAX || this.records === RUN_RECORDS_MAX) return false;
    return (
      how === this.how ||
      (how.signal === this.how.signal && isAlike(how, this.how) && isSameLevel(how, this.how))
    );
  }

  /** Copies a draft into the run's buffer, and returns the promise for that write. */
  add(draft: Draft): Promise<WriteResult> {
    this.#copy(draft);
    return new Promise((resolve) => {
      this.#resolvers = pushed(this.#resolvers, resolve);
    });
  }

  /** Fills an empty run with drafts that share one promise, which resolves to the result of the first. */
  addWhole(drafts: readonly Draft[], atomic: Atomic | undefined): Promise<WriteResult> {
    for (const draft of drafts) this.#copy(draft);
    this.#isWhole = true;
    this.atomic = atomic;
    return new Promise((resolve) => {
      this.#resolvers = [resolve];
    });
  }

  #copy(draft: Draft): void {
    const end = this.bytes + draftBytes(draft);
    if (end > this.buffer.length) {
      const larger = acquireBuffer(end);
      larger.set(this.buffer);
      releaseBuffer(this.buffer);
      this.buffer = larger;
    }
    this.bytes = writeDraft(this.buffer, this.bytes, draft);
    this.ends = pushed(this.ends, end);
    this.#putKeys = undefined;
    this.hasPutKeys ||= draftHasPutKey(draft);
  }

  /** Prepares a run of appends for the send that `send` describes. */
  renew(): void {
    const { attempt } = this.send;
    for (let i = 0; i < this.records; i++)
      this.buffer[frameAppendKeyAt(this.buffer, this.ends[i - 1] ?? 0) - 1] = attempt;
    if (attempt > 0) this.how = { ...this.how, isRetry: true };
    this.tried = NO_NODES;
  }

  /** The keys of the run's puts and deletes. */
  putKeys(): readonly string[] {
    if (!this.hasPutKeys) return [];
    this.#putKeys ??= this.ends.flatMap((_, i) => this.#putKeyAt(i) ?? []);
    return this.#putKeys;
  }

  /** The keys on which a late arrival of the run could undo a later write. That write makes an `ifVersion` false. */
  exposedKeys(): readonly string[] {
    const safe = new Set(
      this.atomic?.conditions?.flatMap(({ index, expected }) => (Array.isArray(expected) ? index : [])),
    );
    return safe.size === 0
      ? this.putKeys()
      : this.ends.flatMap((_, i) => (safe.has(i) ? [] : (this.#putKeyAt(i) ?? [])));
  }

  #putKeyAt(index: number): string | undefined {
    const start = this.ends[index - 1] ?? 0;
    const key = frameKeyAt(this.buffer, start);
    if (key.namespace !== PUT_NAMESPACE) return undefined;
    return asBuffer(this.buffer).toString('utf8', key.from, key.to);
  }

  /** Resolves the writes with consecutive versions, and releases the buffer. */
  acknowledge({ counter, origin, acks, isRepeat }: Stored): void {
    let id = counter;
    for (const resolve of this.#resolvers) {
      const result = { version: formatVersion({ counter: id, origin }), id, acks };
      resolve(this.#isWhole ? { ...result, isRepeat } : result);
      id++;
    }
    this.#resolvers.length = 0;
    releaseBuffer(this.buffer);
    this.onSettled?.(this);
  }

  /** Rejects each write. The error names the call, unless the run is whole, and its caller does that. */
  fail(error: MendlogError): void {
    for (const [i, resolve] of this.#resolvers.splice(0).entries()) {
      const isDelete = frameIsTombstone(this.buffer, this.ends[i - 1] ?? 0);
      const call = this.hasPutKeys ? (isDelete ? 'delete' : 'put') : 'append';
      // The extra step gives the write's own promise time to follow this one, which links the error to its caller.
      const failed = Promise.reject(error).then();
      resolve(this.#isWhole ? failed : failed.catch(failAs(call, this.partition)));
    }
    this.onSettled?.(this);
  }
}

/**
 * Appends an item, but replaces an empty array with a literal: V8 reserves 17 slots at the first push, and with many
 * partitions most runs hold one write.
 */
function pushed<Item>(items: Item[], item: Item): Item[] {
  if (items.length === 0) return [item];
  items.push(item);
  return items;
}

/** Whether writes with these settings may share a request. In one to serial partitions, each write has its own level. */
export function isAlike(a: WriteHow, b: WriteHow): boolean {
  if (a === b) return true;
  if (a.isRetry !== b.isRetry || a.isSerial !== b.isSerial) return false;
  return a.isSerial || (a.order === b.order && isSameLevel(a, b));
}

export function isSameLevel(a: WriteHow, b: WriteHow): boolean {
  if (a.level === b.level) return true;
  if (typeof a.level !== 'object' || typeof b.level !== 'object') return false;
  return a.level.r === b.level.r && a.level.w === b.level.w;
}

const BYTES_MIN = 256;
/** The idle bytes kept per buffer size, which is also the largest pooled size. A process keeps 13 MiB at most. */
const IDLE_BYTES_MAX = 1024 * 1024;

/**
 * The idle buffers, indexed by the base-2 logarithm of their size. They are reused because allocating and collecting one
 * costs more than filling it. A buffer that is never released is garbage collected.
 */
const idle = Array.from({ length: exponentOf(IDLE_BYTES_MAX) + 1 }, (): Uint8Array[] => []);

/** Returns a buffer of at least this size, with arbitrary contents. */
export function acquireBuffer(bytes: number): Uint8Array {
  if (bytes > IDLE_BYTES_MAX) return new Uint8Array(bytes);
  const exponent = exponentOf(bytes);
  return idle[exponent]?.pop() ?? new Uint8Array(1 << exponent);
}

/** Takes back a buffer from `acquireBuffer()`. Neither it nor a view of it may be used afterwards. */
export function releaseBuffer(buffer: Uint8Array): void {
  const buffers = idle[exponentOf(buffer.length)];
  if (buffers !== undefined && buffers.length * buffer.length < IDLE_BYTES_MAX) buffers.push(buffer);
}

function exponentOf(bytes: number): number {
  return 32 - Math.clz32(Math.max(bytes, BYTES_MIN) - 1);
}
