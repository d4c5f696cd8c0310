/** Transfers the records that a session has found missing, except those that another transfer has brought since. */
import {
  decodePacked,
  encodePacked,
  formatVersion,
  frameVersion,
  itemsOf,
  LIMITS,
  MendlogError,
  packItems,
  packRecordItems,
  type RecordItem,
} from '@mendlog/core';
import {
  counterSpan,
  missingItems,
  type PartitionFrame,
  serveItems,
  unreadItems,
} from '@mendlog/core/repair';
import { packedBytes } from '../copying/healing-link.ts';
import { recordsIn } from '../copying/healing-pacer.ts';
import type { RepairPeers } from './session-peers.ts';

/** How many records could not be transferred. */
interface Shortfall {
  /** Records that are listed but corrupt. */
  unread: number;
  /** Records that were removed after they were listed. */
  vanished: number;
}

/** The records to transfer, and the purge watermark of their source. */
interface Moved {
  readonly partition: string;
  readonly items: readonly RecordItem[];
  readonly purgedTo: number;
}

/** Fetches the records from the peer. */
export async function pullItems(
  { store, peer, link, signal, onProgress }: RepairPeers,
  { partition, items, purgedTo }: Moved,
): Promise<Shortfall> {
  const total = { unread: 0, vanished: 0 };
  let countMax: number = LIMITS.recordItemsMax;
  for (const rest = [...items]; rest.length > 0;) {
    const next = rest.splice(0, countMax);
    using _reservation = await link.intake.reserve(new Map([[partition, counterSpan(next)]]), signal);
    const requested = missingItems(store, partition, next);
    if (requested.length === 0) continue;
    const packedItems = packRecordItems(requested);
    const { packed, answered, vanished } = await link.pull(
      (bytesMax) => peer.call.peer.items.query({ partition, items: packedItems, bytesMax }),
      packedBytes,
    );
    const frames = requestedFrames(partition, requested, packed);
    total.unread += unreadItems(requested.length, { frames, answered, vanished });
    total.vanished += vanished;
    rest.unshift(...requested.slice(answered));
    countMax = Math.min(LIMITS.recordItemsMax, 2 * (answered < requested.length ? answered : countMax));
    onProgress(partition, { bytesSent: packedItems.length, bytesReceived: packed.length });
    if (frames.length === 0) continue;
    const { added, trimmed, purged } = await link.intake.store([packItems(partition, frames)], {
      source: { purgedTo },
    });
    // A watermark has risen in the meantime, and records at or below it were rejected.
    if (trimmed.length + purged.length > 0) total.vanished++;
    onProgress(partition, { recordsRepaired: added });
  }
  return total;
}

/** Drops unrequested and duplicate frames, so that one record cannot be counted in place of another. */
function requestedFrames(
  partition: string,
  requested: readonly RecordItem[],
  packed: Uint8Array,
): Uint8Array[] {
  const wanted = new Set(requested.map(({ counter }) => counter));
  const frames = new Map<string, Uint8Array>();
  for (const group of decodePacked(packed)) {
    if (group.partition !== partition) continue;
    for (const frame of itemsOf(group)) {
      const version = frameVersion(frame);
      if (wanted.has(version.counter)) frames.set(formatVersion(version), frame);
    }
  }
  return [...frames.values()];
}

/** Sends the records to the peer. Returns how many are corrupt. */
export async function pushItems(
  { store, peer, link, onProgress }: RepairPeers,
  { partition, items, purgedTo }: Moved,
): Promise<number> {
  let unread = 0;
  for (let at = 0; at < items.length;) {
    const slices = link.intake.pacer.begin();
    const page: PartitionFrame[] = [];
    for (let bytesLeft = link.pushBytesMax; bytesLeft > 0 && at < items.length;) {
      const bytesMax = Math.min(bytesLeft, slices.bytesMax());
      const { frames, answered, vanished } = serveItems(
        store,
        partition,
        items.slice(at, at + recordsIn(bytesMax)),
        bytesMax,
      );
      const bytes = frames.reduce((sum, { length }) => sum + length, 0);
      page.push(...frames.map((frame) => ({ partition, frame })));
      unread += answered - vanished - frames.length;
      at += answered;
      bytesLeft -= bytes;
      await slices.did(bytes);
    }
    await link.push(page, {
      peer,
      async send(groups, claim) {
        const packed = encodePacked(groups);
        const { added } = await peer.call.peer.replay
          .mutate({ packed, source: { purgedTo }, claim })
          .catch(blamePeer);
        onProgress(partition, { recordsRepaired: added, bytesSent: packed.length, isPush: true });
      },
    });
  }
  return unread;
}

/**
 * Rethrows an error from a call to the peer. DISK_FULL is marked with `isPeerFull`, so that the caller knows that this
 * node can still fetch from the peer.
 */
export function blamePeer(cause: unknown): never {
  if (!(cause instanceof MendlogError) || cause.code !== 'DISK_FULL') throw cause;
  throw new MendlogError(cause.code, cause.message, {
    details: { ...cause.details, isPeerFull: true },
    cause,
  });
}
