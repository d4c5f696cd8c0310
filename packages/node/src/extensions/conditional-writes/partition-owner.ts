/**
 * The owner of one serial partition on this node. It queues requests, and runs one batch of them at a time under its
 * ballot (owned-ballot.ts). Any node may do so at any time: two owners only end each other's ballots.
 *
 *   no ballot --a request--> takeover --> batches --idle--> clean-up --idle for long--> forgotten
 *       ^------------------- any error, and a random pause ------/
 */
import {
  type Backoff,
  BoundedQueue,
  backoffMs,
  frameVersion,
  itemAt,
  LIMITS,
  MendlogError,
  reasonOf,
  toMendlogError,
  tooMany,
  type Version,
} from '@mendlog/core';
import { bytesInBatch, hasHad, type SerialOutcome, type SerialRequest } from '@mendlog/core/extensions';
import { type Caller, refusedWrite, requestAbandoned } from '@mendlog/core/quorum';
import type { Timer } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';
import { isReplaced } from '../../quorum/compare-and-set-register.ts';
import { OwnedBallot } from './owned-ballot.ts';
import type { OwnerPorts } from './owner-ports.ts';

interface QueuedWrite {
  readonly request: SerialRequest;
  readonly caller: Caller;
  end(outcome: SerialOutcome): void;
}

export interface HeadPurpose {
  /** Whether the register must hold no values before the answer. */
  readonly empties?: boolean | undefined;
  /** Whether the caller may go on to trim or purge up to the head. */
  readonly removes?: boolean | undefined;
}

interface QueuedHead {
  readonly request?: undefined;
  readonly caller: Caller;
  readonly purpose: HeadPurpose;
  resolve(head: number): void;
  reject(error: MendlogError): void;
}

/** Work that runs between two batches, and answers its caller itself. It may be run again under another ballot. */
interface QueuedTask {
  readonly request?: undefined;
  readonly caller: Caller;
  /** The size of the records that it writes. */
  readonly bytes: number;
  run(ballot: OwnedBallot): Promise<void>;
  reject(error: MendlogError): void;
}

type Queued = QueuedWrite | QueuedHead | QueuedTask;

export interface OwnerTask<Result> extends Pick<QueuedTask, 'caller' | 'bytes'> {
  /** A rejection ends the ballot. To refuse the request without that, resolve to the error. */
  run(ballot: OwnedBallot): Promise<Result | MendlogError>;
}

/** A batch that may take effect even if its ballot fails. */
interface Proposal {
  readonly queued: ReadonlySet<Queued>;
  /** The version of its first record. A task has none. */
  readonly first?: Version;
  /** Gives the batch's writes their outcomes. */
  readonly answer?: () => readonly Queued[];
}

/** The requests of a batch that have no answer yet. */
interface OpenBatch {
  left: readonly Queued[];
  proposal?: Proposal | undefined;
}

interface OwnerHooks {
  /** Runs a batch together with those of the node's other owners. */
  inRound(batch: () => Promise<void>): Promise<void>;
  /** Charges a token's counter jump to the partition's rate limit. */
  spendJump(jump: number): boolean;
  /** Called once the owner has been idle for long. */
  forget(): void;
}

/** How long an owner is idle before it removes the values from its register, and before it is forgotten. */
const IDLE_MS = { cleanUp: 1000, forget: 60_000 };
/** The ballots that are tried for a request, as long as other nodes end them. */
const BALLOTS_MAX = 16;
const TAKEN_OVER = 'another node has taken over the partition';
const PAUSE: Backoff = { firstMs: 10, maxMs: 200 };

export class PartitionOwner {
  readonly #ports: OwnerPorts;
  readonly #partition: string;
  readonly #hooks: OwnerHooks;
  readonly #queue = new BoundedQueue<Queued>({
    itemsMax: LIMITS.writeQueueGroupsMax,
    bytesMax: LIMITS.writeQueueBytesMax,
    waitMsMax: LIMITS.queueWaitMsMax,
    refusal: tooMany('writes'),
  });
  #ballot: OwnedBallot | undefined;
  #failures = 0;
  #running: Promise<void> | undefined;
  #idleTimer: Timer | undefined;
  #isClosed = false;

  constructor(ports: OwnerPorts, partition: string, hooks: OwnerHooks) {
    this.#ports = ports;
    this.#partition = partition;
    this.#hooks = hooks;
  }

  get isIdle(): boolean {
    return this.#running === undefined;
  }

  /** Resolves to the write's outcome, once a majority has its records. Throws OVERLOADED. */
  write(request: SerialRequest): Promise<SerialOutcome> {
    const { write, caller } = request;
    this.#expectCapacity(write.bytes.length);
    return new Promise((end) => this.#enqueue({ request, caller, end }, write.bytes.length));
  }

  /** Resolves to the head, once every batch that may have been decided is published. */
  head(caller: Caller, purpose: HeadPurpose): Promise<number> {
    return new Promise((resolve, reject) => this.#enqueue({ caller, purpose, resolve, reject }, 0));
  }

  /** Runs a task while no batch is in flight. Throws OVERLOADED if it writes: a queue of writes refuses no reader. */
  run<Result>(task: OwnerTask<Result>): Promise<Result> {
    const { caller, bytes } = task;
    if (bytes > 0) this.#expectCapacity(bytes);
    return new Promise((resolve, reject) => {
      const run = async (ballot: OwnedBallot): Promise<void> => {
        const result = await task.run(ballot);
        if (result instanceof MendlogError) reject(result);
        else resolve(result);
      };
      this.#enqueue({ caller, bytes, run, reject }, bytes);
    });
  }

  /** Rejects the queued requests, completes the batch in flight, and cleans up if it can. */
  async close(): Promise<void> {
    this.#isClosed = true;
    refuse(this.#queue.takeAll(), closing());
    await this.#running;
    this.#ports.runtime.clearTimeout(this.#idleTimer);
    await this.#cleanUp();
  }

  #expectCapacity(bytes: number): void {
    if (!this.#queue.hasCapacity(bytes)) throw this.#queue.refusal(this.#ports.runtime.now());
  }

  #enqueue(queued: Queued, bytes: number): void {
    const { runtime } = this.#ports;
    this.#queue.add(queued, bytes, runtime.now());
    if (this.#running === undefined) this.#start(Promise.resolve());
  }

  #start(first: Promise<void>): void {
    const { runtime } = this.#ports;
    runtime.clearTimeout(this.#idleTimer);
    this.#running = first.then(() => this.#runQueue());
    tasksOf(runtime).watch('serial-writes', this.#running);
  }

  async #runQueue(): Promise<void> {
    const { runtime } = this.#ports;
    try {
      while (this.#queue.length > 0) await this.#hooks.inRound(() => this.#runBatch(this.#takeBatch()));
    } finally {
      this.#running = undefined;
    }
    if (this.#isClosed) return;
    const timer = this.#ballot?.needsCleanUp
      ? runtime.setTimeout(() => this.#start(this.#cleanUp()), IDLE_MS.cleanUp)
      : runtime.setTimeout(() => this.#hooks.forget(), IDLE_MS.forget);
    this.#idleTimer = timer.unref();
  }

  #takeBatch(): Queued[] {
    const batch: Queued[] = [];
    let [bytes, records] = [0, 0];
    for (let next = this.#queue.oldest; next !== undefined; next = this.#queue.oldest) {
      const write = next.request?.write;
      bytes += write === undefined ? 0 : bytesInBatch(write);
      // A task is a batch by itself.
      records += 'run' in next ? Number.POSITIVE_INFINITY : (write?.ends.length ?? 1);
      if (batch.length > 0 && (bytes > LIMITS.batchBytesTarget || records > LIMITS.batchRecordsMax)) break;
      this.#queue.takeOldest();
      batch.push(next);
    }
    this.#queue.turned(this.#ports.runtime.now());
    return batch;
  }

  /** Answers every request of the batch. */
  async #runBatch(left: readonly Queued[]): Promise<void> {
    const { runtime } = this.#ports;
    const batch: OpenBatch = { left };
    for (let ballots = 1; batch.left.length > 0; ballots++) {
      try {
        await this.#attempt(batch);
        this.#failures = 0;
        return;
      } catch (thrown) {
        const error = toMendlogError(thrown);
        // @mutation ballot-survives-error
        this.#ballot = undefined;
        // @mutation outcome-needs-ballot
        if (isReplaced(error)) await this.#lookUpProposal(batch);
        const goesOn = isReplaced(error) && ballots < BALLOTS_MAX;
        if (!goesOn || batch.proposal?.first === undefined) giveUpProposal(batch, error);
        // A node that closes goes on only to learn the outcome of its proposal.
        if (!goesOn || (this.#isClosed && batch.proposal === undefined)) {
          refuse(batch.left, goesOn ? closing() : nothingWritten(error));
          batch.left = [];
        }
        await runtime.pause(backoffMs(PAUSE, ++this.#failures, runtime.random()));
      }
    }
  }

  /** Learns the outcome of a proposal without a ballot, which a busy successor may end again and again. */
  async #lookUpProposal(batch: OpenBatch): Promise<void> {
    const { proposal } = batch;
    if (proposal?.first === undefined) return;
    const state = await this.#ports.registers.highest(this.#partition).catch(() => null);
    // Even an undecided state tells the truth up to its head.
    if (state === null || state.head < proposal.first.counter) return;
    const wasHad = hasHad(state.origins, state.head, proposal.first);
    if (wasHad !== undefined) resolveProposal(batch, proposal, { hasHad: () => wasHad });
  }

  /** Runs what is left of the batch under one ballot. */
  async #attempt(batch: OpenBatch): Promise<void> {
    if (this.#ballot === undefined || this.#ballot.isOver) {
      if (await this.#answersWithoutBallot(batch)) return;
      this.#ballot = await OwnedBallot.takeOver(this.#ports, this.#partition);
    }
    const ballot = this.#ballot;
    if (batch.proposal !== undefined) resolveProposal(batch, batch.proposal, ballot);
    const writes = batch.left.filter((queued) => queued.request !== undefined);
    const heads = batch.left.filter((queued) => 'purpose' in queued);
    const task = batch.left.find((queued) => 'run' in queued);
    if (task !== undefined) {
      if (task.bytes > 0) batch.proposal = { queued: new Set([task]) };
      return await task.run(ballot);
    }
    if (batch.left.length === 0) return;
    const requests = writes.map(({ request }) => request);
    const { state, outcomes } = await ballot.evaluate(requests, (jump) => this.#hooks.spendJump(jump));
    const answer = (): readonly Queued[] => {
      for (const [i, { end }] of writes.entries()) end(outcomes[i] as SerialOutcome);
      return writes;
    };
    if (state.runs[0] !== undefined) {
      const passed = writes.filter((_, i) => outcomes[i]?.ok && outcomes[i].firstCounter > state.head);
      batch.proposal = { queued: new Set(passed), first: frameVersion(itemAt(state.runs[0], 0)), answer };
    }
    await ballot.commit(state, requests).catch((thrown: unknown) => {
      if (ballot.isRefused) batch.proposal = undefined;
      throw thrown;
    });
    if (heads.some(({ purpose }) => purpose.empties)) await ballot.cleanUp();
    if (heads.some(({ purpose }) => purpose.removes)) ballot.allowRemoval();
    answer();
    for (const { resolve } of heads) resolve(ballot.head);
  }

  /** Nobody may end another owner's ballot for nothing, nor create a register by reading. */
  async #answersWithoutBallot(batch: OpenBatch): Promise<boolean> {
    const { left } = batch;
    if (left.every(({ caller }) => caller.isCancelled)) {
      giveUpProposal(batch, requestAbandoned());
      refuse(batch.left, requestAbandoned());
      return true;
    }
    if (!left.every((queued) => 'purpose' in queued)) return false;
    // The head is read first, because a batch in flight has a register.
    const head = await this.#ports.readHead(this.#partition);
    if (await this.#ports.registers.mayExist(this.#partition)) return false;
    for (const { resolve } of left) resolve(head);
    return true;
  }

  /** Never rejects. After a failure, the partition's next owner cleans up. */
  async #cleanUp(): Promise<void> {
    try {
      if (this.#ballot?.needsCleanUp) await this.#ballot.cleanUp();
    } catch {
      this.#ballot = undefined;
    }
  }
}

/** After a takeover, a proposal of an earlier ballot has either been adopted and published, or can never take effect. */
function resolveProposal(
  batch: OpenBatch,
  { first, answer }: Proposal,
  log: Pick<OwnedBallot, 'hasHad'>,
): void {
  // @mutation proposal-taken-as-adopted
  // @mutation replaced-means-refused
  const isAdopted = first && log.hasHad(first);
  if (isAdopted === undefined) giveUpProposal(batch, new MendlogError('WRITE_TIMEOUT', TAKEN_OVER));
  const answered = new Set(isAdopted ? answer?.() : []);
  batch.left = batch.left.filter((queued) => !answered.has(queued));
  batch.proposal = undefined;
}

function giveUpProposal(batch: OpenBatch, cause: MendlogError): void {
  const { proposal } = batch;
  if (proposal === undefined) return;
  refuse(proposal.queued, outcomeUnknown(cause));
  batch.left = batch.left.filter((queued) => !proposal.queued.has(queued));
  batch.proposal = undefined;
}

function refuse(requests: Iterable<Queued>, error: MendlogError): void {
  for (const queued of requests) {
    if (queued.request === undefined) queued.reject(error);
    else queued.end(refusedWrite(error));
  }
}

export function closing(): MendlogError {
  return new MendlogError('CLOSED', 'the node is closing: nothing was written');
}

export function outcomeUnknown(cause: MendlogError): MendlogError {
  const why = isReplaced(cause) ? TAKEN_OVER : reasonOf(cause);
  return new MendlogError('WRITE_TIMEOUT', `outcome unknown: ${why.replace(/^outcome unknown: /, '')}`, {
    cause,
  });
}

/** The refusal of requests that were not proposed, although the step that failed may have had an unknown outcome. */
function nothingWritten(cause: MendlogError): MendlogError {
  if (isReplaced(cause))
    return new MendlogError('OVERLOADED', 'several nodes compete for the partition: nothing was written', {
      details: { retryAfterMs: PAUSE.maxMs },
    });
  if (['UNAVAILABLE', 'OVERLOADED', 'DISK_FULL', 'DISK_FAILED', 'CLOSED'].includes(cause.code)) return cause;
  const why = `the partition's register or last batch is not available (${cause.code}): nothing was written`;
  return new MendlogError('UNAVAILABLE', why, { cause });
}
