/**
 * Lets the names of dropped partitions go from the catalog, so that partitions may come and go for ever.
 *
 * One node asks all to seal their catalogs, which takes that none is away. Where all have the same entries then, and nothing is
 * under way, no node that is late can bring an old entry back, and the names that were dropped are forgotten: here first,
 * and by the others when they compare (catalog-sync.ts). The stores' trim watermarks stay.
 */

import { toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import { PeriodicTask } from '../../common/periodic-task.js';
import type { Peers } from '../membership/peer-liveness.js';
import type { Catalog } from './catalog.js';

const TURN_MS = 2_000;
/** Fewer are not worth it; nor is less than this share of all, since the other nodes fetch all entries afterwards. */
const DROPPED_MIN = 64;
const DROPPED_SHARE_MIN = 1 / 8;

export interface CatalogCleanerOptions {
  readonly runtime: Runtime;
  readonly catalog: Catalog;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'isAlive' | 'connectionTo'>;
  readonly incarnation: string;
  readonly log: Log;
}

export class CatalogCleaner {
  readonly #options: CatalogCleanerOptions;
  readonly #turns: PeriodicTask;

  constructor(options: CatalogCleanerOptions) {
    this.#options = options;
    this.#turns = new PeriodicTask(options.runtime, TURN_MS, async () => {
      try {
        await this.#turn();
      } catch (thrown) {
        const { message } = toMendlogError(thrown);
        options.log.info('names of dropped partitions are kept for now', { error: message });
      }
    });
  }

  async close(): Promise<void> {
    await this.#turns.close();
  }

  async #turn(): Promise<void> {
    const { catalog, incarnation, peers } = this.#options;
    const isFirst = peers.nodeIds.every((nodeId) => peers.self <= nodeId);
    if (!isFirst || !peers.nodeIds.every((nodeId) => peers.isAlive(nodeId))) return;
    const dropped = catalog.dropped().length;
    if (dropped < DROPPED_MIN || dropped < DROPPED_SHARE_MIN * catalog.size) return;
    // A seal makes changes that are under way begin again, so it waits for a moment without any.
    if (!(await this.#areEqualSealedTo(0))) return;
    const { counter } = catalog.nextVersion(incarnation);
    if (await this.#areEqualSealedTo(counter)) await catalog.forgetDropped(counter);
  }

  /** Whether all nodes have the same entries then, and nothing is under way. */
  async #areEqualSealedTo(counter: number): Promise<boolean> {
    const { catalog, peers } = this.#options;
    const question = { entries: [], seal: counter };
    const answers = await Promise.all(
      peers.nodeIds.map((nodeId) =>
        nodeId === peers.self
          ? catalog.answer(question)
          : peers.connectionTo(nodeId).call.peer.mergeCatalog.mutate(question),
      ),
    );
    const { digest } = catalog;
    return answers.every(
      ({ sealed }) => sealed?.isSettled === true && Buffer.compare(sealed.digest, digest) === 0,
    );
  }
}
