/**
 * A fingerprint is 48 bits that stand for a partition's records and watermarks. Replicas receive the same
 * commits in the same order, so they pass through the same fingerprints, each at its own time. The recent
 * ones are kept for peers to compare with. Digests are sums, so a commit updates a fingerprint with one
 * addition per record.
 */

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
import {
  add48,
  FINGERPRINT_MODULUS,
  low48,
  RecentFingerprints,
  watermarkHash,
} from '../common/fingerprint.js';
import type { PartitionState } from './partition-state.js';
import type { Partitions } from './partitions.js';
import type { RecordReader } from './reads/record-reader.js';
import type { ArrivedRun } from './writes/prepare-batch.js';

export class Fingerprints {
  readonly #partitions: Partitions;
  readonly #reader: RecordReader;
  readonly #kernel: DigestKernel;
  readonly #recent = new RecentFingerprints();

  constructor(partitions: Partitions, reader: RecordReader, kernel: DigestKernel) {
    this.#partitions = partitions;
    this.#reader = reader;
    this.#kernel = kernel;
  }

  /** Undefined during a purge. An unknown partition counts as empty, with fingerprint 0. */
  current(partition: string): number | undefined {
    const state = this.#partitions.getLogged(partition);
    return state === undefined ? 0 : this.#of(state);
  }

  /** Returns the fingerprints that no partition has now or had recently. */
  unknown(fingerprints: Iterable<number>): Set<number> {
    const unknown = this.#recent.unknown(fingerprints);
    if (unknown.size > 0) for (const state of this.#partitions.all()) unknown.delete(this.#of(state) ?? 0);
    return unknown;
  }

  /** Subtracts a record that was replaced by the commit about to be passed to `committed`. */
  replaced(state: PartitionState, tag: Uint8Array): void {
    if (state.fingerprint !== undefined)
      state.fingerprint = add48(state.fingerprint, FINGERPRINT_MODULUS - low48(tag, 0));
  }

  committed(runs: readonly ArrivedRun[]): void {
    for (const { state, entry, from, to } of runs) {
      let sum = state.fingerprint;
      if (sum === undefined) continue;
      for (let place = from; place < to; place++) sum = add48(sum, low48(entry.bytes, entry.tagAt(place)));
      state.fingerprint = sum;
    }
    for (const { state } of runs) this.#recent.add(state.fingerprint ?? this.#of(state) ?? 0);
  }

  #of(state: PartitionState): number | undefined {
    if (state.isPurging) return undefined;
    try {
      state.fingerprint ??= add48(this.#sumOf(state), watermarkHash(state));
    } catch {
      // An index that cannot be read must not fail a commit. The partition stays unverified.
    }
    return state.fingerprint;
  }

  /** The root includes trimmed records until they are removed; until then, sum the rows above the trim. */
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
      sum = add48(sum, low48(entries, at));
    for (let level = 0; level < levels; level++) {
      const from = rowIndexOf(state.trimmedTo, level) + 1;
      const to = level === levels - 1 ? allRows(level).to : Math.ceil(from / fanout) * fanout - 1;
      const rows = reader.rows(state, level, from > to ? [] : [{ from, to }]);
      for (let at = INDEXED_ROW_BYTES - ROW_BYTES; at < rows.length; at += INDEXED_ROW_BYTES)
        sum = add48(sum, low48(rows, at));
    }
    return sum;
  }
}
