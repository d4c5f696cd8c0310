/** The `timeZone` of each partition for one query. It is fixed at its first use, so that no answer mixes two. */

import { type CatalogEntry, mergeEntries } from '@mendlog/core/cluster';
import type { Catalog } from '../../cluster/catalog/catalog.js';

export class PartitionZones {
  readonly #catalog: Pick<Catalog, 'entry'>;
  readonly #zones = new Map<string, string | undefined>();

  constructor(catalog: Pick<Catalog, 'entry'>) {
    this.#catalog = catalog;
  }

  /** Takes the newest of this node's entry and the replicas', since this node may have missed a change. */
  fix(partition: string, ofReplicas: readonly (CatalogEntry | undefined)[]): void {
    if (this.#zones.has(partition)) return;
    const entries = [this.#catalog.entry(partition), ...ofReplicas].filter((entry) => entry !== undefined);
    this.#zones.set(
      partition,
      entries.length === 0 ? undefined : entries.reduce(mergeEntries).options.timeZone,
    );
  }

  of(partition: string): string | undefined {
    this.fix(partition, []);
    return this.#zones.get(partition);
  }
}
