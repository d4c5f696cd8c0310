/**
 * The runs of writes (write-run.ts) waiting for one node, and their division into batches. The bounds work as in a
 * BoundedQueue, but count records rather than entries, and a run may still grow while it is queued.
 */
import {
  BoundedQueue,
  type Draft,
  draftBytes,
  LIMITS,
  type MendlogError,
  type QueueBounds,
} from '@mendlog/core';
import { queueTimeout } from '../connections/backpressure.ts';
import { isAlike, type WriteResult, type WriteRun } from './write-run.ts';

/** Size at which a request is closed. A single large value may exceed it. Nodes accept 8 MiB. */
export const BATCH_BYTES_TARGET = 1024 * 1024;

const SERIAL_BYTES_MAX = 0.9 * LIMITS.valueBytesMax;

/** How many queued runs a batch examines, past one with different settings, for further runs that it can take. */
const LOOKAHEAD_RUNS = 256;

export class RunQueue {
  readonly #bounds: QueueBounds;
  readonly #runs: BoundedQueue<WriteRun>;
  #records = 0;
  #bytes = 0;
  #isStalled = false;

  constructor(bounds: QueueBounds) {
    this.#bounds = bounds;
    this.#runs = new BoundedQueue(bounds);
  }

  get oldest(): WriteRun | undefined {
    return this.#runs.oldest;
  }

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the queue is long enough that a larger batch would gain little. */
  get hasFullBatch(): boolean {
    if (this.oldest?.how.isSerial && this.#runs.length >= LIMITS.conditionalWritesMax) return true;
    return this.#bytes >= BATCH_BYTES_TARGET / 2 || this.#records >= LIMITS.batchRecordsMax;
  }

  /** Whether the oldest runs have different settings, so that the next batch will leave some behind. */
  get isMixed(): boolean {
    return this.#runs.first(LOOKAHEAD_RUNS).some(({ how }, _, [oldest]) => !isAlike(how, oldest?.how ?? how));
  }

  /** Whether another record is admitted. The batcher bounds the bytes, across all of its queues. */
  get hasCapacity(): boolean {
    return !this.#isStalled && this.#records < this.#bounds.itemsMax;
  }

  refusal(nowMs: number): MendlogError {
    return this.#runs.refusal(nowMs);
  }

  add(run: WriteRun, nowMs: number): void {
    this.#runs.add(run, run.bytes, nowMs);
    this.#records += run.records;
    this.#bytes += run.bytes;
  }

  /** Adds a write to a run of this queue. */
  extend(run: WriteRun, draft: Draft): Promise<WriteResult> {
    const result = run.add(draft);
    this.#records++;
    this.#bytes += draftBytes(draft);
    return result;
  }

  /**
   * Takes a batch of runs with equal settings, and passes expired runs to `fail`. A run may overtake those of other partitions.
   */
  takeBatch(nowMs: number, fail: (run: WriteRun, error: MendlogError) => void): WriteRun[] {
    const batch: WriteRun[] = [];
    const late: WriteRun[] = [];
    // Two halves keep client and nodes busy in parallel; a full batch and a small rest would not.
    const target = BATCH_BYTES_TARGET;
    const bytesMax = this.#bytes > target ? Math.min(target, this.#bytes / 2) : target;
    let bytes = 0;
    let records = 0;
    let serialLoad = 0;
    const take = (run: WriteRun): boolean => {
      const isLate = run.deadlineMs <= nowMs || run.how.signal?.aborted === true;
      const load = run.how.isSerial ? serialLoad + serialLoadOf(run) : 0;
      const fits =
        bytes + run.bytes <= bytesMax && records + run.records <= LIMITS.batchRecordsMax && load <= 1;
      const first = batch[0];
      if (!isLate && first !== undefined && !(fits && isAlike(run.how, first.how))) return false;
      this.#records -= run.records;
      this.#bytes -= run.bytes;
      if (isLate) late.push(run);
      else {
        bytes += run.bytes;
        records += run.records;
        serialLoad = load;
        batch.push(run);
      }
      return true;
    };
    while (this.oldest !== undefined && take(this.oldest)) this.#runs.takeOldest();
    if (this.oldest !== undefined && !isAlike(this.oldest.how, (batch[0] as WriteRun).how)) {
      const passed = new Set<string>();
      this.#runs.takeAmong(LOOKAHEAD_RUNS, (run) => {
        if (!passed.has(run.partition) && take(run)) return true;
        passed.add(run.partition);
        return false;
      });
    }
    for (const run of late) fail(run, queueTimeout());
    return batch;
  }

  takeAll(): WriteRun[] {
    this.#records = 0;
    this.#bytes = 0;
    this.#isStalled = false;
    return this.#runs.takeAll();
  }

  /**
   * Updates whether the queue is stalled, from how long its remaining records have waited. Call it after each round of
   * sending.
   */
  turned(nowMs: number): void {
    const { short } = this.#bounds;
    const { waitMsMax } = short !== undefined && this.#records <= short.itemsMax ? short : this.#bounds;
    this.#isStalled = this.#runs.waitMs(nowMs) > waitMsMax;
    this.#runs.turned(nowMs);
  }
}

/** The share of a request to a serial partition that a run takes. Its plain runs must fit in one batch of the owner. */
function serialLoadOf({ atomic, bytes }: WriteRun): number {
  const conditions = atomic?.conditions?.length ?? 0;
  return Math.max(
    1 / LIMITS.conditionalWritesMax,
    conditions / LIMITS.conditionsMax,
    bytes / SERIAL_BYTES_MAX,
  );
}
