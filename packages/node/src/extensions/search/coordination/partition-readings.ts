/**
 * Holds each partition's `timeZone` and `logFormat` for one query. They are fixed at their first use, so that a
 * concurrent change cannot produce a result that mixes old and new settings.
 */

import { type CatalogEntry, mergeEntries } from '@mendlog/core/cluster';
import { type Reading, type ReadingOptions, readingOf } from '@mendlog/query';
import type { Uses } from '../../../replica/extension-host.ts';

type Entries = Pick<Uses<'catalog'>['catalog'], 'entry'>;

export class PartitionReadings {
  readonly #catalog: Entries;
  readonly #readings = new Map<string, ReadingOptions>();
  readonly #compiled = new Map<string, Reading>();

  constructor(catalog: Entries) {
    this.#catalog = catalog;
  }

  /**
   * Returns a partition's settings, which the first call fixes. It takes the newest of this node's catalog entry and the
   * replicas' entries, since this node may have missed a change.
   */
  fix(partition: string, ofReplicas: readonly (CatalogEntry | undefined)[] = []): ReadingOptions {
    return this.#readings.getOrInsertComputed(partition, () => {
      const entries = [this.#catalog.entry(partition), ...ofReplicas].filter((entry) => entry !== undefined);
      return entries.length === 0 ? {} : entries.reduce(mergeEntries).options;
    });
  }

  /** Returns the partition's compiled time zone and log format. Throws BAD_REQUEST if they are invalid. */
  compiled(partition: string): Reading {
    return this.#compiled.getOrInsertComputed(partition, () => readingOf(this.fix(partition)));
  }
}
