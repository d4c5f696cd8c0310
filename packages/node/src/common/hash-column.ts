/** A column of hashes, in which a row can be found by its hash. It takes a third of the memory of a Map. */

/** A power of two. With 100,000 rows, a lookup reads about three. */
const CHAINS = 32_768;

export class HashColumn {
  readonly #hashes: number[] = [];
  /** The rows whose hashes have the same low bits form a chain. A link is a row plus one, or 0 at the end. */
  readonly #first = new Uint32Array(CHAINS);
  readonly #next: number[] = [];

  /** A row with this hash, if there is one. */
  find(hash: number): number | undefined {
    for (let link = this.#first[hash & (CHAINS - 1)]; link; link = this.#next[link - 1])
      if (this.#hashes[link - 1] === hash) return link - 1;
    return undefined;
  }

  /** Fills a row that was deleted, or the one after the last. */
  add(row: number, hash: number): void {
    const chain = hash & (CHAINS - 1);
    this.#hashes[row] = hash;
    this.#next[row] = this.#first[chain] as number;
    this.#first[chain] = row + 1;
  }

  delete(row: number): void {
    let [links, at]: [Uint32Array | number[], number] = [
      this.#first,
      (this.#hashes[row] as number) & (CHAINS - 1),
    ];
    while (links[at] !== row + 1) [links, at] = [this.#next, (links[at] as number) - 1];
    links[at] = this.#next[row] as number;
  }
}
