/** An operator who adds, removes and replaces nodes, changes the replication factor, and often aborts a change. */

import type { MembershipOptions } from '@mendlog/client';
import { type ErrorCode, toMendlogError } from '@mendlog/core';
import type { MembershipRequest } from '@mendlog/node';
import type { Machine } from '../cluster/machine.ts';
import type { MemberChanges } from '../scenario.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

/**
 * The errors that a membership command may return, since the operator's view is often outdated and faults interrupt it.
 */
const EXPECTED: ReadonlySet<ErrorCode> = new Set([
  'BAD_REQUEST',
  'CONNECTION_LOST',
  'FENCED',
  'NOT_FOUND',
  'OVERLOADED',
  'REQUEST_TIMEOUT',
  'TOO_FEW_NODES',
  'UNAVAILABLE',
  'UNREACHABLE',
  'WRITE_TIMEOUT',
]);

export class MembersWorkload extends ClientWorkload {
  readonly #changes: MemberChanges;

  /** Creates operator `number`. A run has two, which compete, each through a client of its own. */
  constructor(number: number, changes: MemberChanges, context: WorkloadContext) {
    super(context, `operator${number}`);
    this.#changes = changes;
  }

  async step(): Promise<void> {
    const { cluster, random } = this;
    const { scheduler } = this.world;
    await scheduler.sleep(random.below(600));
    if (cluster.membership.move !== undefined) {
      if (random.chance(0.1)) await this.#attempt('abort', () => this.client.cluster.abort());
      else if (random.chance(0.3)) await this.#holdUp();
      return;
    }
    const { members } = cluster;
    const { sizeMin, factorMin, losesNodes } = this.#changes;
    const some = (machines: readonly Machine[], most: number): string[] =>
      machines.flatMap(({ id }) => (random.chance(0.5) ? id : [])).slice(0, Math.max(0, most));
    const add = some(
      cluster.machines.filter(
        ({ id, disk }) => !members.some((one) => one.id === id) && !disk.meta.membership,
      ),
      random.below(4),
    );
    const lost = losesNodes && members.length >= 3 && random.chance(0.4) ? random.of(members) : undefined;
    const size = members.length + add.length - (lost === undefined ? 0 : 1);
    // A corrupt copy looks like an intact one until it is read, so the last intact one must not leave.
    const isIntact = cluster.machines.every(({ disk }) => disk.corrupt.size === 0);
    const remove = some(
      members.filter((one) => one !== lost && isIntact),
      Math.min(size - sizeMin, random.below(5)),
    );
    if (size < sizeMin) return;
    const left = size - remove.length;
    const keepsFactor =
      !isIntact || (left >= cluster.membership.roster.replicationFactor && random.chance(0.6));
    const replicationFactor = keepsFactor ? undefined : random.between(Math.min(factorMin, left), left);
    const bytesPerSecond = random.chance(0.2) ? random.of([2000, 20_000]) : undefined;
    const change = { add, remove, replicationFactor, bytesPerSecond };
    if (lost === undefined && random.chance(0.3)) this.#compete({ ...change, bytesPerSecond: 1_000_000 });
    await this.#change(change, lost);
  }

  /** Briefly cuts the connections from one member to another, so that requests arrive late, often after their epoch. */
  async #holdUp(): Promise<void> {
    const { members, network, world } = this.cluster;
    const restore = network.cut([`${this.random.of(members).id}=>${this.random.of(members).id}`]);
    await world.scheduler.sleep(this.random.below(1000));
    restore();
  }

  /** Makes a random member propose a competing membership change at about the same time. */
  #compete(change: MembershipRequest): void {
    const { members } = this.cluster;
    const { node, process } = this.random.of(members);
    process?.setTimeout(
      () => void node?.service.changeMembership(change).catch(() => {}),
      this.random.below(40),
    );
  }

  /** Runs a membership change. The `lost` node stays down until the change has ended, and then tries to come back. */
  async #change(change: MembershipOptions, lost: Machine | undefined): Promise<void> {
    const { cluster } = this;
    if (lost !== undefined && cluster.machines.some(({ isHeldDown }) => isHeldDown)) return;
    lost?.holdDown();
    if (lost !== undefined) await cluster.world.scheduler.sleep(this.random.below(500));
    // Pause anti-entropy in some runs, because it would hide any records that the membership change fails to copy.
    const { simulation, healing } = cluster.scenario;
    const pauses =
      simulation === 'records' && healing === 'anti-entropy alone' && this.#changes.factorMin === 1;
    if (pauses) this.#setPaused(true);
    await this.#attempt('change', () => this.client.cluster.change({ ...change, gone: lost && [lost.id] }));
    if (pauses) this.#setPaused(false);
    await lost?.release();
  }

  #setPaused(isPaused: boolean): void {
    for (const { node } of this.cluster.machines) node?.replica.antiEntropy.setPaused(isPaused);
  }

  async #attempt(what: string, perform: () => Promise<unknown>): Promise<void> {
    const { world } = this;
    try {
      await perform();
      world.count(`members ${what} ok`);
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      world.count(`members ${what} ${code}`);
      if (!EXPECTED.has(code)) world.violated('I8', `a membership ${what} fails with ${code}: ${message}`);
    }
  }
}
