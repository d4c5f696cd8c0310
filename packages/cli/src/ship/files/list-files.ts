/** Lists the files that match the patterns, and the rotated files in the same directories. */
import { type BigIntStats, closeSync, constants, fstatSync, lstatSync, openSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { warnRarely } from '../messages.ts';
import type { Matches } from './match-patterns.ts';
import { COMPRESSED, formerNames, unnumberedName } from './rotated-names.ts';
import type { Position } from './state-directory.ts';
import { isMissing, type Unreadable } from './unreadable.ts';

type Place = Readonly<Pick<Position, 'path' | 'origin' | 'id'>>;

export interface ListedFile extends Place {
  readonly size: number;
  readonly modifiedMs: number;
  readonly createdMs: number;
  readonly isMatch: boolean;
  readonly isRotation: boolean;
}

export class Listing {
  /** The listed files by ID, which is the device and inode number. */
  readonly files = new Map<string, ListedFile>();
  readonly #matches: Matches;
  readonly #unreadable: Unreadable;
  readonly #origins: ReadonlySet<string>;
  readonly #originsByName: ReadonlyMap<string, string>;
  readonly #others: string[] = [];

  constructor(matches: Matches, known: readonly Place[], unreadable: Unreadable) {
    this.#matches = matches;
    this.#unreadable = unreadable;
    this.#origins = new Set([...matches.names.keys(), ...known.map(({ origin }) => origin)]);
    this.#originsByName = new Map([...this.#origins].map((path) => [basename(path), path]));
    const wanted = new Set([...this.#origins, ...known.map(({ path }) => path)]);
    const neighbors = [...new Set([...wanted, ...matches.vacant.keys()].map(dirname))].flatMap((directory) =>
      (unreadable.attempt(directory, () => readdirSync(directory)) ?? []).map((name) =>
        join(directory, name),
      ),
    );
    for (const path of new Set([...wanted, ...neighbors])) {
      const origin = this.#originOf(path);
      if (origin !== undefined || wanted.has(path)) this.#add(path, origin);
      else this.#others.push(path);
    }
    if (known.some(({ id }) => !this.files.has(id))) this.addOthers();
  }

  /** Also lists all other files in the same directories, to find a known file under any new name. */
  addOthers(): void {
    for (const path of this.#others.splice(0)) this.#add(path, undefined);
  }

  /** Returns the path of the log from which this file was rotated, or undefined if there is none. */
  #originOf(path: string): string | undefined {
    const names = formerNames(basename(path));
    if (names.length === 0) return undefined;
    const isMatch = this.#matches.names.has(path);
    if (isMatch && COMPRESSED.test(path)) names.push(unnumberedName(basename(path)));
    const paths = names.map((name) => join(dirname(path), name));
    return (
      paths.find((former) => this.#origins.has(former)) ??
      (isMatch
        ? names.flatMap((name) => this.#originsByName.get(name) ?? [])[0]
        : paths.findLast((former) => this.#matches.vacant.has(former)))
    );
  }

  #add(path: string, origin: string | undefined): void {
    const isMatch = this.#matches.names.has(path);
    const stats = this.#unreadable.attempt(path, () =>
      lstatSync(path, { bigint: true, throwIfNoEntry: false }),
    );
    if (isMatch && stats?.isFile() === false) warnRarely(`cannot read ${path}: it is not a regular file`);
    if (!stats?.isFile() || this.files.has(idOf(stats))) return;
    this.files.set(idOf(stats), {
      path,
      origin: origin ?? path,
      id: idOf(stats),
      size: Number(stats.size),
      modifiedMs: Number(stats.mtimeMs),
      createdMs: Number(stats.birthtimeMs),
      isMatch,
      isRotation: origin !== undefined || COMPRESSED.test(path),
    });
  }
}

/** Opens a listed file. Returns undefined if its path is missing, or now leads to another inode. */
export function openListed({ path, id }: Pick<ListedFile, 'path' | 'id'>): number | undefined {
  try {
    const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    if (idOf(fstatSync(fd, { bigint: true })) === id) return fd;
    closeSync(fd);
  } catch (cause) {
    if (!isMissing(cause)) throw cause;
  }
  return undefined;
}

/** Returns a string that changes whenever the file is written, except through a memory map. */
export function stampOf({ id, size, modifiedMs }: ListedFile): string {
  return `${id} ${size} ${modifiedMs}`;
}

function idOf({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}
