/** The lookups by which a tail advances its place in one replica from its place in another. */
import {
  type CompleteStore,
  frameVersion,
  LIMITS,
  readVersion,
  VERSION_BYTES,
  writeVersion,
} from '@mendlog/core';
import { hasReached, type TailEnd, type TailEndQuery } from '@mendlog/transport/tail';

const PAGE = { recordsMax: LIMITS.rangesMax, bytesMax: 1024 * 1024 };

/** Undefined if a corrupt record is among them. */
export function nextArrivals(store: CompleteStore, { partition, after }: TailEndQuery): TailEnd['next'] {
  const { records, unreadable } = store.tail({
    ...PAGE,
    partitions: new Set([partition]),
    ...(after && { after }),
  });
  if (unreadable !== undefined) return undefined;
  const view = new DataView(new ArrayBuffer(records.length * VERSION_BYTES));
  for (const [i, { frame }] of records.entries()) writeVersion(view, i * VERSION_BYTES, frameVersion(frame));
  return {
    versions: new Uint8Array(view.buffer),
    arrivals: records.map(({ arrival }) => arrival),
    ordinals: records.map(({ ordinal }) => ordinal),
  };
}

/** Counts the leading versions that arrived up to the query's cursor. */
export function countArrived(
  store: CompleteStore,
  { partition, after }: TailEndQuery,
  versions: Uint8Array,
): number {
  const view = new DataView(versions.buffer, versions.byteOffset, versions.byteLength);
  const total = Math.min(PAGE.recordsMax, Math.floor(versions.length / VERSION_BYTES));
  for (let i = 0; i < total; i++) {
    const place = store.placeOf(partition, readVersion(view, i * VERSION_BYTES));
    if (place === undefined || !hasReached(after, place)) return i;
  }
  return total;
}
