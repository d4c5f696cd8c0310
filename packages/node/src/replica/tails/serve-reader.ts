/**
 * Serves one reader from this replica. Once the replica is level (watch.ts), each step delivers the records that have
 * arrived below the cursor since its place, and else the next records by version up to the bound. A reader that has
 * nothing to deliver holds only its cursor.
 */
import {
  encodeItems,
  formatVersion,
  frameTimeMs,
  isSerialPartition,
  lruCache,
  MendlogError,
  type Version,
} from '@mendlog/core';
import { responsesNeeded } from '@mendlog/core/quorum';
import {
  AT_END,
  type Cursor,
  comparePlaces,
  type FollowPage,
  type FollowRequest,
  outlineOf,
  type Place,
  passedTo,
  placeAt,
} from '@mendlog/transport/tail';
import { endsWithin } from '@mendlog/transport/timed-waits';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import { isMajorityAlive } from '../../peers/peer-heartbeats.ts';
import type { LevelOf } from '../../protocol/record-service.ts';
import type { CorruptionRepair } from '../../repair/anti-entropy/corruption-repair.ts';
import { stateOf, stateText } from './change-feed.ts';
import { Leveller, type LevellerParts } from './leveller.ts';
import { counterBefore, type FreshPage, readFresh, readLate, versionOf } from './store-pages.ts';
import type { WatchedPartition } from './watched-partition.ts';

export interface ReaderParts extends LevellerParts {
  readonly corruptRecords: Pick<CorruptionRepair, 'resolve'>;
  readonly levelOf: LevelOf;
}

type Contents = Pick<FollowPage, 'packed' | 'records' | 'late' | 'gaps' | 'lost'>;
type SharedPage = Omit<FreshPage, 'frames'> &
  Pick<FollowPage, 'packed' | 'records'> & { readonly lastMs: number };

/** How long a new reader waits for the witnesses beyond a majority, whose answers give its cursor a time. */
const ALL_WITNESSES_MS = 20;
/** How long a new reader waits for the bound to reach the records that its replica has. */
const HEAD_MS = 1000;
const SHARED_PAGES_MAX = 64;
const NO_RECORDS = { packed: new Uint8Array(0), records: 0 };

export class Readers {
  readonly parts: ReaderParts;
  readonly leveller: Leveller;
  /** The last pages of the partitions that have several readers. */
  readonly shared = lruCache<string, SharedPage>(SHARED_PAGES_MAX);

  constructor(parts: ReaderParts) {
    this.parts = parts;
    this.leveller = new Leveller(parts);
  }

  /** Yields pages until the signal aborts. Throws once another replica should serve the reader. */
  async *serve(request: FollowRequest, signal: AbortSignal | undefined): AsyncGenerator<FollowPage> {
    using reader = new Reader(this, request, signal);
    const hasUsedTime = await reader.begin();
    // A reader that had no place learns its start even if no record follows.
    if (hasUsedTime !== undefined) yield { ...reader.start, hasUsedTime };
    for (;;) yield await reader.next();
  }
}

class Reader implements Disposable {
  readonly #readers: Readers;
  readonly #parts: ReaderParts;
  readonly #request: FollowRequest;
  readonly #signal: AbortSignal | undefined;
  readonly #watch: WatchedPartition;
  readonly #isOrdered: boolean;
  readonly #storeId: string;
  /** The corrupt records of the next page that have no intact copy. */
  #lost = new Set<string>();
  #cursor: Cursor;
  #sentOutline = '';
  /** The head that the reader has to reach to have caught up. Undefined once it has. */
  #target: number | undefined;
  #startGaps: FollowPage['gaps'];
  #wake = (): void => {};

  constructor(readers: Readers, request: FollowRequest, signal: AbortSignal | undefined) {
    const { partition, consistency } = request;
    const { levelOf, placement, store } = readers.parts;
    const needed = responsesNeeded(levelOf(partition, consistency), placement.oldReplicas(partition).length);
    this.#readers = readers;
    this.#parts = readers.parts;
    this.#request = request;
    this.#signal = signal;
    this.#cursor = request.cursor;
    this.#storeId = store.storeId;
    this.#isOrdered = needed > 1 || isSerialPartition(partition);
    this.#watch = readers.leveller.join(partition);
    if (!this.#isOrdered) this.#watch.eagerReaders++;
    signal?.addEventListener('abort', this.#onAbort);
  }

  get start(): FollowPage {
    return this.#pageOf({ ...NO_RECORDS, gaps: this.#startGaps });
  }

  /** Levels, and finds the reader's place. If it had none, resolves to whether it has skipped records by their time. */
  async begin(): Promise<boolean | undefined> {
    const watch = this.#watch;
    const { peers, store } = this.#parts;
    const { round } = watch;
    if (this.#isOrdered) await this.#until(() => watch.levelRound >= round);
    const isHeard = (node: string): boolean => watch.hasAnswered(node, round) || !peers.canStore(node);
    await this.#until(() => watch.others.every(isHeard), ALL_WITNESSES_MS);
    const target = watch.own.head;
    this.#target = target;
    if (this.#isOrdered) await this.#until(() => watch.hasReached(target), HEAD_MS);
    const [{ places }, end] = [this.#cursor, placeAt(store.arrivalEnd())];
    // A place beyond the end is from before a rollback of the store.
    // @mutation cursor-of-replaced-store
    const own = places.find((place) => place.store === end.store && comparePlaces(place, end) <= 0);
    if (own === undefined) return await this.#startWithoutPlace(end, Math.min(target, this.#bound));
    // The oldest cursor objects have only places, so all that has arrived since counts as late.
    if (this.#cursor.counter === AT_END.counter) this.#cursor = { ...this.#cursor, counter: watch.own.head };
    this.#moveTo(own);
    return undefined;
  }

  /** Waits for the next page that has records or news. */
  async next(): Promise<FollowPage> {
    for (;;) {
      this.#expectServed();
      const contents = this.#read();
      if (Array.isArray(contents)) await this.#repair(contents);
      else if (contents === undefined) await this.#parts.runtime.nextIteration();
      else {
        const isCaughtUp = contents.late === undefined && this.#hasCaughtUp();
        const hasNews = contents.records > 0 || contents.gaps || contents.lost || isCaughtUp;
        if (hasNews || outlineOf(this.#cursor) !== this.#sentOutline)
          return this.#pageOf(contents, isCaughtUp);
        if (!this.#isOrdered) this.#expectFed();
        await this.#change(this.#watch.waiting);
      }
    }
  }

  [Symbol.dispose](): void {
    this.#signal?.removeEventListener('abort', this.#onAbort);
    if (!this.#isOrdered) this.#watch.eagerReaders--;
    this.#readers.leveller.leave(this.#watch);
  }

  get #bound(): number {
    // @mutation reads-without-levelling
    return this.#isOrdered ? this.#watch.bound : this.#watch.own.head;
  }

  async #startWithoutPlace(end: Place, highest: number): Promise<boolean> {
    const { runtime, store, clocks } = this.#parts;
    const { partition, knownState } = this.#request;
    const given = this.#cursor;
    const backToMs = knownState === stateText(stateOf(store, partition)) ? undefined : given.timeMs;
    // The counters above the bound may be used again, by a cluster that was restored.
    let counter = Math.min(given.counter, highest);
    const witnesses = this.#watch.placesAt(counter);
    // @mutation no-time-fallback
    if (backToMs === 0) counter = Math.min(counter, store.trimmedTo(partition));
    else if (backToMs !== undefined)
      counter = await runCooperatively(runtime, counterBefore(store, partition, backToMs, counter));
    const [trimmedTo, purgedTo] = [store.trimmedTo(partition), store.purgedTo(partition)];
    // The records that were trimmed since may have been newer than the cursor's time, whatever their counters.
    const [from, to] = [(given.trimmedTo ?? trimmedTo) + 1, Math.min(trimmedTo, given.counter)];
    if (given.timeMs !== undefined && counter <= trimmedTo && from <= to)
      this.#startGaps = [{ cause: 'trim', from, to }];
    counter = Math.max(counter, given.trimmedTo === undefined ? trimmedTo : to);
    this.#cursor = {
      counter,
      // A trim up to a reader's own version is no gap.
      origin: counter === given.counter && counter > trimmedTo ? given.origin : undefined,
      places: [end, ...witnesses],
      timeMs: given.timeMs ?? (given.counter === AT_END.counter ? Math.floor(clocks.stampMs()) : 0),
      trimmedTo,
      purgedTo: Math.min(given.purgedTo ?? purgedTo, purgedTo),
    };
    return Boolean(backToMs) && given.places.length > 0;
  }

  /**
   * Reads the next page and moves the cursor past it. Returns the corrupt records that must be repaired first, or
   * undefined if it has only got further in the search for late records.
   */
  #read(): Contents | Version[] | undefined {
    const { store } = this.#parts;
    const { partition } = this.#request;
    const [own, end] = [this.#cursor.places[0] as Place, placeAt(this.#watch.end)];
    // @mutation late-records-skipped
    if (comparePlaces(own, end) < 0 && this.#cursor.counter > 0 && !this.#isLateFree(own)) {
      const late = readLate(store, partition, { ...own, storeId: this.#storeId }, versionOf(this.#cursor));
      if (this.#needsRepair(late.corrupt)) return [...late.corrupt];
      if (late.frames.length + late.corrupt.length > 0 || !late.atEnd) {
        // @mutation places-taken-early
        this.#moveTo(placeAt(late.end));
        if (late.frames.length + late.corrupt.length === 0) return undefined;
        const packed = encodeItems('tail', late.frames);
        return { packed, records: late.frames.length, late: late.positions, ...lostAmong(late.corrupt) };
      }
      this.#noteLateFree(own);
    }
    return this.#readFresh(comparePlaces(own, end) < 0 ? end : own);
  }

  #readFresh(own: Place): Contents | Version[] {
    const { store, clocks } = this.#parts;
    const { partition } = this.#request;
    const [watch, before, bound] = [this.#watch, this.#cursor, this.#bound];
    const [trimmedTo, purgedTo] = [store.trimmedTo(partition), store.purgedTo(partition)];
    const gaps = [
      {
        cause: 'trim',
        from: (before.trimmedTo === undefined ? trimmedTo : passedTo(before)) + 1,
        to: trimmedTo,
      },
      {
        cause: 'purge',
        from: Math.max(passedTo(before), trimmedTo, before.purgedTo ?? purgedTo) + 1,
        to: purgedTo,
      },
    ] as const;
    const page = passedTo(before) < bound ? this.#sharedPage(trimmedTo) : undefined;
    if (page !== undefined && this.#needsRepair(page.corrupt)) return [...page.corrupt];
    const counter = Math.max(page?.to ?? 0, trimmedTo);
    const version =
      counter >= before.counter ? { counter } : { counter: before.counter, origin: before.origin };
    // Witnesses that are behind the cursor would repeat records. The version stays, so the former ones are still right.
    // @mutation keeps-old-witness
    const others =
      bound < before.counter && counter < before.counter
        ? before.places.slice(1)
        : watch.placesAt(version.counter);
    // No write lands below the reader of a serial partition, so only a later one, after a restore, can have its counters.
    const serialMs =
      page && isSerialPartition(partition) ? Math.min(page.lastMs, Math.floor(clocks.stampMs())) + 1 : 0;
    const timeMs = Math.max(before.timeMs ?? 0, this.#readers.leveller.settledMs(watch), serialMs);
    this.#cursor = { ...version, places: [own, ...others], timeMs, trimmedTo, purgedTo };
    // @mutation trim-is-no-gap
    const missed = gaps.filter(({ from, to }) => from <= to);
    const { packed, records } = page ?? NO_RECORDS;
    return { packed, records, ...(missed.length > 0 && { gaps: missed }), ...lostAmong(page?.corrupt ?? []) };
  }

  #sharedPage(trimmedTo: number): SharedPage {
    const { partition } = this.#request;
    const [{ shared }, watch, after] = [this.#readers, this.#watch, versionOf(this.#cursor)];
    const { arrival, ordinal } = watch.end;
    const key = [partition, after.counter, after.origin, this.#bound, arrival, ordinal, trimmedTo].join(' ');
    const known = watch.readers > 1 ? shared.get(key) : undefined;
    if (known !== undefined) return known;
    const { frames, to, corrupt } = readFresh(this.#parts.store, partition, after, this.#bound);
    const lastMs = frames.slice(-1).map(frameTimeMs)[0] ?? 0;
    const page = { packed: encodeItems('tail', frames), records: frames.length, to, corrupt, lastMs };
    if (watch.readers > 1 && corrupt.length === 0) shared.set(key, page);
    return page;
  }

  /** Readers at the same place share the search for late records. */
  #isLateFree(own: Place): boolean {
    const known = this.#watch.lateFree;
    return (
      known?.end === this.#watch.end &&
      known.counter >= this.#cursor.counter &&
      comparePlaces(own, known.after) >= 0
    );
  }

  #noteLateFree(after: Place): void {
    this.#watch.lateFree = { after, end: this.#watch.end, counter: passedTo(this.#cursor) };
  }

  #needsRepair(corrupt: readonly Version[]): boolean {
    return corrupt.some((version) => !this.#lost.has(formatVersion(version)));
  }

  /** A repaired record arrives again, so it is read by version or as a late one. Throws UNAVAILABLE. */
  async #repair(corrupt: readonly Version[]): Promise<void> {
    const { runtime, corruptRecords } = this.#parts;
    const lost = await corruptRecords.resolve(this.#request.partition, corrupt, this.#signal);
    this.#lost = new Set(lost.map(formatVersion));
    await runtime.nextIteration();
  }

  #moveTo({ store, arrival, ordinal }: Place): void {
    const others = this.#cursor.places.filter((place) => place.store !== store);
    this.#cursor = { ...this.#cursor, places: [{ store, arrival, ordinal }, ...others] };
  }

  #hasCaughtUp(): boolean {
    if (this.#target === undefined) return false;
    const passed = passedTo(this.#cursor);
    return passed >= this.#target || (passed >= this.#bound && this.#watch.hasReached(this.#target));
  }

  #pageOf(contents: Contents, isCaughtUp = false): FollowPage {
    const [cursor, watch] = [this.#cursor, this.#watch];
    const mayEndInWrite = watch.published !== undefined && passedTo(cursor) < this.#bound;
    const page = { ...contents, cursor, head: watch.own.head, ...(mayEndInWrite && { mayEndInWrite }) };
    this.#sentOutline = outlineOf(cursor);
    if (!isCaughtUp) return page;
    this.#target = undefined;
    const isAtEnd = passedTo(cursor) >= this.#bound && (!this.#isOrdered || watch.hasReached(watch.own.head));
    return { ...page, isCaughtUp, ...(isAtEnd && { state: stateText(watch.own) }) };
  }

  #expectServed(): void {
    const { peers } = this.#parts;
    const { partition, here } = this.#request;
    const { failure, stall, isBehind, others } = this.#watch;
    this.#signal?.throwIfAborted();
    if (failure !== undefined) throw failure;
    if (this.#parts.store.storeId !== this.#storeId)
      throw new MendlogError('FENCED', 'the store was replaced');
    if (!this.#isOrdered) return;
    // @mutation tail-stays-on-stalled-replica
    if (stall !== undefined) throw stall;
    if (!isMajorityAlive(peers, [peers.self, ...others]))
      throw new MendlogError(
        'UNAVAILABLE',
        `${peers.self} cannot reach a majority of the replicas of ${partition}`,
      );
    if (isBehind && here === 'unless behind')
      throw new MendlogError('UNAVAILABLE', `${peers.self} is far behind in ${partition}`);
  }

  /** A reader at ONE needs no majority. But if there is one, it leaves a replica that cannot store what the others have. */
  #expectFed(): void {
    const { peers } = this.#parts;
    const { partition, stall, isBehind, others, differing } = this.#watch;
    if (stall === undefined && !isBehind) return;
    if (differing.some(([node]) => peers.isAlive(node)) && isMajorityAlive(peers, [peers.self, ...others]))
      throw stall ?? new MendlogError('UNAVAILABLE', `${peers.self} is far behind in ${partition}`);
  }

  async #until(isDone: () => boolean, timeoutMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { runtime } = this.#parts;
    const untilMs = runtime.now() + timeoutMs;
    while (!isDone()) {
      this.#expectServed();
      const leftMs = Math.max(0, untilMs - runtime.now());
      if (!(await endsWithin(runtime, leftMs, this.#change(this.#watch.beginning)))) return;
    }
  }

  #change(among: Set<() => void>): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = () => {
        among.delete(resolve);
        resolve();
      };
      among.add(resolve);
    });
  }

  readonly #onAbort = (): void => this.#wake();
}

function lostAmong(corrupt: readonly Version[]): Pick<FollowPage, 'lost'> {
  return corrupt.length === 0 ? {} : { lost: corrupt.map(formatVersion) };
}
