/** Fingerprints for a storage engine that does not maintain its own. */
import type { EngineStore, FingerprintSource, PartitionSummary } from '@mendlog/core';
import { add48, low48, RecentFingerprints, watermarkHash } from '@mendlog/storage/formats';

export class SummaryFingerprints implements FingerprintSource {
  readonly #store: EngineStore;
  readonly #recent = new RecentFingerprints();

  constructor(store: EngineStore) {
    this.#store = store;
  }

  committed(partitions: Iterable<string>): void {
    for (const partition of partitions) this.#recent.add(this.current(partition) ?? 0);
  }

  current(partition: string): number | undefined {
    const summary = this.#store.summary(partition);
    return summary === undefined ? 0 : fingerprintOf(summary);
  }

  unknown(fingerprints: Iterable<number>): Set<number> {
    const unknown = this.#recent.unknown(fingerprints);
    if (unknown.size > 0)
      for (const summary of this.#store.partitions()) unknown.delete(fingerprintOf(summary) ?? 0);
    return unknown;
  }
}

function fingerprintOf({
  partition,
  root,
  trimmedTo,
  cleanedTo,
  purgedTo,
  retried,
}: PartitionSummary): number | undefined {
  if (cleanedTo < trimmedTo) return undefined;
  return add48(low48(root, 0), watermarkHash({ name: partition, trimmedTo, purgedTo, retriedTag: retried }));
}
