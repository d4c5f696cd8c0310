/** Generates append keys: version 7 UUIDs that ascend, so that a store rarely has to look a new one up. */

/** The part of a runtime that keys are made from. */
export interface KeySource {
  randomBytes(count: number): Uint8Array;
  wallMs(): number;
}

const POOL_KEYS = 512;
const RANDOM_BYTES = 10;
const COUNTER_MAX = 0xfff;
/** The counter starts in the lower half of its range, which leaves at least 2,048 keys per millisecond. */
const FIRST_MASK = 0x7ff;

export class AppendKeys {
  readonly #runtime: KeySource;
  #pool: Uint8Array = new Uint8Array(0);
  #next = POOL_KEYS;
  #lastMs = 0;
  #counter = 0;

  constructor(runtime: KeySource) {
    this.#runtime = runtime;
  }

  /** Keys strictly increase, even if the clock goes back or the counter overflows within a millisecond. */
  make(nowMs: number): Uint8Array {
    if (this.#next === POOL_KEYS) {
      this.#pool = this.#runtime.randomBytes(POOL_KEYS * RANDOM_BYTES);
      this.#next = 0;
    }
    const at = this.#next++ * RANDOM_BYTES;
    if (nowMs > this.#lastMs) this.#begin(nowMs, at);
    else if (this.#counter === COUNTER_MAX) this.#begin(this.#lastMs + 1, at);
    else this.#counter++;
    const key = new Uint8Array(6 + RANDOM_BYTES);
    // Shifts take the low 32 bits.
    const high = this.#lastMs / 2 ** 32;
    key[0] = high >>> 8;
    key[1] = high;
    for (let i = 0; i < 4; i++) key[5 - i] = this.#lastMs >>> (8 * i);
    key[6] = 0x70 | (this.#counter >> 8);
    key[7] = this.#counter & 0xff;
    for (let i = 2; i < RANDOM_BYTES; i++) key[6 + i] = this.#pool[at + i] as number;
    key[8] = 0x80 | ((key[8] as number) & 0x3f);
    return key;
  }

  #begin(ms: number, at: number): void {
    this.#lastMs = ms;
    this.#counter = (((this.#pool[at] as number) << 8) | (this.#pool[at + 1] as number)) & FIRST_MASK;
  }
}

/** All writers of a process share one generator. */
const generators = new WeakMap<KeySource, AppendKeys>();

export function newAppendKey(runtime: KeySource): Uint8Array {
  let keys = generators.get(runtime);
  if (keys === undefined) {
    keys = new AppendKeys(runtime);
    generators.set(runtime, keys);
  }
  return keys.make(runtime.wallMs());
}
