/**
 * Raises purge watermarks. A watermark asserts that any record missing at or below it was deleted or
 * replaced, so a replica that took no part in proving a purge must first make that true:
 *
 *   fetch all records of a peer with the watermark --> discard the keys it lacks --> raise the watermark
 *
 * Invariant: if it is interrupted or backed up at any point, the replica has lost no live record, and its watermark
 * covers no live record that it lacks. The exception is an engine without Store.adoptPurge, which drops everything up
 * to the watermark first and then fetches it again.
 *
 * Example: C is restored from a backup that has key k. Since then, A and B have deleted k and purged the tombstone. C
 * copies A's records, discards k because A lacks it, and only then raises its own watermark.
 */

import { APPEND_NAMESPACE, frameKey, MendlogError, type Version } from '@mendlog/core';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import { abortablePeer } from '../copying/abortable-peer.ts';
import { stoppedByOperator } from '../copying/interruption.ts';
import type { RecordCopier } from '../copying/record-copier.ts';
import type { CorruptionRepair } from './corruption-repair.ts';
import { type CopySource, copyByListing } from './listing-copy.ts';

export interface PurgeAdoptionOptions extends CommonParts<'store' | 'peers'> {
  readonly copier: RecordCopier;
  readonly placement: Pick<Placement, 'replicaSet'>;
  readonly corruptRecords: CorruptionRepair;
  /**
   * Returns the version origins of the writes that this node coordinated while recovering. Those may have low counters,
   * but are newer than the purge, so they must not be discarded.
   */
  readonly recoveryOrigins: () => readonly string[];
}

export class PurgeAdoption {
  readonly #options: PurgeAdoptionOptions;
  readonly #running = new Map<string, Promise<number>>();
  readonly #stops = new Map<string, AbortController>();

  constructor(options: PurgeAdoptionOptions) {
    this.#options = options;
  }

  /**
   * Raises a partition's purge watermark to `counter`, after copying from a peer if this replica missed the proof.
   * Returns the number of records fetched. Rejects with UNAVAILABLE if no live peer has the watermark.
   */
  async raise(partition: string, counter: number, onProgress?: CopySource['onProgress']): Promise<number> {
    const { store } = this.#options;
    // Up to its fence, this replica took part in the proof. Up to the trim watermark, it has nothing to lose.
    const isSafe = () =>
      counter <= Math.max(store.summary(partition)?.fencedTo ?? 0, store.trimmedTo(partition));
    let fetched = 0;
    // @mutation purge-without-fence
    if (!isSafe()) {
      // Only the caller that starts an adoption counts its records.
      const isFirst = !this.#running.has(partition);
      const running =
        this.#running.get(partition) ??
        this.#adopt(partition, counter, onProgress).finally(() => {
          this.#running.delete(partition);
          this.#stops.delete(partition);
        });
      this.#running.set(partition, running);
      const adopted = await running;
      if (isFirst) fetched = adopted;
      if (!isSafe()) throw noSource(partition, counter);
    }
    await store.purge(partition, counter);
    return fetched;
  }

  /** Aborts the adoption of one partition, or of all by default. The records fetched so far are kept. */
  stop(partition?: string): void {
    for (const [name, stop] of this.#stops)
      if (partition === undefined || name === partition) stop.abort(stoppedByOperator());
  }

  /** Resolves when the adoptions in flight have ended. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#running.values());
  }

  async #adopt(partition: string, counter: number, onProgress: CopySource['onProgress']): Promise<number> {
    const { store, recoveryOrigins } = this.#options;
    const stop = new AbortController();
    this.#stops.set(partition, stop);
    const source = { ...(await this.#sourceOf(partition, counter, stop.signal)), onProgress };
    let fetched = 0;
    // @mutation dropped-before-fetched
    await store.adoptPurge(partition, source.purgedTo, async (discard) => {
      let hasStale = false;
      fetched += await copyByListing(source, async () => {
        hasStale = true;
      });
      // A second pass, so that a record's replacement is stored before the record is discarded.
      // @mutation watermark-before-removal
      if (hasStale)
        fetched += await copyByListing(source, (versions) =>
          discard(
            versions.filter(
              (version) => !recoveryOrigins().includes(version.origin) && isDeletable(source, version),
            ),
          ),
        );
    });
    return fetched;
  }

  async #sourceOf(partition: string, counter: number, signal: AbortSignal): Promise<CopySource> {
    const { store, peers, placement, corruptRecords, copier } = this.#options;
    for (const nodeId of placement.replicaSet(partition)) {
      if (nodeId === peers.self || !peers.isAlive(nodeId)) continue;
      const peer = abortablePeer(peers.connectionTo(nodeId), signal);
      const { purgedTo } = await peer.call.peer.root.query({ partition });
      if (purgedTo < counter) continue;

      return { store, partition, peer, purgedTo, corruptRecords, signal, link: copier.linkTo(nodeId) };
    }
    throw noSource(partition, counter);
  }
}

/**
 * Whether a delete could have removed this record. Only keys can be deleted: an append that the peer lacks stays, as
 * does a tombstone until the purge.
 */
function isDeletable({ store, partition }: CopySource, version: Version): boolean {
  const [frame] = store.readVersions(partition, [version], 1);
  if (frame === undefined) return true;
  const keyed = frameKey(frame);
  return keyed !== undefined && keyed.key[0] !== APPEND_NAMESPACE && !keyed.isTombstone;
}

function noSource(partition: string, counter: number): MendlogError {
  return new MendlogError(
    'UNAVAILABLE',
    `no live replica has a complete copy of ${partition} purged to ${counter}`,
  );
}
