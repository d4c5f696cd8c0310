/**
 * Opens the index of a log, and rebuilds it if it is unusable: not a database, missing pages, known to be
 * corrupt, or unable to catch up with the log.
 */

import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toMendlogError } from '@mendlog/core';
import { isCorruptionError, isDirectoryError } from '../lmdb/store-error.js';
import { makeLmdbFileSafe } from '../lmdb/validate-file.js';
import type { IndexFollower } from './index-follower.js';
import { INDEX_SCHEMA } from './index-tables.js';
import { VersionIndex, type VersionIndexOptions } from './version-index.js';

/** A marker file in the index directory that requests a rebuild. */
const REBUILD_MARK = 'rebuild';
/** Indexes are named after log IDs. Other names are left alone: the directory may be shared. */
const LOG_ID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Marks the index in this directory to be rebuilt the next time it opens. */
export function markForRebuild(folder: string): void {
  writeFileSync(join(folder, REBUILD_MARK), '');
}

export function isMarkedForRebuild(folder: string): boolean {
  return existsSync(join(folder, REBUILD_MARK));
}

interface FollowedIndex {
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  /** Arrival numbers of log entries so corrupt that their records are unknown. */
  readonly lost: readonly number[];
}

interface FollowedIndexOptions {
  /** The parent directory of the indexes. */
  readonly path: string;
  readonly logId: string;
  readonly index: VersionIndexOptions;
  readonly followerOf: (index: VersionIndex) => IndexFollower;
  /** Receives the index before anything else can fail: the caller closes it. */
  readonly onOpened: (index: VersionIndex) => void;
  /** Whether an index that caught up with the log must be rebuilt anyway. */
  readonly isOutdated: (followed: FollowedIndex) => boolean;
  /** Reports why the index is rebuilt. */
  readonly onDamage: ((what: string) => void) | undefined;
}

/** Opens the index, and applies the tail of the log to it. */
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
    if (!isCorruptionError(cause)) throw cause;
    onDamage?.(`the index cannot be updated and is rebuilt from the log: ${toMendlogError(cause).message}`);
  }
  markForRebuild(index.path);
  const rebuilt = openIndex(options);
  onOpened(rebuilt);
  return follow(rebuilt);
}

/** The index directory is named after the log. Indexes of other logs are removed. */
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
    if (!existsSync(folder) || isDirectoryError(cause)) throw cause;
    onDamage?.(`the index is rebuilt from the log: ${toMendlogError(cause).message}`);
    rmSync(folder, { recursive: true });
    return new VersionIndex(folder, options);
  }
}
