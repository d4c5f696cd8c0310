/**
 * I20: the members change one epoch after another.
 *
 *   - An epoch has one membership, whichever node adopts it.
 *   - In every epoch, every majority of a partition's replicas has each record that a majority acknowledged.
 *   - In the end all members are in the last epoch, and none holds records that are placed elsewhere.
 */
import { formatVersion, type Membership, majorityOf } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.js';
import { kindOfPartition } from '../scenario.js';
import type { RecordLedger } from './record-ledger.js';

export class MembershipMonitor {
  readonly #cluster: Cluster;
  readonly #ledger: RecordLedger;
  readonly #epochs = new Map<number, string>();

  constructor(cluster: Cluster, ledger: RecordLedger) {
    this.#cluster = cluster;
    this.#ledger = ledger;
  }

  adopted(membership: Membership): void {
    const { world, scenario } = this.#cluster;
    const { epoch, move, ended } = membership;
    const { roster } = membership;
    const text = JSON.stringify([
      move?.phase,
      ...[roster, move?.to].map((one) => one && [one.replicationFactor, one.members.map(({ id }) => id)]),
    ]);
    const known = this.#epochs.get(epoch);
    if (known !== undefined && known !== text)
      world.violated('I20', `epoch ${epoch} is both ${known} and ${text}`);
    this.#epochs.set(epoch, text);
    if (epoch <= this.#cluster.membership.epoch) return;
    world.count(`epoch: ${move?.phase ?? ended?.as}`);
    world.trace.note('fault', `epoch ${epoch}: ${text}`);
    this.#cluster.membership = membership;
    for (const partition of scenario.partitions) this.checkPlacement(partition);
  }

  /** A replica that is recovering is in no majority. */
  checkPlacement(partition: string): void {
    if (this.#cluster.membership.epoch === 0 || kindOfPartition(partition) !== 'strict') return;
    const replicas = this.#cluster.replicasOf(partition);
    for (const record of this.#ledger.live(partition, 0)) {
      const lacking = replicas.filter(({ disk }) => disk.isInSync && !disk.holds(record)).map(({ id }) => id);
      if (lacking.length < majorityOf(replicas.length)) continue;
      const where = `in epoch ${this.#cluster.membership.epoch}`;
      this.#cluster.world.violated(
        'I20',
        `[${lacking}] lack ${partition}/${formatVersion(record.version)} ${where}`,
        partition,
      );
    }
  }

  /** Why the last change has not ended everywhere yet; undefined if it has. */
  difference(): string | undefined {
    const { membership, members, scenario } = this.#cluster;
    if (membership.move !== undefined) return `a move is still in phase ${membership.move.phase}`;
    for (const machine of members) {
      const { id, disk } = machine;
      const { membership: stored, accepted } = disk.meta.membership ?? {};
      if ((stored?.epoch ?? 0) !== membership.epoch) return `${id} is not in epoch ${membership.epoch}`;
      if (accepted !== undefined) return `${id} waits for a decision on the next epoch`;
      // Records that were written before a partition was created stay where they were.
      if (membership.epoch === 0 || scenario.simulation === 'partitions') continue;
      for (const [partition, { records }] of disk.contents.partitions)
        if (records.size > 0 && !this.#cluster.replicasOf(partition).includes(machine))
          return `${id} keeps records of ${partition}, which is placed elsewhere`;
    }
    return undefined;
  }
}
