/**
 * losses.json, the node's record of possible data losses. It is outside the store, so it survives when a damaged store
 * is moved to `set-aside/`.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type LossEntry, type LossStorage, lossEntry, withLossEntry } from '@mendlog/core/repair';
import { z } from 'zod';
import { LossEntryShape } from '../formats/loss-schemas.ts';
import { checkedJson, readCheckedJson } from './checked-json.ts';
import { writeDurably, writeInBackground } from './durable-file.ts';
import { damagedPlaces, foundersOf, isWholeStore } from './set-aside.ts';

export const LOSS_FILE = 'losses.json';

const Content = z.object({ format: z.literal(1), entries: z.array(LossEntryShape) });

type Finding = Pick<LossEntry, 'cause'> & Partial<LossEntry>;

export class LossFile implements LossStorage {
  readonly #dataDir: string;
  #entries: readonly LossEntry[];
  #syncWrites = 0;
  #saving: Promise<void> = Promise.resolve();

  /** Loads the file. The caller must have locked the data directory. */
  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.#entries = read(dataDir);
    // Add a loss entry for each damaged store that was moved aside but has none. That happens if an earlier release
    // moved it, or if losses.json was deleted.
    for (const place of this.places().filter(isWholeStore)) {
      if (this.#entries.some(({ node, places }) => node === undefined && places.includes(place))) continue;
      const evidence = { founders: foundersOf(join(dataDir, place)) };
      this.#entries = withLossEntry(
        this.#entries,
        entryOf({ cause: 'damaged store', places: [place], evidence }),
      );
    }
  }

  get entries(): readonly LossEntry[] {
    return this.#entries;
  }

  places(): string[] {
    return damagedPlaces(this.#dataDir);
  }

  /** Records a loss that a store has detected while opening. The file is flushed before this returns. */
  add(finding: Finding): void {
    // Remove the new entry's directories from this node's older entries. A directory name is reused only after an
    // operator has deleted the earlier directory.
    const others = this.#entries.map((entry) => ({
      ...entry,
      places: entry.places.filter((place) => entry.node !== undefined || !finding.places?.includes(place)),
    }));
    this.#entries = withLossEntry(others, entryOf(finding));
    writeDurably(join(this.#dataDir, LOSS_FILE), this.#text());
    this.#syncWrites++;
  }

  save(entries: readonly LossEntry[]): Promise<void> {
    this.#entries = entries;
    const saved = this.#saving.then(() => {
      const syncWrites = this.#syncWrites;
      return writeInBackground(
        join(this.#dataDir, LOSS_FILE),
        this.#text(),
        () => this.#syncWrites > syncWrites,
      );
    });
    this.#saving = saved.catch(() => {});
    return saved;
  }

  /** Resolves when no write is in progress. */
  settled(): Promise<void> {
    return this.#saving;
  }

  #text(): string {
    return checkedJson(LOSS_FILE, { format: 1, entries: this.#entries });
  }
}

function entryOf(finding: Finding): LossEntry {
  return lossEntry({ id: randomBytes(4).toString('hex'), foundMs: Date.now(), ...finding });
}

function read(dataDir: string): readonly LossEntry[] {
  if (!existsSync(join(dataDir, LOSS_FILE))) return [];
  const stored = readCheckedJson(dataDir, LOSS_FILE, Content);
  return stored?.entries ?? [entryOf({ cause: 'unreadable loss file', status: 'lost' })];
}
