/**
 * What `--state` keeps, as one line of JSON followed by its SHA-256. The file is named after the rule, so alerts can
 * share a directory, and an edited alert does not inherit a state that would keep it silent.
 */
import { createHash } from 'node:crypto';
import { closeSync, existsSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError, messageOf } from '@mendlog/core';
import { flushNames, tryLockFile, writeDurably } from '@mendlog/storage/files';
import { expandPath } from '../common/expand-path.js';
import { readPrivateFile } from '../common/private-file.js';
import { outputFailure } from '../common/signals.js';
import { warn } from '../search/partition-argument.js';
import type { Progress } from './checker.js';
import type { AlertRule } from './rule.js';

const FORMAT = 1;

interface SavedState {
  readonly progress: Progress;
  /** The messages that the webhook has not confirmed. */
  readonly unsent: readonly string[];
}

export class StateFile implements Disposable {
  readonly #file: string;
  readonly #lock: number;
  #isFailing = false;

  constructor(given: string, { patterns, query, overMs, above, below, forMs }: AlertRule) {
    if (given === '') throw new MendlogError('BAD_CONFIG', '--state is empty: expected a directory');
    const directory = expandPath(given);
    const name = `alert-${sha256(JSON.stringify([patterns, query, overMs, above, below, forMs])).slice(0, 16)}`;
    this.#file = join(directory, `${name}.state`);
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      flushNames(directory);
      this.#lock = openSync(join(directory, `${name}.lock`), 'a+');
    } catch (cause) {
      throw outputFailure(`the state directory ${directory}`, cause);
    }
    if (tryLockFile(this.#lock)) return;
    closeSync(this.#lock);
    throw new MendlogError(
      'DATA_DIR_LOCKED',
      `the same alert is already using ${directory}; stop it, or use another --state`,
    );
  }

  load(): SavedState | undefined {
    if (!existsSync(this.#file)) {
      warn(`this alert has no saved state yet; starting ${this.#file}`);
      return undefined;
    }
    const [json = '', checksum] = readPrivateFile(this.#file).split(/\r?\n/);
    if (checksum !== sha256(json))
      throw new MendlogError(
        'MALFORMED',
        `${this.#file} is corrupt; delete it to start the alert without its state`,
      );
    const { format, ...state } = JSON.parse(json);
    if (format === FORMAT) return state;
    throw new MendlogError('FORMAT_UNKNOWN', `${this.#file} has format ${format}; use a newer release`);
  }

  /** Never throws, because a full disk is a bad time for an alert to stop. */
  save(state: SavedState): void {
    const json = JSON.stringify({ format: FORMAT, ...state });
    try {
      writeDurably(this.#file, `${json}\n${sha256(json)}\n`);
      this.#isFailing = false;
    } catch (cause) {
      if (!this.#isFailing)
        warn(`cannot write ${this.#file}, so a restart may repeat messages: ${messageOf(cause)}`);
      this.#isFailing = true;
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#lock);
  }
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
