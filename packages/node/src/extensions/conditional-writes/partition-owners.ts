/** The serial partitions that this node owns. It admits their requests, and bounds owners and queued writes in total. */
import { LIMITS, MendlogError, toMendlogError, tooMany } from '@mendlog/core';
import type { SerialOutcome, SerialRequest } from '@mendlog/core/extensions';
import { type Caller, CounterAdvanceLimit, refusedWrite } from '@mendlog/core/quorum';
import { tasksOf } from '@mendlog/transport/tasks';
import { SharedRounds } from '../../common/shared-rounds.ts';
import type { OwnerPorts } from './owner-ports.ts';
import { closing, type HeadPurpose, type OwnerTask, PartitionOwner } from './partition-owner.ts';

interface OwnerLimits {
  readonly ownersMax: number;
  /** The requests without an outcome, and their bytes. */
  readonly requestsMax: number;
  readonly bytesMax: number;
}

const OWNER_LIMITS: OwnerLimits = {
  ownersMax: LIMITS.serialOwnersMax,
  requestsMax: LIMITS.writeQueueGroupsMax,
  bytesMax: LIMITS.writeQueueBytesMax,
};

export class PartitionOwners {
  readonly #ports: OwnerPorts;
  readonly #limits: OwnerLimits;
  /** The owners, oldest first. */
  readonly #owners = new Map<string, PartitionOwner>();
  readonly #closing = new Set<Promise<void>>();
  readonly #jumps = new CounterAdvanceLimit();
  readonly #rounds: SharedRounds;
  #requests = 0;
  #bytes = 0;
  #isClosed = false;

  constructor(ports: OwnerPorts, limits: OwnerLimits = OWNER_LIMITS) {
    this.#ports = ports;
    this.#limits = limits;
    this.#rounds = new SharedRounds(ports.runtime, { waitMsMax: 25, gather: async () => {} });
  }

  /** Runs a validated write, and resolves to its outcome. Never rejects. */
  write(request: SerialRequest): Promise<SerialOutcome> {
    const { partition, bytes } = request.write;
    const writing = this.#admit(partition, bytes.length, (owner) => owner.write(request));
    return writing.catch((thrown: unknown) => refusedWrite(toMendlogError(thrown)));
  }

  /** Resolves to the partition's published head. */
  head(partition: string, caller: Caller, purpose: HeadPurpose = {}): Promise<number> {
    return this.#admit(partition, 0, (owner) => owner.head(caller, purpose));
  }

  /** Runs a task between two batches of the partition. */
  run<Result>(partition: string, task: OwnerTask<Result>): Promise<Result> {
    return this.#admit(partition, task.bytes, (owner) => owner.run(task));
  }

  /** Rejects queued and new requests. Resolves when the batches in flight have ended. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const partition of [...this.#owners.keys()]) this.#forget(partition);
    await Promise.all(this.#closing);
  }

  /** Counts a request toward the limits until it has its outcome. */
  async #admit<Result>(
    partition: string,
    bytes: number,
    ask: (owner: PartitionOwner) => Promise<Result>,
  ): Promise<Result> {
    this.#requests++;
    this.#bytes += bytes;
    try {
      return await ask(this.#ownerOf(partition));
    } finally {
      this.#requests--;
      this.#bytes -= bytes;
    }
  }

  #ownerOf(partition: string): PartitionOwner {
    const { ownersMax, requestsMax, bytesMax } = this.#limits;
    if (this.#isClosed) throw closing();
    if (this.#requests > requestsMax || this.#bytes > bytesMax) throw tooMany('writes')(0);
    let owner = this.#owners.get(partition);
    if (owner !== undefined) return owner;
    if (this.#owners.size >= ownersMax) this.#forgetOneIdle();
    owner = new PartitionOwner(this.#ports, partition, {
      inRound: (batch) => this.#rounds.join('write', batch),
      spendJump: (jump) => this.#jumps.spend(partition, jump, this.#ports.runtime.now()),
      forget: () => this.#forget(partition),
    });
    this.#owners.set(partition, owner);
    return owner;
  }

  #forgetOneIdle(): void {
    for (const [partition, { isIdle }] of this.#owners) {
      if (!isIdle) continue;
      this.#forget(partition);
      return;
    }
    const why = `${this.#owners.size} serial partitions have writes in flight on this node: nothing was written`;
    throw new MendlogError('OVERLOADED', why, { details: { retryAfterMs: LIMITS.queueWaitMsMax } });
  }

  #forget(partition: string): void {
    const owner = this.#owners.get(partition);
    if (owner === undefined) return;
    this.#owners.delete(partition);
    const closed: Promise<void> = owner.close().finally(() => this.#closing.delete(closed));
    this.#closing.add(closed);
    tasksOf(this.#ports.runtime).watch('serial-writes', closed);
  }
}
