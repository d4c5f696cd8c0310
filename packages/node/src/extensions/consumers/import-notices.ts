/**
 * Tells the consumers of a partition that records were imported into it while this node was stopped.
 *
 * An imported record keeps its old version, so it can be before a cursor's time without having been handled. The
 * `waitFor` consumer therefore never uses that time, and others ignore it after an import.
 */

import { type Backoff, backoffMs, toMendlogError } from '@mendlog/core';
import type { Uses } from '../../replica/extension-host.ts';
import type { ConsumerStore } from './consumer-store.ts';

interface ImportNoticesOptions extends Uses<'runtime' | 'log' | 'lineage' | 'clocks'> {
  readonly stored: ConsumerStore;
}

const BACKOFF: Backoff = { firstMs: 25, maxMs: 1000 };

/** Reports the imports until it is closed. The node's next start reports those that remain. */
export function reportImports(options: ImportNoticesOptions): { close(): Promise<void> } {
  const closing = new AbortController();
  const publishing = publishAll(options, closing.signal);
  return {
    close() {
      closing.abort();
      return publishing;
    },
  };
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
