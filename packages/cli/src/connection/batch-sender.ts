/** Appends a batch as a whole, so that its records stay in order however often it has to be sent. */
import type { NodePool } from '@mendlog/client/internal';
import { draftsOfAttempt, encodeDrafts, lruCache, MendlogError, newAppendDrafts } from '@mendlog/core';
import type { WriteLevel } from '@mendlog/core/quorum';

/** Sends one attempt of a batch. All attempts carry the same idempotency keys, so only one copy of a record remains. */
export type SendBatch = (attempt: number) => Promise<void>;

const FLOORS_MAX = 10_000;

export class BatchSender {
  readonly #pool: NodePool;
  readonly #consistency: WriteLevel | undefined;
  /**
   * The last counter written to each partition. The next batch asks for higher counters, which keeps batches in order
   * at consistency levels below a majority.
   */
  readonly #floors = lruCache<string, number>(FLOORS_MAX);

  constructor(pool: NodePool, consistency: WriteLevel | undefined) {
    this.#pool = pool;
    this.#consistency = consistency;
  }

  prepare(partition: string, values: readonly Uint8Array[]): SendBatch {
    const drafts = newAppendDrafts(this.#pool.runtime, partition, values);
    const floor = this.#floors.get(partition) ?? 0;
    return async (attempt) => {
      const packed = encodeDrafts([{ partition, drafts: draftsOfAttempt(drafts, attempt), floor }]);
      await this.#pool.request(partition, async ({ call }) => {
        const {
          counters: [first],
          refused: [refusal],
        } = await call.batches.write.mutate({ packed, consistency: this.#consistency });
        if (refusal !== undefined) throw MendlogError.fromShape(refusal[1]);
        if (first === undefined)
          throw new MendlogError('INTERNAL', 'the response has no result for this write');
        this.#floors.set(partition, first + drafts.length - 1);
      });
    };
  }
}
