/**
 * A stream of random numbers (sfc32, Doty-Humphrey's PractRand): the only source of randomness in a simulation. Streams
 * with one seed and different names are independent.
 */

const FNV_PRIME = 0x0100_0193;

export class Random {
  readonly seed: number;
  #a: number;
  #b: number;
  #c: number;
  #count = 1;

  constructor(seed: number, name = '') {
    this.seed = seed;
    this.#a = [...name].reduce(
      (hash, letter) => Math.imul(hash ^ letter.charCodeAt(0), FNV_PRIME),
      0x9e37_79b9,
    );
    this.#b = Math.floor(seed / 2 ** 32) | 0;
    this.#c = seed | 0;
    // Nearby seeds give similar first values, so the first dozen are discarded.
    for (let i = 0; i < 12; i++) this.bits();
  }

  /** Returns a random unsigned 32-bit integer. */
  bits(): number {
    const sum = (this.#a + this.#b + this.#count) | 0;
    this.#count = (this.#count + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0;
    return sum >>> 0;
  }

  /** Returns a number in [0, 1). */
  unit(): number {
    return this.bits() / 2 ** 32;
  }

  /** Returns an integer in [0, bound). */
  below(bound: number): number {
    return Math.floor(this.unit() * bound);
  }

  /** A whole number from `low` to `high`, both included. */
  between(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  /** True with this probability. */
  chance(probability: number): boolean {
    return this.unit() < probability;
  }

  of<Item>(items: readonly Item[]): Item {
    const item = items[this.below(items.length)];
    if (item === undefined) throw new TypeError('nothing to choose from');
    return item;
  }

  /** A name, chosen in proportion to its weight. */
  weighted<Name extends string>(weights: Readonly<Record<Name, number>>): Name {
    const names = Object.keys(weights) as Name[];
    let left = this.unit() * names.reduce((sum, name) => sum + weights[name], 0);
    for (const name of names) {
      left -= weights[name];
      if (left < 0) return name;
    }
    return this.of(names);
  }

  bytes(length: number): Buffer {
    const bytes = Buffer.alloc(length);
    for (let i = 0; i < length; i++) bytes[i] = this.bits();
    return bytes;
  }

  /** A value with the layout of a UUID. */
  uuid(): string {
    return this.bytes(16)
      .toString('hex')
      .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }
}
