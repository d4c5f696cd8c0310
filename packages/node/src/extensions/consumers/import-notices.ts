/** Tells the consumers of a partition that records were imported into it while this node was stopped. */

import { type Backoff, backoffMs, toMendlogError } from '@mendlog/core';
import type { Uses } from '../../replica/extension-host.ts';
import type { ConsumerStore } from './consumer-store.ts';

export interface ImportNoticesOptions extends Uses<'runtime' | 'log' | 'lineage' | 'clocks'> {
  readonly stored: ConsumerStore;
}

const BACKOFF: Backoff = { firstMs: 25, maxMs: 1000 };

export class ImportNotices {
  readonly #closing = new AbortController();
  readonly #publishing: Promise<void>;

  constructor(options: ImportNoticesOptions) {
    this.#publishing = publishAll(options, this.#closing.signal);
  }

  /** Stops reporting imports. The node's next start reports those that remain. */
  close(): Promise<void> {
    this.#closing.abort();
    return this.#publishing;
  }
}

async function publishAll(
  { runtime, lineage, stored, clocks, log }: ImportNoticesOptions,
  signal: AbortSignal,
): Promise<void> {
  for (let failures = 0; !signal.aborted;) {
    const [partition] = lineage.importedInto;
    if (partition === undefined) return;
    try {
      await stored.noteImport(partition, Math.ceil(clocks.stampMs()));
      lineage.forgetImport(partition);
    } catch (thrown) {
      log.debug('an import cannot be reported to consumers yet', { error: toMendlogError(thrown).message });
      await runtime.pause(backoffMs(BACKOFF, ++failures, runtime.random()), signal);
    }
  }
}
