/** A process's lease on the consumer of one partition. */
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { ConsumeSettings } from './consume-options.ts';
import { HeldLease, LeaseOutage, type Progress, type Term } from './held-lease.ts';
import { callLeases, leasePollsOf } from './lease-polls.ts';

export class ConsumerLease extends HeldLease {
  readonly #settings: ConsumeSettings;
  readonly #owner: string;

  constructor(pool: NodePool, settings: ConsumeSettings) {
    super(pool, new LeaseOutage(pool, settings.onError));
    this.#settings = settings;
    this.#owner = pool.runtime.randomUUID();
  }

  /** Acquires the lease, waiting until no other process holds it. Resolves to undefined if the signal aborts first. */
  async acquire(signal: AbortSignal | undefined): Promise<Term | undefined> {
    const { partition, consumer } = this.#settings;
    const { outage } = this;
    while (signal?.aborted !== true) {
      const term = await this.#send({}).catch(outage.failed);
      if (term !== undefined) return term;
      await leasePollsOf(this.pool).wanted.wait(
        // An attempt that failed may have made this process the owner.
        {
          lease: [partition, consumer],
          onState: (isFree) => isFree || outage.isFailing,
          onError: outage.failed,
        },
        signal,
      );
    }
    return undefined;
  }

  keep({ generation }: Term, isDue: () => boolean, signal: AbortSignal): Promise<void> {
    const { partition, consumer } = this.#settings;
    return leasePollsOf(this.pool).held.wait(
      {
        lease: [partition, consumer, this.#owner, generation],
        onState: (droppedTo) => {
          if (typeof droppedTo !== 'number') return true;
          [this.outage.isFailing, this.droppedTo] = [false, droppedTo];
          return isDue();
        },
        onError: this.outage.failed,
      },
      signal,
    );
  }

  protected async commit(
    { generation }: Term,
    progress: Progress | undefined,
    release: boolean,
  ): Promise<boolean> {
    const { cursor, hasUsedTime } = progress ?? {};
    return (await this.#send({ generation, cursor, hasUsedTime, release })) !== undefined;
  }

  async #send(renewal: object): Promise<Term | undefined> {
    const { partition, consumer, leaseMs, start } = this.#settings;
    const input = {
      partitionId: partition,
      name: consumer,
      owner: this.#owner,
      leaseMs,
      from: start,
      ...renewal,
    };
    const { lease } = await callLeases(this.pool, ({ renew }, how) => renew.mutate(input, how));
    [this.outage.isFailing, this.droppedTo] = [false, lease?.droppedTo ?? 0];
    return lease;
  }
}
