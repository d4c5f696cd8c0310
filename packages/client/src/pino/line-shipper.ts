/**
 * Ships log lines in order, one batch at a time, from a bounded buffer. A rejected line stays in the buffer and is
 * appended again until the cluster accepts it. A line that may have been stored is retried only by the client, which
 * reuses the line's deduplication key for as long as `budgetAfter()` allows. The spool has a copy of the buffer, from
 * which the next process continues, however this one ends.
 *
 * Backpressure moves lines to pino's own queue, which has no limit. It is therefore applied only briefly, so
 * that a working cluster absorbs a burst. After that, lines that do not fit are dropped and counted.
 */

import {
  type Backoff,
  backoffMs,
  LIMITS,
  type MendlogError,
  messageOf,
  newAppendKey,
  partsOf,
} from '@mendlog/core';
import { type AppendBudget, isOutcomeUnknown } from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import { Waiters } from '@mendlog/transport/timed-waits';
import { settled } from '../writes/settled-writes.ts';
import type { WriteResult } from '../writes/write-run.ts';
import { RENEW_MS, type Spool } from './disk-spool.ts';
import type { Line } from './spool-rows.ts';
import type { Tenant } from './tenant.ts';

export interface LineShipperOptions {
  readonly runtime: Runtime;
  readonly spool: Spool;
  readonly bufferBytesMax: number;
  readonly flushTimeoutMs: number;
  /** Returns whether the cluster was shut down on purpose, in which case a flush does not wait for it. */
  readonly isClusterStopped?: () => boolean;
  /** Asks the cluster for the spool's tenant, if that is unknown. */
  readonly findTenant?: () => Promise<Tenant>;
  readonly warn: (message: string) => void;
}

/** Lines that share a file. The client sends them as one request, so that a rejected request reorders nothing. */
interface Batch {
  readonly id: string;
  lines: Line[];
  /** Whether the lines come from another process, which may have sent them. */
  readonly isAdopted: boolean;
  /** The lines that are not in the file yet. */
  unsaved: Line[];
}

export interface Target {
  readonly name: string;
  /** Appends in call order, under the line's key. */
  append(line: Line, mayBeStored: boolean): Promise<WriteResult>;
}

/** Approximate memory of a buffered line, besides its text. */
const LINE_OVERHEAD_BYTES = 200;
/**
 * The retry budget of a line. It lasts through any outage, but limits the attempts with an unknown outcome, so that a
 * line that fails on every send does not block the others forever.
 */
const BUDGET: AppendBudget = {
  sendsMax: Number.POSITIVE_INFINITY,
  attemptsMax: 16,
  maySkipLookup: true,
  waitsOut: (_, isInDoubt) => isInDoubt,
};
/** Limits on backpressure: for one wait, and for all waits until the buffer is next empty. */
const WAIT_MS_MAX = 1000;
const BACKPRESSURE_MS_MAX = 10_000;
/**
 * The total backpressure time allowed while the buffer stays nearly full but no append has failed. It is long enough
 * that connecting, or one slow flush, drops no lines.
 */
const SLOW_MS_MAX = 4000;
export const BACKOFF: Backoff = { firstMs: 100, maxMs: 1000 };
/** Minimum time between two warnings of one kind. */
const WARNING_INTERVAL_MS = 60_000;

export class LineShipper {
  readonly #partition: Target;
  readonly #options: LineShipperOptions;
  /** Batches that are not yet acknowledged, oldest first, including the one in flight. */
  readonly #buffer = new Set<Batch>();
  #bufferBytes = 0;
  /** The batch that takes further lines. */
  #open: { readonly batch: Batch; bytes: number } | undefined;
  readonly #unsaved = new Set<Batch>();
  #isSaveDue = false;
  #renewal: Timer | undefined;
  #isShipping = false;
  #isFindingTenant = false;
  #isClosed = false;
  #failure: MendlogError | undefined;
  #backpressureMs = 0;
  #dropped = 0;
  #droppedReported = 0;
  readonly #warnedAtMs = new Map<string, number>();
  /** Called after each batch and each failed send. */
  readonly #waiters = new Waiters();

  constructor(partition: Target, options: LineShipperOptions) {
    this.#partition = partition;
    this.#options = options;
    this.#renew();
  }

  add(line: string): void {
    const { bufferBytesMax, runtime } = this.#options;
    if (this.#bufferBytes + Buffer.byteLength(line) + LINE_OVERHEAD_BYTES > bufferBytesMax)
      this.#drop(`the buffer of ${bufferBytesMax} bytes (bufferBytesMax) is full`);
    else
      for (const part of partsOf(Buffer.from(line)))
        this.#enqueue({ bytes: asBuffer(part), key: newAppendKey(runtime, this.#partition.name) });
  }

  #enqueue(line: Line): void {
    const bytes = bytesOf([line]);
    if (this.#open === undefined || this.#open.bytes + bytes > LIMITS.batchBytesTarget)
      this.#open = { batch: { id: line.key.toHex(), lines: [], isAdopted: false, unsaved: [] }, bytes: 0 };
    const { batch } = this.#open;
    batch.lines.push(line);
    batch.unsaved.push(line);
    this.#open.bytes += bytes;
    this.#unsaved.add(batch);
    if (!this.#isSaveDue) this.#options.runtime.setImmediate(() => this.#save());
    this.#isSaveDue = true;
    this.#schedule(batch, bytes);
  }

  #schedule(batch: Batch, bytes: number): void {
    this.#buffer.add(batch);
    this.#bufferBytes += bytes;
    if (!this.#isShipping) this.#options.runtime.setImmediate(() => void this.#ship());
    this.#isShipping = true;
  }

  /** Writes new lines to the spool. After a failure they are still sent, and the next call tries again. */
  #save(): void {
    const { spool, warn } = this.#options;
    this.#isSaveDue = false;
    try {
      for (const batch of this.#unsaved) {
        spool.append(batch.id, batch.unsaved);
        batch.unsaved = [];
        this.#unsaved.delete(batch);
      }
    } catch (thrown) {
      if (this.#mayWarn('spool')) warn(`cannot keep lines in ${spool.directory}: ${messageOf(thrown)}`);
    }
  }

  /** Keeps this process's files, and takes over those that others have left. */
  #renew(): void {
    const { spool, runtime } = this.#options;
    spool.renew();
    this.#save();
    this.#adopt();
    void this.#findTenant();
    this.#renewal = runtime.setTimeout(() => this.#renew(), RENEW_MS).unref();
  }

  #adopt(): void {
    const { spool, bufferBytesMax } = this.#options;
    for (const { id, lines, lost } of spool.adopt(() => this.#bufferBytes < bufferBytesMax)) {
      this.#dropped += lost;
      this.#schedule({ id, lines, isAdopted: true, unsaved: [] }, bytesOf(lines));
    }
  }

  /** A failure is not reported, because the appends meet it too. The next renewal asks again. */
  async #findTenant(): Promise<void> {
    const { spool, findTenant } = this.#options;
    if (findTenant === undefined || spool.hasTenant || this.#isFindingTenant) return;
    this.#isFindingTenant = true;
    const tenant = await findTenant().catch(() => undefined);
    this.#isFindingTenant = false;
    if (tenant === undefined || this.#isClosed) return this.#waiters.check();
    spool.setTenant(tenant);
    this.#adopt();
    this.#waiters.check();
  }

  /** Reports a failed send of the batch in flight, and returns the budget within which the client may retry it. */
  budgetAfter(error: MendlogError): AppendBudget {
    if (this.#isClosed) return { ...BUDGET, isExpired: true };
    this.#reportFailure(error);
    this.#waiters.check();
    return BUDGET;
  }

  /** Whether the source should pause until `waitForCapacity()` resolves. */
  get shouldPause(): boolean {
    return this.#isNearlyFull() && this.#backpressureMs < BACKPRESSURE_MS_MAX;
  }

  async waitForCapacity(): Promise<void> {
    const { runtime } = this.#options;
    const beganMs = runtime.now();
    await this.#waiters.until(runtime, WAIT_MS_MAX, () => !this.#isNearlyFull());
    this.#backpressureMs += runtime.now() - beganMs;
    const isStuck = this.#failure !== undefined || this.#backpressureMs >= SLOW_MS_MAX;
    if (isStuck && this.#isNearlyFull()) this.#backpressureMs = BACKPRESSURE_MS_MAX;
  }

  /** Resolves once the lines added so far have left the buffer, the cluster has stopped, or after `flushTimeoutMs`. */
  async flush(): Promise<void> {
    const last = [...this.#buffer].at(-1);
    const isDone = () => last === undefined || !this.#buffer.has(last) || this.#isStopped;
    await this.#waiters.until(this.#options.runtime, this.#options.flushTimeoutMs, isDone);
  }

  /** Flushes, and leaves the lines that were not acknowledged to the next process. */
  async close(): Promise<void> {
    const { warn, spool, runtime, flushTimeoutMs } = this.#options;
    runtime.clearTimeout(this.#renewal);
    spool.renew();
    const isDone = () => this.#buffer.size === 0 && !(this.#isFindingTenant && spool.awaitsTenant);
    await this.#waiters.until(this.#options.runtime, flushTimeoutMs, () => isDone() || this.#isStopped);
    this.#isClosed = true;
    this.#save();
    spool.release();
    let kept = 0;
    for (const { lines, unsaved } of this.#buffer) {
      const lost = Math.min(unsaved.length, lines.length);
      this.#dropped += lost;
      kept += lines.length - lost;
    }
    this.#reportDropped();
    if (kept > 0) warn(`lines kept for the next start: ${kept}, in ${spool.directory}`);
  }

  get #isStopped(): boolean {
    return this.#failure !== undefined && this.#options.isClusterStopped?.() === true;
  }

  #isNearlyFull(): boolean {
    const { bufferBytesMax } = this.#options;
    return this.#bufferBytes > Math.max(bufferBytesMax / 2, bufferBytesMax - 2 * LIMITS.valueBytesMax);
  }

  async #ship(): Promise<void> {
    const { runtime } = this.#options;
    for (let failures = 0; !this.#isClosed;) {
      const [batch] = this.#buffer;
      if (batch === undefined) break;
      await this.#send(batch);
      this.#waiters.check();
      failures = this.#failure === undefined ? 0 : failures + 1;
      if (failures > 0) await runtime.pause(backoffMs(BACKOFF, failures, runtime.random()));
      else if (this.#dropped > this.#droppedReported && this.#mayWarn('total')) this.#reportDropped();
    }
    this.#isShipping = false;
    this.#backpressureMs = 0;
  }

  async #send(batch: Batch): Promise<void> {
    if (this.#open?.batch === batch) this.#open = undefined;
    const appends = batch.lines.map((line) => this.#partition.append(line, batch.isAdopted));
    const outcomes = await settled(appends, {});
    if (this.#isClosed) return;
    this.#failure = undefined;
    this.#bufferBytes -= bytesOf(batch.lines);
    batch.lines = batch.lines.filter(
      (_, i) => outcomes[i]?.ok === false && this.#mayAppendAgain(outcomes[i].error),
    );
    this.#bufferBytes += bytesOf(batch.lines);
    if (batch.lines.length > 0) return;
    this.#buffer.delete(batch);
    this.#unsaved.delete(batch);
    this.#options.spool.remove(batch.id);
  }

  /**
   * Reports a failed line, and returns whether to append it again. A line with an unknown outcome is dropped instead,
   * because it has used up its budget.
   */
  #mayAppendAgain(error: MendlogError): boolean {
    if (isOutcomeUnknown(error)) {
      this.#drop(`their outcome is still unknown (${error.code}), so they may be stored`);
      return false;
    }
    this.#reportFailure(error);
    return true;
  }

  #reportFailure(error: MendlogError): void {
    this.#failure = error;
    if (this.#mayWarn(error.code))
      this.#options.warn(`cannot append to ${this.#partition.name}: ${error.message}; retrying`);
  }

  #drop(reason: string): void {
    this.#dropped++;
    if (this.#mayWarn(reason)) this.#options.warn(`dropping lines: ${reason}`);
  }

  #reportDropped(): void {
    if (this.#dropped > this.#droppedReported) this.#options.warn(`lines dropped so far: ${this.#dropped}`);
    this.#droppedReported = this.#dropped;
  }

  #mayWarn(kind: string): boolean {
    const nowMs = this.#options.runtime.now();
    const lastMs = this.#warnedAtMs.get(kind);
    if (lastMs !== undefined && nowMs - lastMs < WARNING_INTERVAL_MS) return false;
    this.#warnedAtMs.set(kind, nowMs);
    return true;
  }
}

function bytesOf(lines: readonly Line[]): number {
  return lines.reduce((sum, { bytes }) => sum + bytes.length + LINE_OVERHEAD_BYTES, 0);
}
