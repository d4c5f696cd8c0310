/** Hints, by target and sequence. The records that one carries are stored once, and the rest of it twice. */

import type { StoredHintBatch } from '@mendlog/core';
import { CONTENT_ROWS } from '../blocks/block-rows.js';
import { checksumOf } from '../encoding/frames.js';
import { Rows } from '../tables/rows.js';
import type { Tables } from '../tables/tables.js';
import { namedRows, rowName } from './metadata.js';

interface HintRow {
  readonly hint: StoredHintBatch;
  readonly payloadChecksum: number | undefined;
}

type HintName = Pick<StoredHintBatch, 'target' | 'sequence'>;

/** No partition has this ID. */
const PAYLOAD_SCOPE = 0;

export class HintRows {
  readonly #hints: Rows<string, HintRow>;
  readonly #payloads: Rows<number, Uint8Array>;

  constructor(tables: Tables) {
    this.#hints = namedRows(tables, 'hints');
    this.#payloads = new Rows(tables, CONTENT_ROWS, PAYLOAD_SCOPE);
  }

  put({ payload, ...hint }: StoredHintBatch): void {
    this.delete(hint);
    this.#hints.set(keyOf(hint), { hint, payloadChecksum: payload && checksumOf([payload]) });
    if (payload !== undefined) this.#payloads.set(hint.sequence, payload);
  }

  delete(name: HintName): void {
    if (this.#hints.get(keyOf(name))?.payloadChecksum !== undefined) this.#payloads.delete(name.sequence);
    this.#hints.delete(keyOf(name));
  }

  targets(): string[] {
    const targets: string[] = [];
    for (let [key] = this.#hints.keys('', 1); key !== undefined; ) {
      const { target } = this.#hints.expect(key).hint;
      targets.push(target);
      [key] = this.#hints.keys(keyOf({ target, sequence: Number.MAX_SAFE_INTEGER }), 1);
    }
    return targets;
  }

  /** See Store.hints(). */
  read({ target, after = 0, limit }: { target?: string; after?: number; limit: number }): StoredHintBatch[] {
    const keys =
      target === undefined
        ? this.#hints.keys('', limit)
        : this.#hints
            .keys(keyOf({ target, sequence: after + 1 }), limit)
            .filter((key) => key.startsWith(prefixOf(target)));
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
