/** The stores in `set-aside/`. They stay until an operator removes them. */

import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import type { ClusterIdentity } from '@mendlog/core/repair';
import { renamePatiently } from './durable-file.js';
import { peekMeta } from './meta-file.js';

/** Repeated log loss points to a deeper fault. */
const SET_ASIDE_MAX = 3;
const FOLDER = 'set-aside';
/** Marks a store that was neither damaged nor used. */
const UNUSED_FILE = 'UNUSED';

/** Returns where the store is now. Throws LOG_DAMAGED if too many are set aside. */
export function setAside(dataDir: string, cause: MendlogError): string {
  const before = placesIn(dataDir);
  if (before.length >= SET_ASIDE_MAX) {
    throw new MendlogError(
      'LOG_DAMAGED',
      `${cause.message}; ${before.length} stores are set aside in ${join(dataDir, FOLDER)} already; check the disk, then remove them`,
      { cause },
    );
  }
  let number = before.length + 1;
  while (before.includes(`${FOLDER}/store-${number}`)) number++;
  const place = join(dataDir, FOLDER, `store-${number}`);
  mkdirSync(place, { recursive: true });
  if (cause.code !== 'LOG_DAMAGED') writeFileSync(join(place, UNUSED_FILE), '');
  // Move the log first: without it, the directory counts as wiped even if this is interrupted.
  for (const name of ['log', 'index', 'meta.json']) {
    if (existsSync(join(dataDir, name))) renamePatiently(join(dataDir, name), join(place, name));
  }
  return place;
}

export class SetAsideStores {
  readonly #dataDir: string;
  readonly #damaged: readonly { readonly place: string; readonly founders: readonly string[] }[];

  /** Call once the store is open. */
  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.#damaged = placesIn(dataDir)
      .filter((place) => !existsSync(join(dataDir, place, UNUSED_FILE)))
      .map((place) => ({ place, founders: foundersOf(join(dataDir, place)) }));
  }

  /** The paths of the damaged stores, relative to the data directory. */
  get damaged(): string[] {
    return this.#damaged.map(({ place }) => place);
  }

  /**
   * Those whose records no replica brings back, because there is none or because the cluster was founded again.
   * The paths are relative to the data directory. Undefined if there are none.
   */
  lost(replicationFactor: number, cluster: ClusterIdentity | undefined): string[] | undefined {
    const isOfOtherCluster = (founders: readonly string[]): boolean =>
      founders.length > 0 &&
      cluster?.origin === 'founded' &&
      !founders.some((one) => cluster.founders.includes(one));
    const places = this.#damaged
      .filter(({ founders }) => replicationFactor === 1 || isOfOtherCluster(founders))
      .map(({ place }) => place)
      .filter((place) => existsSync(join(this.#dataDir, place)));
    return places.length === 0 ? undefined : places;
  }
}

function placesIn(dataDir: string): string[] {
  const names = existsSync(join(dataDir, FOLDER)) ? readdirSync(join(dataDir, FOLDER)) : [];
  return names.filter((name) => name.startsWith('store-')).map((name) => `${FOLDER}/${name}`);
}

function foundersOf(folder: string): readonly string[] {
  try {
    return peekMeta(folder).cluster?.founders ?? [];
  } catch {
    return [];
  }
}
