/**
 * Reads pages of a serial partition as it was at one head. A page is a quorum read without the records above that head,
 * plus those that later writes have replaced (pinned-snapshots.ts). If the head is no longer pinned, or another node owns the
 * partition, the log must show that no key has been written since.
 */
import {
  compareBytes,
  compareVersions,
  encodeItems,
  formatVersion,
  frameCounter,
  frameIsTombstone,
  framePutKey,
  frameVersion,
  isInKeyRange,
  keyRangeOf,
  MendlogError,
  ORIGIN_HIGHEST,
  putKey,
  rangeOfCounters,
  toMendlogError,
  VERSION_HIGHEST,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { expiryOf } from '@mendlog/core/extensions';
import { cutPage } from '@mendlog/core/quorum';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { SnapshotPage, SnapshotRequest } from '../../protocol/snapshot-pages.ts';
import type { LastRecords, LastRecordsRequest, Uses } from '../../replica/extension-host.ts';
import type { PinnedHeads } from './pinned-snapshots.ts';
import type { RegisterStores } from './register-stores.ts';

interface SnapshotParts extends Uses<'records' | 'catalog' | 'clocks'> {
  readonly pins: PinnedHeads;
  readonly stores: Pick<RegisterStores, 'bounds'>;
}

interface Page<Next> {
  readonly frames: readonly Uint8Array[];
  readonly next?: Next | undefined;
}

/** Resolves to the partition's published head, and pins it if this node is the owner. */
type Pin = () => Promise<number>;

/** The pages of later records that are searched for a key. If there are more, one may have been written. */
const LATER_PAGES_MAX = 64;

export class SnapshotReads {
  readonly #parts: SnapshotParts;

  constructor(parts: SnapshotParts) {
    this.#parts = parts;
  }

  /** Rejects with CONFLICT if the state at the request's head is lost. */
  async page(request: SnapshotRequest, caller: RequestCaller, pinAsOwner: Pin): Promise<SnapshotPage> {
    const { partition, snapshot, versions } = request;
    const { stores } = this.#parts;
    // On a full disk, no owner may be able to take over, but then there are no writes either.
    const pin = () =>
      pinAsOwner().catch(async (thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'DISK_FULL') throw thrown;
        return (await stores.bounds(partition)).head;
      });
    const head = snapshot?.head ?? (await pin());
    const replaced = () => this.#replaced(partition, head, pin);
    const page = await this.#read(request, { head, caller, replaced });
    const { trimmedTo } = await stores.bounds(partition);
    const { floor = head + 1 } = snapshot ?? {};
    // @mutation page-follows-hole
    if (snapshot !== undefined && trimmedTo >= floor)
      throw lostSnapshot(partition, head, `it was trimmed or dropped up to ${trimmedTo}`);
    const frames = page.frames.filter((frame) => frameCounter(frame) > trimmedTo);
    // An ascending scan only needs the rest of the log to stay. Other reads need what they have returned to stay.
    const isAscending = versions?.descending === false;
    const nextFloor =
      isAscending && typeof page.next === 'object'
        ? page.next.counter
        : Math.min(floor, ...frames.map(frameCounter));
    return {
      snapshot: { head, floor: nextFloor },
      trimmedTo,
      packed: encodeItems(partition, frames),
      next: typeof page.next === 'object' ? formatVersion(page.next) : page.next,
    };
  }

  /** Reads the next page of the log up to a pinned head, with its erasers. Resolves to undefined if that pin has ended. */
  async lastRecords({ partition, after, pin }: LastRecordsRequest): Promise<LastRecords | undefined> {
    const head = Number(pin);
    if (typeof pin !== 'string' || !Number.isSafeInteger(head) || head <= after) return undefined;
    const { records, pins } = this.#parts;
    const range = rangeOfCounters({ from: after + 1, to: head });
    const scanned = await records
      .scan(partition, { ...range, withErasers: true }, 'QUORUM')
      .catch(() => undefined);
    const replaced = await pins.replacedSince(partition, head);
    // The reader must continue to a head that includes the erasers.
    if (scanned === undefined || replaced === undefined || replaced.mayHaveErasers) return undefined;
    const { frames, next } = mergedScan(scanned, replaced.frames, range);
    if (next === undefined) return { head, packed: encodeItems(partition, frames) };
    if (next.counter <= after + 1) return undefined;
    const whole = frames.filter((frame) => frameCounter(frame) < next.counter);
    return { head, packed: encodeItems(partition, whole), rest: { after: next.counter - 1, pin } };
  }

  async #read(
    { partition, versions, keys, level }: SnapshotRequest,
    { head, caller, replaced }: { head: number; caller: RequestCaller; replaced(): Promise<Uint8Array[]> },
  ): Promise<Page<Version | string>> {
    const { records } = this.#parts;
    if (keys !== undefined && head > 0) {
      const { frames, next } = await records.entries(partition, keys, level, caller);
      const listed = { frames: frames.filter((frame) => frameCounter(frame) <= head), next };
      return mergedListing(listed, await replaced(), keys);
    }
    if (versions === undefined || versions.from.counter > head) return { frames: [] };
    const range =
      head < versions.to.counter ? { ...versions, to: { counter: head, origin: ORIGIN_HIGHEST } } : versions;
    return mergedScan(await records.scan(partition, range, level, caller), await replaced(), range);
  }

  /** Call it after the read that it completes. */
  async #replaced(partition: string, head: number, pin: Pin): Promise<Uint8Array[]> {
    const { pins } = this.#parts;
    const pinned = await pins.replacedSince(partition, head);
    const isExpired = expiryOf(this.#parts, partition);
    if (pinned !== undefined) return pinned.frames.filter((frame) => !isExpired(frame));
    // This also completes every write that the read may have seen.
    const current = await pin();
    // @mutation page-overlooks-writes
    if (await this.#mayHaveWrittenKeys(partition, head))
      throw lostSnapshot(partition, head, 'its keys have been written since');
    pins.pinUnchanged(partition, { from: head, to: current });
    return [];
  }

  async #mayHaveWrittenKeys(partition: string, head: number): Promise<boolean> {
    const { records, stores } = this.#parts;
    const range = { ...rangeOfCounters({ from: head + 1, to: VERSION_HIGHEST.counter }), withErasers: true };
    let from = (await stores.bounds(partition)).hasKeys ? range.from : undefined;
    for (let pages = 0; from !== undefined; pages++) {
      if (pages === LATER_PAGES_MAX) return true;
      const { frames, next }: Page<Version> = await records.scan(partition, { ...range, from }, 'QUORUM');
      if (frames.some((frame) => framePutKey(frame) !== undefined)) return true;
      from = next;
    }
    return (await stores.bounds(partition)).purgedTo > head;
  }
}

function lostSnapshot(partitionId: string, head: number, why: string): MendlogError {
  const message = `the state of ${partitionId} at ${head} is lost, because ${why}: read it again from the first page`;
  return new MendlogError('CONFLICT', message, { details: { partitionId, head } });
}

function mergedScan(scanned: Page<Version>, replaced: Uint8Array[], range: VersionRange): Page<Version> {
  const order = (a: Version, b: Version) => compareVersions(a, b) * (range.descending ? -1 : 1);
  const isInPage = (version: Version) =>
    compareVersions(range.from, version) <= 0 &&
    compareVersions(version, range.to) <= 0 &&
    (scanned.next === undefined || order(version, scanned.next) < 0);
  const missed = replaced.filter((frame) => isInPage(frameVersion(frame)));
  const { frames, first } = merged([...scanned.frames, ...missed], frameVersion, order, range.limit);
  return { frames, next: first ?? scanned.next };
}

function mergedListing(
  listed: Page<string>,
  replaced: Uint8Array[],
  query: NonNullable<SnapshotRequest['keys']>,
): Page<string> {
  const keyOf = (frame: Uint8Array) => putKey(framePutKey(frame) as string);
  const [range, last] = [keyRangeOf(query), listed.next === undefined ? undefined : putKey(listed.next)];
  const missed = replaced.filter((frame) => {
    const key = keyOf(frame);
    return !frameIsTombstone(frame) && isInKeyRange(key, range) && (!last || compareBytes(key, last) <= 0);
  });
  const { frames, first } = merged([...listed.frames, ...missed], keyOf, compareBytes, query.limit);
  return { frames, next: first === undefined ? listed.next : framePutKey(frames.at(-1) as Uint8Array) };
}

/** Sorts records into one page, each once. `first` is the position of the first that did not fit. */
function merged<Position>(
  frames: readonly Uint8Array[],
  positionOf: (frame: Uint8Array) => Position,
  order: (a: Position, b: Position) => number,
  limit: number,
): { frames: readonly Uint8Array[]; first: Position | undefined } {
  const all = frames.map((frame) => ({ frame, at: positionOf(frame) })).sort((a, b) => order(a.at, b.at));
  const distinct = all.filter(({ at }, i) => i === 0 || order(all[i - 1]?.at as Position, at) !== 0);
  const { page } = cutPage(
    distinct.slice(0, limit).map(({ frame }) => frame),
    undefined,
  );
  return { frames: page, first: distinct[page.length]?.at };
}
