/**
 * Writes waiting for a group commit. Writes that cannot succeed are rejected before they are queued, and
 * abandoned writes are dropped when they are dequeued.
 */

import { BoundedQueue, tooMany } from '../../common/bounded-queue.ts';
import { BufferViews } from '../../common/bytes.ts';
import { LIMITS } from '../../common/limits.ts';
import { assert } from '../../errors/assert.ts';
import { MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import { itemAt, type PackedGroup } from '../../protocol/packed.ts';
import { isSerialPartition } from '../../record/partition-name.ts';
import { draftFloor, frameVersion } from '../../record/record.ts';
import { type Caller, NO_DEADLINE, requestAbandoned } from '../caller.ts';
import type { WriteLevel } from '../consistency-levels.ts';
import { queueTimeMs } from '../replicas-to-read.ts';
import type { AssignedHeads } from './assigned-heads.ts';
import { type PendingWrite, refuseWrite } from './cohorts-and-outcomes.ts';
import { CounterAdvanceLimit } from './counter-advance-limit.ts';
import type { WritePorts } from './write-ports.ts';
import { refusedWrite, type WriteOptions, type WriteOutcome } from './write-request.ts';
import { placeAgain, placementOf } from './write-targets.ts';

export interface WriteRequest extends Omit<WriteOptions, 'level'> {
  /**
   * The groups of validated drafts (records without versions). Versions are written into these buffers, or into a copy
   * if they are reassigned.
   */
  readonly groups: readonly PackedGroup[];
  /** Returns the consistency level for a partition: the request's own, or else the partition's. */
  readonly levelOf: (partition: string) => WriteLevel;
  /** The deadline and cancellation of the request. Defaults to a caller that waits indefinitely. */
  readonly caller?: Caller | undefined;
}

/** A submitted group, with helpers whose results are cached for the whole request. */
interface SubmittedGroup {
  readonly group: PackedGroup;
  /** A view of the whole buffer that contains the group. */
  readonly view: DataView;
  /** How many of these nodes are alive. */
  readonly aliveOf: (nodes: readonly string[]) => number;
}

export class WriteQueue {
  readonly #ports: WritePorts;
  readonly #heads: AssignedHeads;
  readonly #queue = new BoundedQueue<PendingWrite>({
    itemsMax: LIMITS.writeQueueGroupsMax,
    bytesMax: LIMITS.writeQueueBytesMax,
    waitMsMax: LIMITS.queueWaitMsMax,
    refusal: tooMany('writes'),
  });
  readonly #floorBudget = new CounterAdvanceLimit();
  #isClosed = false;

  constructor(ports: WritePorts, heads: AssignedHeads) {
    this.#ports = ports;
    this.#heads = heads;
  }

  get length(): number {
    return this.#queue.length;
  }

  get bytes(): number {
    return this.#queue.bytes;
  }

  /** True if writes arrive faster than they complete. */
  get isStalled(): boolean {
    return this.#queue.isStalled;
  }

  /** Queues each group, or rejects it at once. Calls `respond` once, with an outcome for each group in order. */
  submit(request: WriteRequest, respond: (outcomes: WriteOutcome[]) => void): void {
    const { groups } = request;
    const outcomes = new Array<WriteOutcome>(groups.length);
    let open = groups.length;
    const end = (index: number, outcome: WriteOutcome) => {
      outcomes[index] = outcome;
      if (--open === 0) respond(outcomes);
    };
    if (open === 0) respond(outcomes);
    const nowMs = queueTimeMs(this.#ports);
    const views = new BufferViews();
    const aliveOf = this.#aliveCounter();
    for (let index = 0; index < groups.length; index++) {
      const group = groups[index] as PackedGroup;
      try {
        const requested = { group, view: views.of(group), aliveOf };
        const pending = this.#admit(requested, request, (outcome) => end(index, outcome));
        this.#queue.add(pending, group.bytes.length, nowMs);
      } catch (thrown) {
        end(index, refusedWrite(toMendlogError(thrown)));
      }
    }
  }

  /** Dequeues the oldest writes that fit in one commit, rejecting abandoned ones. */
  takeGroup(): PendingWrite[] {
    const taken: PendingWrite[] = [];
    const gone: PendingWrite[] = [];
    let bytes = 0;
    let records = 0;
    for (let write = this.#queue.oldest; write !== undefined; write = this.#queue.oldest) {
      const { group, caller } = write;
      if (write.isRefused) {
        this.#queue.takeOldest();
        continue;
      }
      const isCancelled = caller.isCancelled;
      const fits =
        bytes + group.bytes.length <= LIMITS.batchBytesTarget &&
        records + group.ends.length <= LIMITS.batchRecordsMax;
      if (!isCancelled && taken.length > 0 && !fits) break;
      this.#queue.takeOldest();
      if (isCancelled) gone.push(write);
      else {
        bytes += group.bytes.length;
        records += group.ends.length;
        taken.push(write);
      }
    }
    for (const { end } of gone) end(requestAbandoned(), 0);
    return taken;
  }

  /** Updates `isStalled` from the writes that are left. Call it after dequeuing as many as may be in flight. */
  turned(): void {
    this.#queue.turned(queueTimeMs(this.#ports));
  }

  /** Rejects a partition's queued writes. */
  refuse(partition: string, refusal: MendlogError): void {
    for (const write of this.#queue.items)
      if (write.group.partition === partition && !write.isRefused) refuseWrite(write, refusal);
  }

  /** Directs the queued writes to their current replicas. */
  placeAgain(): void {
    placeAgain(this.#ports, this.#queue.items, refuseWrite);
  }

  /** Rejects queued and future writes. */
  close(): void {
    this.#isClosed = true;
    const refusal = new MendlogError('CLOSED', 'the node is closing: nothing was written');
    for (const write of this.#queue.takeAll()) if (!write.isRefused) write.end(refusal, 0);
  }

  /** Returns a function that counts live nodes. It caches by array identity, so use it only within the current call. */
  #aliveCounter(): (nodes: readonly string[]) => number {
    const counted = new Map<readonly string[], number>();
    return (nodes) =>
      counted.getOrInsertComputed(nodes, () => nodes.filter((node) => this.#ports.isAlive(node)).length);
  }

  /** Builds the pending write for a group. Throws if the write cannot succeed, so that it is never queued. */
  #admit(
    { group, view, aliveOf }: SubmittedGroup,
    {
      levelOf,
      order: requestedOrder = 'real-time',
      caller = NO_DEADLINE,
      byToken = false,
      areDecided = false,
      isAdmitted = false,
    }: WriteRequest,
    respond: (outcome: WriteOutcome) => void,
  ): PendingWrite {
    if (this.#isClosed) throw new MendlogError('CLOSED', 'the node is closing');
    if (!isAdmitted && !this.#queue.hasCapacity(group.bytes.length))
      throw this.#queue.refusal(queueTimeMs(this.#ports));
    assert(areDecided === isSerialPartition(group.partition), 'only its owner writes to a serial partition');
    const decided = areDecided ? frameVersion(itemAt(group, 0)) : undefined;
    // Decided records need neither a counter round nor the fast path, which both serve to choose versions.
    const order = areDecided ? 'causal' : requestedOrder;
    const level = levelOf(group.partition);
    const { replicas, needed, isCarried, inRealTime } = placementOf(
      this.#ports,
      group.partition,
      level,
      order,
    );
    if (aliveOf(replicas) + (isCarried ? 1 : 0) < needed) throw tooFewReplicas(this.#ports, replicas, needed);
    const floor = areDecided ? 0 : draftFloor(view, group.bytes.byteOffset);
    this.#raiseTo(group, floor, { byToken, inRealTime });
    const pending: PendingWrite = {
      group,
      caller,
      replicas,
      level,
      order,
      needed,
      isCarried,
      inRealTime,
      floor,
      decidedBy: decided?.origin,
      firstCounter: decided?.counter ?? 0,
      isRefused: false,
      end: (result, acks) => {
        if (result !== 'acknowledged') respond(refusedWrite(result));
        else {
          const { firstCounter } = pending;
          respond({
            ok: true,
            firstCounter,
            origin: decided?.origin ?? this.#ports.incarnation,
            acks,
            level,
          });
        }
      },
    };
    return pending;
  }

  /**
   * Raises the partition's head (highest counter) to the write's floor, a counter that the client has seen, so that the
   * write is ordered after it. Throws CLOCK_JUMP if the floor is too far ahead.
   */
  #raiseTo(
    { partition, headMax }: PackedGroup,
    floor: number,
    { byToken, inRealTime }: { readonly byToken: boolean; readonly inRealTime: boolean },
  ): void {
    if (floor === 0) return;
    const head = this.#heads.head(partition);
    if (floor <= head) return;
    // Any client can claim a counter, and counters never decrease, so the jump is limited.
    if (floor <= head + LIMITS.floorJumpMax) {
      if (!byToken || this.#floorBudget.spend(partition, floor - head, this.#ports.elapsedMs())) {
        this.#heads.raise(partition, floor);
        return;
      }
      // The token's rate limit forbids the whole jump. A write with a head limit is refused while the head is below its
      // floor, and the client resends it, so each send raises the head by one step.
      if (headMax !== undefined) {
        const step = LIMITS.tokenFloorJumpPerSecondMax;
        if (this.#floorBudget.spend(partition, step, this.#ports.elapsedMs()))
          this.#heads.raise(partition, head + step);
        return;
      }
      // If the floor is genuine, this coordinator is far behind, and its counter round learns the head from a majority.
      if (inRealTime) return;
    }
    throw new MendlogError('CLOCK_JUMP', `counter ${floor} is too far ahead of ${head}: nothing was written`);
  }
}

export function tooFewReplicas(
  ports: Pick<WritePorts, 'isAlive'>,
  replicas: readonly string[],
  needed: number,
): MendlogError {
  const missing = replicas.filter((node) => !ports.isAlive(node));
  return new MendlogError(
    'UNAVAILABLE',
    `${needed} replicas are needed and ${missing.join(', ')} cannot be reached: nothing was written`,
    { details: { needed, missing } },
  );
}
