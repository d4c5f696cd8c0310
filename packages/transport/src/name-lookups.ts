/**
 * Resolves the host names of connections. It uses the system's resolver, since only that knows the hosts file and the
 * search domains. Such a lookup cannot be cancelled, and by default libuv runs only two at a time. Therefore:
 *
 *   - All connections to a name share one lookup, which outlives the attempts that give up on it.
 *   - Names whose last lookup timed out take turns, which leaves a thread for the others.
 *   - If a lookup fails or is slow, the last good addresses are used.
 */

import type { LookupAddress } from 'node:dns';
import { lruCache } from '@mendlog/core';
import type { Runtime } from './runtime.ts';

export interface Resolution {
  /** The addresses from the last successful lookup. Empty if the name has never been resolved. */
  readonly addresses: readonly LookupAddress[];
  /** Why the addresses are not current, if they are not. */
  readonly problem?: string;
}

interface Name {
  addresses: readonly LookupAddress[];
  hasTimedOut: boolean;
  /** The callbacks that await the lookup in flight. Undefined if there is no such lookup. */
  waiters: Set<(failure?: string) => void> | undefined;
}

/** How long a connection attempt waits for a lookup, with and without addresses to fall back on. */
export const LOOKUP_WAIT_MS = { known: 250, unknown: 1800 } as const;
export const NAMES_MAX = 1024;
/**
 * A lookup that fails after this long counts as timed out. This is the shortest timeout that a resolver can be given.
 */
const TIMED_OUT_MS = 1000;

export class NameLookups {
  readonly #runtime: Runtime;
  readonly #lookUp: (hostname: string) => Promise<readonly LookupAddress[]>;
  readonly #names = lruCache<string, Name>(NAMES_MAX);
  #lastTurn = Promise.resolve();

  constructor(runtime: Runtime, lookUp: (hostname: string) => Promise<readonly LookupAddress[]>) {
    this.#runtime = runtime;
    this.#lookUp = lookUp;
  }

  /** Looks up a host name, falling back on its last good addresses if the lookup fails or is slow. Never rejects. */
  resolve(hostname: string): Promise<Resolution> {
    const name = this.#nameOf(hostname);
    return new Promise((resolve) => {
      const end = (failure?: string): void => {
        this.#runtime.clearTimeout(timer);
        name.waiters?.delete(end);
        const { addresses } = name;
        resolve({ addresses, ...(failure && { problem: `the DNS lookup of ${hostname} ${failure}` }) });
      };
      const waitMs = LOOKUP_WAIT_MS[name.addresses.length > 0 ? 'known' : 'unknown'];
      const timer = this.#runtime.setTimeout(() => end('has no answer yet'), waitMs).unref();
      if (name.waiters !== undefined) {
        name.waiters.add(end);
        return;
      }
      name.waiters = new Set([end]);
      if (name.hasTimedOut) this.#lastTurn = this.#lastTurn.then(() => this.#refresh(hostname, name));
      else void this.#refresh(hostname, name);
    });
  }

  #nameOf(hostname: string): Name {
    const name = this.#names.get(hostname) ?? { addresses: [], hasTimedOut: false, waiters: undefined };
    this.#names.set(hostname, name);
    return name;
  }

  /** Runs one lookup, stores its result and notifies the waiters. Never rejects. */
  async #refresh(hostname: string, name: Name): Promise<void> {
    const startMs = this.#runtime.now();
    let failure: string | undefined;
    try {
      name.addresses = await this.#lookUp(hostname);
    } catch (error) {
      failure = `failed with ${Object(error).code ?? error}`;
    }
    name.hasTimedOut = failure !== undefined && this.#runtime.now() - startMs >= TIMED_OUT_MS;
    const { waiters = [] } = name;
    name.waiters = undefined;
    for (const end of waiters) end(failure);
  }
}
