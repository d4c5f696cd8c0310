/**
 * Computes the symbols of a sketch (a rateless invertible Bloom lookup table, see segment-sketch.ts) for a set of
 * segments, on demand from the store's listings. No sketch is stored. The functions are generators that yield every few
 * thousand records, so that other work can run. Concurrent writes can make the symbols inconsistent; at worst they fail
 * to decode.
 */

import { LIMITS } from '../../common/limits.ts';
import { CELL_BYTES, type DigestKernel, ROW_BYTES, symbolsBytesMax, TAG_BYTES } from '../../digest/kernel.ts';
import { type IndexRange, segmentCounters } from '../../digest/layout.ts';
import type { Store } from '../../ports/store.ts';
import {
  LISTING_ENTRY_BYTES,
  rangeBehind,
  rangeOfCounters,
  tagsOfEntries,
  type VersionRange,
} from '../../protocol/listing.ts';
import { readCounter } from '../../record/versions-and-ids.ts';

/** The segments of a partition to read, as inclusive, non-overlapping ranges of segment indexes. */
export interface HeldRequest {
  readonly partition: string;
  readonly segments: readonly IndexRange[];
}

export interface SymbolsRequest extends HeldRequest {
  readonly first: number;
  readonly symbols: number;
}

export interface SymbolsResponse {
  /** The sketch's symbols, in the format of DigestKernel.encodeSymbols(). */
  readonly message: Uint8Array;
  /** The digest row of the sketched records. If it changes, later symbols do not match earlier ones. */
  readonly row: Uint8Array;
}

/** The counters and hashes of a replica's records in some segments, from which its sketch is computed. */
export interface HeldRecords {
  readonly counters: Float64Array;
  /** The hashes of the records, 16 bytes each. */
  readonly tags: Uint8Array;
}

/** Ranges read between yields. Each costs as much as a few dozen records. */
const RANGES_PER_YIELD = 64;

/** Reads the counters and hashes in the segments. Returns undefined above LIMITS.sketchRecordsMax records. */
export function* heldRecords(
  store: Pick<Store, 'list'>,
  request: HeldRequest,
): Generator<void, HeldRecords | undefined> {
  const pieces: HeldRecords[] = [];
  const isAll = yield* readSegments(store, request, (piece) => pieces.push(piece));
  if (!isAll) return undefined;
  const counters = new Float64Array(pieces.reduce((sum, piece) => sum + piece.counters.length, 0));
  const tags = new Uint8Array(counters.length * TAG_BYTES);
  let at = 0;
  for (const piece of pieces) {
    counters.set(piece.counters, at);
    tags.set(piece.tags, at * TAG_BYTES);
    at += piece.counters.length;
  }
  return { counters, tags };
}

/** Computes the requested symbols of the segments' sketch. Returns undefined above LIMITS.sketchRecordsMax records. */
export function* serveSymbols(
  store: Pick<Store, 'list'>,
  kernel: DigestKernel,
  request: SymbolsRequest,
): Generator<void, SymbolsResponse | undefined> {
  const { first, symbols } = request;
  const cells = new Uint8Array(symbols * CELL_BYTES);
  const row = new Uint8Array(ROW_BYTES);
  const isAll = yield* readSegments(store, request, ({ counters, tags }) => {
    kernel.addToSketch(cells, first, counters, tags, 1);
    kernel.addTags(row, new Uint32Array(counters.length), tags, 1);
  });
  if (!isAll) return undefined;
  const message = new Uint8Array(symbolsBytesMax(symbols));
  return { message: message.slice(0, kernel.encodeSymbols(cells, first, message)), row };
}

/** Passes the records to `take` in chunks. Stops and returns false if there are too many. */
function* readSegments(
  store: Pick<Store, 'list'>,
  { partition, segments }: HeldRequest,
  take: (piece: HeldRecords) => void,
): Generator<void, boolean> {
  let records = 0;
  let sinceYield = { records: 0, ranges: 0 };
  for (const { from, to } of segments) {
    let range: VersionRange | undefined = rangeOfCounters({
      from: segmentCounters(from).from,
      to: segmentCounters(to).to,
    });
    while (range !== undefined) {
      if (sinceYield.records >= LIMITS.batchRecordsMax || sinceYield.ranges >= RANGES_PER_YIELD) {
        yield;
        sinceYield = { records: 0, ranges: 0 };
      }
      const listing = store.list(partition, range);
      const piece = recordsOf(listing.entries);
      records += piece.counters.length;
      if (records > LIMITS.sketchRecordsMax) return false;
      take(piece);
      sinceYield.records += piece.counters.length;
      sinceYield.ranges++;
      range = rangeBehind(range, listing);
    }
  }
  return true;
}

function recordsOf(entries: Uint8Array): HeldRecords {
  const count = entries.length / LISTING_ENTRY_BYTES;
  const view = new DataView(entries.buffer, entries.byteOffset, entries.byteLength);
  const counters = new Float64Array(count);
  for (let i = 0; i < count; i++) counters[i] = readCounter(view, i * LISTING_ENTRY_BYTES);
  return { counters, tags: tagsOfEntries(entries) };
}
