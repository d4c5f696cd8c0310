/**
 * Executes the first use of idempotency keys in batches. Each partition has one register (compare-and-set-register.ts), whose ballot
 * covers all of its unused keys. A key then costs one lookup and one put, instead of a ballot of its own:
 *
 *   takeover   start a ballot --> give the unfinished keys of the last batch the state "sending"
 *   batch      find the unused keys --> set them as the register's state --> append --> put the results --> confirm
 *
 * These states sort after those of a key's own ballots (append-once-per-key.ts), which therefore start from them.
 * The steps of all partitions share their requests and commits (shared-rounds.ts).
 *
 * Invariant: a record is sent only after its key is in a confirmed batch, and a key's own ballot is used only if the
 * partition's was confirmed after it began. So either a batch's lookup finds the key's ballot, or that ballot finds the
 * batch's state. The caller submits a key only while no other call with it is in flight on this node.
 */
import {
  appendKeyOf,
  BoundedQueue,
  type Draft,
  draftOf,
  LIMITS,
  lruCache,
  MendlogError,
  newAppendDrafts,
  readFrame,
  toMendlogError,
  tooMany,
} from '@mendlog/core';
import {
  BATCH_PREFIX,
  type BatchedKey,
  type IdempotencyState,
  type KeyBatch,
  type StoredKey,
  sendingKeyOf,
} from '@mendlog/core/extensions';
import { mayHaveStored, requestAbandoned } from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { tasksOf } from '@mendlog/transport/tasks';
import type { SharedRounds } from '../../common/shared-rounds.ts';
import type { WrittenGroup } from '../../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import { type Ballot, isReplaced, KeyRegister } from '../../quorum/compare-and-set-register.ts';
import type { GroupWriter } from '../../quorum/group-writer.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { RegisterNames } from './key-names.ts';
import type { KeyRegisters } from './register-store.ts';

interface FirstUsesParts extends Uses<'runtime'> {
  readonly writer: Pick<GroupWriter, 'write'>;
  readonly registers: KeyRegisters;
  readonly rounds: SharedRounds;
}

export interface FirstUse extends RegisterNames {
  readonly value: Uint8Array;
  readonly hash: string;
  readonly batchHash: string | undefined;
}

interface Submitted {
  /** They are stored in this order, in one batch. */
  readonly uses: readonly FirstUse[];
  readonly caller: RequestCaller;
  /** What `ballotIn()` returned before the keys were found unused. */
  readonly lookedUpIn: BatchBallot | undefined;
}

interface Queued extends Submitted {
  resolve(written: readonly WrittenGroup[]): void;
  reject(cause: unknown): void;
}

type BatchBallot = Ballot<KeyBatch>;

interface HeldBallot {
  readonly starting: Promise<BatchBallot>;
  started?: BatchBallot;
}

const BATCH_BYTES_MAX = 4 * LIMITS.batchBytesTarget;
const BALLOTS_MAX = 30_000;
const QUEUE_BOUNDS = {
  itemsMax: LIMITS.writeQueueGroupsMax,
  bytesMax: LIMITS.writeQueueBytesMax,
  waitMsMax: Number.POSITIVE_INFINITY,
  refusal: tooMany('appends with an idempotency key'),
};
const WRITE = { level: 'QUORUM', caller: LOCAL_CALLER, isRetried: true } as const;

export class FirstUses {
  readonly #parts: FirstUsesParts;
  /** The waiting appends of the partitions that have a batch in flight. */
  readonly #queues = new Map<string, BoundedQueue<Queued>>();
  readonly #ballots = lruCache<string, HeldBallot>(BALLOTS_MAX);

  constructor(parts: FirstUsesParts) {
    this.#parts = parts;
  }

  /** The partition's ballot, if this node holds it. */
  ballotIn(partition: string): BatchBallot | undefined {
    return this.#ballots.peek(partition)?.started;
  }

  /** The name of a key's register, or undefined if the key is certainly unused. */
  async usedName({ name, names }: RegisterNames): Promise<string | undefined> {
    // A name is a prefix of its register's ballot and states, and of nothing else.
    const mayExist = await Promise.all(names.map(this.#parts.registers.mayHave));
    const candidates = names.filter((_, i) => mayExist[i]);
    if (candidates.every((one) => one === name)) return candidates[0];
    for (const one of candidates) if ((await this.#parts.registers.first(one)) !== undefined) return one;
    return name;
  }

  /**
   * Appends values at QUORUM, up to the first whose key needs a ballot of its own. Resolves to the results of those that
   * it has stored.
   */
  async append(partition: string, submitted: Submitted): Promise<readonly WrittenGroup[]> {
    const { runtime } = this.#parts;
    const running = this.#queues.get(partition);
    const queue = running ?? new BoundedQueue<Queued>(QUEUE_BOUNDS);
    const bytes = bytesOf(submitted);
    if (!queue.hasCapacity(bytes)) throw queue.refusal(runtime.now());
    return await new Promise((resolve, reject) => {
      queue.add({ ...submitted, resolve, reject }, bytes, runtime.now());
      if (running !== undefined) return;
      this.#queues.set(partition, queue);
      tasksOf(runtime).watch('keyed-appends', this.#drain(partition, queue));
    });
  }

  /** The result that a batch has stored for a key, unless the key has had a ballot of its own. */
  async resultOf(name: string): Promise<StoredKey | undefined> {
    const { registers } = this.#parts;
    const frame = await registers.get(resultKeyOf(name));
    if (frame === undefined || (await registers.get(name)) !== undefined) return undefined;
    return JSON.parse(asBuffer(readFrame(frame).value).toString());
  }

  /** Starts the ballot of a single key, such that no batch has the key unknown to it. Rejects like a takeover. */
  async startBeside<Result>(partition: string, start: () => Promise<Result>): Promise<Result> {
    const ballot = this.#ballotOf(partition);
    await this.#use(partition, ballot, async () => {});
    const started = await start();
    // @mutation key-ballot-ignores-batches
    await this.#use(partition, ballot, ({ confirm }) => confirm());
    return started;
  }

  async #drain(partition: string, queue: BoundedQueue<Queued>): Promise<void> {
    while (queue.length > 0) {
      await this.#parts.runtime.nextIteration();
      const batch = takeBatch(queue);
      queue.turned(this.#parts.runtime.now());
      if (batch.length === 0) continue;
      try {
        await this.#use(partition, this.#ballotOf(partition), (ballot) =>
          this.#run(partition, ballot, batch),
        );
      } catch (thrown) {
        // After a rival's takeover, nothing was sent, and the keys continue singly.
        const goesOn = isReplaced(toMendlogError(thrown));
        for (const { resolve, reject } of batch)
          if (goesOn) resolve([]);
          else reject(thrown);
      }
    }
    this.#queues.delete(partition);
  }

  #ballotOf(partition: string): HeldBallot {
    const held = this.#ballots.get(partition) ?? { starting: this.#takeOver(partition) };
    this.#ballots.set(partition, held);
    return held;
  }

  /** Any failure ends the ballot, so that the next takeover completes its batch. */
  async #use(
    partition: string,
    held: HeldBallot,
    work: (ballot: BatchBallot) => Promise<void>,
  ): Promise<void> {
    try {
      held.started = await held.starting;
      await work(held.started);
    } catch (thrown) {
      if (this.#ballots.peek(partition) === held) this.#ballots.delete(partition);
      throw thrown;
    }
  }

  async #takeOver(partition: string): Promise<BatchBallot> {
    const { registers } = this.#parts;
    const name = BATCH_PREFIX + partition;
    const ballot = await new KeyRegister<KeyBatch>(registers, name).takeOver();
    // @mutation last-batch-forgotten
    const keys = ballot.found?.keys ?? [];
    const results = await Promise.all(keys.map(([key]) => registers.get(resultKeyOf(key))));
    const unfinished = keys.filter((_, i) => results[i] === undefined);
    if (unfinished.length > 0) {
      // A later takeover's state sorts first, because this one may have found a batch that was never confirmed.
      const suffix = `/t${ballot.key.slice(name.length + 1)}`;
      await registers.putAll(
        unfinished.map((key) => stateDraft(key[0] + suffix, sendingKeyOf(partition, key))),
      );
      // Each further takeover would otherwise put these states again, and the keys would not expire.
      await ballot.set(null);
    }
    return { ...ballot, found: null };
  }

  async #run(partition: string, ballot: BatchBallot, batch: readonly Queued[]): Promise<void> {
    const { runtime, writer, registers, rounds } = this.#parts;
    const unused = await Promise.all(
      batch.map(async ({ uses, lookedUpIn }) => {
        // A lookup counts only if it began after the takeover.
        if (lookedUpIn === ballot) return uses;
        const firstUsed = (await Promise.all(uses.map((use) => this.usedName(use)))).findIndex(Boolean);
        return firstUsed < 0 ? uses : uses.slice(0, firstUsed);
      }),
    );
    for (const [i, { resolve }] of batch.entries()) if (unused[i]?.length === 0) resolve([]);
    const fresh = unused.flat();
    if (fresh.length === 0) return;
    const values = fresh.map(({ value }) => value);
    const drafts = newAppendDrafts(runtime, partition, values);
    const keys = fresh.map(({ name, hash, batchHash }, i): BatchedKey => {
      const appendKey = asBuffer(appendKeyOf(drafts[i] as Draft)).toString('base64');
      return batchHash === undefined ? [name, hash, appendKey] : [name, hash, appendKey, batchHash];
    });
    // @mutation batch-not-registered
    await ballot.set({ of: partition, keys });
    const appending = rounds.join('write', () => writer.write(drafts, { ...WRITE, partition }));
    const group = await appending.catch(async (thrown: unknown) => {
      if (!mayHaveStored(toMendlogError(thrown))) await Promise.allSettled([ballot.set(null)]);
      throw thrown;
    });
    const results = keys.map((_, i) => ({ ...group, firstCounter: group.firstCounter + i }));
    const states = keys.map((key, i) =>
      stateDraft(resultKeyOf(key[0]), {
        ...sendingKeyOf(partition, key),
        step: 'stored',
        written: results[i] as WrittenGroup,
      }),
    );
    await registers.putAll(states).catch(unconfirmed);
    const parts = batch.map(({ resolve }, i) => {
      const uses = unused[i] ?? [];
      return { uses, written: results.splice(0, uses.length), resolve };
    });
    // @mutation batch-result-not-confirmed
    await ballot.confirm().catch(async (thrown: unknown) => {
      // The ballot may only have expired. A result stands unless its key has had a ballot of its own.
      await Promise.allSettled(
        parts.map(async ({ uses, written, resolve }) => {
          if ((await Promise.all(uses.map(({ name }) => this.resultOf(name)))).every(Boolean))
            resolve(written);
        }),
      );
      unconfirmed(thrown);
    });
    for (const { written, resolve } of parts) resolve(written);
  }
}

/** Throws the error for a record that is stored, although its key may not have the result. */
export function unconfirmed(cause: unknown): never {
  const why = `the append is not confirmed (${toMendlogError(cause).code}): repeat it with the same idempotency key`;
  throw new MendlogError('WRITE_TIMEOUT', why, { cause });
}

/** A result sorts after a restored state, and before the states that takeovers put. */
function resultKeyOf(name: string): string {
  return `${name}/s`;
}

function stateDraft(key: string, state: IdempotencyState): Draft {
  return draftOf({ key, value: Buffer.from(JSON.stringify(state)) });
}

/** Takes the oldest appends, and rejects those whose callers have left. */
function takeBatch(queue: BoundedQueue<Queued>): Queued[] {
  const batch: Queued[] = [];
  for (let [keys, bytes] = [0, 0]; keys < LIMITS.rangesMax && bytes < BATCH_BYTES_MAX;) {
    const queued = queue.takeOldest();
    if (queued === undefined) break;
    if (queued.caller.isCancelled) {
      queued.reject(requestAbandoned());
      continue;
    }
    batch.push(queued);
    keys += queued.uses.length;
    bytes += bytesOf(queued);
  }
  return batch;
}

function bytesOf({ uses }: Submitted): number {
  return uses.reduce((sum, { value }) => sum + value.length, 0);
}
