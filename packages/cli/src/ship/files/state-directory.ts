/**
 * The directory in which a shipper saves its positions. Between two full saves, each batch appends only its offsets, so
 * that the cost of a batch does not grow with the number of files.
 */
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { LockedState } from '../../common/locked-state.ts';
import type { Fingerprint } from './fingerprint.ts';
import type { Range } from './reserved-space.ts';

const FORMAT = 1;
const RECENT_MAX = 8;

export interface SavedFile {
  path: string;
  /** The device and inode numbers, as `device:inode`. */
  id: string;
  /** The file's fingerprint when it was last seen, and (`modifiedMs`) its modification time then. */
  seen: Fingerprint;
  modifiedMs: number;
  createdMs?: number;
  /** The size and (`gunzipped`) the fingerprint of the decompressed content, if the file is gzipped. */
  gunzippedBytes: number | undefined;
  gunzipped?: Fingerprint | undefined;
}

/** The saved state of a generation (a log's contents between two rotations), and of its main file. */
export interface Position extends SavedFile {
  /** The path of the log that this file is, or is a rotation of. */
  origin: string;
  /**
   * Whether `origin` was derived from the name of an archive or a renamed file, so no logger is known to write there.
   */
  isOriginGuessed?: boolean | undefined;
  /** The log's name, which replaces {name}. It is saved so that a file keeps its partition if the naming rules change. */
  name?: string;
  copies?: readonly SavedFile[] | undefined;
  holes?: readonly Range[] | undefined;
  hasEnded?: boolean | undefined;
  /** The content before this offset is stored in the cluster. */
  acknowledged: number;
}

export interface ShipState {
  /** When the shipper first started. Rotated files that are older are read only if they match a pattern themselves. */
  readonly sinceMs: number;
  readonly patterns: readonly string[];
  readonly files: readonly Position[];
  /** Files that are gone. Their content may return, as when a file system is mounted again. */
  readonly absent: readonly Position[];
}

/** Pairs of an index in `files` and its acknowledged offset. */
export type Offsets = readonly (readonly [number, number])[];

export class StateDirectory implements Disposable {
  /** The partitions that were written to last, newest first. A cluster without any of them lacks what was shipped. */
  recent: readonly string[] = [];
  readonly #file: LockedState<ShipState & { partition: string; recent?: readonly string[] }, Offsets>;
  readonly #partition: string;

  constructor(path: string, partition: string) {
    this.#partition = partition;
    this.#file = new LockedState(join(path, 'ship.positions'), {
      format: FORMAT,
      lockedMessage: `another shipper is using ${path}; each needs its own --state`,
      remedy: 'delete it to ship the files again from their start',
    });
  }

  load(): ShipState {
    const saved = this.#file.load();
    if (saved === undefined) return { sinceMs: Date.now(), patterns: [], files: [], absent: [] };
    const { partition, recent = [], ...state } = saved.state;
    if (partition !== this.#partition)
      throw new MendlogError(
        'BAD_CONFIG',
        `${this.#file.path} belongs to partition ${partition}; use another --state for ${this.#partition}`,
      );
    this.recent = recent;
    const offsets = new Map(saved.updates.flat());
    for (const [index, file] of state.files.entries())
      file.acknowledged = offsets.get(index) ?? file.acknowledged;
    return state;
  }

  save(state: ShipState): void {
    this.#file.save({ partition: this.#partition, recent: this.recent, ...state });
  }

  /** Notes partitions that have stored records, for the next full save. */
  noteWritten(partitions: readonly string[]): void {
    if (partitions.every((partition) => this.recent.includes(partition))) return;
    this.recent = [...new Set([...partitions, ...this.recent])].slice(0, RECENT_MAX);
  }

  /** Appends newly acknowledged offsets. Their indexes refer to the state that this object saved last. */
  advance(offsets: Offsets): void {
    this.#file.append(offsets);
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]();
  }
}
