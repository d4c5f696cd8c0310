/** Conditional writes on a node: the owners of serial partitions, the routes to them, and what other features ask. */
import {
  encodeItems,
  forEachConcurrently,
  isSerialPartition,
  type Loaded,
  MendlogError,
  NOTHING_LOADED,
  type PackedGroup,
  sumOfLoads,
} from '@mendlog/core';
import {
  BALLOTS_PARTITION,
  type ConditionalWrite,
  expectSerialPartition,
  importBatches,
  type SerialOutcome,
} from '@mendlog/core/extensions';
import { refusedWrite, type WriteLevel, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import { coordinatorOf } from '../../peers/choose-coordinator.js';
import { packConditionalWrites } from '../../protocol/conditional-writes.js';
import type { KeyedAppend, KeyedResult } from '../../protocol/record-service.js';
import { forwardedFor, LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.js';
import { rerouted } from '../../quorum/reroute.js';
import { routeWrites } from '../../quorum/route-writes.js';
import type { LastRecords, SerialPartitions, Uses } from '../../replica/extension-host.js';
import { recordedHead } from './owned-ballot.js';
import type { OwnerPorts } from './owner-ports.js';
import type { PartitionOwners } from './partition-owners.js';
import type { ConditionPeers } from './peer-calls.js';
import type { SerialWrites } from './serial-writes.js';

interface ConditionsOptions extends Uses<'store' | 'placement' | 'coordinator'> {
  readonly ports: OwnerPorts;
  readonly owners: PartitionOwners;
  readonly writes: SerialWrites;
  readonly peers: ConditionPeers;
}

/** The number of registers that are emptied at a time. */
const PARALLEL_REGISTERS = 32;

export class ConditionalWrites implements SerialPartitions {
  readonly #options: ConditionsOptions;

  constructor(options: ConditionsOptions) {
    this.#options = options;
  }

  /** Sends each write to its partition's owner. Resolves to one outcome for each, in order. */
  writeAll(
    writes: readonly ConditionalWrite[],
    caller: RequestCaller = LOCAL_CALLER,
  ): Promise<SerialOutcome[]> {
    const { ports, peers } = this.#options;
    return routeWrites(writes, {
      runtime: ports.runtime,
      peers,
      coordinatorOf: (partition) => this.#ownerOf(partition),
      send: async (nodeId, part) =>
        nodeId === peers.self
          ? await this.writeAllHere(part, caller)
          : await peers
              .connectionTo(nodeId)
              .call.peer.writeAll.mutate(packConditionalWrites(part), forwardedFor(caller)),
    });
  }

  writeAllHere(writes: readonly ConditionalWrite[], caller: RequestCaller): Promise<SerialOutcome[]> {
    return Promise.all(writes.map((write) => this.#options.writes.write(write, caller)));
  }

  /** Asks the partition's owner for the published head. With `empties`, its register then holds no values. */
  head(partition: string, caller: RequestCaller = LOCAL_CALLER, { empties = false } = {}): Promise<number> {
    const { peers } = this.#options;
    return rerouted(async () => {
      expectSerialPartition(partition, 'head');
      const nodeId = this.#ownerOf(partition);
      if (nodeId === peers.self) return await this.headHere(partition, caller, { empties });
      return await peers
        .connectionTo(nodeId)
        .call.peer.serialHead.query({ partition, empties }, forwardedFor(caller));
    });
  }

  async headHere(
    partition: string,
    caller: RequestCaller,
    how: { readonly empties: boolean },
  ): Promise<number> {
    expectSerialPartition(partition, 'head');
    return await this.#options.owners.head(partition, caller, how);
  }

  async writeGroup(group: PackedGroup, how: WriteOptions, caller: RequestCaller): Promise<WriteOutcome> {
    if (group.partition === BALLOTS_PARTITION) return refusedWrite(isInternal());
    return await this.#options.writes.writePlain(group, how, caller);
  }

  /** Coordinates a group of erasers, or hands it to the owner if its partition is serial. */
  async writeErasersHere(
    group: PackedGroup,
    level: WriteLevel,
    caller: RequestCaller,
  ): Promise<WriteOutcome | undefined> {
    const { writes, coordinator } = this.#options;
    if (isSerialPartition(group.partition)) return await writes.writeErasers(group, caller);
    return (await coordinator.write([group], { level, areErasers: true }, caller))[0];
  }

  load(partition: string, frames: readonly Uint8Array[], head: number): Promise<Loaded> {
    const { peers } = this.#options;
    return rerouted(async () => {
      const nodeId = this.#ownerOf(partition);
      if (nodeId === peers.self) return await this.loadHere(partition, frames, head);
      const packed = encodeItems(partition, frames);
      return await peers.connectionTo(nodeId).call.peer.serialLoad.mutate({ partition, packed, head });
    });
  }

  async loadHere(partition: string, frames: readonly Uint8Array[], head: number): Promise<Loaded> {
    expectSerialPartition(partition, 'an import by an owner');
    let total = NOTHING_LOADED;
    for (const batch of importBatches(partition, frames, head)) {
      const bytes = batch.runs[0]?.bytes.length ?? 0;
      const loaded = await this.#options.owners.run<Loaded>(partition, {
        caller: LOCAL_CALLER,
        bytes,
        run: (ballot) => ballot.load(batch),
      });
      total = sumOfLoads(total, loaded);
    }
    return total;
  }

  lastRecords(partition: string, after: number, caller: RequestCaller): Promise<LastRecords> {
    const { peers } = this.#options;
    return rerouted(async () => {
      const nodeId = this.#ownerOf(partition);
      if (nodeId === peers.self) return await this.lastRecordsHere(partition, after, caller);
      return await peers
        .connectionTo(nodeId)
        .call.peer.lastRecords.query({ partition, after }, forwardedFor(caller));
    });
  }

  async lastRecordsHere(partition: string, after: number, caller: RequestCaller): Promise<LastRecords> {
    const head = await this.headHere(partition, caller, { empties: false });
    if (head <= after) return { head, packed: encodeItems(partition, []) };
    return await this.#options.owners.run<LastRecords>(partition, {
      caller,
      bytes: 0,
      run: (ballot) => ballot.readAfter(after),
    });
  }

  /** Executes an append with an idempotency key. Returns undefined for an ordinary partition. */
  appendOnceHere(append: KeyedAppend, caller: RequestCaller): Promise<KeyedResult> | undefined {
    if (append.partition === BALLOTS_PARTITION) return Promise.reject(isInternal());
    return isSerialPartition(append.partition) ? this.#options.writes.appendOnce(append, caller) : undefined;
  }

  /**
   * Lowers a counter to one up to which the partition may be trimmed or fenced, which is at most its published head. If
   * the owner fails, as on a full disk, that is the head before the last batch, unless it is already trimmed.
   */
  async removableTo(partition: string, counter: number): Promise<number> {
    if (counter === 0 || !isSerialPartition(partition)) return counter;
    const recorded = await recordedHead(this.#options.ports, partition);
    if (counter <= recorded) return counter;
    try {
      // @mutation watermark-passes-head
      return Math.min(counter, await this.head(partition, LOCAL_CALLER));
    } catch (thrown) {
      if (recorded > this.#options.store.trimmedTo(partition)) return recorded;
      throw thrown;
    }
  }

  /** Resolves once every batch of the partition that was decided so far is published, and gone from its register. */
  async settle(partition: string): Promise<void> {
    if (isSerialPartition(partition)) await this.head(partition, LOCAL_CALLER, { empties: true });
  }

  /** Settles every partition whose register holds records, in the state of any ballot. */
  async emptyRegisters(): Promise<void> {
    for await (const partitions of this.#options.ports.registersWithRecords())
      await forEachConcurrently(partitions, PARALLEL_REGISTERS, (partition) => this.settle(partition));
  }

  /** Rejects queued and new requests. Resolves when the batches in flight have ended. */
  close(): Promise<void> {
    return this.#options.owners.close();
  }

  #ownerOf(partition: string): string {
    const { peers } = this.#options;
    peers.view.expectMember();
    expectSerialPartition(partition, 'a conditional or atomic write');
    return coordinatorOf(this.#options, partition);
  }
}

function isInternal(): MendlogError {
  return new MendlogError('BAD_REQUEST', `${BALLOTS_PARTITION} is internal, and cannot be changed`);
}
