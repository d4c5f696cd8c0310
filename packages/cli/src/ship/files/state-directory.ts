/**
 * The locked directory in which a shipper saves its positions, as one line of JSON followed by its SHA-256. Between two
 * saves, each batch appends its offsets in the same form, so that its cost does not grow with the number of files.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, MendlogError } from '@mendlog/core';
import { flushNames, tryLockFile, writeDurably } from '@mendlog/storage/files';
import { whyUnreadable } from '../../common/file-errors.js';
import { outputFailure } from '../../common/signals.js';
import type { Fingerprint } from './fingerprint.js';

const FORMAT = 1;

export interface SavedFile {
  path: string;
  /** Device and inode. */
  id: string;
  /** The file as it was last seen, and its modification time then. */
  seen: Fingerprint;
  modifiedMs: number;
  createdMs?: number;
  /** The decompressed size and content, if the file is gzipped. */
  gunzippedBytes: number | undefined;
  gunzipped?: Fingerprint | undefined;
}

/** A generation and its main file. */
export interface Position extends SavedFile {
  /** The path of the log that this file is, or is a rotation of. */
  origin: string;
  /** The value of {name}. */
  name?: string;
  copies?: readonly SavedFile[] | undefined;
  hasEnded?: boolean | undefined;
  /** The content before this offset is stored in the cluster. */
  acknowledged: number;
}

export interface ShipState {
  /** The time of the first start. Earlier rotations are read only if they match a pattern. */
  readonly sinceMs: number;
  readonly patterns: readonly string[];
  readonly files: readonly Position[];
  /** Files that are gone. Their content may return, as when a file system is mounted again. */
  readonly absent: readonly Position[];
}

/** Pairs of an index in `files` and its acknowledged offset. */
export type Offsets = readonly (readonly [number, number])[];

export class StateDirectory implements Disposable {
  readonly #file: string;
  readonly #partition: string;
  readonly #lock: number;
  #saved = '';

  constructor(path: string, partition: string) {
    try {
      mkdirSync(path, { recursive: true, mode: 0o700 });
      flushNames(path);
      this.#lock = openSync(join(path, 'ship.lock'), 'a+');
    } catch (cause) {
      throw outputFailure(`the state directory ${path}`, cause);
    }
    this.#file = join(path, 'ship.positions');
    this.#partition = partition;
    if (tryLockFile(this.#lock)) return;
    closeSync(this.#lock);
    throw new MendlogError('DATA_DIR_LOCKED', `another shipper is using ${path}; each needs its own --state`);
  }

  load(): ShipState {
    let text: string;
    try {
      text = readFileSync(this.#file, 'utf8');
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return { sinceMs: Date.now(), patterns: [], files: [], absent: [] };
      throw new MendlogError('BAD_CONFIG', `cannot read ${this.#file}: ${whyUnreadable(cause)}`, { cause });
    }
    const [json = '', checksum, ...appended] = text.trim().split(/\r?\n/);
    if (checksum !== checksumOf(json)) throw this.#corrupt();
    const { format, partition, ...state } = JSON.parse(json);
    if (format !== FORMAT)
      throw new MendlogError('FORMAT_UNKNOWN', `${this.#file} has format ${format}; use a newer release`);
    if (partition !== this.#partition)
      throw new MendlogError(
        'BAD_CONFIG',
        `${this.#file} belongs to partition ${partition}; use another --state for ${this.#partition}`,
      );
    for (let i = 0; i < appended.length; i += 2) {
      const [offsets = '', sum] = appended.slice(i, i + 2);
      if (sum === checksumOf(offsets))
        for (const [index, offset] of JSON.parse(offsets)) state.files[index].acknowledged = offset;
      // A crash can tear the last entry, whose batch is then repeated.
      else if (i + 2 < appended.length) throw this.#corrupt();
    }
    return state;
  }

  save(state: ShipState): void {
    const json = JSON.stringify({ format: FORMAT, partition: this.#partition, ...state });
    if (json === this.#saved) return;
    try {
      writeDurably(this.#file, `${json}\n${checksumOf(json)}\n`);
    } catch (cause) {
      throw outputFailure(this.#file, cause);
    }
    this.#saved = json;
  }

  /** Updates the state that this object saved last. */
  advance(offsets: Offsets): void {
    const json = JSON.stringify(offsets);
    try {
      appendFileSync(this.#file, `${json}\n${checksumOf(json)}\n`, { flush: true });
    } catch (cause) {
      throw outputFailure(this.#file, cause);
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#lock);
  }

  #corrupt(): MendlogError {
    return new MendlogError(
      'MALFORMED',
      `${this.#file} is corrupt; delete it to ship the files again from their start`,
    );
  }
}

function checksumOf(json: string): string {
  return createHash('sha256').update(json).digest('hex');
}
