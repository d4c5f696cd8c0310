/** Adapts a custom engine to the Store that a node runs on. */

import {
  ArrivalListeners,
  type EngineStore,
  type FingerprintSource,
  MendlogError,
  type Store,
  WriteHooks,
} from '@mendlog/core';
import { fingerprintOf, RecentFingerprints } from '@mendlog/storage/formats';
import {
  completeIntegrity,
  largestPartitionsOf,
  NO_HANDOVER,
  readErasers,
  summariesWithin,
  totalsOf,
  usageFromSummary,
} from './store-defaults.ts';

/**
 * Wraps an engine, adding defaults for the optional members that it lacks. The wrapper forwards every call, so the
 * engine's object is not modified and its methods keep their `this`. Closing the wrapper leaves the engine open.
 */
export function completeStore(store: EngineStore): Store {
  const { changeTracking } = store;
  const [hooks, listeners] = [new WriteHooks(), new ArrivalListeners()];
  const summed = changeTracking && !changeTracking.fingerprints ? new SummaryFingerprints(store) : undefined;
  const unwatch = store.onArrival((arrived) => {
    summed?.committed(arrived.partitions);
    listeners.tell(arrived);
  });
  return {
    get storeId() {
      return store.storeId;
    },
    get shipping() {
      return store.shipping;
    },
    supports: {
      handover: store.handover !== undefined,
      integrity: store.integrity !== undefined,
      listKeys: store.listKeys !== undefined,
    },
    hooks,
    integrity: completeIntegrity(store),
    changeTracking: {
      takeChanged: () =>
        changeTracking?.takeChanged() ?? store.partitions().map(({ partition }) => partition),
      fingerprints: changeTracking?.fingerprints ?? summed,
    },
    handover: store.handover ?? NO_HANDOVER,
    storesErasers: store.storesErasers === true,
    usage: store.usage ?? usageFromSummary(store),
    async wipe(onProgress) {
      if (store.wipe === undefined) throw new MendlogError('BAD_CONFIG', 'its storage engine lacks wipe()');
      await store.wipe(onProgress);
    },
    async adoptPurge(partition, counter, reconcile) {
      if (store.adoptPurge !== undefined) return await store.adoptPurge(partition, counter, reconcile);
      // The purge drops every record up to the counter, so none is left to discard.
      await store.purge(partition, counter);
      await reconcile(async () => {});
    },
    listKeys: (...args) => store.listKeys?.(...args) ?? refuse('cannot list keys: it lacks listKeys()'),
    scanKeys: (...args) => store.scanKeys?.(...args),
    scanRange: (...args) => store.scanRange?.(...args),
    compressedRanges: (...args) => store.compressedRanges?.(...args) ?? [],
    compressedWithin: (...args) => store.compressedWithin?.(...args) ?? [],
    oldestSegments: (...args) => store.oldestSegments?.(...args) ?? [],
    erasers: (...args) => store.erasers?.(...args) ?? readErasers(store, ...args),
    deleteCatalogEntries: (...args) => Promise.try(() => store.deleteCatalogEntries?.(...args)),

    apply(groups, hints, source) {
      const apply = () =>
        hooks.timed(
          Promise.try(() => {
            hooks.admit();
            return store.apply(groups, hints, source);
          }),
        );
      return source === undefined || source === 'write' ? apply() : hooks.repairing(groups, source, apply);
    },
    trim: (...args) => hooks.timed(Promise.try(() => store.trim(...args))),
    fence: (...args) => hooks.timed(Promise.try(() => store.fence(...args))),
    putCatalogEntries: (...args) => hooks.timed(Promise.try(() => store.putCatalogEntries(...args))),
    onArrival: (listener) => listeners.add(listener),
    retriedAppends: (...args) => store.retriedAppends(...args),
    cleaned: () => Promise.try(() => store.cleaned()),
    purge: (...args) => Promise.try(() => store.purge(...args)),
    head: (...args) => store.head(...args),
    trimmedTo: (...args) => store.trimmedTo(...args),
    purgedTo: (...args) => store.purgedTo(...args),
    partitions: () => store.partitions(),
    summaries: (range = {}) => summariesWithin(store, range),
    largestPartitions: () => largestPartitionsOf(store),
    totals: () => totalsOf(store),
    summary: (...args) => store.summary(...args),
    read: (...args) => store.read(...args),
    readVersions: (...args) => store.readVersions(...args),
    readKeys: (...args) => store.readKeys(...args),
    keyHoldings: (...args) => store.keyHoldings(...args),
    keyStates: (...args) => store.keyStates(...args),
    readRange: (...args) => store.readRange(...args),
    list: (...args) => store.list(...args),
    tombstones: (...args) => store.tombstones(...args),
    timeRanges: (...args) => store.timeRanges(...args),
    tail: (...args) => store.tail(...args),
    arrivalEnd: () => store.arrivalEnd(),
    rows: (...args) => store.rows(...args),
    hintTargets: () => store.hintTargets(),
    hints: (...args) => store.hints(...args),
    putHint: (...args) => Promise.try(() => store.putHint(...args)),
    deleteHints: (...args) => Promise.try(() => store.deleteHints(...args)),
    jobs: () => store.jobs(),
    putJob: (...args) => Promise.try(() => store.putJob(...args)),
    deleteJobs: (...args) => Promise.try(() => store.deleteJobs(...args)),
    voteNote: () => store.voteNote(),
    putVoteNote: (...args) => Promise.try(() => store.putVoteNote(...args)),
    catalog: () => store.catalog(),
    close: async () => unwatch(),
  };
}

function refuse(why: string): never {
  throw new MendlogError('BAD_REQUEST', `the storage engine ${why}`);
}

/** Fingerprints for a storage engine that does not maintain its own. */
class SummaryFingerprints implements FingerprintSource {
  readonly #store: EngineStore;
  readonly #recent = new RecentFingerprints();

  constructor(store: EngineStore) {
    this.#store = store;
  }

  committed(partitions: Iterable<string>): void {
    for (const partition of partitions) this.#recent.add(this.current(partition) ?? 0);
  }

  current(partition: string): number | undefined {
    const summary = this.#store.summary(partition);
    if (summary === undefined) return 0;
    return summary.cleanedTo < summary.trimmedTo ? undefined : fingerprintOf(summary);
  }

  unknown(fingerprints: Iterable<number>): Set<number> {
    return this.#recent.unknown(fingerprints);
  }
}
