/**
 * Unpacks the packed ranges in which a read has found lost records. Their digests then show what is really
 * left, so they differ from those of an intact replica, and equal those of one that was refilled from this one.
 */
import type { IndexFollower } from '../index/index-follower.js';
import { rangeOf } from '../index/packed-range.js';
import type { VersionIndex } from '../index/version-index.js';
import type { Partitions } from '../partitions.js';

/** Further ranges are found again by the next read or scrub. */
const WAITING_MAX = 1024;

export class LostRanges {
  readonly #partitions: Partitions;
  readonly #waiting = new Set<string>();
  #unpack: ((partitionId: number, counter: number) => Promise<void>) | undefined;

  constructor(partitions: Partitions) {
    this.#partitions = partitions;
  }

  /** Call once the store is open. Until then the index unpacks whatever it reads. */
  start(index: VersionIndex, follower: IndexFollower): void {
    this.#unpack = (partitionId, counter) =>
      follower.alone(0, async () => {
        const after = await index.unpack(partitionId, counter);
        this.#partitions.byId(partitionId)?.removed([], after);
        return false;
      });
  }

  add(partitionId: number, counter: number): void {
    const unpack = this.#unpack;
    const name = `${partitionId} ${rangeOf(counter)}`;
    if (unpack === undefined || this.#waiting.has(name) || this.#waiting.size >= WAITING_MAX) return;
    this.#waiting.add(name);
    // Not during the read that found it. If it fails, the next read asks again.
    void Promise.resolve()
      .then(() => unpack(partitionId, counter))
      .catch(() => undefined)
      .then(() => this.#waiting.delete(name));
  }
}
