/** Lists the files that match the patterns, and the rotations beside them. */
import {
  type BigIntStats,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  realpathSync,
} from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { codeOf } from '@mendlog/core';
import { globSync } from 'tinyglobby';
import { whyUnreadable } from '../../common/file-errors.js';
import { warnRarely } from '../messages.js';
import { COMPRESSED, formerNames } from './rotated-names.js';
import type { Position } from './state-directory.js';

export interface ListedFile extends Readonly<Pick<Position, 'path' | 'origin' | 'id' | 'modifiedMs'>> {
  readonly size: number;
  readonly isMatch: boolean;
  readonly isRotation: boolean;
}

const STATE_FILE = /^ship\.(lock|positions(\.new)?)$/;

/** Resolves symbolic links, because a file is rotated in the directory where it is stored. */
export function matchingPaths(patterns: readonly string[]): Set<string> {
  const paths = patterns
    .flatMap((pattern) =>
      existsSync(pattern)
        ? pattern
        : globSync(pattern.replaceAll(sep, '/'), { absolute: true, expandDirectories: false }),
    )
    .flatMap((path) => ifReadable(path, () => realpathSync.native(path)) ?? []);
  return new Set(paths.filter((path) => !STATE_FILE.test(basename(path))));
}

/** Returns the files by id. `withOthers` adds the rest of their directories, to find a file under any new name. */
export function listFiles(
  matches: ReadonlySet<string>,
  known: readonly Position[],
  withOthers: boolean,
): Map<string, ListedFile> {
  const origins = new Set([...matches, ...known.map(({ origin }) => origin)]);
  const originsByName = new Map([...origins].map((path) => [basename(path), path]));
  const wanted = new Set([...origins, ...known.map(({ path }) => path)]);
  const neighbors = [...new Set([...wanted].map(dirname))].flatMap((directory) =>
    (ifReadable(directory, () => readdirSync(directory)) ?? []).map((name) => join(directory, name)),
  );
  const listed = new Map<string, ListedFile>();
  for (const path of new Set([...wanted, ...neighbors])) {
    const isMatch = matches.has(path);
    const names = formerNames(basename(path));
    const origin =
      names.map((name) => join(dirname(path), name)).find((former) => origins.has(former)) ??
      (isMatch ? names.flatMap((name) => originsByName.get(name) ?? [])[0] : undefined);
    if (origin === undefined && !wanted.has(path) && !withOthers) continue;
    const stats = ifReadable(path, () => lstatSync(path, { bigint: true }));
    if (isMatch && stats?.isFile() === false) warnRarely(`cannot read ${path}: it is not a regular file`);
    if (!stats?.isFile() || listed.has(idOf(stats))) continue;
    listed.set(idOf(stats), {
      path,
      origin: origin ?? path,
      id: idOf(stats),
      size: Number(stats.size),
      modifiedMs: Number(stats.mtimeMs),
      isMatch,
      isRotation: origin !== undefined || (isMatch && COMPRESSED.test(path)),
    });
  }
  return listed;
}

/** Returns undefined if the file is unreadable, or if its path now leads to another file. */
export function openListed({ path, id }: Pick<ListedFile, 'path' | 'id'>): number | undefined {
  const fd = ifReadable(path, () => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
  if (fd === undefined || idOf(fstatSync(fd, { bigint: true })) === id) return fd;
  closeSync(fd);
  return undefined;
}

/** Changes whenever the file is written. */
export function stampOf({ id, size, modifiedMs }: ListedFile): string {
  return `${id} ${size} ${modifiedMs}`;
}

/** One unreadable file must not stop the others. A missing one is normal during a rotation. */
export function reportUnreadable(path: string, cause: unknown): undefined {
  if (codeOf(cause) !== 'ENOENT') warnRarely(`cannot read ${path}: ${whyUnreadable(cause)}`);
}

export function ifReadable<Result>(path: string, read: () => Result): Result | undefined {
  try {
    return read();
  } catch (cause) {
    return reportUnreadable(path, cause);
  }
}

function idOf({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}
