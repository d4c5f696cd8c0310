/** Streams long missing ranges before a session finds the rest. Prefetches a page while storing the last. */

import { decodePacked, type IndexRange, MendlogError } from '@mendlog/core';
import { missingRanges, RANGE_ROWS } from '@mendlog/core/repair';
import type { PackedRange } from '../../protocol/packed-snapshots.js';
import { adoptTrim } from './adopt-trim.js';
import type { SessionPeers } from './run-session.js';

/** Progress callback. Throws if the node is closing, since one partition may take hours. */
type Moved = (records: number, bytes: number) => void;

export async function streamRanges(
  replicas: Pick<SessionPeers, 'store' | 'peer'>,
  partition: string,
  moved: Moved,
): Promise<void> {
  const { store } = replicas;
  const { sides: there } = await replicas.peer.call.peer.sides.query({ partitions: [partition] });
  const { trimmedTo = 0, purgedTo = 0 } = there[0] ?? {};
  // If the peer must trim or purge first, leave that to a session.
  if (trimmedTo < store.trimmedTo(partition) || purgedTo < store.purgedTo(partition)) return;
  if (trimmedTo > store.trimmedTo(partition)) await adoptTrim(store, { partition, counter: trimmedTo });
  const { level, ranges } = RANGE_ROWS;
  const { rows } = await replicas.peer.call.peer.rows.query({ partition, level, ranges: [...ranges] });
  for (const range of missingRanges(store.rows(partition, level, ranges), rows))
    await streamRange(replicas, { partition, ...range }, moved);
}

async function streamRange(
  { store, peer: { call } }: Pick<SessionPeers, 'store' | 'peer'>,
  { partition, from, to }: IndexRange & { readonly partition: string },
  moved: Moved,
): Promise<void> {
  const { shipping } = store;
  const fetchPage = async (first: number): Promise<PackedRange> => {
    const page = await call.peer.stretch.query({
      partition,
      from: first,
      to,
      ...(shipping && { format: shipping.format }),
    });
    if (page.next !== undefined && (page.next <= first || page.next > to))
      throw new MendlogError(
        'MALFORMED',
        'range streaming made no progress: the peer returned an invalid next counter',
      );
    return page;
  };
  let prefetched: Promise<PackedRange> | undefined = fetchPage(from);
  while (prefetched !== undefined) {
    const { packed, purgedTo, next, recordBytes }: PackedRange = await prefetched;
    prefetched = next === undefined ? undefined : fetchPage(next);
    // Avoids an unhandled rejection if storing fails and the prefetched page is never awaited.
    prefetched?.catch(() => undefined);
    const groups =
      shipping && recordBytes !== undefined
        ? shipping.unpack(partition, packed)
        : decodePacked(packed).filter((group) => group.partition === partition);
    const { added } = await store.apply(groups, [], { purgedTo });
    moved(added, packed.length);
  }
}
