/**
 * Tracks the retirement of the one partition in which store format 14 keeps all registers. Its catalog entry says how far
 * that has got, so that all nodes agree, and remember it:
 *
 *   no entry   in use, because a node may run the previous release
 *   an entry   closed: a takeover there gives up, and each register moves to its companion (register-sweeper.ts)
 *   retention  empty: nobody reads it any more, and what arrives late is trimmed
 */
import { MendlogError } from '@mendlog/core';
import { createdEntry } from '@mendlog/core/cluster';
import { BALLOTS_PARTITION } from '@mendlog/core/extensions';
import type { Uses } from '../../replica/extension-host.ts';

export class SharedBallots {
  readonly #parts: Uses<'peers' | 'catalog' | 'entries'>;
  #closing: Promise<unknown> | undefined;

  constructor(parts: Uses<'peers' | 'catalog' | 'entries'>) {
    this.#parts = parts;
  }

  get isClosed(): boolean {
    return this.#parts.catalog.haveRegistersMoved;
  }

  get isEmpty(): boolean {
    return this.#parts.catalog.optionsOf(BALLOTS_PARTITION).retention !== undefined;
  }

  /** Tries to close it, if every node has been upgraded. Resolves to whether it is closed. */
  async close(): Promise<boolean> {
    const { peers, entries } = this.#parts;
    if (this.isClosed || !peers.areAllUpgraded) return this.isClosed;
    this.#closing ??= Promise.allSettled([
      entries.change(BALLOTS_PARTITION, async (before) =>
        before?.exists ? undefined : createdEntry(before, {}),
      ),
    ]).then(() => (this.#closing = undefined));
    await this.#closing;
    return this.isClosed;
  }

  /** Like `isClosed`, but true after any node's `announceClosing()`. */
  async isClosedByNow(): Promise<boolean> {
    if (!this.isClosed) await this.#parts.entries.refresh([BALLOTS_PARTITION]);
    return this.isClosed;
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
