/**
 * Writes waiting for a group commit. Writes that cannot succeed are rejected before they are queued, and
 * abandoned writes are dropped when they are dequeued.
 */

import { BoundedQueue, tooMany } from '../../common/bounded-queue.js';
import { LIMITS } from '../../common/limits.js';
import { MendlogError, toMendlogError } from '../../errors/mendlog-error.js';
import { BufferViews } from '../../protocol/buffer-views.js';
import type { PackedGroup } from '../../protocol/packed.js';
import { draftFloor } from '../../record/record.js';
import { type Caller, NO_DEADLINE, requestAbandoned } from '../caller.js';
import type { WriteLevel } from '../consistency-levels.js';
import type { AssignedHeads } from './assigned-heads.js';
import { CounterAdvanceLimit } from './counter-advance-limit.js';
import { type PendingWrite, refuseWrite } from './group-commit.js';
import { placeAgain, placementOf } from './write-placement.js';
import type { WritePorts } from './write-ports.js';
import { refusedWrite, type WriteOptions, type WriteOutcome } from './write-request.js';

export interface WriteRequest extends Omit<WriteOptions, 'level'> {
  /** Validated drafts. They are stamped with versions in place, or in a copy if versions are reassigned. */
  readonly groups: readonly PackedGroup[];
  /** The call's consistency level, or else the partition's. */
  readonly levelOf: (partition: string) => WriteLevel;
  /** Defaults to a caller that waits indefinitely. */
  readonly caller?: Caller | undefined;
}

/** A group, with lookups that are shared across its request. */
interface SubmittedGroup {
  readonly group: PackedGroup;
  /** Covers the whole buffer that contains the group. */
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

  /** Calls back once, with an outcome for each group in order. */
  submit(request: WriteRequest, respond: (outcomes: WriteOutcome[]) => void): void {
    const { groups } = request;
    const outcomes = new Array<WriteOutcome>(groups.length);
    let open = groups.length;
    const end = (index: number, outcome: WriteOutcome) => {
      outcomes[index] = outcome;
      if (--open === 0) respond(outcomes);
    };
    if (open === 0) respond(outcomes);
    const nowMs = this.#ports.elapsedMs();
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

  /** Call after dequeuing as many writes as may be in flight. */
  turned(): void {
    this.#queue.turned(this.#ports.elapsedMs());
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

  /** Counts live nodes, caching by array identity. The result is valid only for immediate use. */
  #aliveCounter(): (nodes: readonly string[]) => number {
    const counted = new Map<readonly string[], number>();
    return (nodes) => {
      let alive = counted.get(nodes);
      if (alive === undefined) {
        alive = nodes.filter((node) => this.#ports.isAlive(node)).length;
        counted.set(nodes, alive);
      }
      return alive;
    };
  }

  /** Rejects a write that cannot succeed before it is queued. */
  #admit(
    { group, view, aliveOf }: SubmittedGroup,
    { levelOf, order = 'real-time', caller = NO_DEADLINE, byToken = false }: WriteRequest,
    respond: (outcome: WriteOutcome) => void,
  ): PendingWrite {
    if (this.#isClosed) throw new MendlogError('CLOSED', 'the node is closing');
    if (!this.#queue.hasCapacity(group.bytes.length)) throw this.#queue.refusal(this.#ports.elapsedMs());
    const level = levelOf(group.partition);
    const { replicas, needed, isCarried, inRealTime } = placementOf(
      this.#ports,
      group.partition,
      level,
      order,
    );
    if (aliveOf(replicas) + (isCarried ? 1 : 0) < needed) throw tooFewReplicas(this.#ports, replicas, needed);
    const floor = draftFloor(view, group.bytes.byteOffset);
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
      firstCounter: 0,
      isRefused: false,
      end: (result, acks) => {
        if (result !== 'acknowledged') respond(refusedWrite(result));
        else {
          const { firstCounter } = pending;
          respond({ ok: true, firstCounter, origin: this.#ports.incarnation, acks, level });
        }
      },
    };
    return pending;
  }

  /** Raises the head to the counter the client has seen, so that the write is ordered after it. */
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
      // A write with a head limit is refused below its floor, and resent. Each send takes a step towards it.
      if (headMax !== undefined) {
        const step = LIMITS.tokenFloorJumpPerSecondMax;
        if (this.#floorBudget.spend(partition, step, this.#ports.elapsedMs()))
          this.#heads.raise(partition, head + step);
        return;
      }
      // If the claim is true, this coordinator is far behind, and learns the counter from a majority.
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
