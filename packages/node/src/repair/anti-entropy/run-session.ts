/**
 * Runs an anti-entropy session with one peer: feeds core's state machine the data it requests from both
 * replicas, and transfers the records it selects.
 */

import { type Listing, MendlogError, packIndexedRows, unpackIndexedRows } from '@mendlog/core';
import {
  AntiEntropySession,
  heldRecords,
  missingByRoots,
  missingByRows,
  type ProgressReport,
  replicaSummary,
  type SessionOptions,
  type SessionOutcome,
  type SessionStep,
} from '@mendlog/core/repair';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import { adoptTrim } from './adopt-trim.ts';
import { blamePeer, pullItems, pushItems } from './item-copy.ts';
import type { RepairPeers } from './session-peers.ts';

/**
 * Runs one anti-entropy session to its end. If it meets corrupt records, it transfers the others and then rejects with
 * NOT_FOUND. The bytes that it reports as progress exclude message envelopes.
 */
export async function runSession(
  replicas: RepairPeers,
  partition: string,
  options: SessionOptions & {
    /**
     * If set, this node counts as caught up (SessionOutcome.isCaughtUp) even if records disappear from the peer before
     * they are pulled, by being overwritten, trimmed or purged. The caller must fetch any newer versions itself.
     */
    readonly ignoresReplaced?: boolean;
  } = {},
): Promise<SessionOutcome> {
  const { runtime, kernel, store, link, purges } = replicas;
  const { peer } = replicas.peer.call;
  const session = new AntiEntropySession(kernel, {
    ...options,
    listingBytesMax: () => Math.min(link.pullBytesMax, link.intake.pacer.begin().bytesMax()),
  });
  const report = (more: ProgressReport): void => replicas.onProgress(partition, more);
  const received = (bytesReceived: number): void => report({ bytesReceived });
  let unread = 0;
  let adopted = 0;
  let step: SessionStep = session.start();
  for (;;) {
    switch (step.need) {
      case 'roots': {
        const there = await peer.root.query({ partition });
        received(there.root.length);
        const here = replicaSummary(store, partition);
        step = session.onRoots(here, there);
        report({ missing: missingByRoots(here.root, there.root) });
        break;
      }
      case 'trim': {
        const { trimTo: counter, withRetried } = step;
        const theirs = withRetried ? await peer.retriedAppends.query({ partition }) : undefined;
        await adoptTrim(store, { partition, counter, retried: theirs?.packed });
        const ours = withRetried ? store.retriedAppends(partition) : undefined;
        await peer.trim.mutate({ partition, counter, retried: ours }).catch(blamePeer);
        step = session.onWatermarksRaised();
        break;
      }
      case 'purge': {
        adopted += await purges.raise(partition, step.purgeTo, report);
        await peer.purge.mutate({ partition, counter: step.purgeTo }).catch(blamePeer);
        step = session.onWatermarksRaised();
        break;
      }
      case 'rows': {
        const ranges = [...step.ranges];
        const { rows } = await peer.rows.query({ partition, level: step.level, ranges }, { lane: 'bulk' });
        received(rows.length);
        const ours = store.rows(partition, step.level, ranges);
        step = session.onRows(options.onlyPulls ? rowsAlsoIn(ours, rows) : ours, rows);
        report({ missingAtLeast: missingByRows(ours, rows) });
        break;
      }
      case 'held':
        step = session.onLocalRecords(
          await runCooperatively(runtime, heldRecords(store, { partition, segments: step.segments })),
        );
        break;
      case 'symbols': {
        const { first, symbols } = step;
        const segments = [...step.segments];
        const { answer } = await peer.symbols.query({ partition, segments, first, symbols });
        if (answer !== undefined) received(answer.message.length + answer.row.length);
        step = session.onSymbols(answer);
        break;
      }
      case 'listings': {
        const ranges = step.ranges.map((range) => ({ partition, range }));
        const request = async () => (await peer.list.query({ ranges }, { lane: 'bulk' })).listings;
        const here = step.ranges.map((range) => store.list(partition, range));
        const listings = await link.pull(request, listedBytes);
        received(listedBytes(listings));
        step = session.onListings(here, listings);
        break;
      }
      case 'transfer': {
        const { purgedTo } = step;
        report({ missingAtLeast: { here: step.pull.length, there: step.push.length } });
        const pulled = await pullItems(replicas, { partition, items: step.pull, purgedTo });
        unread += pulled.unread + (await pushItems(replicas, { partition, items: step.push, purgedTo }));
        // Unreadable records fail the session only at the end, after all others are transferred.
        step = session.onCopied((options.ignoresReplaced ? 0 : pulled.vanished) + pulled.unread);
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
        };
    }
  }
}

function rowsAlsoIn(rows: Uint8Array, others: Uint8Array): Uint8Array {
  const known = unpackIndexedRows(others);
  return packIndexedRows(new Map([...unpackIndexedRows(rows)].filter(([index]) => known.has(index))));
}

function listedBytes(listings: readonly Listing[]): number {
  return listings.reduce((sum, { entries }) => sum + entries.length, 0);
}
