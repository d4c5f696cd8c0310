/**
 * Fetches long counter ranges that this replica lacks, before a session finds the remaining differences. Each page is
 * fetched while the previous one is stored. Between stores of the same format, a page may be a "shipment": storage
 * blocks sent as they are on disk.
 */

import { decodePacked, encodePacked, type IndexRange, MendlogError, type Store } from '@mendlog/core';
import { firstGap, missingByRows, missingRanges, RANGE_ROWS, streamedPage } from '@mendlog/core/repair';
import type { PackedRange } from '../../protocol/packed-snapshots.ts';
import { bulkCalls } from '../../protocol/peer-calls/repair-calls.ts';
import { packedBytes } from '../copying/healing-link.ts';
import { adoptTrim } from './adopt-trim.ts';
import type { RepairPeers } from './session-peers.ts';

interface RangeRequest extends IndexRange {
  readonly partition: string;
  readonly format?: string | undefined;
  readonly bytesMax?: number | undefined;
}

/** The factor by which a shipment may exceed the requested page size, since its blocks cannot be split. */
const SHIPMENT_EXCESS_MAX = 2;
/**
 * The smallest page size, as set by the rate limit, at which shipments are requested. Below it, one shipment would use
 * more than a second's worth of the limit.
 */
const SHIPMENT_PAGE_BYTES_MIN = 200_000;
/**
 * The number of fetches that add no record after which the range is left to a session. Where counters are sparse, the
 * peer has the same gaps as this replica.
 */
const EMPTY_GAPS_MAX = 8;

/** Serves the first page of a range: a shipment if the caller's format matches and it fits, or else single records. */
export function serveRange(
  store: Store,
  { partition, format, bytesMax, from, to }: RangeRequest,
): PackedRange {
  const shipment =
    store.shipping?.format === format ? store.shipping?.read(partition, { from, to }) : undefined;
  if (
    shipment !== undefined &&
    (bytesMax === undefined || shipment.packed.length <= SHIPMENT_EXCESS_MAX * bytesMax)
  )
    return { ...shipment, purgedTo: store.purgedTo(partition) };
  const { records, ...rest } = streamedPage(store, partition, { from, to, bytesMax });
  return { packed: encodePacked([records]), ...rest };
}

export async function streamRanges(replicas: RepairPeers, partition: string): Promise<void> {
  const { store } = replicas;
  const { sides: there } = await bulkCalls(replicas.peer.call.peer).summaries.query({
    partitions: [partition],
  });
  const { trimmedTo = 0, purgedTo = 0 } = there[0] ?? {};
  // If the peer must trim or purge first, leave that to a session.
  if (trimmedTo < store.trimmedTo(partition) || purgedTo < store.purgedTo(partition)) return;
  if (trimmedTo > store.trimmedTo(partition)) await adoptTrim(store, { partition, counter: trimmedTo });
  const { level, ranges } = RANGE_ROWS;
  const { rows } = await replicas.peer.call.peer.rows.query(
    { partition, level, ranges: [...ranges] },
    { lane: 'bulk' },
  );
  const ours = store.rows(partition, level, ranges);
  replicas.onProgress(partition, { missing: missingByRows(ours, rows) });
  for (const range of missingRanges(ours, rows)) await streamRange(replicas, partition, range);
}

/**
 * Fetches the gaps in one range. Segments with local records are skipped, so an interrupted stream resumes where it
 * ended.
 */
async function streamRange(replicas: RepairPeers, partition: string, range: IndexRange): Promise<void> {
  const { runtime, store, link, signal } = replicas;
  const { to } = range;
  let storing: Promise<void> | undefined;
  let emptyGaps = 0;
  try {
    for (let { from } = range; from <= to && emptyGaps < EMPTY_GAPS_MAX;) {
      const reservation = await link.intake.reserve(new Map([[partition, { from, to }]]), signal);
      try {
        const { gap, next } = firstGap(store, partition, { from, to });
        if (gap !== undefined) reservation.narrow(new Map([[partition, gap]]));
        const page = gap && (await fetchPage(replicas, { partition, ...gap }));
        const end = page?.next ?? next;
        reservation.narrow(new Map([[partition, { from, to: end - 1 }]]));
        from = end;
        const backoffMs = reservation.backoffMs();
        await storing;
        storing = (
          page === undefined
            ? runtime.nextIteration()
            : storePage(replicas, partition, page).then((added) => {
                if (added === 0) emptyGaps++;
              })
        ).finally(reservation.release);
        // Avoid an unhandled rejection: `storing` is awaited only after the next page has arrived.
        storing.catch(() => undefined);
        if (backoffMs > 0) await runtime.pause(backoffMs);
      } catch (thrown) {
        reservation.release();
        throw thrown;
      }
    }
  } finally {
    await storing;
  }
}

async function fetchPage(
  { store: { shipping }, peer, link }: RepairPeers,
  range: RangeRequest,
): Promise<PackedRange> {
  const format = shipping &&
    link.intake.rate.pageBytesMax >= SHIPMENT_PAGE_BYTES_MIN && { format: shipping.format };
  const page = await link.pull(
    (bytesMax) => bulkCalls(peer.call.peer).streamRange.query({ ...range, ...format, bytesMax }),
    packedBytes,
  );
  if (page.next !== undefined && (page.next <= range.from || page.next > range.to))
    throw new MendlogError(
      'MALFORMED',
      'range streaming made no progress: the peer returned an invalid next counter',
    );
  return page;
}

/** Stores a fetched page, and returns the number of new records. */
async function storePage(
  { store: { shipping }, link, onProgress }: RepairPeers,
  partition: string,
  { packed, purgedTo, recordBytes }: PackedRange,
): Promise<number> {
  const isShipment = shipping !== undefined && recordBytes !== undefined;
  const groups = isShipment
    ? shipping.unpack(partition, packed)
    : decodePacked(packed).filter((group) => group.partition === partition);
  const { added } = await link.intake.store(groups, { source: { purgedTo }, isShipment });
  onProgress(partition, { recordsCompared: added, recordsRepaired: added, bytesReceived: packed.length });
  return added;
}
