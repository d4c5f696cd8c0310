// Engines that each break one guarantee of the storage port: the memory store with some methods replaced. The
// conformance suite must catch every one.

import {
  compareVersions,
  decodeFrame,
  encodeFrame,
  formatVersion,
  frameKey,
  frameVersion,
  itemsOf,
  type PackedGroup,
  packItems,
  type EngineStore as Store,
  type StoredHintBatch,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { hex } from '../../core/test/support/bytes.ts';
import { MEMORY_OPTIONS } from '../../core/test/support/memory-engine.ts';
import type { StoreEngine } from '../src/conformance/index.ts';
import { framesOf } from '../src/conformance/index.ts';
import { MemoryStore } from '../src/memory-store/memory-store.ts';

type Changes = Partial<Store>;

/** Extra state that a broken engine can keep. */
class Memories {
  /** Every frame that came in, in the order of arrival. */
  readonly arrived = new Map<string, Uint8Array[]>();
  /** A store that got what the other one got, and was never trimmed. */
  readonly untrimmed = new MemoryStore(MEMORY_OPTIONS);
  readonly trims = new Map<string, number>();
  readonly given = new Map<string, Uint8Array[]>();
  storesOpened = 0;
}

export interface BrokenEngine {
  readonly what: string;
  /** A case that finds it. */
  readonly caughtBy: string;
  readonly engine: StoreEngine;
}

const UNBOUNDED = Number.MAX_SAFE_INTEGER;
const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: UNBOUNDED };

function withChanges(store: Store, changes: Changes): Store {
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(name in changes ? changes : target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** With no changes, this behaves like the memory store. */
export function engineWith(changesOf: (store: Store, memories: Memories) => Changes): StoreEngine {
  return {
    ...MEMORY_OPTIONS,
    makeDisk() {
      const memories = new Memories();
      let store: MemoryStore | undefined;
      return {
        open() {
          memories.storesOpened++;
          store = store?.reopened() ?? new MemoryStore(MEMORY_OPTIONS);
          return withChanges(store, changesOf(store, memories));
        },
        remove() {},
      };
    },
  };
}

/** Records the incoming frames, then stores them. */
function remembering(store: Store, { arrived, untrimmed }: Memories): Pick<Store, 'apply'> {
  return {
    async apply(groups, hints, source) {
      const result = await store.apply(groups, hints, source);
      await untrimmed.apply(groups, [], source);
      for (const group of groups) {
        const frames = arrived.get(group.partition) ?? [];
        arrived.set(group.partition, [...frames, ...[...itemsOf(group)].map((frame) => frame.slice())]);
      }
      return result;
    },
  };
}

/** The frames that came and are not held: those that were superseded, as long as none is trimmed. */
function superseded(store: Store, { arrived }: Memories, partition: string): Uint8Array[] {
  const held = new Set(framesOf(store, partition).map(hex));
  const gone = (arrived.get(partition) ?? []).filter((frame) => frameKey(frame) && !held.has(hex(frame)));
  return [...new Map(gone.map((frame) => [hex(frame), frame])).values()];
}

function filtered(group: PackedGroup, isTaken: (frame: Uint8Array) => boolean): PackedGroup {
  return packItems(group.partition, [...itemsOf(group)].filter(isTaken));
}

const BREAKS: readonly (readonly [
  what: string,
  caughtBy: string,
  changesOf: (store: Store, memories: Memories) => Changes,
])[] = [
  [
    'has another id after a restart',
    'what was applied is read back',
    (_, { storesOpened }) => ({ storeId: `opened ${storesOpened} times` }),
  ],
  [
    'counts existing records as added',
    'a batch applied twice',
    (store) => ({
      async apply(groups, hints) {
        const result = await store.apply(groups, hints);
        return { ...result, added: groups.reduce((sum, { ends }) => sum + ends.length, 0) };
      },
    }),
  ],
  [
    'shares one buffer between readers',
    'frames are copied on write and on read',
    (store, { given }) => ({
      read(partition, id) {
        const key = JSON.stringify([partition, id]);
        const frames = given.get(key) ?? store.read(partition, id);
        given.set(key, frames);
        return frames;
      },
    }),
  ],
  [
    'keeps the first of two records of one version',
    'the higher tag wins between records of one version (lower tag first)',
    (store) => ({
      apply: (groups, hints) =>
        store.apply(
          groups.map((group) =>
            filtered(group, (frame) => store.read(group.partition, frameVersion(frame)).length === 0),
          ),
          hints,
        ),
    }),
  ],
  [
    'returns only one record for a bare counter',
    'a bare counter matches all its records, and a version only one',
    (store) => ({ read: (partition, id) => store.read(partition, id).slice(0, 1) }),
  ],
  [
    'returns a superseded record by its version',
    'the highest claim on a key wins (put, lower version first, batches=2)',
    (store, memories) => ({
      ...remembering(store, memories),
      readVersions: (partition, versions) =>
        versions.flatMap((version) => {
          const text = formatVersion(version);
          const old = superseded(store, memories, partition);
          return [...framesOf(store, partition), ...old].filter(
            (frame) => formatVersion(frameVersion(frame)) === text,
          );
        }),
    }),
  ],
  [
    'counts the bytes of a superseded record',
    'the highest claim on a key wins (tombstone, batches=2)',
    (store, memories) => ({
      ...remembering(store, memories),
      summary(partition) {
        const summary = store.summary(partition);
        if (summary === undefined) return undefined;
        const more = superseded(store, memories, partition).reduce((sum, { length }) => sum + length, 0);
        return { ...summary, bytes: summary.bytes + more };
      },
    }),
  ],
  [
    'leaves a superseded record in the root',
    'the highest claim on a key wins (append, a higher attempt of a lower version, batches=1)',
    (store, memories) => ({
      ...remembering(store, memories),
      summary(partition) {
        const summary = store.summary(partition);
        if (summary === undefined) return undefined;
        const root = summary.root.slice();
        const { kernel, tagKeyOf } = MEMORY_OPTIONS;
        for (const frame of superseded(store, memories, partition)) {
          const tag = new Uint8Array(16);
          kernel.tags(tagKeyOf(partition), frame, Uint32Array.of(frame.length), tag);
          kernel.addTags(root, Uint32Array.of(0), tag, 1);
        }
        return { ...summary, root };
      },
    }),
  ],
  [
    'never overwrites a key',
    'the highest claim on a key wins (put, lower version first, batches=2)',
    (store) => ({
      apply: (groups, hints) =>
        store.apply(
          groups.map((group) =>
            filtered(group, (frame) => {
              const found = frameKey(frame);
              return (
                found === undefined || store.readKeys(group.partition, [found.key], UNBOUNDED).length === 0
              );
            }),
          ),
          hints,
        ),
    }),
  ],
  [
    'lets a late lower version overwrite a key',
    'the highest claim on a key wins (put, a late lower version, batches=2)',
    (store, memories) => ({
      ...remembering(store, memories),
      readKeys: (partition, keys) =>
        keys.flatMap((key) => {
          const arrived = memories.arrived.get(partition) ?? [];
          return (
            arrived.findLast((frame) => {
              const found = frameKey(frame);
              return found !== undefined && hex(found.key) === hex(key);
            }) ?? []
          );
        }),
    }),
  ],
  [
    'lets put keys and append keys collide',
    'put keys and append keys do not conflict',
    (store) => ({
      readKeys(partition, keys, bytesMax) {
        const inPuts = keys.map((key) => Uint8Array.of(1, ...key.subarray(1)));
        return store.readKeys(partition, inPuts, bytesMax);
      },
    }),
  ],
  [
    'reads keys without regard to bytesMax',
    'keys are read in request order, skipping absent ones',
    (store) => ({ readKeys: (partition, keys) => store.readKeys(partition, keys, UNBOUNDED) }),
  ],
  [
    'looks keys up with their records, without regard to bytesMax',
    'keys of several partitions are looked up in one call',
    (store) => ({
      keyHoldings: (groups, bytesMax) => store.keyHoldings(groups, bytesMax === 0 ? 0 : UNBOUNDED),
    }),
  ],
  [
    'looks all keys of a call up in its first partition',
    'keys of several partitions are looked up in one call',
    (store) => ({
      keyHoldings: (groups, bytesMax) =>
        store.keyHoldings(
          groups.map((group) => ({ ...group, partition: groups[0]?.partition ?? '' })),
          bytesMax,
        ),
    }),
  ],
  [
    'keeps a key reserved after its record is trimmed',
    'a put key is free again once its holder is trimmed',
    (store, memories) => ({
      async apply(groups, hints) {
        const isFree = (partition: string, frame: Uint8Array) => {
          const key = frameKey(frame)?.key;
          return key === undefined || memories.untrimmed.readKeys(partition, [key], UNBOUNDED).length === 0;
        };
        const free = groups.map((group) => filtered(group, (frame) => isFree(group.partition, frame)));
        await memories.untrimmed.apply(groups, []);
        return await store.apply(free, hints);
      },
    }),
  ],
  [
    'forgets the version of a trimmed append',
    'a trimmed append is reported with its former version',
    (store) => ({
      keyStates: (partition, keys) =>
        store.keyStates(partition, keys).map((state) => {
          const isHeld = typeof state !== 'string' && state.version.counter > store.trimmedTo(partition);
          return isHeld ? state : 'absent';
        }),
    }),
  ],
  [
    'lists no retried appends',
    'retriedAppends lists the trimmed appends that were retries',
    () => ({ retriedAppends: () => new Uint8Array(0) }),
  ],
  [
    'keeps an early attempt though another replica has trimmed the last one',
    'adopting trimmed retries from a peer removes earlier attempts',
    (store) => ({ trim: (partition, counter) => store.trim(partition, counter) }),
  ],
  [
    'accepts an earlier attempt after the last one is trimmed',
    'an earlier attempt stays superseded after a later one is trimmed',
    (store) => ({
      apply: (groups, hints) =>
        store.apply(
          groups.map((group) => {
            const frames = [...itemsOf(group)].map((frame) => {
              const record = decodeFrame(frame);
              const { append } = record;
              const isLate = append !== undefined && store.trimmedTo(group.partition) > 0;
              return isLate ? encodeFrame({ ...record, append: { ...append, attempt: 9 } }) : frame;
            });
            return packItems(group.partition, frames);
          }),
          hints,
        ),
    }),
  ],
  [
    'stores the valid groups of a batch that it refuses',
    'a batch with a malformed frame stores nothing (unknown flags)',
    (store) => ({
      async apply(groups, hints) {
        try {
          return await store.apply(groups, hints);
        } catch (refused) {
          for (const group of groups) await store.apply([group], []).catch(() => undefined);
          throw refused;
        }
      },
    }),
  ],
  [
    'stores the hints of a batch that it refuses',
    'a counter may jump as far as the limit',
    (store) => ({
      async apply(groups, hints) {
        await store.apply([], hints);
        return await store.apply(groups, []);
      },
    }),
  ],
  [
    'accepts writes after closing',
    'after close, writes fail with CLOSED and closing again is a no-op',
    () => ({ deleteJobs: () => Promise.resolve() }),
  ],
  [
    'lists ascending whatever the direction',
    'a listing has versions and tags, and reports truncation',
    (store) => ({ list: (partition, range) => store.list(partition, { ...range, descending: false }) }),
  ],
  [
    'serves a descending range by reversing its first records',
    'pages and listings span several batches (descending=true)',
    (store) => ({
      readRange(partition, range, bytesMax) {
        const page = store.readRange(partition, { ...range, descending: false }, bytesMax);
        return range.descending === true ? { ...page, frames: page.frames.toReversed() } : page;
      },
    }),
  ],
  [
    'marks every full listing as truncated',
    'a listing has versions and tags, and reports truncation',
    (store) => ({
      list(partition, range) {
        const listing = store.list(partition, range);
        return { ...listing, truncated: listing.entries.length === range.limit * 32 };
      },
    }),
  ],
  [
    'never marks a page as truncated',
    'a page ends at its limit or its bytes',
    (store) => ({
      readRange: (partition, range, bytesMax) => ({
        ...store.readRange(partition, range, bytesMax),
        truncated: false,
      }),
    }),
  ],
  [
    'returns an empty page if the first record exceeds bytesMax',
    'a page ends at its limit or its bytes',
    (store) => ({
      readRange(partition, range, bytesMax) {
        const page = store.readRange(partition, range, bytesMax);
        const isLonger = (page.frames[0]?.length ?? 0) > bytesMax;
        return isLonger ? { frames: [], truncated: true } : page;
      },
    }),
  ],
  [
    'reads versions in sorted order instead of request order',
    'versions are read in request order, skipping missing ones',
    (store) => ({
      readVersions: (partition, versions, bytesMax) =>
        store.readVersions(partition, versions.toSorted(compareVersions), bytesMax),
    }),
  ],
  [
    'does not limit the number of digest rows',
    'a request for too many digest rows is rejected',
    (store) => ({
      rows(partition, level, ranges) {
        try {
          return store.rows(partition, level, ranges);
        } catch {
          return new Uint8Array(0);
        }
      },
    }),
  ],
  [
    'lets the trim watermark decrease',
    'trimmed records stay gone and the head is kept, also across restarts',
    (store, { trims }) => ({
      async trim(partition, counter) {
        trims.set(partition, counter);
        await store.trim(partition, counter);
      },
      list(partition, range) {
        const listing = store.list(partition, range);
        return { ...listing, trimmedTo: trims.get(partition) ?? listing.trimmedTo };
      },
    }),
  ],
  [
    'leaves trimmed records in the digests',
    'trimmed records stay gone and the head is kept, also across restarts',
    (store, memories) => ({
      ...remembering(store, memories),
      rows: (partition, level, ranges) => memories.untrimmed.rows(partition, level, ranges),
    }),
  ],
  [
    'shows trimmed records until they are removed',
    'a large trim runs in several steps without splitting a counter',
    (store, memories) => ({
      trim: (partition, counter) => {
        memories.trims.set(partition, counter);
        return Promise.resolve();
      },
      async cleaned() {
        for (const [partition, counter] of memories.trims) await store.trim(partition, counter);
      },
    }),
  ],
  [
    'derives the head only from stored records',
    'a trim raises the head, and creates an unknown partition',
    (store) => ({
      summary(partition) {
        const summary = store.summary(partition);
        const [last] = store.readRange(partition, { ...EVERYTHING, descending: true, limit: 1 }, 1).frames;
        return summary && { ...summary, head: last === undefined ? 0 : frameVersion(last).counter };
      },
    }),
  ],
  [
    'loses the last record of a full page of arrivals',
    'pages follow one another without gaps and repeats (recordsMax)',
    (store) => ({
      tail(range) {
        const page = store.tail(range);
        return page.atEnd ? page : { ...page, records: page.records.slice(0, -1) };
      },
    }),
  ],
  [
    'groups arrivals by partition',
    'records of all partitions come in the order of arrival',
    (store) => ({
      tail(range) {
        const page = store.tail(range);
        return { ...page, records: page.records.toSorted((a, b) => (a.partition < b.partition ? -1 : 1)) };
      },
    }),
  ],
  [
    'gives every record the position of the last one in its page',
    'the position of each record is a cursor just after it',
    (store) => ({
      tail(range) {
        const page = store.tail(range);
        return { ...page, records: page.records.map((record) => ({ ...record, ...page.cursor })) };
      },
    }),
  ],
  [
    'returns the first arrival as the end cursor',
    'the end cursor sees only later records',
    (store) => ({ arrivalEnd: () => ({ ...store.arrivalEnd(), arrival: 1 }) }),
  ],
  [
    'notifies a listener once per partition instead of per commit',
    'a listener is called once per commit that adds records',
    (store) => ({
      onArrival: (listener) =>
        store.onArrival(({ partitions, end }) => {
          for (const name of partitions) listener({ partitions: new Set([name]), end });
        }),
    }),
  ],
  ['does not limit the number of listeners', 'listeners are bounded', () => ({ onArrival: () => () => {} })],
  [
    'accepts the cursor of another store',
    'a cursor of another store is refused',
    (store) => ({
      tail: ({ after, ...range }) =>
        store.tail(after === undefined ? range : { ...range, after: { ...after, storeId: store.storeId } }),
    }),
  ],
  [
    'returns hints in reverse order',
    'hints are returned unchanged and in order, also after a restart',
    (store) => ({ hints: (options) => store.hints(options).reverse() }),
  ],
  [
    'ignores the cursor when reading hints',
    'hints are read page by page',
    (store) => ({ hints: ({ after: _, ...options }) => store.hints(options) }),
  ],
  [
    'confuses targets whose names share a prefix',
    'hints are kept per target',
    (store) => ({
      hints({ target = '', ...options }): StoredHintBatch[] {
        return store.hints(options).filter((hint) => hint.target.startsWith(target));
      },
    }),
  ],
  [
    'lists only the target of the first hint',
    'hints are kept per target',
    (store) => ({ hintTargets: () => store.hintTargets().slice(0, 1) }),
  ],
  [
    'lists targets that no longer have hints',
    'a hint can be updated and deleted',
    () => ({ hintTargets: () => ['n2', 'n3'] }),
  ],
  [
    'loses the payload of a hint on update',
    'a hint keeps its payload without creating a partition',
    (store) => ({ putHint: (hint) => store.putHint({ ...hint, payload: undefined }) }),
  ],
  [
    'duplicates a hint on update',
    'a hint can be updated and deleted',
    (store) => ({ putHint: (hint) => store.putHint({ ...hint, sequence: hint.sequence + 1000 }) }),
  ],
  [
    'keeps the first state of a job',
    'jobs are put, changed and deleted',
    (store) => ({
      putJob: (job) => (store.jobs().some(({ id }) => id === job.id) ? Promise.resolve() : store.putJob(job)),
    }),
  ],
  [
    'merges the recovery marker into the previous one',
    'the recovery marker is replaced whole, and survives a restart',
    (store) => ({
      putVoteNote: (note) =>
        store.putVoteNote({ ...note, known: { ...store.voteNote()?.known, ...note.known } }),
    }),
  ],
  [
    'merges a catalog entry into the one that it replaces',
    'catalog entries are put and replaced',
    (store) => ({
      putCatalogEntries: (entries) =>
        store.putCatalogEntries(
          entries.map((entry) => {
            const known = store.catalog().find(({ partition }) => partition === entry.partition);
            return { ...entry, options: { ...known?.options, ...entry.options } };
          }),
        ),
    }),
  ],
  [
    'accepts writes below the fence',
    'the fence rejects new writes and keeps stored records',
    (store) => ({ apply: (groups, hints) => store.apply(groups, hints, 'repair') }),
  ],
  [
    'rejects repairs below the fence',
    'the fence rejects new writes and keeps stored records',
    (store) => ({ apply: (groups, hints) => store.apply(groups, hints, 'write') }),
  ],
  [
    'rejects already stored records as fenced',
    'the fence rejects new writes and keeps stored records',
    (store) => ({
      async apply(groups, hints, source) {
        const result = await store.apply(groups, hints, source);
        const { fencedTo = 0 } = store.summary('orders') ?? {};
        return fencedTo > 0 && result.added === 0
          ? { ...result, fenced: [{ partition: 'orders', fencedTo }] }
          : result;
      },
    }),
  ],
  [
    'accepts a fence despite having missed a purge',
    'a fence requires a matching purge watermark',
    (store) => ({
      fence: (partition, counter) => store.fence(partition, counter, store.summary(partition)?.purgedTo ?? 0),
    }),
  ],
  [
    'does not raise the head to the fence',
    'a fence raises the head, and creates an unknown partition',
    () => ({ head: () => 0 }),
  ],
  [
    'keeps tombstones that it should purge',
    'a purge removes only the tombstones at or below it',
    () => ({ purge: async () => undefined }),
  ],
  [
    'purges more than requested',
    'a purge removes only the tombstones at or below it',
    (store) => ({ purge: (partition) => store.purge(partition, store.summary(partition)?.fencedTo ?? 0) }),
  ],
  [
    'drops live records during a purge',
    'a purge removes only the tombstones at or below it',
    (store, { storesOpened }) => ({
      // Like a replica that took no part in the proof.
      fence: async () => storesOpened > 0,
      purge: (partition, counter) => store.purge(partition, counter),
    }),
  ],
  [
    'resurrects records deleted by a purged tombstone',
    'records deleted by a purged tombstone are not resurrected',
    (store) => ({
      apply: (groups, hints, source) =>
        store.apply(groups, hints, source === 'write' ? source : { purgedTo: UNBOUNDED }),
    }),
  ],
  [
    'keeps unverified records in a purge above its fence',
    'a purge above the fence drops all records at or below it',
    (store) => ({
      async purge(partition, counter) {
        await store.fence(partition, counter, store.summary(partition)?.purgedTo ?? 0);
        await store.purge(partition, counter);
      },
    }),
  ],
];

/** Acknowledges, and forgets when it is closed. */
const forgetful: BrokenEngine = {
  what: 'loses acknowledged writes on restart',
  caughtBy: 'what was applied is read back',
  engine: {
    ...MEMORY_OPTIONS,
    makeDisk: () => ({ open: () => new MemoryStore(MEMORY_OPTIONS), remove() {} }),
  },
};

export const BROKEN_ENGINES: readonly BrokenEngine[] = [
  forgetful,
  ...BREAKS.map(([what, caughtBy, changesOf]) => ({ what, caughtBy, engine: engineWith(changesOf) })),
];
