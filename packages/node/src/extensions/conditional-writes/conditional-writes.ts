/** Conditional writes on a node: the owners of serial partitions, the routes to them, and what other features ask. */
import {
  encodeItems,
  isSerialPartition,
  type Loaded,
  MendlogError,
  NOTHING_LOADED,
  type PackedGroup,
  sumOfLoads,
  toMendlogError,
} from '@mendlog/core';
import {
  type ConditionalWrite,
  expectSerialPartition,
  headAfter,
  holdsBallots,
  importBatches,
  type SerialOutcome,
} from '@mendlog/core/extensions';
import { refusedWrite, type WriteLevel, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import { unlessUnknownCall } from '@mendlog/transport/previous-release';
import { coordinatorOf } from '../../peers/coordinator-of-partition.ts';
import { packConditionalWrites } from '../../protocol/conditional-writes.ts';
import type { KeyedAppend, KeyedResult } from '../../protocol/record-service.ts';
import { forwardedFor, LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import type { SnapshotPage, SnapshotRequest } from '../../protocol/snapshot-pages.ts';
import { rerouted } from '../../quorum/reroute-when-draining.ts';
import { routeWrites } from '../../quorum/route-writes.ts';
import type {
  LastRecords,
  LastRecordsRequest,
  SerialPartitions,
  Uses,
} from '../../replica/extension-host.ts';
import type { OwnedBallot } from './owned-ballot.ts';
import type { OwnerPorts } from './owner-ports.ts';
import type { HeadPurpose } from './partition-owner.ts';
import type { PartitionOwners } from './partition-owners.ts';
import type { ConditionPeers } from './peer-calls.ts';
import type { PinnedHeads } from './pinned-snapshots.ts';
import type { Proposer } from './proposer.ts';
import type { RegisterSweeper } from './register-sweeper.ts';
import type { SerialWrites } from './serial-writes.ts';
import type { SnapshotReads } from './snapshot-reads.ts';

interface ConditionsOptions extends Uses<'log' | 'store' | 'placement' | 'quorumWrites'> {
  readonly ports: OwnerPorts;
  readonly owners: PartitionOwners;
  readonly proposer: Proposer;
  readonly pins: PinnedHeads;
  readonly snapshots: SnapshotReads;
  readonly writes: SerialWrites;
  readonly peers: ConditionPeers;
  readonly sweeper: RegisterSweeper;
}

const BALLOT_FAILURES = ['DISK_FULL', 'DISK_FAILED', 'UNAVAILABLE'];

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

  /** Asks the partition's owner for the published head. */
  head(partition: string, caller: RequestCaller = LOCAL_CALLER, purpose: HeadPurpose = {}): Promise<number> {
    const { peers } = this.#options;
    return rerouted(async () => {
      expectSerialPartition(partition, 'head');
      const nodeId = this.#ownerOf(partition);
      if (nodeId === peers.self) return await this.headHere(partition, caller, purpose);
      return await peers
        .connectionTo(nodeId)
        .call.peer.serialHead.query(
          { partition, ...purpose, empties: purpose.empties === true },
          forwardedFor(caller),
        );
    });
  }

  async headHere(partition: string, caller: RequestCaller, purpose?: HeadPurpose): Promise<number> {
    expectSerialPartition(partition, 'head');
    return await this.#options.owners.head(partition, caller, purpose);
  }

  async writeGroup(group: PackedGroup, how: WriteOptions, caller: RequestCaller): Promise<WriteOutcome> {
    if (holdsBallots(group.partition)) return refusedWrite(isInternal(group.partition));
    const write = { ...group, consistency: how.level };
    return await this.#options.writes.write(write, caller, { byToken: how.byToken });
  }

  /** Coordinates a group of erasers, or hands it to the owner if its partition is serial. */
  async writeErasersHere(
    group: PackedGroup,
    level: WriteLevel,
    caller: RequestCaller,
  ): Promise<WriteOutcome | undefined> {
    const { writes, quorumWrites } = this.#options;
    if (isSerialPartition(group.partition)) return await writes.writeErasers(group, caller);
    return (await quorumWrites.write([group], { level, areErasers: true }, caller))[0];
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

  lastRecords(request: LastRecordsRequest, caller: RequestCaller): Promise<LastRecords> {
    const { peers } = this.#options;
    return rerouted(async () => {
      const nodeId = this.#ownerOf(request.partition);
      if (nodeId === peers.self) return await this.lastRecordsHere(request, caller);
      return await peers.connectionTo(nodeId).call.peer.lastRecords.query(request, forwardedFor(caller));
    });
  }

  async lastRecordsHere(request: LastRecordsRequest, caller: RequestCaller): Promise<LastRecords> {
    const [{ partition, after, pin }, { pins, snapshots }] = [request, this.#options];
    const page = await snapshots.lastRecords(request);
    if (page !== undefined) return page;
    const head = await this.headHere(partition, caller);
    if (head <= after) return { head, packed: encodeItems(partition, []) };
    return await this.#options.owners.run<LastRecords>(partition, {
      caller,
      bytes: 0,
      async run(ballot) {
        const last = await ballot.readAfter(after);
        if (last.packed !== undefined || pin !== true || !pins.pin(partition, ballot)) return last;
        return { ...last, packed: encodeItems(partition, []), rest: { after, pin: String(last.head) } };
      },
    });
  }

  snapshotPage(request: SnapshotRequest, caller: RequestCaller): Promise<SnapshotPage> {
    const { peers, snapshots } = this.#options;
    return rerouted(async () => {
      const nodeId = this.#ownerOf(request.partition);
      if (nodeId === peers.self) return await this.snapshotPageHere(request, caller);
      const { snapshotPage } = peers.connectionTo(nodeId).call.peer;
      const page = await snapshotPage.query(request, forwardedFor(caller)).catch(unlessUnknownCall);
      return page ?? (await snapshots.page(request, caller, () => this.head(request.partition, caller)));
    });
  }

  snapshotPageHere(request: SnapshotRequest, caller: RequestCaller): Promise<SnapshotPage> {
    const [{ partition }, { owners, pins, snapshots }] = [request, this.#options];
    return snapshots.page(request, caller, async () => {
      // This confirms the ballot, and starts none for a partition that does not exist.
      if ((await this.headHere(partition, caller)) === 0) return 0;
      const run = async (ballot: OwnedBallot): Promise<number> => {
        pins.pin(partition, ballot);
        return ballot.head;
      };
      return await owners.run(partition, { caller, bytes: 0, run });
    });
  }

  /** Executes an append with an idempotency key. Returns undefined for an ordinary partition. */
  appendOnceHere(append: KeyedAppend, caller: RequestCaller): Promise<KeyedResult> | undefined {
    if (holdsBallots(append.partition)) return Promise.reject(isInternal(append.partition));
    return isSerialPartition(append.partition) ? this.#options.writes.appendOnce(append, caller) : undefined;
  }

  /**
   * Lowers a counter to one up to which the partition may be trimmed or fenced, which is at most its published head. If
   * the owner has no ballot and gets none, as on a full disk, that is the head before the last batch, unless it is already trimmed.
   */
  async removableTo(partition: string, counter: number): Promise<number> {
    if (counter === 0 || !isSerialPartition(partition)) return counter;
    const state = await this.#options.ports.registers.highest(partition).catch(() => null);
    const recorded = state?.head ?? 0;
    // @mutation trim-without-owner
    const free = state?.removableTo ?? recorded;
    if (counter <= free) return counter;
    try {
      // @mutation watermark-passes-head
      return Math.min(counter, await this.head(partition, LOCAL_CALLER, { removes: true }));
    } catch (thrown) {
      // An owner that has not answered may still judge conditions by its own records.
      const to = BALLOT_FAILURES.includes(toMendlogError(thrown).code) ? recorded : free;
      if (to >= counter || to > this.#options.store.trimmedTo(partition)) return Math.min(counter, to);
      throw thrown;
    }
  }

  /** Publishes what is decided, and empties the register. A full disk takes no batches, so its last one is dropped as it is. */
  async headToDrop(partition: string, readHead: () => Promise<number>): Promise<number> {
    if (!isSerialPartition(partition)) return await readHead();
    try {
      return await this.head(partition, LOCAL_CALLER, { empties: true });
    } catch (thrown) {
      if (toMendlogError(thrown).code !== 'DISK_FULL') throw thrown;
      const state = await this.#options.ports.registers.highest(partition);
      return Math.max(state === null ? 0 : headAfter(state), await readHead());
    }
  }

  async release(partition: string, how: { readonly mayMove: boolean }): Promise<void> {
    if (!isSerialPartition(partition)) return;
    await this.#options.sweeper.remove(partition, how).catch((error: unknown) => {
      this.#options.log.info('the register of a partition is removed later', { partition, error });
    });
  }

  /** Empties every register that holds records, in the state of any ballot. */
  emptyRegisters(): Promise<void> {
    return this.#options.sweeper.emptyAll();
  }

  /** Rejects queued and new requests. Resolves when the batches in flight have ended. */
  async close(): Promise<void> {
    await this.#options.owners.close();
    await this.#options.proposer.close();
  }

  #ownerOf(partition: string): string {
    const { peers } = this.#options;
    peers.view.expectMember();
    expectSerialPartition(partition, 'a conditional or atomic write');
    return coordinatorOf(this.#options, partition);
  }
}

function isInternal(partition: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `${partition} is internal, and cannot be changed`);
}
