/**
 * Fills in the optional members of a Store, once, when a node starts. The rest of the node uses the result and does not
 * need to know which engine it runs on.
 */

import { MendlogError } from '../errors/mendlog-error.ts';
import { frameCounter, frameIsEraser } from '../record/record.ts';
import { ORIGIN_LOWEST, VERSION_HIGHEST } from '../record/version.ts';
import type { Store } from './store.ts';
import type { EraserPage, PartitionHandover, StoreIntegrity, StoreUsage } from './store-extensions.ts';

/** The optional members that have no default: without them, the caller uses a different algorithm. */
type Alternatives = 'adoptPurge' | 'arrivalsOf' | 'scanKeys' | 'shipping';

export interface CompleteStore extends Required<Omit<Store, Alternatives>>, Pick<Store, Alternatives> {
  /** Whether the engine implements each of these optional members. Some features cannot work with their defaults. */
  readonly supports: Readonly<Record<'changeTracking' | 'handover' | 'integrity' | 'listKeys', boolean>>;
  /**
   * How often a record of the partition was stored again (see StoreIntegrity.rewrites); 0 if the engine does not count.
   */
  rewrites(partition: string): number;
}

const ERASER_PAGE = { records: 4096, bytes: 4 * 1024 * 1024 };

const NO_INTEGRITY: StoreIntegrity = {
  checkSteps: () => [].values(),
  damaged: () => [],
  rememberDamaged: async () => {},
  placeholders: () => [],
  applyPlaceholders: async () => {},
};

const NO_HANDOVER: PartitionHandover = {
  discard: async () => {},
  highestTrimmedKey: () => undefined,
  forgetKeys: async () => {},
};

/**
 * Wraps a store, adding defaults for the optional members that it lacks. The wrapper forwards every call, so the
 * engine's object is not modified and its methods keep their `this`.
 */
export function completeStore(store: Store): CompleteStore {
  return {
    get storeId() {
      return store.storeId;
    },
    get shipping() {
      return store.shipping;
    },
    supports: {
      changeTracking: store.changeTracking !== undefined,
      handover: store.handover !== undefined,
      integrity: store.integrity !== undefined,
      listKeys: store.listKeys !== undefined,
    },
    integrity: store.integrity ?? NO_INTEGRITY,
    rewrites: (partition) => store.integrity?.rewrites?.(partition) ?? 0,
    changeTracking: store.changeTracking ?? {
      takeChanged: () => store.partitions().map(({ partition }) => partition),
    },
    handover: store.handover ?? NO_HANDOVER,
    storesErasers: store.storesErasers === true,
    async wipe(onProgress) {
      if (store.wipe === undefined) throw new MendlogError('BAD_CONFIG', 'its storage engine lacks wipe()');
      await store.wipe(onProgress);
    },
    usage: store.usage ?? usageFromSummary(store),
    listKeys(partition, range) {
      if (store.listKeys !== undefined) return store.listKeys(partition, range);
      throw new MendlogError('BAD_REQUEST', 'the storage engine cannot list keys: it lacks listKeys()');
    },
    placeOf: (...args) => store.placeOf?.(...args),
    scanRange: (...args) => store.scanRange?.(...args),
    compressedRanges: (...args) => store.compressedRanges?.(...args) ?? [],
    compressedWithin: (...args) => store.compressedWithin?.(...args) ?? [],
    oldestSegments: (...args) => store.oldestSegments?.(...args) ?? [],
    erasers: (...args) => store.erasers?.(...args) ?? readErasers(store, ...args),
    deleteCatalogEntries: (...args) =>
      rejecting(() => store.deleteCatalogEntries?.(...args) ?? Promise.resolve()),
    ...(store.adoptPurge && { adoptPurge: store.adoptPurge.bind(store) }),
    ...(store.arrivalsOf && { arrivalsOf: store.arrivalsOf.bind(store) }),
    ...(store.scanKeys && { scanKeys: store.scanKeys.bind(store) }),

    apply: (...args) => rejecting(() => store.apply(...args)),
    trim: (...args) => rejecting(() => store.trim(...args)),
    retriedAppends: (...args) => store.retriedAppends(...args),
    cleaned: () => rejecting(() => store.cleaned()),
    fence: (...args) => rejecting(() => store.fence(...args)),
    purge: (...args) => rejecting(() => store.purge(...args)),
    head: (...args) => store.head(...args),
    trimmedTo: (...args) => store.trimmedTo(...args),
    purgedTo: (...args) => store.purgedTo(...args),
    partitions: () => store.partitions(),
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
    onArrival: (...args) => store.onArrival(...args),
    rows: (...args) => store.rows(...args),
    hintTargets: () => store.hintTargets(),
    hints: (...args) => store.hints(...args),
    putHint: (...args) => rejecting(() => store.putHint(...args)),
    deleteHints: (...args) => rejecting(() => store.deleteHints(...args)),
    jobs: () => store.jobs(),
    putJob: (...args) => rejecting(() => store.putJob(...args)),
    deleteJobs: (...args) => rejecting(() => store.deleteJobs(...args)),
    voteNote: () => store.voteNote(),
    putVoteNote: (...args) => rejecting(() => store.putVoteNote(...args)),
    catalog: () => store.catalog(),
    putCatalogEntries: (...args) => rejecting(() => store.putCatalogEntries(...args)),
    close: () => store.close(),
  };
}

/** Turns a synchronous exception from an asynchronous method into a rejection, which is all that callers handle. */
function rejecting<Result>(call: () => Promise<Result>): Promise<Result> {
  try {
    return call();
  } catch (thrown) {
    return Promise.reject(thrown);
  }
}

/** The default for an engine without `usage`. It assumes that frames are stored uncompressed, and skips no records. */
function usageFromSummary(store: Store): StoreUsage {
  return {
    extents(partition) {
      const { cleanedTo = 0, head = 0, bytes = 0 } = store.summary(partition) ?? {};
      return [{ from: cleanedTo + 1, to: head, bytes }];
    },
    checkpoint: async () => {},
    approximateTimeMs: () => undefined,
    skipOlder: (_partition, from) => from,
    skipKeyless: (_partition, { from }) => from,
  };
}

/** The default for an engine without `erasers`. */
function readErasers(store: Store, partition: string, from: number): EraserPage {
  if (store.storesErasers !== true) return { groups: [], next: undefined };
  const range = { from: { counter: from, origin: ORIGIN_LOWEST }, to: VERSION_HIGHEST };
  const { frames, truncated } = store.readRange(
    partition,
    { ...range, limit: ERASER_PAGE.records },
    ERASER_PAGE.bytes,
  );
  // Several records may share the last counter, so the next page begins with it.
  const last = truncated ? frames.at(-1) : undefined;
  const next = last && Math.max(frameCounter(last), from + 1);
  const groups = frames
    .filter((frame) => frameIsEraser(frame) && frameCounter(frame) !== next)
    .map((frame) => ({
      from: frameCounter(frame),
      to: frameCounter(frame),
      records: 1,
      bytes: frame.length,
    }));
  return { groups, next };
}
