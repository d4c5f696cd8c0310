/**
 * Brings what this replica lacks in long stretches, before a session finds the rest: the next page is on its way while one
 * is stored.
 */

import { decodePacked, type IndexRange, MendlogError, missingRanges, RANGE_ROWS } from '@mendlog/core';
import type { PackedRange } from '../protocol/packed-snapshots.js';
import { adoptTrim } from './adopt-trim.js';
import type { SessionPeers } from './run-session.js';

/** Is told of what has moved. Throws where the node ends meanwhile: a partition may take hours. */
type Moved = (records: number, bytes: number) => void;

export async function streamRanges(
  sides: Pick<SessionPeers, 'store' | 'peer'>,
  partition: string,
  moved: Moved,
): Promise<void> {
  const { store } = sides;
  const { sides: there } = await sides.peer.call.peer.sides.query({ partitions: [partition] });
  const { trimmedTo = 0, purgedTo = 0 } = there[0] ?? {};
  // What the peer is to throw away first, a session tells it.
  if (trimmedTo < store.trimmedTo(partition) || purgedTo < store.purgedTo(partition)) return;
  if (trimmedTo > store.trimmedTo(partition)) await adoptTrim(store, { partition, counter: trimmedTo });
  const { level, ranges } = RANGE_ROWS;
  const { rows } = await sides.peer.call.peer.rows.query({ partition, level, ranges: [...ranges] });
  for (const stretch of missingRanges(store.rows(partition, level, ranges), rows))
    await streamRange(sides, { partition, ...stretch }, moved);
}

async function streamRange(
  { store, peer: { call } }: Pick<SessionPeers, 'store' | 'peer'>,
  { partition, from, to }: IndexRange & { readonly partition: string },
  moved: Moved,
): Promise<void> {
  const ask = async (first: number): Promise<PackedRange> => {
    const page = await call.peer.stretch.query({ partition, from: first, to });
    if (page.next !== undefined && (page.next <= first || page.next > to))
      throw new MendlogError('MALFORMED', 'a stretch does not go on');
    return page;
  };
  let coming: Promise<PackedRange> | undefined = ask(from);
  while (coming !== undefined) {
    const { packed, purgedTo, next }: PackedRange = await coming;
    coming = next === undefined ? undefined : ask(next);
    // Where storing fails, nobody waits for it.
    coming?.catch(() => undefined);
    const groups = decodePacked(packed).filter((group) => group.partition === partition);
    const { added } = await store.apply(groups, [], { purgedTo });
    moved(added, packed.length);
  }
}
