/**
 * Creates and revokes tokens. I15: a change succeeds only when a majority has it on disk. After healing, all nodes have
 * it, a revoked token is refused, even on a connection that was open before, and any other token works.
 *
 * I18, checked by calling each node with each token during faults: a new token is never UNAUTHORIZED. A revoked one
 * is not served by a node that confirmed the revocation, that started after it, or whose lease has passed since.
 */

import type { Client } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import type { Disk } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { isolate } from '../faults/fault.ts';
import type { SimProcess } from '../world/process.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

interface Holder {
  readonly id: string;
  readonly token: string;
  readonly client: Client;
  /** Whether the token is revoked. Undefined while a revocation has an unknown outcome. */
  isRevoked: boolean | undefined;
  revocation?: Revocation;
}

interface Revocation {
  readonly acknowledgedMs: number;
  /** The processes that were running on the nodes that had not confirmed the revocation. */
  readonly unconfirmed: ReadonlySet<SimProcess | undefined>;
}

const HOLDERS_MAX = 2;
const PROBE_MS_MAX = 300;
const OUTAGE_MS = 5000;

export class TokensWorkload extends ClientWorkload {
  readonly #holders: Holder[] = [];
  /** When the faults end. */
  readonly #endMs: number;

  constructor(context: WorkloadContext) {
    super(context, 'admin', 'tokens');
    this.#endMs = context.cluster.world.scheduler.nowMs + context.cluster.scenario.durationMs;
  }

  async step(): Promise<void> {
    const { world, random } = this;
    await world.scheduler.sleep(random.below(1500));
    const holder = this.#holders.find(({ isRevoked }) => isRevoked !== true);
    if (holder !== undefined && random.chance(0.6)) await this.#revoke(holder);
    else if (this.#holders.length < HOLDERS_MAX) await this.#create(this.#endMs);
  }

  /**
   * Revokes a token while one node is isolated, and may restart that node meanwhile. Random faults rarely do either for
   * long enough.
   */
  async epilogue(): Promise<void> {
    const { cluster, random } = this;
    const { scheduler } = this.world;
    const endMs = scheduler.nowMs + OUTAGE_MS;
    const holder = await this.#create(endMs);
    if (holder === undefined) return;
    await scheduler.sleep(random.below(PROBE_MS_MAX));
    const machine = random.of(cluster.members);
    isolate(cluster, machine);
    await this.#revoke(holder);
    if (random.chance(0.5)) {
      machine.crash();
      await machine.start();
    }
    await scheduler.sleep(Math.max(0, endMs - scheduler.nowMs));
  }

  async read(): Promise<boolean> {
    const { members, scenario } = this.cluster;
    for (const holder of this.#holders.filter(({ isRevoked }) => isRevoked !== undefined)) {
      if (!members.every(({ disk }) => isStored(disk, holder))) return false;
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

  override async close(): Promise<void> {
    await Promise.all(
      [this.client, ...this.#holders.map(({ client }) => client)].map((client) => client.close()),
    );
  }

  /**
   * Creates a token, and keeps calling every node with it until `endMs`. Resolves to undefined if the creation fails.
   */
  async #create(endMs: number): Promise<Holder | undefined> {
    const { cluster, recorder } = this;
    const { result } = await recorder.attempt('change', () =>
      this.client.createToken('reader', { read: ['*'] }),
    );
    if (result === undefined) return undefined;
    const { id, token } = result;
    const holder = {
      id,
      token,
      isRevoked: false,
      client: cluster.connect(`holder${this.#holders.length}`, { token }),
    };
    this.#holders.push(holder);
    this.#expectMajority(holder);
    for (const machine of cluster.machines) void this.#probe(machine, holder, endMs);
    return holder;
  }

  async #revoke(holder: Holder): Promise<void> {
    const { cluster, recorder } = this;
    const { world, machines } = cluster;
    holder.isRevoked = undefined;
    const { result } = await recorder.attempt('change', () => this.client.revokeToken(holder.id));
    if (result === undefined) return;
    holder.isRevoked = true;
    const unconfirmed = machines.filter(
      ({ id }) => result.unconfirmed?.includes(id) || cluster.isRemoved(id),
    );
    holder.revocation = {
      acknowledgedMs: world.scheduler.nowMs,
      unconfirmed: new Set(unconfirmed.map(({ process }) => process)),
    };
    if (unconfirmed.length > 0) world.count('revocation unconfirmed');
    world.count('token revoked');
    this.#expectMajority(holder);
  }

  async #probe(machine: Machine, holder: Holder, endMs: number): Promise<void> {
    const { cluster } = this;
    const { world, scenario } = cluster;
    const { scheduler } = world;
    const random = this.random;
    const leaseMs = scenario.node.tokenLeaseMs || Number.POSITIVE_INFINITY;
    const connection = cluster.connectTo(machine, holder.token);
    const violated = (what: string) => world.violated('I18', `${machine.id} ${what}`, holder.id);
    while (scheduler.nowMs < endMs) {
      await scheduler.sleep(random.below(PROBE_MS_MAX));
      const { revocation } = holder;
      const { process } = machine;
      const sinceMs = scheduler.nowMs - (revocation?.acknowledgedMs ?? 0);
      const code = await connection.call.partitions.list.query({}).then(
        () => 'ok',
        (thrown: unknown) => toMendlogError(thrown).code,
      );
      if (code === 'UNAVAILABLE') world.count('token lease lapsed');
      if (code === 'UNAUTHORIZED' && holder.isRevoked === false)
        violated(`refuses the valid token ${holder.id}`);
      if (code !== 'ok' || revocation === undefined) continue;
      if (!revocation.unconfirmed.has(process))
        violated(
          `serves the token ${holder.id}, although it has confirmed its revocation or started after it`,
        );
      else if (sinceMs > leaseMs)
        violated(`serves the token ${holder.id} ${sinceMs} ms after its revocation`);
    }
    connection.close();
  }

  #expectMajority(holder: Holder): void {
    const { machines, scenario, world } = this.cluster;
    const stored = machines.filter(({ disk, lostDisks }) =>
      [disk, ...lostDisks].some((one) => isStored(one, holder)),
    );
    if (stored.length < majorityOf(scenario.members?.sizeMin ?? machines.length))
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
