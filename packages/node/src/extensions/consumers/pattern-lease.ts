/**
 * A dispatcher's claim on its consumer. The stored pattern names the dispatcher and its workers, but not what they hold.
 * So a new dispatcher hands out nothing until each worker has called or has expired, and an old one stops when it reads
 * that it is replaced. Whatever else goes wrong lets two workers overlap, which repeats records and skips none.
 */
import { MendlogError } from '@mendlog/core';
import type { Uses } from '../../replica/extension-host.ts';
import type { ConsumerStore, Selection } from './consumer-store.ts';
import type { PatternWorker } from './pattern-worker.ts';

export interface PatternLeaseParts extends Uses<'runtime'> {
  readonly stored: ConsumerStore;
  readonly expectRoom: () => Promise<void>;
}

/** No first run is forgotten to make room, since a second one would skip records. */
const STARTED_BYTES_MAX = 256 * 1024;

export class PatternLease {
  /** The workers of an earlier dispatcher that have not called yet, with their leases and when those expire. */
  readonly awaited = new Map<string, { readonly leaseMs: number; readonly untilMs: number }>();
  /** The selections whose first run has stored its starts. */
  started: readonly Selection[] = [];
  readonly #parts: PatternLeaseParts;
  readonly #key: string;
  readonly #id: string;
  #isSaved = false;
  #readable: readonly string[] = [];

  constructor(parts: PatternLeaseParts, key: string) {
    this.#parts = parts;
    this.#key = key;
    this.#id = parts.runtime.randomUUID();
  }

  /** Resolves to false if another dispatcher has taken over. Before the first save, it reads what is to be taken over. */
  async check(): Promise<boolean> {
    const { runtime, stored, expectRoom } = this.#parts;
    const isSaved = this.#isSaved;
    const found = await stored.pattern(this.#key);
    if (isSaved) return found?.dispatcher === this.#id;
    if (found === undefined) await expectRoom();
    this.started = found?.started ?? [];
    this.#readable = found?.readable ?? [];
    for (const [owner, leaseMs] of found?.workers ?? [])
      this.awaited.set(owner, { leaseMs, untilMs: runtime.now() + leaseMs });
    return true;
  }

  /** The part of a selection whose first run is still to come, if any. */
  unstarted({ patterns, except }: Selection): Selection | undefined {
    const alike = this.started.filter((other) => other.except.every((one) => except.includes(one)));
    const known = new Set(alike.flatMap((other) => other.patterns));
    const added = patterns.filter((pattern) => !known.has(pattern));
    return added.length === 0 ? undefined : { patterns: added, except };
  }

  /** Throws TOO_LARGE if the first run of a selection could not be remembered. */
  expectRoomFor(selection: Selection): void {
    if (this.unstarted(selection) !== undefined && JSON.stringify(this.started).length >= STARTED_BYTES_MAX)
      throw new MendlogError(
        'TOO_LARGE',
        'this consumer has run with too many different names and patterns: choose another consumer name',
      );
  }

  /** Stores the claim with these workers, and with one more started selection if that is given. */
  async save(workers: readonly PatternWorker[], selection?: Selection): Promise<void> {
    const leases = new Map(Array.from(this.awaited, ([owner, { leaseMs }]) => [owner, leaseMs]));
    for (const { owner, leaseMs } of workers) leases.set(owner, leaseMs);
    const started = selection === undefined ? this.started : [...this.started, selection];
    if (workers.length > 0) this.#readable = [...new Set(workers.flatMap(({ readable }) => readable))];
    const claim = { dispatcher: this.#id, workers: [...leases], started, readable: this.#readable };
    await this.#parts.stored.writePattern(this.#key, claim);
    [this.started, this.#isSaved] = [started, true];
  }
}
