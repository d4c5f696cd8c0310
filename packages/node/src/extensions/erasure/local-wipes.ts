/**
 * Runs this node's part of a cluster-wide wipe, which clears removed values from disk. Each wipe has an ID, and
 * continues for as long as its caller polls it.
 */
import { MendlogError, messageOf, type Store } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NodeWipe } from './messages.ts';

interface LocalWipesParts {
  readonly self: string;
  readonly runtime: Runtime;
  readonly store: Store;
  /** Empties the caches outside the store. */
  readonly forgetValues: () => Promise<void>;
}

interface Wipe {
  report: NodeWipe;
  askedMs: number;
  /** Aborts when the wipe has ended. */
  readonly ended: AbortController;
}

const WIPES_MAX = 16;
/** How long a call waits for the wipe to finish before it reports progress instead. */
const WAIT_MS = 500;
const ABANDONED_AFTER_MS = 30_000;

export class LocalWipes {
  readonly #parts: LocalWipesParts;
  readonly #wipes = new Map<string, Wipe>();

  constructor(parts: LocalWipesParts) {
    this.#parts = parts;
  }

  /** Starts a wipe unless its ID is known, and reports on it. Rejects with OVERLOADED if too many are running. */
  async advance(id: string): Promise<NodeWipe> {
    const { runtime, store } = this.#parts;
    const wipe = this.#wipes.get(id) ?? this.#start(id);
    wipe.askedMs = runtime.now();
    const { report, ended } = wipe;
    if (ended.signal.aborted) return report;
    await runtime.pause(WAIT_MS, ended.signal);
    // A wipe without progress may be waiting for a hung disk. Only a pending write lets the disk monitor notice that,
    // and an idle node has none, so flush an empty one.
    if (wipe.report === report) store.apply([], []).catch(() => {});
    return wipe.report;
  }

  #start(id: string): Wipe {
    const { self: node, runtime } = this.#parts;
    for (const [earlier, { ended }] of this.#wipes)
      if (this.#wipes.size === WIPES_MAX && ended.signal.aborted) this.#wipes.delete(earlier);
    if (this.#wipes.size === WIPES_MAX)
      throw new MendlogError('OVERLOADED', `${WIPES_MAX} wipes are running on ${node}`);
    const wipe: Wipe = {
      report: { node, state: 'wiping' },
      askedMs: runtime.now(),
      ended: new AbortController(),
    };
    this.#wipes.set(id, wipe);
    void this.#run(id, wipe);
    return wipe;
  }

  async #run(id: string, wipe: Wipe): Promise<void> {
    const { self: node, runtime, store, forgetValues } = this.#parts;
    try {
      await store.wipe((progress) => {
        wipe.report = { node, state: 'wiping', progress };
        if (runtime.now() - wipe.askedMs < ABANDONED_AFTER_MS) return;
        this.#wipes.delete(id);
        throw new MendlogError('REQUEST_TIMEOUT', 'nobody is waiting for the wipe');
      });
      await forgetValues();
      wipe.report = { node, state: 'wiped' };
    } catch (thrown) {
      wipe.report = { node, state: 'failed', error: messageOf(thrown) };
    }
    wipe.ended.abort();
  }
}
