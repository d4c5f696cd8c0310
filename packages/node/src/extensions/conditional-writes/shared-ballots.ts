/**
 * Tracks the retirement of the one partition in which store format 14 keeps all registers. Its catalog entry says how far
 * that has got, so that all nodes agree, and remember it:
 *
 *   no entry   open: a node that has not seen every peer upgraded from format 14 may run ballots there
 *   an entry   closed: a takeover there gives up, and each register moves to its companion (register-sweeper.ts)
 *   retention  empty: nobody reads it any more, and what arrives late is trimmed
 *
 * A companion's first takeover tells a majority that the shared partition is closed, and then takes over the old register
 * too. That ends any ballot that a node of ff76e69 runs there: such a node starts its ballot, and then asks a majority.
 */
import { MendlogError } from '@mendlog/core';
import { createdEntry } from '@mendlog/core/cluster';
import { BALLOTS_PARTITION } from '@mendlog/core/extensions';
import type { Uses } from '../../replica/extension-host.ts';

export class SharedBallots {
  readonly #parts: Uses<'peers' | 'catalog' | 'entries'>;
  #closing: Promise<void> | undefined;

  constructor(parts: Uses<'peers' | 'catalog' | 'entries'>) {
    this.#parts = parts;
  }

  get isClosed(): boolean {
    return this.#parts.catalog.exists(BALLOTS_PARTITION);
  }

  get isEmpty(): boolean {
    return this.#parts.catalog.optionsOf(BALLOTS_PARTITION).retention !== undefined;
  }

  /** Whether a node may start a ballot there until it learns of the closing. Only the previous release does. */
  get mayBeUsed(): boolean {
    return !this.#parts.peers.areAllUpgraded;
  }

  /** Resolves once it is closed. Rejects like a change of the catalog. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    const { entries } = this.#parts;
    this.#closing ??= entries
      .change(BALLOTS_PARTITION, async (before) => (before?.exists ? undefined : createdEntry(before, {})))
      .catch(async (thrown: unknown) => {
        // Another node may have closed it at the same time.
        await entries.refresh([BALLOTS_PARTITION]);
        if (!this.isClosed) throw thrown;
      })
      .finally(() => (this.#closing = undefined));
    await this.#closing;
  }

  /** Makes sure that a majority knows of the closing. No ballot that starts there afterwards is used. */
  async announceClosing(): Promise<void> {
    if (!(await this.#parts.entries.isCurrent(BALLOTS_PARTITION)) && !this.isEmpty)
      throw new MendlogError('UNAVAILABLE', 'a majority of the nodes cannot be reached');
  }

  noteEmpty(): Promise<void> {
    const options = { retention: { maxRecords: 0 } };
    return this.#parts.entries.change(BALLOTS_PARTITION, async (before) => createdEntry(before, options));
  }
}
