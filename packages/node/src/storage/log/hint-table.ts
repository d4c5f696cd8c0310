/** The hint table in the arrival log's environment, ordered by target and then by write order. */

import type { HintBatch, StoredHintBatch } from '@mendlog/core';
import type { Environment } from '../lmdb/environment.js';
import type { Table } from '../lmdb/table.js';
import type { EntryWriter } from './log-entry.js';
import type { MirroredTable } from './mirrored-table.js';
import { type HintKey, hintOf, type StoredHint, storedHint } from './stored-hint.js';

const TABLE = 'hints';
const NEXT_HINT_KEY = 'next hint';
const NOBODY = '';

export interface HintTableOptions {
  /** Runs `write` in one transaction. */
  readonly commit: (write: () => void) => Promise<void>;
  readonly writer: EntryWriter;
}

export class HintTable {
  readonly #options: HintTableOptions;
  readonly #hints: Table<StoredHint, HintKey>;
  /** The same table, undecoded. */
  readonly #bytes: Table<Buffer, HintKey>;
  readonly #counters: MirroredTable<number>;
  #next = 1;

  constructor(env: Environment, counters: MirroredTable<number>, options: HintTableOptions) {
    this.#options = options;
    this.#hints = env.table({ name: TABLE });
    this.#bytes = env.table({ name: TABLE, encoding: 'binary' });
    this.#counters = counters;
    this.#next = this.#counters.get(NEXT_HINT_KEY) ?? this.#highestSequence() + 1;
    if (!this.#areKeysValid()) this.#putRewritten(env);
  }

  /** Inside a commit. */
  add(hints: readonly HintBatch[]): void {
    if (hints.length === 0) return;
    for (const hint of hints) this.#put([hint.target, this.#next++], hint);
    // Persist the counter, so that the numbers of deleted hints are never reused.
    this.#counters.put(NEXT_HINT_KEY, this.#next);
  }

  targets(): string[] {
    const targets: string[] = [];
    for (let start: HintKey | undefined; ; ) {
      const [key] = this.#hints.getKeys({ ...(start === undefined ? {} : { start }), limit: 1 });
      if (key === undefined) return targets;
      targets.push(key[0]);
      start = [key[0], Infinity];
    }
  }

  read({ target, after = 0, limit }: { target?: string; after?: number; limit: number }): StoredHintBatch[] {
    const range = target === undefined ? {} : { start: [target, after + 1], end: [target, Infinity] };
    return [...this.#bytes.getRange({ ...range, limit })].map(({ key, value }) =>
      hintOf(key, value, this.#options.writer),
    );
  }

  async replace(hint: StoredHintBatch): Promise<void> {
    await this.#options.commit(() => this.#put([hint.target, hint.sequence], hint));
  }

  async delete(hints: readonly StoredHintBatch[]): Promise<void> {
    await this.#options.commit(() => {
      for (const hint of hints) this.#hints.remove([hint.target, hint.sequence]);
    });
  }

  #highestSequence(): number {
    let highest = 0;
    for (const { key } of this.#bytes.getReadableRange())
      if (isHintKey(key)) highest = Math.max(highest, key[1]);
    return highest;
  }

  /** A corrupt key is not found where it is stored, and may hide others. */
  #areKeysValid(): boolean {
    let intact = 0;
    for (const { key } of this.#bytes.getReadableRange())
      if (isHintKey(key) && this.#hints.doesExist(key)) intact++;
    return intact === this.#bytes.count;
  }

  /** Rewrites the table. Hints with invalid keys get an empty target, which marks them as corrupt. */
  #putRewritten(env: Environment): void {
    env.commitSync(() => {
      const all = [...this.#bytes.getReadableRange()];
      // One corrupt hint stands in for the unreachable ones, so that their loss is reported and repaired.
      if (all.length < this.#bytes.count) all.push({ key: [NOBODY, 0], value: Buffer.of(0) });
      this.#bytes.clearSync();
      for (const { key, value } of all) {
        const isFree = isHintKey(key) && !this.#bytes.doesExist(key);
        this.#bytes.putSync(isFree ? key : [NOBODY, this.#next++], value);
      }
      this.#counters.put(NEXT_HINT_KEY, this.#next);
    });
  }

  #put(key: HintKey, hint: HintBatch): void {
    this.#hints.put(key, storedHint(key, hint, this.#options.writer));
  }
}

/** Validates a key that may be corrupt. */
function isHintKey(key: unknown): key is HintKey {
  if (!Array.isArray(key)) return false;
  const [target, sequence, ...more] = key;
  return typeof target === 'string' && Number.isSafeInteger(sequence) && sequence > 0 && more.length === 0;
}
