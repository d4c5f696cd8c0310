/**
 * A fingerprint is 48 bits that stand for a partition's records and watermarks. Replicas receive the same commits in the
 * same order, so they pass through the same fingerprints, each at its own time. The recent ones are kept for peers to
 * compare with. Digests are sums, so a commit updates a fingerprint with one addition per record.
 */

import { createHash } from 'node:crypto';
import {
  allRows,
  DIGEST_LAYOUT,
  type DigestKernel,
  INDEXED_ROW_BYTES,
  LISTING_ENTRY_BYTES,
  ROW_BYTES,
  rangeOfCounters,
  rowIndexOf,
  segmentCounters,
  VERSION_BYTES,
} from '@mendlog/core';
import type { PartitionState } from './partition-state.js';
import type { Partitions } from './partitions.js';
import type { RecordReader } from './reads/record-reader.js';
import type { ArrivedRun } from './writes/arrivals.js';

const MODULUS = 2 ** 48;
/** Covers how far this replica can be ahead of a peer's request. */
const RECENT_MAX = 32_768;

export class Fingerprints {
  readonly #partitions: Partitions;
  readonly #reader: RecordReader;
  readonly #kernel: DigestKernel;
  readonly #recent = new Float64Array(RECENT_MAX);
  #recorded = 0;

  constructor(partitions: Partitions, reader: RecordReader, kernel: DigestKernel) {
    this.#partitions = partitions;
    this.#reader = reader;
    this.#kernel = kernel;
  }

  /** Undefined during a purge. An unknown partition is an empty one, with 0. */
  current(partition: string): number | undefined {
    const state = this.#partitions.getLogged(partition);
    return state === undefined ? 0 : this.#of(state);
  }

  /** Returns those of the fingerprints that no partition has, or had recently. */
  unknown(fingerprints: Iterable<number>): Set<number> {
    const unknown = new Set(fingerprints);
    const oldest = Math.max(0, this.#recorded - RECENT_MAX);
    for (let at = this.#recorded - 1; at >= oldest && unknown.size > 0; at--)
      unknown.delete(this.#recent[at % RECENT_MAX] as number);
    if (unknown.size > 0) for (const state of this.#partitions.all()) unknown.delete(this.#of(state) ?? 0);
    return unknown;
  }

  /** A record of the commit that `committed` will report has replaced this one. */
  replaced(state: PartitionState, tag: Uint8Array): void {
    if (state.fingerprint !== undefined) state.fingerprint = add(state.fingerprint, MODULUS - low48(tag, 0));
  }

  committed(runs: readonly ArrivedRun[]): void {
    for (const { state, entry, from, to } of runs) {
      let sum = state.fingerprint;
      if (sum === undefined) continue;
      for (let place = from; place < to; place++) sum = add(sum, low48(entry.bytes, entry.tagAt(place)));
      state.fingerprint = sum;
    }
    for (const { state } of runs)
      this.#recent[this.#recorded++ % RECENT_MAX] = state.fingerprint ?? this.#of(state) ?? 0;
  }

  #of(state: PartitionState): number | undefined {
    if (state.isPurging) return undefined;
    try {
      state.fingerprint ??= add(this.#sumOf(state), watermarkHash(state));
    } catch {
      // An index that cannot be read must not fail a commit. The partition stays unverified.
    }
    return state.fingerprint;
  }

  /** The root counts trimmed records until they are removed, so meanwhile the rows above the watermark are summed. */
  #sumOf(state: PartitionState): number {
    const reader = this.#reader;
    if (state.cleanedTo >= state.trimmedTo) return low48(state.sums(reader.flushed, this.#kernel).root, 0);
    const { levels, fanout } = DIGEST_LAYOUT;
    const { entries } = reader.listing(
      state,
      rangeOfCounters(segmentCounters(rowIndexOf(state.trimmedTo, 0))),
    );
    let sum = 0;
    for (let at = VERSION_BYTES; at < entries.length; at += LISTING_ENTRY_BYTES)
      sum = add(sum, low48(entries, at));
    for (let level = 0; level < levels; level++) {
      const from = rowIndexOf(state.trimmedTo, level) + 1;
      const to = level === levels - 1 ? allRows(level).to : Math.ceil(from / fanout) * fanout - 1;
      const rows = reader.rows(state, level, from > to ? [] : [{ from, to }]);
      for (let at = INDEXED_ROW_BYTES - ROW_BYTES; at < rows.length; at += INDEXED_ROW_BYTES)
        sum = add(sum, low48(rows, at));
    }
    return sum;
  }
}

/** Tags are keyed by their partition, so without watermarks the name is not needed. */
function watermarkHash({ name, trimmedTo, purgedTo, retriedTag }: PartitionState): number {
  if (trimmedTo === 0 && purgedTo === 0) return 0;
  return low48(
    createHash('sha256').update(`${name} ${trimmedTo} ${purgedTo} `).update(retriedTag).digest(),
    0,
  );
}

function add(a: number, b: number): number {
  return a + b < MODULUS ? a + b : a + b - MODULUS;
}

/** Little-endian, as the lanes of a digest row are. */
function low48(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = 5; i >= 0; i--) value = value * 256 + (bytes[at + i] as number);
  return value;
}
