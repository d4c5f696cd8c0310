/**
 * Records that a read found to be corrupt. They stay in listings, because this replica did accept them, but
 * their bytes are never returned, so readers fall back to another replica. A record that is received again is
 * rewritten. After a restart, the next read detects the corruption again.
 */
import { formatVersion, type Version } from '@mendlog/core';

/** Limit per partition. Beyond it the oldest are forgotten, and detected again when read. */
const DAMAGED_MAX = 4096;

export class CorruptRecordSet {
  readonly #versions = new Map<string, Version>();
  readonly #onFirst: () => void;

  /** Calls `onFirst` whenever the set becomes non-empty. */
  constructor(onFirst: () => void) {
    this.#onFirst = onFirst;
  }

  get size(): number {
    return this.#versions.size;
  }

  versions(): Version[] {
    return [...this.#versions.values()];
  }

  add(version: Version): void {
    if (this.#versions.size === 0) this.#onFirst();
    this.#versions.set(formatVersion(version), version);
    if (this.#versions.size <= DAMAGED_MAX) return;
    const [oldest] = this.#versions.keys();
    if (oldest !== undefined) this.#versions.delete(oldest);
  }

  has(version: Version): boolean {
    return this.#versions.size > 0 && this.#versions.has(formatVersion(version));
  }

  delete(version: Version): void {
    if (this.#versions.size > 0) this.#versions.delete(formatVersion(version));
  }
}
