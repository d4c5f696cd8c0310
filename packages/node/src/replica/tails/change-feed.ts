/** Tells peers and readers about the partitions of this replica: their state now, and which of them change. */

import { chunksOf, LIMITS, type Store } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import { low48 } from '@mendlog/storage/formats';
import type { Change, ChangesPage, ChangesRequest } from '@mendlog/transport/tail';
import { SharedTask } from '@mendlog/transport/tasks';
import { Waiters } from '@mendlog/transport/timed-waits';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { ReplicaState, StatesRequest, StatesResponse } from '../../protocol/peer-calls/read-calls.ts';
import { trimmedMs } from '../../repair/anti-entropy/adopt-trim.ts';

interface FeedParts extends CommonParts<'runtime' | 'store'> {
  readonly clocks: { stampMs(): number };
  readonly recovery: { isInSyncHere(partition: string, replicas?: number): boolean };
}

type Listener = (partitions: ReadonlySet<string>) => void;

/** How long a witness waits for a write that the asking replica has already stored. */
const REACH_MS = 20;
const EVERY_MS = 10;
const EMPTY: ReplicaState = { head: 0, root: 0, records: 0, trimmedTo: 0, purgedTo: 0 };

export function stateOf(store: Store, partition: string): ReplicaState {
  const summary = store.summary(partition);
  if (summary === undefined) return EMPTY;
  const { head, root, records, trimmedTo, purgedTo } = summary;
  return { head, root: low48(root, 0), records, trimmedTo, purgedTo };
}

/** The `state` of a Change. */
export function stateText({ head, root }: ReplicaState): string {
  return `${head}.${root.toString(36)}`;
}

export class ChangeFeed {
  readonly #parts: FeedParts;
  readonly #listening: SharedTask<Listener>;

  constructor(parts: FeedParts) {
    this.#parts = parts;
    this.#listening = new SharedTask((listeners) => ({
      stop: parts.store.onArrival(({ partitions }) => {
        for (const listener of listeners) listener(partitions);
      }),
    }));
  }

  /** Calls back after each commit that adds records. All listeners share one of the store's. */
  listen(listener: Listener): Disposable {
    return this.#listening.join(listener);
  }

  /** Answers as a witness, once this replica has reached the asked heads or has waited for that. */
  async states({ asked }: StatesRequest): Promise<StatesResponse> {
    const { runtime, store, recovery } = this.#parts;
    const isAhead = ([partition, , head]: (typeof asked)[number]): boolean => store.head(partition) < head;
    const waiting = asked.filter(isAhead);
    if (waiting.length > 0) {
      const arrivals = new Waiters();
      using _listening = this.listen(() => arrivals.check());
      await arrivals.until(runtime, REACH_MS, () => {
        waiting.length = 1 + waiting.findLastIndex(isAhead);
        return waiting.length === 0;
      });
    }
    return {
      end: store.arrivalEnd(),
      states: asked.map(([partition, replicas]) =>
        // @mutation witness-recovering
        recovery.isInSyncHere(partition, replicas) ? stateOf(store, partition) : null,
      ),
    };
  }

  /** Yields the changed partitions. One that changes again before the subscriber has taken it is reported once. */
  async *changes(request: ChangesRequest, signal: AbortSignal | undefined): AsyncGenerator<ChangesPage> {
    const { runtime, store, clocks } = this.#parts;
    const { patterns, sinceMs, everyMs = EVERY_MS } = request;
    const isWanted = (name: string): boolean =>
      patterns.some((pattern) => covers(pattern, name)) && !isInternalPartition(name);
    const changed = new Set<string>();
    const arrivals = new Waiters();
    // Listen first, so that a partition is either listed or heard of.
    using _listening = this.listen((partitions) => {
      for (const name of partitions) if (isWanted(name)) changed.add(name);
      if (changed.size > 0) arrivals.check();
    });
    const stored = (sinceMs === undefined ? [] : patterns).flatMap((pattern) =>
      pattern.endsWith('*')
        ? [...store.summaries({ prefix: pattern.slice(0, -1) })]
        : (store.summary(pattern) ?? []),
    );
    // @mutation emptied-partitions-unlisted
    const listed = stored.filter(({ head }) => head > 0);
    const wanted = new Set(listed.map(({ partition }) => partition).filter(isWanted));
    for (const names of chunksOf([...wanted], LIMITS.rangesMax)) {
      yield { changes: names.flatMap((name) => this.#changeSince(name, sinceMs)) };
      await runtime.nextIteration();
    }
    // @mutation listed-before-listening
    while (signal?.aborted !== true) {
      const chunks = [...chunksOf([...changed], LIMITS.rangesMax)];
      changed.clear();
      const completeMs = clocks.stampMs();
      for (const names of chunks.slice(0, -1)) yield { changes: names.map(this.#changeOf) };
      yield { changes: chunks.at(-1)?.map(this.#changeOf) ?? [], completeMs };
      await runtime.pause(everyMs, signal);
      if (changed.size === 0) await arrivals.next(signal);
    }
  }

  #changeSince(partition: string, fromMs = 0): Change[] {
    const { store } = this.#parts;
    if (fromMs > 0 && trimmedMs(store, partition) >= fromMs)
      return [{ ...this.#changeOf(partition), hasTrimmedSince: true }];
    const time = { fromMs, toMs: Number.MAX_SAFE_INTEGER };
    const isListed =
      fromMs === 0 || store.timeRanges(partition, time, { from: 0, limit: 1 }).ranges.length > 0;
    return isListed ? [this.#changeOf(partition)] : [];
  }

  readonly #changeOf = (partition: string): Change => {
    const own = stateOf(this.#parts.store, partition);
    return { partition, head: own.head, trimmedTo: own.trimmedTo, state: stateText(own) };
  };
}
