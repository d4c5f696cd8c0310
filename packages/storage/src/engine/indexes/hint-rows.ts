/**
 * Stores the hints of hinted handoff, by target node and sequence number. A hint's payload (the records that it
 * carries) is stored once. The rest is in the metadata table, which has two copies.
 */

import type { StoredHintBatch } from '@mendlog/core';
import { CONTENT_ROWS } from '../blocks/block-rows.ts';
import { checksumOf } from '../blocks/checksums.ts';
import { Rows } from '../tables/rows.ts';
import type { Tables } from '../tables/tables.ts';
import { namedRows, rowName } from './metadata.ts';

interface HintRow {
  readonly hint: StoredHintBatch;
  readonly payloadChecksum: number | undefined;
}

type HintName = Pick<StoredHintBatch, 'target' | 'sequence'>;

/** The key prefix of hint payloads in the `contents` table. Other rows there use a partition ID, which is never 0. */
const PAYLOAD_SCOPE = 0;

export class HintRows {
  readonly #hints: Rows<string, HintRow>;
  readonly #payloads: Rows<number, Uint8Array>;
  /**
   * For each target that may have hints, a sequence below which it has none. Scans start there, because skipping
   * deleted rows is slow.
   */
  #starts: Map<string, number> | undefined;

  constructor(tables: Tables) {
    this.#hints = namedRows(tables, 'hints');
    this.#payloads = new Rows(tables, CONTENT_ROWS, PAYLOAD_SCOPE);
  }

  put({ payload, ...hint }: StoredHintBatch): void {
    this.delete(hint);
    this.#starts?.set(hint.target, Math.min(hint.sequence, this.#starts.get(hint.target) ?? hint.sequence));
    this.#hints.set(keyOf(hint), { hint, payloadChecksum: payload && checksumOf([payload]) });
    if (payload !== undefined) this.#payloads.set(hint.sequence, payload);
  }

  delete(name: HintName): void {
    const key = keyOf(name);
    // Few hints have a payload, and finding none is much faster than decoding the hint.
    if (
      this.#payloads.get(name.sequence) !== undefined &&
      this.#hints.get(key)?.payloadChecksum !== undefined
    )
      this.#payloads.delete(name.sequence);
    this.#hints.delete(key);
  }

  targets(): string[] {
    return [...this.#allStarts().keys()].filter((target) => this.#keysOf(target, 0, 1).length > 0).sort();
  }

  #keysOf(target: string, from: number, limit: number): string[] {
    const [starts, prefix] = [this.#allStarts(), prefixOf(target)];
    const start = starts.get(target);
    if (start === undefined) return [];
    const keys = this.#hints
      .keys(keyOf({ target, sequence: Math.max(start, from) }), limit)
      .filter((key) => key.startsWith(prefix));
    if (from > start || limit === 0) return keys;
    if (keys[0] === undefined) starts.delete(target);
    else starts.set(target, Number(keys[0].slice(prefix.length)));
    return keys;
  }

  #allStarts(): Map<string, number> {
    if (this.#starts !== undefined) return this.#starts;
    const starts = new Map<string, number>();
    for (let [key] = this.#hints.keys('', 1); key !== undefined;) {
      const { target, sequence } = this.#hints.expect(key).hint;
      starts.set(target, sequence);
      [key] = this.#hints.keys(keyOf({ target, sequence: Number.MAX_SAFE_INTEGER }), 1);
    }
    this.#starts = starts;
    return starts;
  }

  /** See Store.hints(). */
  read({ target, after = 0, limit }: { target?: string; after?: number; limit: number }): StoredHintBatch[] {
    const keys = target === undefined ? this.#hints.keys('', limit) : this.#keysOf(target, after + 1, limit);
    return keys.map((key) => {
      const { hint, payloadChecksum } = this.#hints.expect(key);
      if (payloadChecksum === undefined) return hint;
      const payload = this.#payloads.get(hint.sequence) ?? new Uint8Array(0);
      return checksumOf([payload]) === payloadChecksum
        ? { ...hint, payload }
        : { ...hint, payload, isDamaged: true };
    });
  }
}

function prefixOf(target: string): string {
  return `${rowName(target)}\0`;
}

function keyOf({ target, sequence }: HintName): string {
  return prefixOf(target) + String(sequence).padStart(16, '0');
}
