/**
 * Checks I20: membership changes are serialized into epochs, and lose no records. A change (a "move") has a joint
 * phase, in which quorums span the old and the new replicas.
 *
 *   - An epoch has one membership, whichever node adopts it or majority accepts it.
 *   - Once a replica has answered an epoch's barrier request, it stores nothing for an earlier epoch.
 *   - When a move commits, every new replica has what was acknowledged before the joint phase.
 *   - In every epoch, every majority of a partition's replicas has each record that a majority acknowledged.
 *   - In the end all members are in the last epoch, and none holds records that are placed elsewhere.
 */
import { formatVersion } from '@mendlog/core';
import { idsOf, type Membership } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { MembershipNote } from '@mendlog/node';
import type { NodeHandlers } from '@mendlog/node/internal';
import { type Disk, recordName } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { kindOfPartition, losesData } from '../scenario.ts';
import { Monitor, majorityWithout } from './monitor.ts';

export class MembershipMonitor extends Monitor {
  readonly #epochs = new Map<number, string>();
  /** The voting members of each past epoch. */
  readonly #voters = new Map<number, readonly string[]>();
  /** The nodes that have accepted a value, by epoch and ballot. */
  readonly #acceptors = new Map<string, Set<string>>();
  #jointMs = 0;

  adopted(membership: Membership): void {
    const { cluster } = this;
    const { world, scenario } = cluster;
    const { epoch, move, ended } = membership;
    this.#chosen(membership);
    if (epoch <= cluster.membership.epoch) return;
    world.count(`epoch: ${move?.phase ?? ended?.as}`);
    world.trace.note('fault', `epoch ${epoch}: ${textOf(membership)}`);
    const before = scenario.partitions.map((partition) => cluster.replicasOf(partition));
    this.#voters.set(cluster.membership.epoch, idsOf(cluster.membership.roster));
    cluster.membership = membership;
    if (move?.phase === 'joint') this.#jointMs = world.scheduler.nowMs;
    for (const [i, partition] of scenario.partitions.entries()) {
      this.checkPlacement(partition);
      const after = cluster.replicasOf(partition);
      if (new Set([...after, ...(before[i] ?? [])]).size > Math.min(after.length, before[i]?.length ?? 0))
        this.#checkCopied(partition);
    }
  }

  /**
   * Called when a Paxos acceptor has flushed its state. A value is chosen once a majority has accepted it under one
   * ballot.
   */
  flushed(disk: Disk, { accepted }: MembershipNote): void {
    if (accepted === undefined) return;
    const { value, ballot } = accepted;
    const { membership, machines } = this.cluster;
    const voters = this.#voters.get(value.epoch - 1) ?? idsOf(membership.roster);
    const round = `${value.epoch} ${formatVersion(ballot)}`;
    const acceptors = this.#acceptors.getOrInsertComputed(round, () => new Set());
    for (const machine of machines) if (machine.disk === disk) acceptors.add(machine.id);
    if (acceptors.size >= majorityOf(voters.length)) this.#chosen(value);
  }

  /**
   * Wraps a node's peer handlers in place, to check that it stores nothing for an earlier epoch after a barrier. Also
   * delays some read repairs during a move, since few would race with a barrier by chance.
   */
  serving({ id, process }: Machine, peer: NodeHandlers['peer']): void {
    const { world } = this.cluster;
    const { barrier, store } = peer;
    const epochOf = (input: object): number => Reflect.get(input, 'epoch') ?? 0;
    let passed = { epoch: 0, atMs: 0 };
    const watchedBarrier: typeof barrier = async (input, caller) => {
      const storeId = await barrier(input, caller);
      if (epochOf(input) > passed.epoch) passed = { epoch: epochOf(input), atMs: world.scheduler.nowMs };
      return storeId;
    };
    const watchedStore: typeof store = async (input, caller) => {
      if (
        input.source === 'repair' &&
        this.cluster.membership.move &&
        world.randomOf('late repairs').chance(0.3)
      )
        await process?.pause(world.randomOf('late repairs').below(600));
      const stored = await store(input, caller);
      if (epochOf(input) < passed.epoch && world.scheduler.nowMs > passed.atMs)
        world.violated(
          'I20',
          `${id} stores for epoch ${epochOf(input)} after its barrier of ${passed.epoch}`,
        );
      return stored;
    };
    Object.assign(peer, { barrier: watchedBarrier, store: watchedStore });
  }

  #chosen(membership: Membership): void {
    const [{ epoch }, text] = [membership, textOf(membership)];
    const known = this.#epochs.get(epoch) ?? text;
    if (known !== text) this.world.violated('I20', `epoch ${epoch} is both ${known} and ${text}`);
    this.#epochs.set(epoch, known);
  }

  /**
   * Checks that every replica has the records that were acknowledged before the joint phase. Skipped if disks may be
   * lost or corrupt, because only a majority is then guaranteed to have them.
   */
  #checkCopied(partition: string): void {
    const { scenario, world } = this.cluster;
    const mayLose = losesData(scenario) || scenario.faultKinds.includes('corrupt records');
    if (mayLose || kindOfPartition(partition) !== 'strict') return;
    for (const record of this.ledger.live(partition, 0))
      for (const { id, disk } of this.cluster.replicasOf(partition))
        if (record.acknowledgedMs < this.#jointMs && !disk.holds(record))
          world.violated('I20', `${id} has not copied ${recordName(record)}`, partition);
  }

  /** Checks that no majority of a partition's replicas lacks an acknowledged record. */
  checkPlacement(partition: string): void {
    if (this.cluster.membership.epoch === 0 || kindOfPartition(partition) !== 'strict') return;
    const replicas = this.cluster.replicasOf(partition);
    for (const record of this.ledger.live(partition, 0)) {
      const lacking = majorityWithout(record, replicas);
      if (lacking === undefined) continue;
      const where = `in epoch ${this.cluster.membership.epoch}`;
      this.world.violated('I20', `[${lacking}] lack ${recordName(record)} ${where}`, partition);
    }
  }

  /** Why the last membership change has not finished on every node yet; undefined if it has. */
  difference(): string | undefined {
    const { membership, members, scenario } = this.cluster;
    if (membership.move !== undefined) return `a move is still in phase ${membership.move.phase}`;
    for (const machine of members) {
      const { id, disk } = machine;
      const { membership: stored, accepted } = disk.meta.membership ?? {};
      if ((stored?.epoch ?? 0) !== membership.epoch) return `${id} is not in epoch ${membership.epoch}`;
      if (accepted !== undefined) return `${id} waits for a decision on the next epoch`;
      // Records that were written before a partition was created stay where they were.
      if (membership.epoch === 0 || scenario.simulation === 'partitions') continue;
      for (const [partition, { records }] of disk.contents.partitions)
        if (records.size > 0 && !this.cluster.replicasOf(partition).includes(machine))
          return `${id} keeps records of ${partition}, which is placed elsewhere`;
    }
    return undefined;
  }
}

function textOf({ roster, move }: Membership): string {
  const rosters = [roster, move?.to].map((one) => one && [one.replicationFactor, idsOf(one)]);
  return JSON.stringify([move?.phase, move?.bytesPerSecond, ...rosters]);
}
