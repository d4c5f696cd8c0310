/** Connects the monitors to the nodes: to their stores, their request handlers, and their decisions. */

import {
  decodeItems,
  decodePacked,
  frameVersion,
  isSerialPartition,
  itemsOf,
  type PackedGroup,
} from '@mendlog/core';
import type { Membership } from '@mendlog/core/cluster';
import { NOT_IN_SYNC, type WriteOutcome } from '@mendlog/core/quorum';
import type { MembershipNote } from '@mendlog/node';
import {
  LOCAL_CALLER,
  type NodeHandlers,
  type ReplicationObserver,
  unpackOutcomes,
} from '@mendlog/node/internal';
import type { Cluster } from '../cluster/cluster.ts';
import type { Disk } from '../cluster/disk.ts';
import type { Machine, NodeObserver } from '../cluster/machine.ts';
import { misrouteSerialCalls } from '../faults/rival-owners.ts';
import { CatalogMonitor } from './catalog-monitor.ts';
import { MembershipMonitor } from './membership-monitor.ts';
import { RecordLedger } from './record-ledger.ts';
import { ReplicaMonitor } from './replica-monitor.ts';
import { RetentionMonitor } from './retention-monitor.ts';
import { RuleMonitor } from './rule-monitor.ts';
import { SerialMonitor } from './serial-monitor.ts';

type WriteHandler = NodeHandlers['batches']['write'];

export class Monitors implements NodeObserver {
  readonly ledger: RecordLedger;
  readonly catalog: CatalogMonitor;
  readonly retention: RetentionMonitor;
  readonly rules: RuleMonitor;
  readonly membership: MembershipMonitor;
  /** The monitor of each serial partition. */
  readonly serial = new Map<string, SerialMonitor>();
  /** How many pages of scans did not reach the end of their range. */
  partialPages = 0;
  /** How many pages of scans had a record whose read repair a full disk refused. */
  unrepairedPages = 0;
  readonly #peerHandlers = new Map<Machine, { readonly peer: NodeHandlers['peer']; readonly disk: Disk }>();
  readonly #cluster: Cluster;
  readonly #replicas: ReplicaMonitor;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.ledger = new RecordLedger(cluster.world);
    this.#replicas = new ReplicaMonitor(cluster, this.ledger);
    this.catalog = new CatalogMonitor(cluster, this.ledger);
    this.membership = new MembershipMonitor(cluster, this.ledger);
    this.rules = new RuleMonitor(cluster, this.ledger, this.catalog);
    this.retention = new RetentionMonitor(cluster, this.ledger, this.catalog);
    for (const partition of cluster.scenario.partitions.filter(isSerialPartition))
      this.serial.set(partition, new SerialMonitor(cluster, this.ledger, partition));
  }

  stored(disk: Disk, groups: readonly PackedGroup[]): void {
    for (const group of groups)
      for (const frame of itemsOf(group)) {
        const record = this.ledger.offered(group.partition, frame);
        if (disk.holds(record)) this.ledger.kept(record);
        this.#replicas.stored(disk, record);
      }
  }

  writing(disk: Disk, groups: readonly PackedGroup[]): () => void {
    const fenced = groups.flatMap((group) => {
      const { partition } = group;
      const { fencedTo = 0 } = disk.contents.partitions.get(partition) ?? {};
      return Array.from(itemsOf(group), (frame) => ({ partition, version: frameVersion(frame) })).filter(
        (record) => record.version.counter <= fencedTo && !disk.holds(record),
      );
    });
    return () => {
      for (const { partition } of fenced.filter((record) => disk.holds(record)))
        this.#cluster.world.violated('I13', `a write is stored below the fence of ${partition}`, partition);
    };
  }

  removing(disk: Disk, partition: string): () => void {
    this.#cluster.world.count('purge');
    return this.#replicas.removing(disk, partition);
  }

  discarded(disk: Disk, partition: string): void {
    this.#cluster.world.count('partition discarded');
    this.#replicas.discarded(disk, partition);
  }

  adopted(membership: Membership): void {
    this.membership.adopted(membership);
  }

  membershipStored(disk: Disk, note: MembershipNote): void {
    this.membership.flushed(disk, note);
  }

  catalogStored(disk: Disk): void {
    this.catalog.stored(disk);
  }

  inSyncStored(disk: Disk): void {
    this.catalog.inSync(disk);
  }

  decisionsOf({ disk }: Machine): ReplicationObserver {
    return {
      catalogChange: (partition) => this.catalog.changing(partition),
      rulePass: () => this.rules.passing(),
      retentionPass: (partition) => this.retention.passing(disk, partition),
    };
  }

  serving(machine: Machine, { batches, peer }: NodeHandlers): void {
    if (this.#cluster.scenario.rivalRate) misrouteSerialCalls(this.#cluster, machine, batches);
    const { scan, get, writeAll, settle } = batches;
    this.#peerHandlers.set(machine, { peer, disk: machine.disk });
    const { pageRecordsMax = Number.POSITIVE_INFINITY } = this.#cluster.scenario;
    const watchedScan: typeof scan = async (input, caller) => {
      const onPage = this.#replicas.scanning(machine, input.partition, input.consistency ?? 'QUORUM');
      const onRead = this.catalog.reading(machine, input.partition);
      const range = { ...input.range, limit: Math.min(input.range.limit, pageRecordsMax) };
      const page = await scan({ ...input, range }, caller);
      if (onPage(decodeItems(page.packed))) this.unrepairedPages++;
      onRead();
      if (page.next !== undefined) this.partialPages++;
      return page;
    };
    const watchedGet: typeof get = async (input, caller) => {
      const onReads = decodePacked(input.packed).map(({ partition }) =>
        this.catalog.reading(machine, partition),
      );
      const outcomes = await get(input, caller);
      if (outcomes.failed.length === 0) for (const onRead of onReads) onRead();
      return outcomes;
    };
    const watchedWriteAll: typeof writeAll = async (input, caller) => {
      const onOutcomes = decodePacked(input.packed).map((group, i) =>
        this.#replicas.writing(machine, group, { idempotencyKey: input.writes[i]?.idempotencyKey ?? '' }),
      );
      const outcomes = await writeAll(input, caller);
      for (const [i, outcome] of outcomes.entries()) onOutcomes[i]?.(outcome);
      return outcomes;
    };
    Object.assign(batches, {
      writeAll: watchedWriteAll,
      write: this.#watched(batches.write, (group, isCausal) =>
        this.#replicas.writing(machine, group, {
          isCoordinated: coordinates(machine, group.partition),
          isCausal,
        }),
      ),
      settle: this.#watched(settle, (group) => this.#replicas.settling(machine, group)),
      scan: watchedScan,
      get: watchedGet,
    });
    if (this.#cluster.scenario.members !== undefined) this.membership.serving(machine, peer);
    Object.assign(peer, {
      write: this.#watched(peer.write, (group, isCausal) =>
        this.#replicas.writing(machine, group, { isCoordinated: true, isCausal }),
      ),
    });
  }

  #checkReplicas(partition: string): void {
    this.catalog.checkPlacement(partition);
    this.membership.checkPlacement(partition);
    const { epoch } = this.#cluster.membership;
    for (const [machine, { peer, disk }] of this.#peerHandlers) {
      // Skip the handlers of a process whose disk has been replaced. During an epilogue, new processes register with
      // another Monitors instance, so the entries here can be outdated.
      if (disk !== machine.disk) continue;
      if (machine.lostDisks.length === 0 || !this.#cluster.network.listeners.has(machine.id)) continue;
      if (!this.#cluster.currentReplicasOf(partition, machine).includes(machine)) continue;
      if (
        epoch !== (machine.node?.replica.view.epoch ?? 0) ||
        (machine.node === undefined && this.#cluster.scenario.members)
      )
        continue;
      const request = { partitions: [partition], epoch };
      const response = peer.heads(request, LOCAL_CALLER);
      if ('heads' in response && response.heads[0] !== NOT_IN_SYNC) this.#replicas.inSync(machine, partition);
    }
  }

  #watched(
    write: WriteHandler,
    watch: (group: PackedGroup, isCausal: boolean) => (outcome: WriteOutcome) => void,
  ): WriteHandler {
    return async (input, caller) => {
      const groups = decodePacked(input.packed);
      const onOutcomes = groups.map((group) => watch(group, input.order === 'causal'));
      const packed = await write(input, caller);
      for (const [i, outcome] of unpackOutcomes(packed).entries()) onOutcomes[i]?.(outcome);
      for (const { partition } of groups) this.#checkReplicas(partition);
      return packed;
    };
  }
}

function coordinates({ id, node }: Machine, partition: string): boolean {
  return (
    node !== undefined &&
    node.replica.peers.fitness.coordinatorAmong(node.replica.placement.replicaSet(partition)) === id
  );
}
