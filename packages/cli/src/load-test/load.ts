/**
 * Closed-loop load generator: each writer has one request in flight. It remembers its last few records and
 * occasionally reads one back; a missing or altered record counts as an error.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client, type Partition } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { LatencyHistogram } from '@mendlog/node/latency-histogram';

export interface LoadOptions {
  readonly writers: number;
  readonly valueBytes: number;
  readonly partitions: number;
  /** Fraction of requests that are reads, from 0 to 1. */
  readonly readShare: number;
}

const REMEMBERED_MAX = 32;
/** Backoff after a failed request, to avoid a busy loop against a dead cluster. */
const PAUSE_AFTER_ERROR_MS = 20;
/** Length of the unique number at the start of each value that is long enough. */
const NUMBER_BYTES = 8;

interface Remembered {
  readonly partition: Partition<Uint8Array>;
  readonly version: string;
  readonly number: bigint;
}

export class Load {
  readonly writes = new LatencyHistogram();
  readonly reads = new LatencyHistogram();
  /** Write latencies since the caller last cleared this histogram. */
  readonly latest = new LatencyHistogram();
  /** Error counts by code. MISSING and ALTERED count reads that did not return the acknowledged record. */
  readonly errors = new Map<string, number>();
  readonly #options: LoadOptions;
  readonly #partitions: readonly Partition<Uint8Array>[];
  readonly #filler: Uint8Array;
  #next = 0n;
  #stopped = false;

  constructor(client: Client, options: LoadOptions) {
    this.#options = options;
    this.#partitions = Array.from({ length: options.partitions }, (_, i) =>
      client.partition(`load-test-${i}`, { codec: bytesCodec }),
    );
    this.#filler = Buffer.alloc(options.valueBytes, 'mendlog ');
  }

  get errorCount(): number {
    return [...this.errors.values()].reduce((sum, count) => sum + count, 0);
  }

  /** Resolves after `stop`, once every writer has finished its last request. */
  async run(): Promise<void> {
    await Promise.all(Array.from({ length: this.#options.writers }, () => this.#work()));
  }

  stop(): void {
    this.#stopped = true;
  }

  async #work(): Promise<void> {
    const remembered: Remembered[] = [];
    while (!this.#stopped) {
      try {
        const isRead = remembered.length > 0 && Math.random() < this.#options.readShare;
        if (isRead) await this.#read(remembered[Math.floor(Math.random() * remembered.length)]);
        else await this.#write(remembered);
      } catch (thrown) {
        this.#countError(toMendlogError(thrown).code);
        await delay(PAUSE_AFTER_ERROR_MS);
      }
    }
  }

  async #write(remembered: Remembered[]): Promise<void> {
    const number = this.#next++;
    const partition = this.#partitions[Number(number % BigInt(this.#partitions.length))];
    if (partition === undefined) throw new TypeError('partitions is 0: at least one is required');
    const value = Buffer.from(this.#filler);
    if (value.length >= NUMBER_BYTES) value.writeBigUInt64LE(number);
    const startedMs = performance.now();
    const { version } = await partition.append(value);
    const latencyMs = performance.now() - startedMs;
    this.writes.record(latencyMs);
    this.latest.record(latencyMs);
    if (this.#options.readShare === 0) return;
    if (remembered.length < REMEMBERED_MAX) remembered.push({ partition, version, number });
    else remembered[Number(number % BigInt(REMEMBERED_MAX))] = { partition, version, number };
  }

  async #read(expected: Remembered | undefined): Promise<void> {
    if (expected === undefined) return;
    const startedMs = performance.now();
    const record = await expected.partition.read(expected.version);
    this.reads.record(performance.now() - startedMs);
    if (record === undefined) this.#countError('MISSING');
    else if (!this.#isAsWritten(record.value, expected.number)) this.#countError('ALTERED');
  }

  #isAsWritten(value: Uint8Array, number: bigint): boolean {
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    if (bytes.length !== this.#filler.length) return false;
    return bytes.length < NUMBER_BYTES || bytes.readBigUInt64LE() === number;
  }

  #countError(code: string): void {
    this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
  }
}
