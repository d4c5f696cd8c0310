/**
 * Lets a gateway's small reads of different partitions share one call to a node. A read is repeated in a call of its
 * own if it did not fit in the shared response, or if that response is late, so that no partition can make the reads of
 * another fail.
 */

import { toMendlogError } from '@mendlog/core';
import { requestAbandoned } from '@mendlog/core/quorum';
import { Abandonment } from '@mendlog/transport/abandonment';
import type { Runtime } from '@mendlog/transport/runtime';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { RequestCaller } from '../../protocol/request-caller.ts';

export interface ReadCalls<Read, Result> {
  alone(read: Read, caller: RequestCaller): Promise<Result>;
  /** Returns a result for each read in order, or undefined for one that did not fit. */
  together(reads: readonly Read[], caller: RequestCaller): Promise<readonly (Result | undefined)[]>;
}

/** How long reads wait for a shared call. It is longer than a quorum read takes between continents. */
const SHARED_WAIT_MS = 500;

export class SharedReads<Read, Result> {
  readonly #runtime: Runtime;
  readonly #calls: SharedCalls<Read, Result | undefined>;

  /** `loadOf` returns the share of a call's capacity that a read takes. */
  constructor(runtime: Runtime, loadOf: (read: Read) => number) {
    this.#runtime = runtime;
    this.#calls = new SharedCalls<Read, Result | undefined>({ loadOf, ifMissing: () => undefined });
  }

  /** Performs a read, in one call with the others that have the same key. */
  async read(
    key: string,
    { read, caller }: { readonly read: Read; readonly caller: RequestCaller },
    calls: ReadCalls<Read, Result>,
  ): Promise<Result> {
    const shared = caller.mayShareCall
      ? await this.#calls.submit(key, read, (reads) => this.#send(reads, calls))
      : undefined;
    return shared ?? (await calls.alone(read, caller));
  }

  /** Returns no results for a single read, or if the call is late or invalid. */
  async #send(
    reads: readonly Read[],
    calls: ReadCalls<Read, Result>,
  ): Promise<readonly (Result | undefined)[]> {
    if (reads.length === 1) return [];
    const [clock, abandonment] = [this.#runtime, new Abandonment()];
    const timer = clock.setTimeout(() => abandonment.abandon(requestAbandoned()), SHARED_WAIT_MS);
    try {
      return await calls.together(reads, new RequestCaller(abandonment, Number.POSITIVE_INFINITY, { clock }));
    } catch (thrown) {
      // A single read can make the whole call invalid.
      if (abandonment.aborted || ['BAD_REQUEST', 'TOO_LARGE'].includes(toMendlogError(thrown).code))
        return [];
      throw thrown;
    } finally {
      clock.clearTimeout(timer);
    }
  }
}
