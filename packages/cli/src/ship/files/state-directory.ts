/** The locked directory in which a shipper saves its positions, as one line of JSON followed by its SHA-256. */
import { createHash } from 'node:crypto';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, MendlogError } from '@mendlog/core';
import { flushNames, tryLockFile, writeDurably } from '@mendlog/storage/files';
import { whyUnreadable } from '../../common/file-errors.js';
import { outputFailure } from '../../common/signals.js';
import type { Fingerprint } from './fingerprint.js';

const FORMAT = 1;

export interface Position {
  path: string;
  /** The path of the log that this file is, or is a rotation of. */
  origin: string;
  /** Device and inode. */
  id: string;
  /** The file as it was last seen, and its modification time then. */
  seen: Fingerprint;
  modifiedMs: number;
  /** The decompressed size, if the file is gzipped. */
  gunzippedBytes: number | undefined;
  /** The content before this offset is stored in the cluster. */
  acknowledged: number;
}

export interface ShipState {
  /** The time of the first start. Earlier rotations are read only if they match a pattern. */
  readonly sinceMs: number;
  readonly patterns: readonly string[];
  readonly files: readonly Position[];
  /** Files that may return, such as those of a file system that is not mounted. */
  readonly absent: readonly Position[];
}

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
    const [json = '', checksum] = text.trim().split(/\r?\n/);
    if (checksum !== checksumOf(json))
      throw new MendlogError(
        'MALFORMED',
        `${this.#file} is corrupt; delete it to ship the files again from their start`,
      );
    const { format, partition, ...state } = JSON.parse(json);
    if (format !== FORMAT)
      throw new MendlogError('FORMAT_UNKNOWN', `${this.#file} has format ${format}; use a newer release`);
    if (partition !== this.#partition)
      throw new MendlogError(
        'BAD_CONFIG',
        `${this.#file} belongs to partition ${partition}; use another --state for ${this.#partition}`,
      );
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

  [Symbol.dispose](): void {
    closeSync(this.#lock);
  }
}

function checksumOf(json: string): string {
  return createHash('sha256').update(json).digest('hex');
}
