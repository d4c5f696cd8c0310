/** Hands batches to the application's handler: decodes them, retries, and sets aside what keeps failing. */
import { type Backoff, backoffMs, deadLetterKey, formatVersion, readFrame } from '@mendlog/core';
import type { NodePool } from '../connection-pool.js';
import type { ConsumeSettings } from './consume-options.js';
import { expectTransient } from './consumer-lease.js';

/** `signal` aborts when the consumer stops or another process has taken over. */
export type ConsumeHandler<Item> = (records: Item[], context: { readonly signal: AbortSignal }) => unknown;

export interface DeliveryParts<Item> {
  readonly pool: NodePool;
  readonly handler: ConsumeHandler<Item>;
  /** Returns undefined for a record to skip. Throws MALFORMED. */
  readonly decode: (frame: Uint8Array) => Item | undefined;
  readonly put: (partition: string, key: string, value: Uint8Array) => Promise<unknown>;
}

const BACKOFF: Backoff = { firstMs: 100, maxMs: 30_000 };

export class BatchDelivery<Item> {
  readonly #parts: DeliveryParts<Item>;
  readonly #settings: ConsumeSettings;

  constructor(parts: DeliveryParts<Item>, settings: ConsumeSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  /** Resolves once every record is handled or set aside. Rejects with the signal's reason if it aborts earlier. */
  async deliver(frames: readonly Uint8Array[], signal: AbortSignal): Promise<void> {
    const { deadLetter, attemptsMax, onError } = this.#settings;
    const [records, sources]: [Item[], Uint8Array[]] = [[], []];
    for (const frame of frames) {
      let record: Item | undefined;
      try {
        record = this.#parts.decode(frame);
      } catch (thrown) {
        if (deadLetter === undefined) throw thrown;
        onError(thrown);
        await this.#setAside(deadLetter, frame, signal);
      }
      if (record === undefined) continue;
      records.push(record);
      sources.push(frame);
    }
    const failure = records.length === 0 ? undefined : await this.#handle(records, attemptsMax, signal);
    if (failure === undefined) return;
    if (deadLetter === undefined) throw failure.thrown;
    for (const [i, record] of records.entries())
      if (records.length === 1 || (await this.#handle([record], 1, signal)) !== undefined)
        await this.#setAside(deadLetter, sources[i] as Uint8Array, signal);
  }

  /** Resolves to the last failure, or to undefined if an attempt has succeeded. */
  async #handle(
    records: readonly Item[],
    attemptsMax: number,
    signal: AbortSignal,
  ): Promise<{ readonly thrown: unknown } | undefined> {
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      try {
        await this.#parts.handler([...records], { signal });
        return undefined;
      } catch (thrown) {
        signal.throwIfAborted();
        this.#settings.onError(thrown);
        if (attempt >= attemptsMax) return { thrown };
      }
      await this.#backOff(attempt, signal);
    }
  }

  async #setAside(deadLetter: string, frame: Uint8Array, signal: AbortSignal): Promise<void> {
    const { version, key, value } = readFrame(frame);
    const name = deadLetterKey(this.#settings, { version: formatVersion(version), key });
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      try {
        await this.#parts.put(deadLetter, name, value);
        return;
      } catch (thrown) {
        expectTransient(this.#parts.pool, thrown);
        this.#settings.onError(thrown);
      }
      await this.#backOff(attempt, signal);
    }
  }

  #backOff(failures: number, signal: AbortSignal): Promise<void> {
    const { runtime } = this.#parts.pool;
    return runtime.pause(backoffMs(BACKOFF, failures, runtime.random()), signal);
  }
}
