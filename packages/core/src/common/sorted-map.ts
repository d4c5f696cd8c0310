/** A map that can also be read in the order of its names, at a cost that follows the part that is read. */

import { lowerBound } from './collections.ts';

/** The names that begin with `prefix` and sort after `after`. Both default to no restriction. */
export interface NameRange {
  readonly prefix?: string | undefined;
  readonly after?: string | undefined;
}

export function isInNameRange(name: string, { prefix = '', after = '' }: NameRange): boolean {
  return name > after && name.startsWith(prefix);
}

/** A chunk is split above this length, which bounds the names that an insertion moves. */
const CHUNK_NAMES_MAX = 256;

/** Its own iterators keep the order of insertion. Names must not be empty. */
export class SortedMap<Value extends {}> extends Map<string, Value> {
  /** All names in ascending order. No chunk is empty. */
  readonly #chunks: string[][] = [];

  override set(name: string, value: Value): this {
    const { size } = this;
    super.set(name, value);
    if (this.size === size) return this;
    const at = Math.min(this.#chunkFrom(name), this.#chunks.length - 1);
    const chunk = this.#chunks[at];
    if (chunk === undefined) this.#chunks.push([name]);
    else {
      chunk.splice(indexFrom(chunk, name), 0, name);
      if (chunk.length > CHUNK_NAMES_MAX) this.#chunks.splice(at + 1, 0, chunk.splice(CHUNK_NAMES_MAX / 2));
    }
    return this;
  }

  override getOrInsert(name: string, value: Value): Value {
    return this.getOrInsertComputed(name, () => value);
  }

  override getOrInsertComputed(name: string, compute: (name: string) => Value): Value {
    if (!this.has(name)) this.set(name, compute(name));
    return this.get(name) as Value;
  }

  override delete(name: string): boolean {
    if (!super.delete(name)) return false;
    const at = this.#chunkFrom(name);
    const chunk = this.#chunks[at] as string[];
    chunk.splice(indexFrom(chunk, name), 1);
    if (chunk.length === 0) this.#chunks.splice(at, 1);
    return true;
  }

  override clear(): void {
    super.clear();
    this.#chunks.length = 0;
  }

  /** Yields the values of a range in name order. The map may change meanwhile: each step finds the next name anew. */
  *within({ prefix = '', after = '' }: NameRange = {}): Generator<Value, undefined> {
    let name = prefix > after && this.has(prefix) ? prefix : this.#nameAfter(prefix > after ? prefix : after);
    for (; name?.startsWith(prefix); name = this.#nameAfter(name)) yield this.get(name) as Value;
  }

  #nameAfter(name: string): string | undefined {
    const at = this.#chunkFrom(name);
    const chunk = this.#chunks[at] ?? [];
    const index = indexFrom(chunk, name);
    return chunk[chunk[index] === name ? index + 1 : index] ?? this.#chunks[at + 1]?.[0];
  }

  /** The index of the first chunk that ends at or after a name. */
  #chunkFrom(name: string): number {
    return lowerBound(this.#chunks.length, (at) => (this.#chunks[at]?.at(-1) as string) < name);
  }
}

function indexFrom(names: readonly string[], name: string): number {
  return lowerBound(names.length, (at) => (names[at] as string) < name);
}
