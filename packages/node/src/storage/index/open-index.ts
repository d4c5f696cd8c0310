/**
 * Opens the index of a log, and makes it anew where it cannot be used: one that is no database, has lost pages, is known to
 * be wrong, or cannot be followed.
 */

import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toMendlogError } from '@mendlog/core';
import { makeLmdbFileSafe } from '../lmdb/lmdb-file.js';
import { isOfDamage, isOfFolder } from '../lmdb/store-error.js';
import type { IndexFollower } from './index-follower.js';
import { INDEX_SCHEMA } from './index-tables.js';
import { VersionIndex, type VersionIndexOptions } from './version-index.js';

/** A file in an index's folder, which says that the index is to be made anew. */
const REBUILD_MARK = 'rebuild';
/** What indexes are named after. Files of other names are not ours: a program may have its data in a folder with more. */
const LOG_ID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** The index in this folder is wrong: it is made anew when it is opened next. */
export function markForRebuild(folder: string): void {
  writeFileSync(join(folder, REBUILD_MARK), '');
}

export function isMarkedForRebuild(folder: string): boolean {
  return existsSync(join(folder, REBUILD_MARK));
}

interface FollowedIndex {
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  /** Arrivals of entries of the log that the disk has changed so that their records are unknown. */
  readonly lost: readonly number[];
}

interface FollowedIndexOptions {
  /** The folder of indexes. */
  readonly path: string;
  readonly logId: string;
  readonly index: VersionIndexOptions;
  readonly followerOf: (index: VersionIndex) => IndexFollower;
  /** Told of the index before it may fail: whoever opens it closes it. */
  readonly onOpened: (index: VersionIndex) => void;
  /** Whether an index that could be followed has to be rebuilt all the same. */
  readonly isOutdated: (followed: FollowedIndex) => boolean;
  /** Told why an index is made anew, in a sentence. */
  readonly onDamage: ((what: string) => void) | undefined;
}

/** Opens the index, and applies the end of the log to it. */
export function openFollowedIndex(options: FollowedIndexOptions): FollowedIndex {
  const { followerOf, onOpened, onDamage, isOutdated } = options;
  const follow = (index: VersionIndex): FollowedIndex => {
    const follower = followerOf(index);
    return { index, follower, lost: follower.catchUp() };
  };
  const index = openIndex(options);
  try {
    const followed = follow(index);
    if (!isOutdated(followed)) {
      onOpened(index);
      return followed;
    }
    void index.close();
  } catch (cause) {
    void index.close();
    if (!isOfDamage(cause)) throw cause;
    onDamage?.(`the index cannot be followed, and is made anew: ${toMendlogError(cause).message}`);
  }
  markForRebuild(index.path);
  const rebuilt = openIndex(options);
  onOpened(rebuilt);
  return follow(rebuilt);
}

/** It lies in a folder of the log's name. An index beside it is of another log, and goes. */
function openIndex({ path, logId, index: options, onDamage }: FollowedIndexOptions): VersionIndex {
  const folder = join(path, logId);
  const names = existsSync(path) ? readdirSync(path) : [];
  for (const name of names.filter((name) => LOG_ID.test(name))) {
    if (name !== logId || isMarkedForRebuild(folder)) rmSync(join(path, name), { recursive: true });
  }
  try {
    makeLmdbFileSafe(folder, INDEX_SCHEMA);
    return new VersionIndex(folder, options);
  } catch (cause) {
    if (!existsSync(folder) || isOfFolder(cause)) throw cause;
    onDamage?.(`the index is rebuilt from the log: ${toMendlogError(cause).message}`);
    rmSync(folder, { recursive: true });
    return new VersionIndex(folder, options);
  }
}
