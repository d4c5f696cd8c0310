/**
 * The target directory of a backup or restore. It must be empty or missing, so nothing is overwritten, and it
 * is cleaned up on failure.
 */
import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isForeignFile, MendlogError } from '@mendlog/core';
import { dataDirError, makeDataDir } from '../data-dir/make-data-dir.ts';

/** Everything that a backup or restore creates in the directory. */
const CREATED = [
  ...['log', 'index', 'LOCK', 'set-aside', 'losses.json', 'stopped.json'],
  ...['meta.json', 'meta.json.new', 'tokens.json', 'tokens.json.new', 'manifest.json', 'manifest.json.new'],
];

export class TargetDirectory {
  readonly path: string;
  readonly #existed: boolean;

  /** Throws BAD_CONFIG, without changing anything, if the directory is not empty or cannot be created. */
  constructor(path: string) {
    this.path = path;
    this.#existed = existsSync(path);
    if (this.#existed && !namesIn(path).every(isForeignFile)) {
      throw new MendlogError(
        'BAD_CONFIG',
        `the directory ${path} is not empty; choose an empty or new directory`,
      );
    }
    makeDataDir(path);
  }

  /** Removes the files that were created here, and no others. */
  undo(): void {
    for (const name of CREATED) rmSync(join(this.path, name), { recursive: true, force: true });
    if (!this.#existed && namesIn(this.path).length === 0) rmdirSync(this.path);
  }
}

function namesIn(path: string): string[] {
  try {
    return readdirSync(path);
  } catch (cause) {
    throw dataDirError(path, cause, 'directory');
  }
}
