/**
 * Removes dropped partitions from the catalog, so that it does not grow without bound.
 *
 * One node asks all nodes to seal their catalogs, that is, to reject any further proposal up to a given counter. Every
 * node must therefore be up. If they then have the same entries and no change is in flight, no lagging node can bring
 * an old entry back. The dropped names are then removed: here first, and on the other nodes when they sync
 * (catalog-sync.ts). The stores keep their trim watermarks.
 */

import { equalBytes, toMendlogError } from '@mendlog/core';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { Catalog } from './catalog.ts';

const INTERVAL_MS = 2_000;
/**
 * A cleanup needs at least this many dropped entries, and DROPPED_SHARE_MIN of the catalog, because it makes the other
 * nodes refetch all entries.
 */
const DROPPED_MIN = 64;
const DROPPED_SHARE_MIN = 1 / 8;

export interface CatalogCleanerOptions extends CommonParts<'incarnation' | 'runtime' | 'log'> {
  readonly catalog: Catalog;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'isAlive' | 'connectionTo' | 'view'>;
  /** Called with the dropped partitions before their entries are removed. A rejection postpones the cleanup. */
  readonly beforeForgetting: (partitions: readonly string[]) => Promise<void>;
}

export function startCatalogCleaner(options: CatalogCleanerOptions): Task {
  const { runtime, log } = options;
  return tasksOf(runtime).every('catalog-cleanup', INTERVAL_MS, async () => {
    try {
      await runPass(options);
    } catch (thrown) {
      const { message } = toMendlogError(thrown);
      reportUnlessCoded(runtime, 'catalog-cleanup', thrown);
      log.info('catalog cleanup of dropped partitions postponed', { error: message });
    }
  });
}

async function runPass(options: CatalogCleanerOptions): Promise<void> {
  const { catalog, incarnation, peers, beforeForgetting } = options;
  const { epoch, move } = peers.view.current;
  if (move !== undefined) return;
  const isFirst = peers.nodeIds.every((nodeId) => peers.self <= nodeId);
  if (!isFirst || !peers.nodeIds.every((nodeId) => peers.isAlive(nodeId))) return;
  const dropped = catalog.dropped().length;
  if (dropped < DROPPED_MIN || dropped < DROPPED_SHARE_MIN * catalog.size) return;
  // Sealing forces the changes in flight to restart, so first check that there are none. Counter 0 seals nothing.
  if (!(await areEqualSealedTo(options, 0))) return;
  peers.view.expect(epoch);
  const { counter } = catalog.nextVersion(incarnation);
  if (!(await areEqualSealedTo(options, counter))) return;
  await beforeForgetting(catalog.dropped(counter));
  await catalog.forgetDropped(counter);
}

/** Makes all nodes reject proposals up to `counter`. Returns whether they have the same entries and no change in flight. */
async function areEqualSealedTo(
  { catalog, peers }: CatalogCleanerOptions,
  counter: number,
): Promise<boolean> {
  const request = { entries: [], seal: counter };
  const responses = await Promise.all(
    peers.nodeIds.map((nodeId) =>
      nodeId === peers.self
        ? catalog.answer(request)
        : peers.connectionTo(nodeId).call.peer.mergeCatalog.mutate(request),
    ),
  );
  const { digest } = catalog;
  return responses.every(({ sealed }) => sealed?.isSettled === true && equalBytes(sealed.digest, digest));
}
