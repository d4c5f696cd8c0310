/**
 * Stores the events of one body in order, a batch at a time. A long event becomes several records, and a malformed
 * one is counted and skipped. A body is not atomic: if a batch fails, the error says how many records precede it.
 */

import { isSerialPartition, LIMITS, MendlogError, partsOf, toMendlogError } from '@mendlog/core';
import { requestAbandoned, type WriteLevel } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { z } from 'zod';
import { RECORD_OVERHEAD_BYTES } from '../../api/calls/value-sizes.ts';
import type { BodyAccount } from '../../api/overload/body-budget.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { EventSource, Events, LogEvent } from './events.ts';
import { INGEST_LIMITS } from './limits.ts';

export const IngestReport = z.object({
  /** Records that were stored. */
  records: z.int(),
  rejected: z.int(),
  /** The reasons for the first rejections. */
  errors: z.array(z.string()).optional(),
  /** What was ignored or invalid in the rest of the body. */
  warnings: z.array(z.string()).optional(),
});
export type IngestReport = z.infer<typeof IngestReport>;

interface Body extends EventSource {
  readonly account: Pick<BodyAccount, 'take'>;
  /** Resolves when decoding may continue. */
  readonly nextSlice: () => Promise<void>;
  /** Receives the total size of the decoded records before any is stored. Called only if `isEnvelope` is set. */
  readonly onDecoded: (recordBytes: number) => void;
}

export interface IngestInput {
  readonly consistency: WriteLevel | undefined;
  readonly body: Body;
  /** The decompressed body, to which an idempotency key is bound. */
  readonly bytes: Buffer;
  readonly idempotencyKey?: string;
}

interface Ports {
  readonly runtime: Pick<Runtime, 'now'>;
  readonly caller: Pick<RequestCaller, 'isCancelled'>;
  readonly append: (partition: string, values: Uint8Array[]) => Promise<unknown>;
}

/** How long decoding may hold the event loop. */
const SLICE_MS = 5;
const QUICK_BYTES_MAX = 4096;
const CLOCK_EVENTS = 32;
/**
 * The copies of a value that are in memory during a write: the original, one in its packed group, and one in the
 * message to other nodes.
 */
const COPIES = 3;
/** What a record counts towards `recordBytesMax` beyond its value, so that empty ones are bounded too. */
const STORED_OVERHEAD_BYTES = 128;

export function storeEvents(body: Body, ports: Ports): Promise<IngestReport> {
  return new BodyWriter(body, ports).run();
}

class BodyWriter {
  readonly #body: Body;
  readonly #ports: Ports;
  readonly #batch = new Map<string, Uint8Array[]>();
  readonly #errors: string[] = [];
  readonly #warnings = new Set<string>();
  #batchBytes = 0;
  #batchRecords = 0;
  #reservedBytes = 0;
  #position = 0;
  #stored = 0;
  #rejected = 0;
  /** Why a partition refused its records. */
  #refusal: MendlogError | undefined;

  constructor(body: Body, ports: Ports) {
    this.#body = body;
    this.#ports = ports;
  }

  async run(): Promise<IngestReport> {
    const body = this.#body;
    const events = body.isEnvelope ? await this.#checked() : body.events();
    try {
      await this.#forEach(events, (event) => this.#add(event));
      await this.#flush();
    } catch (thrown) {
      if (this.#stored === 0) throw thrown;
      const { code, message, details } = toMendlogError(thrown);
      const partly = `${this.#stored} records of this body are stored, and sending it again repeats them unless it has an Idempotency-Key`;
      throw new MendlogError(code, `${partly}; the next batch failed: ${message}`, {
        details: { ...details, records: this.#stored },
        cause: thrown,
      });
    }
    if (this.#stored === 0 && this.#refusal !== undefined) throw this.#refusal;
    return {
      records: this.#stored,
      rejected: this.#rejected,
      ...(this.#rejected > 0 && { errors: this.#errors }),
      ...(this.#warnings.size > 0 && { warnings: [...this.#warnings] }),
    };
  }

  /** Decodes the whole body before any of it is stored. The events of a large one are then decoded again. */
  async #checked(): Promise<Events> {
    const { recordBytesMax, batchBytesTarget } = INGEST_LIMITS;
    let kept: LogEvent[] | undefined = [];
    let [bytes, count] = [0, 0];
    await this.#forEach(this.#body.events(), (event) => {
      if ('value' in event) bytes += event.value.length;
      const cost = bytes + ++count * STORED_OVERHEAD_BYTES;
      if (cost > recordBytesMax) {
        const why = `with their resources or labels, the records exceed the limit of ${recordBytesMax} bytes`;
        throw new MendlogError('TOO_LARGE', `${why}; send smaller batches`);
      }
      if (cost > 2 * batchBytesTarget) kept = undefined;
      kept?.push(event);
      return kept && this.#reserve(bytes, count);
    });
    this.#body.onDecoded(bytes);
    return kept ?? this.#body.events();
  }

  async #forEach(events: Events, visit: (event: LogEvent) => Promise<void> | undefined): Promise<void> {
    const { runtime, caller } = this.#ports;
    let sliceEndMs = runtime.now() + SLICE_MS;
    let count = 0;
    for (const event of events) {
      const waiting = event && visit(event);
      // For short plain lines, read the clock only every CLOCK_EVENTS events, since that costs as much as handling a
      // line.
      const isQuick =
        !this.#body.isEnvelope &&
        event !== undefined &&
        'value' in event &&
        event.value.length < QUICK_BYTES_MAX &&
        ++count % CLOCK_EVENTS > 0;
      if (waiting === undefined && (isQuick || runtime.now() < sliceEndMs)) continue;
      await waiting;
      await this.#body.nextSlice();
      if (caller.isCancelled) throw requestAbandoned();
      sliceEndMs = runtime.now() + SLICE_MS;
    }
  }

  #add(event: LogEvent): Promise<void> | undefined {
    if ('reason' in event) return this.#reject(1, `event ${++this.#position}: ${event.reason}`);
    if (event.warning !== undefined && this.#warnings.size < INGEST_LIMITS.errorsMax)
      this.#warnings.add(event.warning);
    if (!('value' in event)) return undefined;
    this.#position++;
    const value = typeof event.value === 'string' ? Buffer.from(event.value) : event.value;
    return value.length > LIMITS.valueBytesMax
      ? this.#addParts(event.partition, value)
      : this.#addRecord(event.partition, value);
  }

  async #addParts(partition: string, value: Uint8Array): Promise<void> {
    for (const part of partsOf(value)) await this.#addRecord(partition, part);
  }

  #addRecord(partition: string, value: Uint8Array): Promise<void> | undefined {
    this.#batch.getOrInsert(partition, []).push(value);
    this.#batchBytes += value.length;
    const isFull =
      ++this.#batchRecords === LIMITS.batchRecordsMax ||
      this.#batchBytes >= INGEST_LIMITS.batchBytesTarget ||
      this.#batch.size === INGEST_LIMITS.batchPartitionsMax;
    return isFull ? this.#flush() : this.#reserve(this.#batchBytes, this.#batchRecords);
  }

  /** Reserves memory for a batch of this size. The reservation only grows, so it covers the largest batch so far. */
  #reserve(bytes: number, records: number): Promise<void> | undefined {
    const more = COPIES * bytes + records * RECORD_OVERHEAD_BYTES - this.#reservedBytes;
    if (more <= 0) return undefined;
    this.#reservedBytes += more;
    return this.#body.account.take(more);
  }

  async #flush(): Promise<void> {
    await this.#reserve(this.#batchBytes, this.#batchRecords);
    const groups = [...this.#batch];
    this.#batch.clear();
    [this.#batchBytes, this.#batchRecords] = [0, 0];
    const failures = await Promise.all(
      groups.map(([partition, values]) => this.#appendInParts(partition, values)),
    );
    const failure = failures.find((error) => error !== undefined);
    if (failure !== undefined) throw failure;
  }

  /** Like #append(), but in parts for a serial partition, where one write must be smaller than a full batch. */
  async #appendInParts(partition: string, values: Uint8Array[]): Promise<MendlogError | undefined> {
    if (!isSerialPartition(partition)) return await this.#append(partition, values);
    for (let from = 0, to = 0; from < values.length; from = to) {
      let bytes = 0;
      do bytes += (values[to++] as Uint8Array).length;
      while (to < values.length && bytes + (values[to] as Uint8Array).length <= LIMITS.batchBytesTarget);
      const failure = await this.#append(partition, values.slice(from, to));
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /**
   * Appends one partition's records, and returns the error that fails the request, if any. With `isEnvelope`, FORBIDDEN
   * and BAD_REQUEST reject only that partition's events, and the rest of the body is still stored.
   */
  async #append(partition: string, values: Uint8Array[]): Promise<MendlogError | undefined> {
    try {
      await this.#ports.append(partition, values);
      this.#stored += values.length;
      this.#body.onAppended?.(partition, values.length);
      return undefined;
    } catch (thrown) {
      const error = toMendlogError(thrown);
      this.#body.onAppended?.(partition, values.length, error);
      if (!this.#body.isEnvelope || (error.code !== 'FORBIDDEN' && error.code !== 'BAD_REQUEST'))
        return error;
      this.#refusal = error;
      return this.#reject(values.length, error.message);
    }
  }

  #reject(count: number, reason: string): undefined {
    this.#rejected += count;
    if (this.#errors.length < INGEST_LIMITS.errorsMax && !this.#errors.includes(reason))
      this.#errors.push(reason);
  }
}
