/**
 * Runs an anti-entropy session with one peer: feeds core's state machine the data it requests from both
 * replicas, and transfers the records it selects.
 */

import {
  type DigestKernel,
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
  type Store,
} from '@mendlog/core';
import {
  AntiEntropySession,
  heldRecords,
  replicaSummary,
  type SessionOptions,
  type SessionOutcome,
  type SessionStep,
  serveItems,
  unreadItems,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import { runCooperatively } from '../../common/run-cooperatively.js';
import type { PeerConnection } from '../../peers/peers.js';
import { adoptTrim } from './adopt-trim.js';
import type { PurgeAdoption } from './purge-adoption.js';

export interface SessionReport extends SessionOutcome {
  /** Bytes of digests, symbols, listings, items and records; message envelopes not counted. */
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

export interface SessionPeers {
  readonly runtime: Runtime;
  readonly kernel: DigestKernel;
  readonly store: Store;
  readonly peer: PeerConnection;
  /** Omitted for a preview, which raises no watermark. */
  readonly purges?: Pick<PurgeAdoption, 'raise'>;
}

export async function runSession(
  replicas: SessionPeers,
  partition: string,
  options: SessionOptions & {
    /** Records that the peer replaces during the session leave it whole. The caller fetches their successors. */
    readonly ignoresReplaced?: boolean;
  },
): Promise<SessionReport> {
  const { runtime, kernel, store } = replicas;
  const { peer } = replicas.peer.call;
  const session = new AntiEntropySession(kernel, options);
  const bytes = { sent: 0, received: 0 };
  let unread = 0;
  let adopted = 0;
  let step: SessionStep = session.start();
  for (;;) {
    switch (step.need) {
      case 'roots': {
        const there = await peer.root.query({ partition });
        bytes.received += there.root.length;
        step = session.roots(replicaSummary(store, partition), there);
        break;
      }
      case 'trim': {
        const { trimTo: counter, withRetried } = step;
        const theirs = withRetried ? await peer.retriedAppends.query({ partition }) : undefined;
        await adoptTrim(store, { partition, counter, retried: theirs?.packed });
        const ours = withRetried ? store.retriedAppends(partition) : undefined;
        await peer.trim.mutate({ partition, counter, retried: ours }).catch(blamePeer);
        step = session.raised();
        break;
      }
      case 'purge': {
        adopted += (await replicas.purges?.raise(partition, step.purgeTo)) ?? 0;
        await peer.purge.mutate({ partition, counter: step.purgeTo }).catch(blamePeer);
        step = session.raised();
        break;
      }
      case 'rows': {
        const ranges = [...step.ranges];
        const { rows } = await peer.rows.query({ partition, level: step.level, ranges });
        bytes.received += rows.length;
        step = session.rows(store.rows(partition, step.level, ranges), rows);
        break;
      }
      case 'held':
        step = session.held(
          await runCooperatively(runtime, heldRecords(store, { partition, segments: step.segments })),
        );
        break;
      case 'symbols': {
        const { first, symbols } = step;
        const segments = [...step.segments];
        const { answer } = await peer.symbols.query({ partition, segments, first, symbols });
        if (answer !== undefined) bytes.received += answer.message.length + answer.row.length;
        step = session.symbols(answer);
        break;
      }
      case 'listings': {
        const here = step.ranges.map((range) => store.list(partition, range));
        const { listings } = await peer.list.query({
          ranges: step.ranges.map((range) => ({ partition, range })),
        });
        bytes.received += listings.reduce((sum, listing) => sum + listing.entries.length, 0);
        step = session.listings(here, listings);
        break;
      }
      case 'transfer': {
        const { purgedTo } = step;
        const pulled = await pull(replicas, { partition, items: step.pull, purgedTo });
        const pushed = await push(replicas, { partition, items: step.push, purgedTo });
        bytes.received += pulled.received + pushed.received;
        bytes.sent += pulled.sent + pushed.sent;
        unread += pulled.unread + pushed.unread;
        // Unreadable records fail the session only at the end, after all others are transferred.
        step = session.transferred((options.ignoresReplaced ? 0 : pulled.vanished) + pulled.unread);
        break;
      }
      case 'nothing':
        if (unread > 0)
          throw new MendlogError(
            'NOT_FOUND',
            `${unread} reads of listed records failed: the records are corrupt`,
          );
        return {
          ...step.outcome,
          missingHere: step.outcome.missingHere + adopted,
          bytesSent: bytes.sent,
          bytesReceived: bytes.received,
        };
    }
  }
}

/** Rethrows. A full disk is marked as the peer's, since this node can still fetch from it. */
function blamePeer(cause: unknown): never {
  if (!(cause instanceof MendlogError) || cause.code !== 'DISK_FULL') throw cause;
  throw new MendlogError(cause.code, cause.message, {
    details: { ...cause.details, isPeerFull: true },
    cause,
  });
}

/** The bytes that a transfer used, and how many of its records could not be transferred. */
interface Transfer {
  readonly sent: number;
  readonly received: number;
  /** Records that are listed but corrupt. */
  readonly unread: number;
  /** Records that were removed after they were listed. */
  readonly vanished: number;
}

/** The records to transfer, and the purge watermark of their source. */
interface Moved {
  readonly partition: string;
  readonly items: readonly RecordItem[];
  readonly purgedTo: number;
}

/** Fetches the records from the peer. */
async function pull(replicas: SessionPeers, { partition, items, purgedTo }: Moved): Promise<Transfer> {
  const total = { sent: 0, received: 0, unread: 0, vanished: 0 };
  for (let at = 0; at < items.length; ) {
    const requested = items.slice(at, at + LIMITS.recordItemsMax);
    const packedItems = packRecordItems(requested);
    const response = await replicas.peer.call.peer.items.query({ partition, items: packedItems });
    const { answered, vanished } = response;
    const frames = requestedFrames(partition, requested, response.packed);
    const unread = unreadItems(requested.length, { frames, answered, vanished });
    if (frames.length > 0) {
      const groups = [packItems(partition, frames)];
      const { trimmed, purged } = await replicas.store.apply(groups, [], { purgedTo });
      // A watermark has risen in the meantime, and records at or below it were rejected.
      if (trimmed.length + purged.length > 0) total.vanished++;
    }
    total.sent += packedItems.length;
    total.received += response.packed.length;
    total.unread += unread;
    total.vanished += vanished;
    at += answered;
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

/** Sends the records to the peer. */
async function push(replicas: SessionPeers, { partition, items, purgedTo }: Moved): Promise<Transfer> {
  const total = { sent: 0, received: 0, unread: 0, vanished: 0 };
  for (let at = 0; at < items.length; ) {
    const served = serveItems(replicas.store, partition, items.slice(at, at + LIMITS.recordItemsMax));
    const packed = encodePacked([packItems(partition, served.frames)]);
    if (served.frames.length > 0)
      await replicas.peer.call.peer.store.mutate({ packed, source: { purgedTo } }).catch(blamePeer);
    total.sent += packed.length;
    total.unread += served.answered - served.vanished - served.frames.length;
    total.vanished += served.vanished;
    at += served.answered;
  }
  return total;
}
