/** A replica's part in retention rules: it reports its sizes, and how far its records may be trimmed. */

import { keyRangeOf, prefixDigest, rowCount } from '@mendlog/core';
import {
  excessErasersTo,
  holdsUsedKeys,
  keylessTo,
  olderTo,
  slicesOf,
  storedBytesIn,
} from '@mendlog/core/extensions';
import { matching } from '../../common/matching-partitions.ts';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type {
  Clearance,
  ClearanceRequest,
  Deletion,
  Expiry,
  ReplicaSize,
  ReplicaSlices,
  SizesRequest,
  SlicesRequest,
} from './messages.ts';

type ReplicaUsageOptions = Uses<'runtime' | 'kernel' | 'store' | 'recovery'>;

/**
 * The index bytes per record of an idempotency key, with index pages two thirds full. The index accounts for most of
 * such a record's size.
 */
const REGISTER_INDEX_BYTES = 140;
const ANY_KEY = keyRangeOf({ prefix: '', limit: 1 });

export class ReplicaUsage {
  readonly #options: ReplicaUsageOptions;

  constructor(options: ReplicaUsageOptions) {
    this.#options = options;
  }

  /** Returns the sizes of the matching partitions that have records, in name order. */
  async sizes({ patterns, after, limit, checkpoints }: SizesRequest): Promise<ReplicaSize[]> {
    const { store } = this.#options;
    // A disk that refuses the checkpoint can still report what it has.
    if (checkpoints) await store.usage.checkpoint().catch(() => {});
    return matching(patterns, (prefix) => store.summaries({ prefix, after, hasRecords: true }))
      .take(limit)
      .toArray()
      .map(({ partition, trimmedTo, head, records }) => ({
        partition,
        trimmedTo,
        head,
        storedBytes:
          storedBytesIn(store, partition) + (holdsUsedKeys(partition) ? records * REGISTER_INDEX_BYTES : 0),
      }));
  }

  /**
   * Divides each range into slices with their sizes, from which a size limit's trim points are computed. Omits all
   * records from the oldest current value of a key onward: they cannot be trimmed, and must not cause others to be.
   */
  async slices({ ranges, limitBytes, slicesMin }: SlicesRequest): Promise<ReplicaSlices[]> {
    const { runtime, store } = this.#options;
    const sliced: ReplicaSlices[] = [];
    for (const range of ranges) {
      const to = await runCooperatively(runtime, keylessTo(store, range.partition, range));
      const request = { from: range.from, to, limitBytes, slicesMin };
      const slices = await runCooperatively(runtime, slicesOf(store, range.partition, request));
      sliced.push({ slices, isHeldByKey: to < range.to });
    }
    return sliced;
  }

  /**
   * Returns how far this replica allows a trim of the expired records. With `fence`, it first refuses further writes in
   * the range. A replica that cannot store the fence still responds, with `isFenced` false. Rejects with NO_VOTE if it
   * is not in sync.
   */
  async clearance({ fence, ...expiry }: ClearanceRequest): Promise<Clearance> {
    const { runtime, store, recovery } = this.#options;
    const { partition, from } = expiry;
    recovery.expectInSync(partition, undefined);
    // @mutation rule-trims-unfenced
    const isFenced =
      fence !== undefined && (await store.fence(partition, expiry.to, fence.purgedTo).catch(() => false));
    const expiredTo = await this.#expiredTo(expiry);
    // @mutation rule-trims-keys
    const to = await runCooperatively(runtime, keylessTo(store, partition, { from, to: expiredTo }));
    const hasKeys = !store.supports.listKeys || store.listKeys(partition, ANY_KEY).length > 0;
    return { to, isHeldByKey: to < expiredTo, hasKeys, purgedTo: store.purgedTo(partition), isFenced };
  }

  async deletions(expiries: readonly Expiry[]): Promise<Deletion[]> {
    const { runtime, store } = this.#options;
    const deletions: Deletion[] = [];
    for (const expiry of expiries) {
      const { partition } = expiry;
      const keyless = await runCooperatively(runtime, keylessTo(store, partition, expiry));
      const to = await this.#expiredTo({ ...expiry, to: keyless });
      await store.cleaned();
      const records = store.summary(partition)?.records ?? 0;
      deletions.push({
        partitionId: partition,
        records,
        storedBytes: storedBytesIn(store, partition),
        deletedRecords: this.#recordsTo(partition, to),
        deletedBytes: storedBytesIn(store, partition, { from: 0, to }),
        heldBackRecords: keyless < expiry.to ? records - this.#recordsTo(partition, keyless) : 0,
      });
    }
    return deletions;
  }

  async #expiredTo({ partition, from, to, sizeCut, beforeMs, eraserBytesMax }: Expiry): Promise<number> {
    const { runtime, store } = this.#options;
    const bySize = Math.min(to, Math.max(from - 1, sizeCut));
    const byAge =
      beforeMs === undefined
        ? bySize
        : await runCooperatively(runtime, olderTo(store, partition, { from: bySize + 1, to, beforeMs }));
    if (eraserBytesMax === undefined) return byAge;
    const rest = { from: byAge + 1, to, keptBytes: eraserBytesMax };
    return await runCooperatively(runtime, excessErasersTo(store, partition, rest));
  }

  #recordsTo(partition: string, upTo: number): number {
    const { store, kernel } = this.#options;
    const untrimmed = upTo - store.trimmedTo(partition);
    if (untrimmed <= 0) return 0;
    const digest = prefixDigest(store, kernel, { partition, upTo });
    return digest === undefined ? untrimmed : rowCount(digest);
  }
}
