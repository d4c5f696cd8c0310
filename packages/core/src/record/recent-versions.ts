/** Remembers the latest versions that a consumer has handled, to skip those that a tail repeats. */
export class RecentVersions {
  readonly #capacity: number;
  #newer = new Set<string>();
  #older = new Set<string>();

  /** Remembers at least `capacity` versions, and at most twice as many. */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Remembers a version. Returns false if it was already remembered. */
  add(version: string): boolean {
    if (this.#newer.has(version) || this.#older.has(version)) return false;
    if (this.#newer.size >= this.#capacity) [this.#older, this.#newer] = [this.#newer, new Set()];
    this.#newer.add(version);
    return true;
  }
}
