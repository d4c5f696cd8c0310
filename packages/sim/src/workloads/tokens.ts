/**
 * Creates and revokes tokens. I15: a change succeeds only when a majority has it on disk. After healing, all nodes have
 * it, a revoked token is refused, even on a connection that was open before, and any other token works.
 */
import type { Client } from '@mendlog/client';
import { majorityOf, toMendlogError } from '@mendlog/core';
import type { Disk } from '../cluster/disk.js';
import type { Workload, WorkloadContext } from './workload.js';

interface Holder {
  readonly id: string;
  readonly client: Client;
  /** Undefined while a revocation has an unknown outcome. */
  isRevoked: boolean | undefined;
}

const HOLDERS_MAX = 2;

export class TokensWorkload implements Workload {
  readonly #context: WorkloadContext;
  readonly #operator: Client;
  readonly #holders: Holder[] = [];

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#operator = context.cluster.connect('admin');
  }

  async step(): Promise<void> {
    const { cluster, recorder } = this.#context;
    const { random, scheduler } = cluster.world;
    await scheduler.sleep(random.below(1500));
    const holder = this.#holders.find(({ isRevoked }) => isRevoked !== true);
    if (holder !== undefined && random.chance(0.6)) {
      holder.isRevoked = undefined;
      if ((await recorder.attempt('change', () => this.#operator.revokeToken(holder.id))).outcome !== 'ok')
        return;
      holder.isRevoked = true;
      cluster.world.count('token revoked');
      this.#expectMajority(holder);
    } else if (this.#holders.length < HOLDERS_MAX) {
      const { result } = await recorder.attempt('change', () =>
        this.#operator.createToken('reader', { read: ['*'] }),
      );
      if (result === undefined) return;
      const created = {
        id: result.id,
        isRevoked: false,
        client: cluster.connect(`holder${this.#holders.length}`, { token: result.token }),
      };
      this.#holders.push(created);
      this.#expectMajority(created);
    }
  }

  async read(): Promise<boolean> {
    const { machines, scenario } = this.#context.cluster;
    for (const holder of this.#holders.filter(({ isRevoked }) => isRevoked !== undefined)) {
      if (!machines.every(({ disk }) => isStored(disk, holder))) return false;
      const code = await holder.client
        .partition(scenario.partitions[0] ?? '')
        .get('no such key')
        .then(
          () => 'ok',
          (thrown: unknown) => toMendlogError(thrown).code,
        );
      if (code !== (holder.isRevoked ? 'UNAUTHORIZED' : 'ok')) return false;
    }
    return true;
  }

  async close(): Promise<void> {
    await Promise.all(
      [this.#operator, ...this.#holders.map(({ client }) => client)].map((client) => client.close()),
    );
  }

  #expectMajority(holder: Holder): void {
    const { machines, world } = this.#context.cluster;
    const stored = machines.filter(({ disk, lostDisks }) =>
      [disk, ...lostDisks].some((one) => isStored(one, holder)),
    );
    if (stored.length < majorityOf(machines.length))
      world.violated(
        'I15',
        `a change of token ${holder.id} has succeeded, and only ${stored.length} nodes have it`,
        holder.id,
      );
  }
}

function isStored({ meta }: Disk, { id, isRevoked }: Holder): boolean {
  return meta.tokens?.some((token) => token.id === id && token.revoked === isRevoked) ?? false;
}
