/**
 * Looks up the records that a session wants to transfer. Each is named by an item: its counter and hash prefix. A
 * record that was superseded, trimmed or purged since the session found it has "vanished". A record that is still in
 * the index but cannot be read is corrupt.
 */

import { groupValues } from '../../common/collections.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import { LISTING_ENTRY_BYTES } from '../../protocol/listing.ts';
import { hasPrefix, type RecordItem } from '../../protocol/record-items.ts';
import { framesOf, type RangeStore } from '../../quorum/range-reads/serve-range-request.ts';
import { readCounter, readVersion, VERSION_BYTES, type Version } from '../../record/versions-and-ids.ts';
import { entriesNear } from '../copying/held-versions.ts';

export interface ItemsResponse {
  readonly frames: readonly Uint8Array[];
  /** How many of the requested items, from the first, fit in this response. At least one. */
  readonly answered: number;
  /** How many of the answered items the sender does not hold any more. */
  readonly vanished: number;
}

/** Reads the records that the items name, as many as fit in a response. Accepts up to LIMITS.recordItemsMax items. */
export function serveItems(
  store: RangeStore,
  partition: string,
  items: readonly RecordItem[],
  bytesMax?: number,
): ItemsResponse {
  const found = versionsOf(store, partition, items);
  const held = found.filter((version) => version !== undefined);
  const { frames, reached } = framesOf(store, partition, held, bytesMax);
  const last = held[reached - 1];
  const answered = reached === held.length || last === undefined ? items.length : 1 + found.indexOf(last);
  const vanished = found.slice(0, answered).filter((version) => version === undefined).length;
  return { frames, answered, vanished };
}

/** The items that the replica does not hold. */
export function missingItems(
  store: RangeStore,
  partition: string,
  items: readonly RecordItem[],
): RecordItem[] {
  const found = versionsOf(store, partition, items);
  return items.filter((_, i) => found[i] === undefined);
}

/** Validates a peer's response and returns how many records it could not read. Throws MALFORMED. */
export function unreadItems(requested: number, { frames, answered, vanished }: ItemsResponse): number {
  const unread = answered - vanished - frames.length;
  const isPossible =
    Number.isInteger(answered) &&
    Number.isInteger(vanished) &&
    answered >= Math.min(1, requested) &&
    answered <= requested &&
    vanished >= 0 &&
    unread >= 0;
  if (!isPossible) throw new MendlogError('MALFORMED', 'an items response has inconsistent counts');
  return unread;
}

/** The version of each item, in their order; undefined for one that is not held. */
function versionsOf(
  store: Pick<RangeStore, 'list'>,
  partition: string,
  items: readonly RecordItem[],
): (Version | undefined)[] {
  const placesOf = groupValues(items.entries(), ([place, { counter }]) => [counter, place]);
  const found = new Array<Version | undefined>(items.length).fill(undefined);
  for (const entries of entriesNear(store, partition, placesOf.keys())) {
    const view = new DataView(entries.buffer, entries.byteOffset, entries.byteLength);
    for (let at = 0; at < entries.length; at += LISTING_ENTRY_BYTES) {
      const places = placesOf.get(readCounter(view, at));
      if (places === undefined) continue;
      const tag = entries.subarray(at + VERSION_BYTES, at + LISTING_ENTRY_BYTES);
      for (const place of places) {
        // @mutation item-by-counter
        if (hasPrefix(tag, (items[place] as RecordItem).tagPrefix)) found[place] ??= readVersion(view, at);
      }
    }
  }
  return found;
}
