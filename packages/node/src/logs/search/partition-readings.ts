/** The `timeZone` and `logFormat` of each partition for one query. They are fixed at their first use, so that no answer mixes two. */

import { type CatalogEntry, mergeEntries } from '@mendlog/core/cluster';
import { type Reading, type ReadingOptions, readingOf } from '@mendlog/query';
import type { Catalog } from '../../cluster/catalog/catalog.js';

export class PartitionReadings {
  readonly #catalog: Pick<Catalog, 'entry'>;
  readonly #readings = new Map<string, ReadingOptions>();
  readonly #compiled = new Map<string, Reading>();

  constructor(catalog: Pick<Catalog, 'entry'>) {
    this.#catalog = catalog;
  }

  /** Takes the newest of this node's entry and the replicas', since this node may have missed a change. */
  fix(partition: string, ofReplicas: readonly (CatalogEntry | undefined)[]): void {
    if (this.#readings.has(partition)) return;
    const entries = [this.#catalog.entry(partition), ...ofReplicas].filter((entry) => entry !== undefined);
    this.#readings.set(partition, entries.length === 0 ? {} : entries.reduce(mergeEntries).options);
  }

  of(partition: string): ReadingOptions {
    this.fix(partition, []);
    return this.#readings.get(partition) ?? {};
  }

  /** Throws BAD_REQUEST. */
  compiled(partition: string): Reading {
    const reading = this.#compiled.get(partition) ?? readingOf(this.of(partition));
    this.#compiled.set(partition, reading);
    return reading;
  }
}
