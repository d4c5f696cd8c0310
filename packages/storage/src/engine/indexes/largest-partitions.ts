/** Finds the partitions that take the most disk space, without looking at all of them after each change. */

interface Sized {
  readonly storedBytes: number;
}

export class Largest<Item extends Sized> {
  readonly #count: number;
  /** No candidate is smaller than `#floorBytes`, and no other item is larger. */
  #candidates = new Set<Item>();
  #floorBytes = -1;

  constructor(count: number) {
    this.#count = count;
  }

  /** Call for each new item, and after each change of its size. */
  update(item: Item): void {
    if (item.storedBytes > this.#floorBytes) this.#candidates.add(item);
    else if (item.storedBytes < this.#floorBytes) this.#candidates.delete(item);
    if (this.#candidates.size > 4 * this.#count) this.#keepLargest(this.#candidates, this.#floorBytes);
  }

  delete(item: Item): void {
    this.#candidates.delete(item);
  }

  /** Returns the largest items, the largest first. Reads `all` only if half of the candidates have shrunk or gone. */
  list(all: ReadonlyMap<unknown, Item>): Item[] {
    if (this.#candidates.size < Math.min(this.#count, all.size)) this.#keepLargest(all.values(), -1);
    return bySize(this.#candidates).slice(0, this.#count);
  }

  #keepLargest(items: Iterable<Item>, floorBytesMin: number): void {
    const sorted = bySize(items);
    this.#candidates = new Set(sorted.slice(0, 2 * this.#count));
    this.#floorBytes = Math.max(floorBytesMin, sorted[2 * this.#count]?.storedBytes ?? -1);
  }
}

function bySize<Item extends Sized>(items: Iterable<Item>): Item[] {
  return [...items].sort((a, b) => b.storedBytes - a.storedBytes);
}
