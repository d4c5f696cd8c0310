/**
 * Removes dropped partitions from the catalog, so that it does not grow without bound. One node does so while all are up:
 *
 *   1. It has all nodes seal their catalogs, that is, reject any further proposal up to a counter. If none of those is
 *      undecided, no more entries up to that counter can be committed.
 *   2. It fetches their entries, so that it knows every partition that still exists.
 *   3. It sends them the drops, so that each has trimmed its records, and none can bring an older entry back.
 *   4. It removes the dropped names. The others do when they sync (catalog-sync.ts).
 *
 * Changes with later ballots continue meanwhile. The stores keep their trim watermarks.
 */

import { chunksOf, equalBytes, toMendlogError } from '@mendlog/core';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { Catalog } from './catalog.ts';
import type { CatalogSync } from './catalog-sync.ts';

const INTERVAL_MS = 2_000;
/** A counter is sealed this many passes after it was current, because a seal restarts the changes below it. */
const AGE_PASSES = 2;
/** A cleanup needs at least this many dropped entries. */
const DROPPED_MIN = 64;
const SENT_ENTRIES_MAX = 1024;

export interface CatalogCleanerOptions extends CommonParts<'incarnation' | 'runtime' | 'log'> {
  readonly catalog: Catalog;
  readonly catalogSync: Pick<CatalogSync, 'fetchAnew'>;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'isAlive' | 'connectionTo' | 'view'>;
  /** Called with the dropped partitions before their entries are removed. A rejection postpones the cleanup. */
  readonly beforeForgetting: (partitions: readonly string[]) => Promise<void>;
}

export function startCatalogCleaner(options: CatalogCleanerOptions): Task {
  const { runtime, log, catalog, incarnation, peers } = options;
  let counters: number[] = [];
  return tasksOf(runtime).every('catalog-cleanup', INTERVAL_MS, async () => {
    const isLeading = peers.nodeIds.every((nodeId) => peers.self <= nodeId && peers.isAlive(nodeId));
    const isDue = isLeading && peers.view.current.move === undefined && catalog.droppedCount >= DROPPED_MIN;
    counters = isDue ? [catalog.nextVersion(incarnation).counter, ...counters.slice(0, AGE_PASSES)] : [];
    const counter = counters[AGE_PASSES];
    try {
      if (counter !== undefined) await forgetUpTo(options, counter);
    } catch (thrown) {
      const { message } = toMendlogError(thrown);
      reportUnlessCoded(runtime, 'catalog-cleanup', thrown);
      log.info('catalog cleanup of dropped partitions postponed', { error: message });
    }
  });
}

async function forgetUpTo(options: CatalogCleanerOptions, counter: number): Promise<void> {
  const { catalog, catalogSync, peers, beforeForgetting } = options;
  const { epoch } = peers.view;
  const others = peers.nodeIds.filter((nodeId) => nodeId !== peers.self);
  const callOf = (nodeId: string) => peers.connectionTo(nodeId).call.peer.mergeCatalog;
  const request = { entries: [], seal: counter };
  const seals = await Promise.all([
    catalog.answer(request),
    ...others.map(async (id) => callOf(id).mutate(request)),
  ]);
  // @mutation forgotten-while-undecided
  if (!seals.every(({ sealed }) => sealed?.isSettled)) return;
  const { digest } = catalog;
  const areEqual = seals.every(({ sealed }) => sealed !== undefined && equalBytes(sealed.digest, digest));
  // @mutation forgotten-without-fetch
  if (!areEqual) for (const nodeId of others) await catalogSync.fetchAnew(nodeId);
  const dropped = catalog.dropped(counter);
  const drops = dropped.flatMap((partition) => catalog.entry(partition) ?? []);
  // @mutation forgotten-before-spread
  if (!areEqual)
    for (const entries of chunksOf(drops, SENT_ENTRIES_MAX))
      await Promise.all(others.map(async (nodeId) => callOf(nodeId).mutate({ entries })));
  peers.view.expect(epoch);
  await beforeForgetting(dropped);
  await catalog.forget(dropped, counter);
}
