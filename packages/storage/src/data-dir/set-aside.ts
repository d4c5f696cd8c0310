/**
 * Moves or copies damaged data to numbered subdirectories of `set-aside/`, which the code calls "places". They stay
 * until an operator removes them, and `mendlog salvage` reads them:
 *
 *   store-N   a whole store that could not be opened
 *   files-N   the journal and some segment files of a store that has opened without them
 */

import { copyFileSync, existsSync, linkSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { flushFile, flushNames, renamePatiently } from './durable-file.ts';
import { metaOf } from './meta-file.ts';
import { makePrivateFolder } from './private-files.ts';

/**
 * The most stores that may be set aside. Repeated damage points to a deeper fault, so the node then refuses to start.
 */
const STORES_MAX = 3;
const FILE_SETS_MAX = 32;
const FOLDER = 'set-aside';
const MAKE_ROOM =
  'check the disk, then move them out of the data directory, where mendlog salvage can still read them';
/** The name of the file that marks a set-aside store as unused rather than damaged. */
const UNUSED_FILE = 'UNUSED';

/**
 * Moves the store to a new directory in `set-aside/`, and returns that directory's path. First calls `beforeMove` with
 * the path relative to the data directory. Throws LOG_DAMAGED if too many stores are set aside.
 */
export function setAside(dataDir: string, cause: MendlogError, beforeMove?: (place: string) => void): string {
  const before = placesIn(dataDir).filter(isWholeStore);
  if (before.length >= STORES_MAX) {
    throw new MendlogError(
      'LOG_DAMAGED',
      `${cause.message}; ${before.length} stores are set aside in ${join(dataDir, FOLDER)} already; ${MAKE_ROOM}`,
      { cause },
    );
  }
  const place = nextPlace('store', before);
  beforeMove?.(place);
  const folder = join(dataDir, place);
  makePrivateFolder(folder);
  if (cause.code !== 'LOG_DAMAGED') writeFileSync(join(folder, UNUSED_FILE), '');
  // Move the log first: without it, the directory counts as wiped even if this is interrupted.
  for (const name of ['log', 'index', 'meta.json']) {
    if (existsSync(join(dataDir, name))) renamePatiently(join(dataDir, name), join(folder, name));
  }
  return folder;
}

/**
 * Durably preserves files of the log in a new directory in `set-aside/`, and returns its path relative to the data
 * directory. Segment files never change, so a hard link preserves one without taking space. Throws if there are too
 * many such directories.
 */
export function setFilesAside(
  dataDir: string,
  files: Record<'journals' | 'segments', readonly string[]>,
): string {
  const before = placesIn(dataDir).filter((place) => !isWholeStore(place));
  if (before.length >= FILE_SETS_MAX)
    throw new MendlogError(
      'DISK_FAILED',
      `the store is damaged, and files were set aside in ${join(dataDir, FOLDER)} ${before.length} times already; ${MAKE_ROOM}`,
    );
  const place = nextPlace('files', before);
  const folder = join(dataDir, place);
  const copy = (name: string): void => {
    if (!existsSync(join(dataDir, name))) return;
    copyFileSync(join(dataDir, name), join(folder, name));
    flushFile(join(folder, name));
  };
  const link = (name: string): void => {
    try {
      linkSync(join(dataDir, name), join(folder, name));
    } catch {
      copy(name);
    }
  };
  try {
    makePrivateFolder(join(folder, 'log'));
    copy('meta.json');
    for (const name of files.segments) link(join('log', name));
    for (const name of files.journals) copy(join('log', name));
    flushNames(join(folder, 'log'));
    return place;
  } catch (cause) {
    rmSync(folder, { recursive: true, force: true });
    throw cause;
  }
}

/** Lists the directories in `set-aside/` that may hold records, relative to the data directory. */
export function damagedPlaces(dataDir: string): string[] {
  return placesIn(dataDir).filter((place) => !existsSync(join(dataDir, place, UNUSED_FILE)));
}

export function isWholeStore(place: string): boolean {
  return place.startsWith(`${FOLDER}/store-`);
}

/** The founders of the cluster that the store in a directory belongs to. Empty if they are unknown. */
export function foundersOf(folder: string): readonly string[] {
  return metaOf(folder)?.cluster?.founders ?? [];
}

function placesIn(dataDir: string): string[] {
  const names = existsSync(join(dataDir, FOLDER)) ? readdirSync(join(dataDir, FOLDER)) : [];
  return names.filter((name) => /^(store|files)-\d+$/.test(name)).map((name) => `${FOLDER}/${name}`);
}

function nextPlace(kind: 'store' | 'files', before: readonly string[]): string {
  let number = before.length + 1;
  while (before.includes(`${FOLDER}/${kind}-${number}`)) number++;
  return `${FOLDER}/${kind}-${number}`;
}

/**
 * Throws LOG_DAMAGED if any files are set aside, since they may hold removed values. Hidden files count too, because an
 * operator may have renamed a store.
 */
export function expectNothingAside(dataDir: string): void {
  const folder = join(dataDir, FOLDER);
  if (existsSync(folder) && readdirSync(folder).length > 0)
    throw new MendlogError(
      'LOG_DAMAGED',
      `${folder} may hold removed values: salvage what you need, and delete it`,
    );
}
