/**
 * Generates append keys: version 7 UUIDs that ascend within each partition, so that a store rarely has to look
 * a new one up. For up to 30 seconds they differ only in their counter, so a store keeps them as one run.
 *
 *   time u48 | version u4 | counter u12 | variant u2 | random u62
 */

import { appendKeyOf, type Draft, draftInRun, draftOf } from './record.ts';

/** The random source and the clock from which keys are made. */
export interface KeySource {
  randomBytes(count: number): Uint8Array;
  wallMs(): number;
}

const POOL_BYTES = 5120;
const RANDOM_AT = 8;
const RANDOM_BYTES = 8;
const RUN_KEYS = 0x1000;
const RUN_MS = 30_000;
const RUNS_MAX = 8192;
const NO_VALUE = new Uint8Array(0);

export class AppendKeys {
  readonly #runtime: KeySource;
  #pool: Uint8Array = new Uint8Array(0);
  /** Each partition's current run: keys that differ only in their counter. All runs have the timestamp `#timeMs`. */
  readonly #runs = new Map<string, { readonly first: Draft; keys: number }>();
  #timeMs = 0;

  constructor(runtime: KeySource) {
    this.#runtime = runtime;
  }

  /** Returns the next append key. A partition's keys strictly increase, even if the clock goes back. */
  make(nowMs: number, partition = ''): Uint8Array {
    return appendKeyOf(this.draft(nowMs, partition, NO_VALUE));
  }

  /** Returns the draft of an append's first attempt, with the next key. The drafts of a run share their key's bytes. */
  draft(nowMs: number, partition: string, value: Uint8Array): Draft {
    let run = this.#runs.get(partition);
    const isFull = run === undefined ? this.#runs.size === RUNS_MAX : run.keys === RUN_KEYS;
    if (isFull || nowMs >= this.#timeMs + RUN_MS) {
      this.#timeMs = Math.max(nowMs, this.#timeMs + 1);
      this.#runs.clear();
      run = undefined;
    }
    if (run === undefined) {
      run = { first: draftOf({ value: NO_VALUE, append: { id: this.#firstKey(), attempt: 0 } }), keys: 0 };
      this.#runs.set(partition, run);
    }
    return draftInRun(run.first, run.keys++, value);
  }

  #firstKey(): Uint8Array {
    if (this.#pool.length === 0) this.#pool = this.#runtime.randomBytes(POOL_BYTES);
    const key = new Uint8Array(RANDOM_AT + RANDOM_BYTES);
    for (let i = 0; i < 6; i++) key[5 - i] = Math.floor(this.#timeMs / 256 ** i) % 256;
    key[6] = 0x70;
    key.set(this.#pool.subarray(0, RANDOM_BYTES), RANDOM_AT);
    this.#pool = this.#pool.subarray(RANDOM_BYTES);
    key[RANDOM_AT] = 0x80 | ((key[RANDOM_AT] as number) & 0x3f);
    return key;
  }
}

/** The key generator of each runtime, which all writers of a process share. */
const generators = new WeakMap<KeySource, AppendKeys>();

function generatorOf(runtime: KeySource): AppendKeys {
  return generators.getOrInsertComputed(runtime, () => new AppendKeys(runtime));
}

export function newAppendKey(runtime: KeySource, partition: string): Uint8Array {
  return generatorOf(runtime).make(runtime.wallMs(), partition);
}

/** Returns the draft of an append with a new key. Throws TOO_LARGE for a value over the limit. */
export function newAppendDraft(runtime: KeySource, partition: string, value: Uint8Array): Draft {
  return generatorOf(runtime).draft(runtime.wallMs(), partition, value);
}

/** Like newAppendDraft(), but for several values, with one reading of the clock. */
export function newAppendDrafts(
  runtime: KeySource,
  partition: string,
  values: readonly Uint8Array[],
): Draft[] {
  const [keys, nowMs] = [generatorOf(runtime), runtime.wallMs()];
  return values.map((value) => keys.draft(nowMs, partition, value));
}

/** Returns the drafts for a retry: those of the first attempt, with the same keys and another attempt number. */
export function draftsOfAttempt(first: readonly Draft[], attempt: number): readonly Draft[] {
  if (attempt === 0) return first;
  return first.map((draft) => draftOf({ value: draft.value, append: { id: appendKeyOf(draft), attempt } }));
}
