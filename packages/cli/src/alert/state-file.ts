/**
 * The file in which `mendlog alert` saves its progress and unsent messages. The file is named after a hash of
 * the rule and the webhook, so alerts can share a directory, and an edited alert does not inherit a state that would
 * keep it silent.
 */
import { hash } from 'node:crypto';
import { existsSync, globSync, renameSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { MendlogError, messageOf } from '@mendlog/core';
import { expandPath } from '../common/expand-path.ts';
import { LockedState, type StateOptions } from '../common/locked-state.ts';
import { warn } from '../terminal/standard-error.ts';
import type { Progress } from './checker.ts';
import type { AlertRule } from './rule.ts';

const FORMAT = 1;

interface SavedState {
  readonly progress: Progress;
  /** The messages that the webhook has not confirmed. */
  readonly unsent: readonly string[];
  /** The cluster and the prefix to which the state belongs. Absent until a node has named them. */
  readonly scope?: string | undefined;
}

export class StateFile implements Disposable {
  readonly #file: LockedState<SavedState>;
  readonly #options: StateOptions;
  #isFailing = false;

  constructor(
    given: string,
    { patterns, query, overMs, above, below, forMs }: AlertRule,
    webhook: URL | undefined,
  ) {
    if (given === '') throw new MendlogError('BAD_CONFIG', '--state is empty: expected a directory');
    const directory = expandPath(given);
    const pathOf = (target: string | boolean): string => {
      const identity = [patterns, query, overMs, above, below, forMs, target];
      return join(directory, `alert-${hash('sha256', JSON.stringify(identity)).slice(0, 16)}.state`);
    };
    this.#options = {
      format: FORMAT,
      lockedMessage: `the same alert is already using ${directory}; stop it, or use another --state`,
      remedy: 'delete it to start the alert without its state',
    };
    const [path, shared] = [pathOf(webhook?.href ?? false), pathOf(true)];
    // Earlier releases kept one state for all webhooks. The first alert takes it over.
    if (webhook !== undefined && !existsSync(path) && existsSync(shared)) {
      using _lock = new LockedState(shared, this.#options);
      if (existsSync(shared)) renameSync(shared, path);
    }
    this.#file = new LockedState(path, this.#options);
  }

  /**
   * Unless the alert has a state, takes over the latest one of the same scope from the neighboring directories. It is there
   * if the alert has run with other addresses or another token.
   */
  async takeOver(findScope: () => Promise<string | undefined>): Promise<void> {
    const { path } = this.#file;
    if (existsSync(path)) return;
    const cwd = dirname(dirname(path));
    const others = globSync(`*/${basename(path)}`, { cwd }).map((name) => join(cwd, name));
    const scope = others.length === 0 ? undefined : await findScope();
    if (scope === undefined) return;
    const savedMs = (other: string): number => statSync(other, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    for (const other of others.sort((a, b) => savedMs(b) - savedMs(a)))
      try {
        using file = new LockedState<SavedState>(other, this.#options);
        if (file.load()?.state.scope === scope) return renameSync(other, path);
      } catch {
        // Another alert is using it, or it is corrupt.
      }
  }

  load(): SavedState | undefined {
    const saved = this.#file.load();
    if (saved === undefined) warn(`this alert has no saved state yet; starting ${this.#file.path}`);
    return saved?.state;
  }

  /** Saves the state. A failure only prints a warning, because an alert must keep running when the disk is full. */
  save(state: SavedState): void {
    try {
      this.#file.save(state);
      this.#isFailing = false;
    } catch (cause) {
      if (!this.#isFailing) warn(`a restart may repeat messages: ${messageOf(cause)}`);
      this.#isFailing = true;
    }
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]();
  }
}
