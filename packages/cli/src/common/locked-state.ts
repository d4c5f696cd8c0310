/**
 * A state file in a `--state` directory, locked so that only one process uses it. It holds a full state, and then any
 * appended updates. Each entry is a line of JSON followed by a line with its SHA-256.
 */
import { hash } from 'node:crypto';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname, join, parse } from 'node:path';
import { codeOf, MendlogError } from '@mendlog/core';
import { flushNames, tryLockFile, writeDurably } from '@mendlog/storage/files';
import { cannotRead } from './file-errors.ts';
import { outputFailure } from './signals.ts';

export interface StateOptions {
  readonly format: number;
  readonly lockedMessage: string;
  /** The advice that ends the error message for a corrupt file. */
  readonly remedy: string;
}

export class LockedState<State extends object, Update = never> implements Disposable {
  readonly path: string;
  readonly #options: StateOptions;
  readonly #lock: number;
  #saved = '';

  constructor(path: string, options: StateOptions) {
    this.path = path;
    this.#options = options;
    const directory = dirname(path);
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      flushNames(directory);
      this.#lock = openSync(join(directory, `${parse(path).name}.lock`), 'a+');
    } catch (cause) {
      throw outputFailure(`the --state directory ${directory}`, cause);
    }
    if (tryLockFile(this.#lock)) return;
    closeSync(this.#lock);
    throw new MendlogError('DATA_DIR_LOCKED', options.lockedMessage);
  }

  /** Returns the saved state and the updates appended to it, or undefined if nothing was saved yet. */
  load(): { state: State; updates: Update[] } | undefined {
    let text: string;
    try {
      text = readFileSync(this.path, 'utf8');
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return undefined;
      throw cannotRead(this.path, cause);
    }
    const [json = '', checksum, ...appended] = text.trim().split(/\r?\n/);
    if (checksum !== hash('sha256', json)) throw this.#corrupt();
    const { format, ...state } = JSON.parse(json);
    if (format !== this.#options.format)
      throw new MendlogError('FORMAT_UNKNOWN', `${this.path} has format ${format}; use a newer release`);
    const updates: Update[] = [];
    for (let i = 0; i < appended.length; i += 2) {
      const [update = '', sum] = appended.slice(i, i + 2);
      if (sum === hash('sha256', update)) updates.push(JSON.parse(update));
      // A crash can tear the last entry.
      else if (i + 2 < appended.length) throw this.#corrupt();
    }
    return { state, updates };
  }

  save(state: State): void {
    const json = JSON.stringify({ format: this.#options.format, ...state });
    if (json === this.#saved) return;
    this.#write(json, (entry) => writeDurably(this.path, entry));
    this.#saved = json;
  }

  /** Appends an update to the file. Call `save()` on this object first: the update applies to that state. */
  append(update: Update): void {
    this.#write(JSON.stringify(update), (entry) => appendFileSync(this.path, entry, { flush: true }));
  }

  [Symbol.dispose](): void {
    closeSync(this.#lock);
  }

  #write(json: string, write: (entry: string) => void): void {
    try {
      write(`${json}\n${hash('sha256', json)}\n`);
    } catch (cause) {
      throw outputFailure(this.path, cause);
    }
  }

  #corrupt(): MendlogError {
    return new MendlogError('MALFORMED', `${this.path} is corrupt; ${this.#options.remedy}`);
  }
}
