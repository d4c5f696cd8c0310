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
  frameHasKey,
  frameKeyAt,
  type MendlogError,
  PUT_NAMESPACE,
  type Version,
  writeDraft,
} from '@mendlog/core';
import { isRepeatableWrite, type WriteLevel, type WriteOrder } from '@mendlog/core/quorum';
import type { Span } from '@mendlog/transport/tracing';
import type { NodeConnection } from '../connections/node-pool.js';
import { acquireBuffer, releaseBuffer } from './buffer-pool.js';
import type { ReroutedWrite } from './rejected-writes.js';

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
  /** Whether this is a retry. An earlier attempt may have been stored, so this write needs its own result. */
  readonly isRetry?: boolean;
  /** A queued write is dropped once this aborts. */
  readonly signal?: AbortSignal | undefined;
  /** Takes over if a queued write fails. By default, the write is rejected. */
  readonly retrier?: Retrier | undefined;
}

/** Handles the outcomes of many writes, which saves chaining a second promise to each. */
export interface Retrier {
  acknowledged(writes: number): void;
  /** Retries a failed write. The write's own promise settles like the returned one. */
  retry(write: FailedWrite): Promise<WriteResult>;
}

export interface FailedWrite {
  readonly partition: string;
  /** The encoded draft. */
  readonly frame: Uint8Array;
  readonly how: WriteHow;
  readonly error: MendlogError;
}

type RunOptions = Pick<WriteRun, 'sequence' | 'partition' | 'how' | 'deadlineMs' | 'span'>;

/**
 * The size limit of a run, which a single large value may exceed. Runs are never split, so they are kept small compared
 * to a batch.
 */
const RUN_BYTES_MAX = 64 * 1024;
const RUN_RECORDS_MAX = 256;
const NO_NODES: readonly NodeConnection[] = [];

export class WriteRun implements DraftRun, ReroutedWrite {
  /** Numbers the runs in the order of their first calls. */
  readonly sequence: number;
  readonly partition: string;
  readonly how: WriteHow;
  /** When the run times out, on the runtime's monotonic clock. */
  readonly deadlineMs: number;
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
  #putKeys: readonly string[] | undefined;
  #resolvers: ((result: WriteResult | Promise<WriteResult>) => void)[] = [];
  /** The reject functions of the writes' promises. Empty if a retrier handles the failures. */
  #rejecters: ((error: MendlogError) => void)[] = [];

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

  /** Whether the writes may be sent again after an unknown outcome. */
  get isRepeatable(): boolean {
    return isRepeatableWrite({ bytes: this.buffer, ends: this.ends });
  }

  /** Whether the partition's next write may join. */
  accepts(bytes: number, how: WriteHow): boolean {
    if (how.isRetry === true) return false;
    if (this.bytes + bytes > RUN_BYTES_MAX || this.records === RUN_RECORDS_MAX) return false;
    return how.signal === this.how.signal && how.retrier === this.how.retrier && isAlike(how, this.how);
  }

  /** Copies a draft into the run's buffer, and returns the promise for that write. */
  add(draft: Draft): Promise<WriteResult> {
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
    return new Promise((resolve, reject) => {
      if (this.how.retrier === undefined) this.#rejecters = pushed(this.#rejecters, reject);
      this.#resolvers = pushed(this.#resolvers, resolve);
    });
  }

  /** The keys of the run's puts and deletes. */
  putKeys(): readonly string[] {
    if (!this.hasPutKeys) return [];
    this.#putKeys ??= this.ends.flatMap((end, i) => {
      const frame = this.buffer.subarray(this.ends[i - 1] ?? 0, end);
      const key = frameHasKey(frame) ? frameKeyAt(frame, 0) : undefined;
      return key?.namespace === PUT_NAMESPACE ? Buffer.from(frame.subarray(key.from, key.to)).toString() : [];
    });
    return this.#putKeys;
  }

  /** Resolves the writes with consecutive versions, and releases the buffer. */
  acknowledge({ counter, origin }: Version, acks: number): void {
    this.how.retrier?.acknowledged(this.records);
    let id = counter;
    for (const resolve of this.#resolvers) {
      resolve({ version: formatVersion({ counter: id, origin }), id, acks });
      id++;
    }
    this.#resolvers.length = 0;
    releaseBuffer(this.buffer);
    this.onSettled?.(this);
  }

  /** Retries or rejects each write. The buffer is not released, because the retries read from it. */
  fail(error: MendlogError): void {
    const { partition, how, buffer, ends } = this;
    for (const [i, resolve] of this.#resolvers.splice(0).entries()) {
      const frame = buffer.subarray(ends[i - 1] ?? 0, ends[i]);
      if (how.retrier === undefined) this.#rejecters[i]?.(error);
      else resolve(how.retrier.retry({ partition, frame, how, error }));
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

/** Whether writes with these settings may share a request. */
export function isAlike(a: WriteHow, b: WriteHow): boolean {
  if (a === b) return true;
  if (a.order !== b.order || a.isRetry !== b.isRetry) return false;
  if (a.level === b.level) return true;
  if (typeof a.level !== 'object' || typeof b.level !== 'object') return false;
  return a.level.r === b.level.r && a.level.w === b.level.w;
}
