/** Hands batches to the application's handler: decodes them, retries, and sets aside what keeps failing. */
import { type Backoff, backoffMs, formatVersion, readFrame } from '@mendlog/core';
import { deadLetterKey } from '@mendlog/core/logs';
import type { NodePool } from '../connections/node-pool.js';
import type { ConsumeSettings } from './consume-options.js';
import { expectTransient } from './consumer-lease.js';

/**
 * Handles one batch of records, and may return a promise. `signal` aborts when the consumer stops or another
 * process has taken over.
 */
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
    for (const [i, copy] of copiesOf(frames).entries()) {
      const frame = frames[i] as Uint8Array;
      let record: Item | undefined;
      try {
        record = this.#parts.decode(copy);
      } catch (thrown) {
        if (deadLetter === undefined) throw thrown;
        onError(thrown);
        await this.#setAside(deadLetter, frame, signal);
      }
      if (record === undefined) continue;
      records.push(record);
      sources.push(frame);
    }
    const failure =
      records.length === 0 ? undefined : await this.#handle({ sources, records }, attemptsMax, signal);
    if (failure === undefined) return;
    if (deadLetter === undefined) throw failure.thrown;
    for (const frame of sources)
      if (sources.length === 1 || (await this.#handle({ sources: [frame] }, 1, signal)) !== undefined)
        await this.#setAside(deadLetter, frame, signal);
  }

  /** Resolves to the last failure, or to undefined if an attempt has succeeded. `records` serve the first attempt. */
  async #handle(
    { sources, records }: { readonly sources: readonly Uint8Array[]; readonly records?: Item[] },
    attemptsMax: number,
    signal: AbortSignal,
  ): Promise<{ readonly thrown: unknown } | undefined> {
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      try {
        await this.#parts.handler((attempt === 1 && records) || this.#decoded(sources), { signal });
        return undefined;
      } catch (thrown) {
        signal.throwIfAborted();
        this.#settings.onError(thrown);
        if (attempt >= attemptsMax) return { thrown };
      }
      await this.#backOff(attempt, signal);
    }
  }

  #decoded(frames: readonly Uint8Array[]): Item[] {
    return copiesOf(frames).flatMap((copy) => this.#parts.decode(copy) ?? []);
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

/** A decoded value may share the bytes of its frame, and a handler may change it. */
function copiesOf(frames: readonly Uint8Array[]): Uint8Array[] {
  const bytes = Buffer.concat(frames);
  let end = 0;
  return frames.map(({ length }) => {
    end += length;
    return bytes.subarray(end - length, end);
  });
}
