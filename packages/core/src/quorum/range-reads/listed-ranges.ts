/**
 * One round of a range read, for the ranges in which replicas differ. It merges their listings (versions and hashes,
 * without values), fetches each record from a replica that holds it, looks up the keys of records that some replica
 * lacks, and works out the read repairs. The coordinator calls the steps in this order:
 *
 *   merge --> wanted(), fetched() until done --> makePages() --> keysInDoubt(), replace() --> lacked() --> settle()
 *
 * Invariant: a page has no gaps. It ends before the first listed record that could not be fetched.
 *
 * Example: A lists records 1, 2 and 3, and B lists 1 and 3. All three are fetched, and the key of record 2 is looked
 * up. If no newer record has superseded it, the page is 1, 2, 3, and record 2 is sent to B.
 *
 * If a replica lists a record but cannot read it (it is corrupt, for example), the next holder is tried and
 * the first is repaired. A record that was listed but is no longer held has since been superseded or trimmed.
 */

import type { Listing, VersionRange } from '../../protocol/listing.ts';
import { frameVersion } from '../../record/record.ts';
import type { RecordKey } from '../../record/record-key.ts';
import { compareVersions, formatVersion, type Version } from '../../record/versions-and-ids.ts';
import { mergeListings, orderOf, type RangeReadResponse } from './merge-listings.ts';
import type { FramesResponse } from './range-messages.ts';
import { cutPage, type RangeTask } from './range-task.ts';
import { doubtfulKeys, withoutSuperseded } from './superseded.ts';

interface ListedTask {
  readonly task: RangeTask;
  readonly merged: RangeReadResponse;
  page: readonly Uint8Array[];
  next: Version | undefined;
}

interface Wanted {
  readonly version: Version;
  /** The replicas that listed the record, in the order to try them. */
  readonly holders: readonly string[];
}

/** The frames (encoded records) that each replica lacks. */
export type Lacking = ReadonlyMap<string, readonly Uint8Array[]>;

export class ListedRanges {
  readonly #listed: ListedTask[] = [];
  readonly #frames = new Map<string, Uint8Array>();
  /** Records that are still to be fetched, each from the first of its holders. */
  #wanted: Wanted[] = [];
  /** The listed versions that their holder had superseded or trimmed by the time they were fetched. */
  readonly #gone = new Set<string>();
  /** The versions that each replica holds but could not read. */
  readonly #unreadBy = new Map<string, Version[]>();
  /** The versions that no holder could read, each with the last holder tried, which is excluded from the retry. */
  readonly #nowhere = new Map<string, string>();

  /**
   * Merges the replicas' listings, one per task. Throws MALFORMED, with `details.replica`, if a listing does not match
   * its range.
   */
  constructor(tasks: readonly RangeTask[], listings: ReadonlyMap<string, readonly Listing[]>) {
    const known = new Set<string>();
    for (const [i, task] of tasks.entries()) {
      const perReplica = new Map<string, Listing>();
      for (const [node, { [i]: listing }] of listings)
        if (listing !== undefined) perReplica.set(node, listing);
      const merged = mergeListings(perReplica, task.range);
      this.#listed.push({ task, merged, page: [], next: merged.next });
      for (const { version } of merged.entries) {
        const name = formatVersion(version);
        if (!known.has(name)) this.#wanted.push({ version, holders: merged.holders(version) });
        known.add(name);
      }
    }
  }

  /**
   * Accepts the records that a replica sent along with its listing, so that they need not be fetched. Ignores a record
   * unless that replica holds the winning copy.
   */
  cameWithListing(node: string, frames: readonly Uint8Array[]): void {
    const given = new Map(frames.map((frame) => [formatVersion(frameVersion(frame)), frame]));
    this.#wanted = this.#wanted.filter(({ version, holders }) => {
      const frame = holders.includes(node) ? given.get(formatVersion(version)) : undefined;
      if (frame !== undefined) this.#frames.set(formatVersion(version), frame);
      return frame === undefined;
    });
  }

  /** The versions to fetch next, by replica. Empty when nothing more can be fetched. */
  wanted(): ReadonlyMap<string, readonly Version[]> {
    const byHolder = new Map<string, Version[]>();
    for (const { version, holders } of this.#wanted) {
      const [holder] = holders;
      if (holder === undefined) continue;
      byHolder.getOrInsert(holder, []).push(version);
    }
    return byHolder;
  }

  /** Handles a fetch response. Records that did not fit in it are left for the next page. */
  fetched(holder: string, requested: readonly Version[], { frames, unread, reached }: FramesResponse): void {
    const wanted = new Map(this.#wanted.map((one) => [formatVersion(one.version), one]));
    const names = new Set(requested.map(formatVersion));
    for (const frame of frames) {
      const name = formatVersion(frameVersion(frame));
      if (names.has(name)) this.#frames.set(name, frame);
    }
    const cannotRead = new Set(unread.map(formatVersion));
    const left: Wanted[] = [];
    for (const [i, version] of requested.entries()) {
      const name = formatVersion(version);
      const { holders = [] } = wanted.get(name) ?? {};
      if (this.#frames.has(name)) continue;
      if (cannotRead.has(name)) {
        this.#unreadBy.set(holder, [...(this.#unreadBy.get(holder) ?? []), version]);
        if (holders.length > 1) left.push({ version, holders: holders.slice(1) });
        else this.#nowhere.set(name, holder);
      } else if (i < reached) this.#gone.add(name);
    }
    this.#wanted = [...this.#wanted.filter(({ version }) => !names.has(formatVersion(version))), ...left];
  }

  /**
   * Builds each range's page from the fetched records. A range that yields no records is left for another round.
   * Returns the replicas to exclude from that round. Throws READ_TIMEOUT if a range has been retried too often.
   */
  makePages(): ReadonlySet<string> {
    const unusable = new Set<string>();
    for (const one of [...this.#listed]) {
      const { task, merged } = one;
      const listed: Uint8Array[] = [];
      for (const { version } of merged.entries) {
        const frame = this.#frames.get(formatVersion(version));
        if (frame === undefined) break;
        listed.push(frame);
      }
      const left = merged.entries[listed.length]?.version;
      // A page that ends early resumes at the first version it omits.
      Object.assign(one, cutPage(listed, left ?? merged.next));
      if (listed.length > 0 || (left === undefined && merged.next === undefined)) continue;
      this.#listed.splice(this.#listed.indexOf(one), 1);
      if (left === undefined && merged.next !== undefined) {
        // Everything listed was trimmed on another replica, so continue after it.
        const { range } = task;
        task.again(
          range.descending === true ? { ...range, to: merged.next } : { ...range, from: merged.next },
        );
      } else if (left !== undefined) {
        const name = formatVersion(left);
        const holder = this.#nowhere.get(name);
        if (holder !== undefined) unusable.add(holder);
        else if (this.#gone.has(name)) task.again();
      }
    }
    return unusable;
  }

  /**
   * Returns the distinct keys of the records on the pages that some queried replica lacks, and so may have superseded.
   */
  keysInDoubt(): RecordKey[] {
    const keys = new Map<string, RecordKey>();
    // @mutation scan-keys-not-looked-up
    for (const { page, merged } of this.#listed)
      for (const key of doubtfulKeys(page, merged.doubted)) keys.set(String.fromCharCode(...key), key);
    return [...keys.values()];
  }

  /** Replaces superseded records with their successors, if those belong on the page. */
  replace(found: readonly { readonly key: RecordKey; readonly frame: Uint8Array | undefined }[]): void {
    for (const one of this.#listed) {
      const { task, page, next, merged } = one;
      const doubted = new Set(doubtfulKeys(page, merged.doubted).map((key) => String.fromCharCode(...key)));
      const concerned = found.filter(({ key }) => doubted.has(String.fromCharCode(...key)));
      if (concerned.length === 0) continue;
      const isInside = (version: Version) => isOnPage(version, task.range, next);
      const inOrder = orderOf(task.range);
      const current = withoutSuperseded(page, concerned, isInside).sort((a, b) =>
        inOrder(frameVersion(a), frameVersion(b)),
      );
      Object.assign(one, cutPage(current, next));
    }
  }

  /** Returns, for each replica, the records on the pages that it lacks and needs as a read repair. */
  lacked(): Lacking {
    const lacking = new Map<string, Map<string, Uint8Array>>();
    for (const { page, merged } of this.#listed) {
      const shown = new Map(page.map((frame) => [formatVersion(frameVersion(frame)), frame]));
      for (const [node, versions] of merged.missing) {
        for (const version of versions) {
          const name = formatVersion(version);
          const frame = shown.get(name);
          if (frame === undefined) continue;
          lacking.getOrInsertComputed(node, () => new Map()).set(name, frame);
        }
      }
    }
    return new Map([...lacking].map(([node, frames]) => [node, [...frames.values()]]));
  }

  /** Returns, for each replica, intact copies from other replicas of the records that it could not read. */
  unreadable(): Lacking {
    const lacking = new Map<string, Uint8Array[]>();
    for (const [node, versions] of this.#unreadBy) {
      const frames = versions.flatMap((version) => this.#frames.get(formatVersion(version)) ?? []);
      if (frames.length > 0) lacking.set(node, frames);
    }
    return lacking;
  }

  /** Makes the pages the outcomes of their ranges. `isRepaired` says that the read repairs have been flushed. */
  settle(isRepaired: boolean): void {
    for (const { task, page, next, merged } of this.#listed) {
      const shown = new Set(page.map((frame) => formatVersion(frameVersion(frame))));
      const repaired =
        isRepaired &&
        [...merged.missing.values()].some((versions) =>
          versions.some((version) => shown.has(formatVersion(version))),
        );
      task.outcome = { frames: page, next, isKnown: merged.isKnown, repaired };
    }
  }
}

function isOnPage(version: Version, range: VersionRange, next: Version | undefined): boolean {
  if (compareVersions(version, range.from) < 0 || compareVersions(version, range.to) > 0) return false;
  return next === undefined || orderOf(range)(version, next) < 0;
}
