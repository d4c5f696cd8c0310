/** Partition fingerprints, taken from the root digests. */

import type { FingerprintSource } from '@mendlog/core';
import { add48, RecentFingerprints, watermarkHash } from '../../formats/fingerprint.ts';
import type { Partition } from '../indexes/partition.ts';
import type { PartitionsByName } from '../indexes/partitions-by-name.ts';

export class RootFingerprints implements FingerprintSource {
  readonly #partitions: () => PartitionsByName;
  readonly #recent = new RecentFingerprints();
  /** The cached hash of each partition's watermarks, which change far less often than its records. */
  readonly #hashed = new WeakMap<Partition, Parameters<typeof watermarkHash>[0] & { hash: number }>();

  constructor(partitions: () => PartitionsByName) {
    this.#partitions = partitions;
  }

  committed(partitions: readonly Partition[]): void {
    for (const partition of partitions) this.#recent.add(this.#of(partition) ?? 0);
  }

  current(name: string): number | undefined {
    const partition = this.#partitions().get(name);
    return partition === undefined ? 0 : this.#of(partition);
  }

  unknown(fingerprints: Iterable<number>): Set<number> {
    return this.#recent.unknown(fingerprints);
  }

  #of(partition: Partition): number | undefined {
    const { row, retriedTag } = partition;
    const { name, root, trimmedTo, cleanedTo, purgedTo } = row;
    if (cleanedTo < trimmedTo) return undefined;
    const sum = root[0] + (root[1] & 0xffff) * 2 ** 32;
    if (trimmedTo === 0 && purgedTo === 0) return sum;
    let hashed = this.#hashed.get(partition);
    if (hashed?.trimmedTo !== trimmedTo || hashed.purgedTo !== purgedTo || hashed.retriedTag !== retriedTag) {
      const watermarks = { name, trimmedTo, purgedTo, retriedTag };
      hashed = { ...watermarks, hash: watermarkHash(watermarks) };
      this.#hashed.set(partition, hashed);
    }
    return add48(sum, hashed.hash);
  }
}
