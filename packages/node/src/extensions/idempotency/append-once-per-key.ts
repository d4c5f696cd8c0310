/**
 * Executes appends that have an idempotency key. All calls with one key act as a single writer that follows the
 * retry rule (core/src/quorum/retries/write-retry-rule.ts), and keep that writer's state in the key's register:
 *
 *   unused --> sending attempt 0 --> sending attempt 1 --> ... --> stored --> unused, once its partition is dropped
 *
 * An attempt is sent, and a result is returned, only after it is stored in the register. So no record can appear later
 * that supersedes the acknowledged one. Any number of nodes may do this at once. Most keys take the first and
 * the last step in a batch (first-uses.ts).
 *
 * A request may carry further appends in `rest`. They are stored in that order, each only together with the one before it
 * or once that has its result. The response covers as many as that has got to, and the client sends the others again.
 */

import { hash } from 'node:crypto';
import type { Draft } from '@mendlog/core';
import { draftOf, LIMITS, MendlogError, newAppendKey, readFrame, toMendlogError } from '@mendlog/core';
import {
  type IdempotencyState,
  idempotencyConflict,
  type SendingKey,
  type StoredKey,
} from '@mendlog/core/extensions';
import {
  ATTEMPT_MAX,
  acknowledgementsNeeded,
  isOutcomeUnknown,
  majorityOf,
  mayHaveStored,
  requestAbandoned,
  type WriteLevel,
} from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import type { KeyedAppend, KeyedResult, WrittenGroup } from '../../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import { type Ballot, KeyRegister, type RegisterStore } from '../../quorum/compare-and-set-register.ts';
import type { GroupOptions, GroupWriter } from '../../quorum/group-writer.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type FirstUse, type FirstUses, unconfirmed } from './first-uses.ts';
import { HASH_LENGTH, type KeyNames } from './key-names.ts';
import type { RecordedDrops } from './recorded-drops.ts';

export interface KeyedAppendsOptions extends Uses<'runtime' | 'placement' | 'records' | 'levelOf'> {
  readonly writer: GroupWriter;
  readonly registers: RegisterStore;
  readonly drops: RecordedDrops;
  readonly firstUses: FirstUses;
  readonly keyNames: KeyNames;
}

/**
 * How long to wait for another node's attempt with the same key to finish. Superseding that attempt would show the
 * record to consumers twice.
 */
const YIELD_MS = 100;
/** After this time, a request responds with the appends that it has done, so that a long one does not time out. */
const REQUEST_MS = 1000;

/** One append of a request. */
interface Use extends FirstUse {
  readonly append: KeyedAppend;
}

/** What is known of a key: its result, or that it is unused, or else that it needs a ballot. */
type Found = StoredKey | 'unused' | 'unfinished';

export class KeyedAppends {
  readonly #options: KeyedAppendsOptions;
  readonly #mutex = new KeyedMutex();

  constructor(options: KeyedAppendsOptions) {
    this.#options = options;
  }

  /**
   * Makes one attempt at the append, or returns the stored result for a repeated key. Completes the attempt even if the
   * caller disconnects, so that a caller with a short timeout also makes progress.
   */
  async execute(request: KeyedAppend, caller: RequestCaller): Promise<KeyedResult> {
    const { keyNames } = this.#options;
    await keyNames.lookUp(request.token);
    const [first, ...rest] = appendsIn(request).map(
      (append): Use => ({
        ...keyNames.of(append),
        append,
        value: append.values[0] as Uint8Array,
        hash: hashOf(append.values),
        batchHash: append.batchHash,
      }),
    ) as [Use, ...Use[]];
    return await this.#mutex.run(first.name, async () => {
      if (caller.isCancelled) throw requestAbandoned();
      const [uses, ended] = [[first], Promise.withResolvers<void>()];
      let bytes = 0;
      for (const use of rest) {
        bytes += use.value.length;
        // Waiting for a second key could deadlock.
        if (bytes > LIMITS.batchBytesTarget || this.#mutex.count(use.name) > 0) break;
        void this.#mutex.run(use.name, () => ended.promise);
        uses.push(use);
      }
      const results: KeyedResult[] = [];
      let wasInDoubt = false;
      try {
        for await (const result of this.#inOrder(uses, request, caller)) results.push(result);
      } catch (thrown) {
        if (results.length === 0) throw thrown;
        wasInDoubt = isOutcomeUnknown(toMendlogError(thrown));
      } finally {
        ended.resolve();
      }
      return { ...joinResults(results), ...(wasInDoubt && { wasInDoubt }) };
    });
  }

  /** Yields the result of each append, up to the first that fails. */
  async *#inOrder(
    uses: readonly Use[],
    request: KeyedAppend,
    caller: RequestCaller,
  ): AsyncGenerator<KeyedResult> {
    const { runtime, firstUses } = this.#options;
    const { partition, values } = request;
    const untilMs = runtime.now() + REQUEST_MS;
    // A higher level could hold up a batch.
    let mayBatch = this.#levelOf(request) === 'QUORUM' && values.length === 1;
    const lookedUpIn = firstUses.ballotIn(partition);
    const findAll = (some: readonly Use[]) => Promise.all(some.map((use) => this.#find(use)));
    const found = await findAll(uses);
    const batched = new Map<Use, WrittenGroup | undefined>();
    let after = request.after ?? 0;
    for (const [i, use] of uses.entries()) {
      const mustWrite = typeof found[i] === 'string' && batched.get(use) === undefined;
      // @mutation keyed-append-left-with-caller
      if (mustWrite && i > 0 && (runtime.now() >= untilMs || caller.isCancelled)) return;
      if (mustWrite && mayBatch && found[i] === 'unused') {
        const unused = unusedFrom(uses.slice(i), found.slice(i));
        const written = await firstUses.append(partition, { uses: unused, caller, lookedUpIn });
        for (const [at, one] of unused.entries()) batched.set(one, written[at]);
        mayBatch = written.length > 0;
        if (!mayBatch) found.splice(i, uses.length, ...(await findAll(uses.slice(i))));
      }
      const [written, state] = [batched.get(use), found[i]];
      let result: KeyedResult;
      if (written !== undefined)
        result = { ...written, isRepeat: false, isSameBatch: use.batchHash !== undefined };
      else if (typeof state === 'object') result = resultOf(use, state, true);
      else result = await this.#executeAlone({ ...use, append: { ...use.append, after } });
      after = Math.max(after, result.firstCounter);
      yield result;
    }
  }

  /** Writes nothing, so a repeat is answered even while writes fail. */
  async #find(use: Use): Promise<Found> {
    const { runtime, registers, firstUses } = this.#options;
    const name = await firstUses.usedName(use);
    if (name === undefined) return 'unused';
    const register = new KeyRegister<IdempotencyState>(registers, name);
    let state = await register.peek();
    if (state === undefined) state = await firstUses.resultOf(name);
    else if (state?.step !== 'stored') {
      await runtime.pause(YIELD_MS);
      state = await register.peek();
    }
    return state?.step !== 'stored' || (await this.#wasDropped(state)) ? 'unfinished' : state;
  }

  async #executeAlone(use: Use): Promise<KeyedResult> {
    const { registers, firstUses } = this.#options;
    const ballot = await firstUses.startBeside(use.append.partition, async () => {
      // The takeover of an unfinished batch may have revealed the key under another of its names.
      const name = use.names.length > 1 ? await firstUses.usedName(use) : undefined;
      return await new KeyRegister<IdempotencyState>(registers, name ?? use.name).takeOver();
    });
    const state = await this.#complete(ballot, use.append, use.hash);
    return resultOf(use, state, state === ballot.found);
  }

  async #complete(ballot: Ballot<IdempotencyState>, append: KeyedAppend, hash: string): Promise<StoredKey> {
    const stored = await this.#advance(ballot, append, hash);
    if (ballot.found === null || !(await this.#wasDropped(stored).catch(unconfirmed))) return stored;
    return await this.#advance({ ...ballot, found: null }, append, hash);
  }

  async #wasDropped({ partition, written }: StoredKey): Promise<boolean> {
    if ((await this.#hashAt(partition, written)) !== undefined) return false;
    return written.firstCounter <= (await this.#options.drops.droppedTo(partition));
  }

  async #advance(ballot: Ballot<IdempotencyState>, append: KeyedAppend, hash: string): Promise<StoredKey> {
    const { found } = ballot;
    if (found?.step === 'stored') {
      await ballot.set(found);
      return found;
    }
    const { partition, values } = append;
    const sending = found === null ? this.#firstAttempt(append, hash) : nextAttempt(found, append, hash);
    const { appendKeys, attempt } = sending;
    const drafts = values.map((value, i) =>
      draftOf({ value, append: { id: Buffer.from(appendKeys[i] ?? '', 'base64'), attempt } }),
    );
    const how = { partition, level: this.#levelOf(append), caller: LOCAL_CALLER };
    // @mutation attempt-not-registered
    await ballot.set(sending);
    const written = await this.#write(drafts, attempt, how).catch(async (thrown: unknown) => {
      // If nothing was stored, restore the previous state, which frees this attempt's number. Should that fail, the
      // next attempt merely skips the number.
      // @mutation attempt-in-doubt-withdrawn
      if (!mayHaveStored(toMendlogError(thrown))) await Promise.allSettled([ballot.set(found)]);
      throw thrown;
    });
    // The first retry keeps a record that it finds, which may be older than an append that was called before this one.
    if (attempt === 1 && written.firstCounter <= (append.after ?? 0))
      return await this.#advance({ ...ballot, found: sending }, append, hash);
    try {
      // A retry may have completed the record of an earlier call.
      const kept = sending.hash === hash ? hash : await this.#hashAt(partition, written);
      const { batchHash } = kept === hash ? append : sending;
      const stored: StoredKey = {
        ...sending,
        step: 'stored',
        hash: kept ?? sending.hash,
        batchHash,
        written,
      };
      // @mutation result-not-registered
      await ballot.set(stored);
      return stored;
    } catch (cause) {
      return unconfirmed(cause);
    }
  }

  /**
   * Writes the records. Only the first attempt of a single value is batched with other writes. A retry is written
   * separately, because its result may be the record of an earlier attempt.
   */
  #write(drafts: readonly Draft[], attempt: number, how: GroupOptions): Promise<WrittenGroup> {
    const { writer } = this.#options;
    return attempt === 0 && drafts.length === 1
      ? writer.writeJoined(drafts[0] as Draft, how)
      : writer.write(drafts, how);
  }

  #firstAttempt({ partition, values, batchHash }: KeyedAppend, hash: string): SendingKey {
    const appendKeys = values.map(() =>
      asBuffer(newAppendKey(this.#options.runtime, partition)).toString('base64'),
    );
    return { step: 'sending', partition, hash, batchHash, appendKeys, attempt: 0 };
  }

  /**
   * Returns the write's consistency level, raised to at least QUORUM so that the key cannot outlive its record. Throws
   * TOO_FEW_NODES.
   */
  #levelOf({ partition, consistency }: KeyedAppend): WriteLevel {
    const level = this.#options.levelOf(partition, consistency);
    const replicas = this.#options.placement.replicaSet(partition);
    return level === 'ALL' || acknowledgementsNeeded(level, replicas) > majorityOf(replicas)
      ? level
      : 'QUORUM';
  }

  /** Reads a written record and returns the hash of its value, or undefined if it has been trimmed. */
  async #hashAt(
    partition: string,
    { firstCounter: counter, origin }: WrittenGroup,
  ): Promise<string | undefined> {
    const [outcome] = await this.#options.records.read(partition, [{ counter, origin }], 'QUORUM');
    const frame = outcome?.frames[0];
    return frame && hashOf([readFrame(frame).value]);
  }
}

/**
 * Returns the state for the attempt that follows one with an unknown outcome. A single value may differ from the
 * earlier attempt's, so that a retry with a new timestamp in it still leaves a record. A batch may not differ, because
 * it would replace only a part of the earlier batch.
 */
function nextAttempt(last: SendingKey, { values }: KeyedAppend, hash: string): SendingKey {
  if (last.hash !== hash && Math.max(values.length, last.appendKeys.length) > 1)
    throw idempotencyConflict(last);
  if (last.attempt >= ATTEMPT_MAX)
    throw new MendlogError(
      'WRITE_TIMEOUT',
      `${ATTEMPT_MAX + 1} attempts with this idempotency key have an unknown outcome, and no more can be made`,
    );
  // @mutation keyed-attempt-not-counted
  return { ...last, attempt: last.attempt + 1 };
}

/**
 * Executes a request's appends at once, where `execute` queues them in order. One that fails is then overtaken by later
 * ones, so their outcomes are in doubt.
 */
export async function executeAtOnce(
  request: KeyedAppend,
  execute: (append: KeyedAppend) => Promise<KeyedResult>,
): Promise<KeyedResult> {
  const results: KeyedResult[] = [];
  for (const outcome of await Promise.allSettled(appendsIn(request).map(execute))) {
    if (outcome.status === 'fulfilled') results.push(outcome.value);
    else if (results.length === 0) throw outcome.reason;
    else return { ...joinResults(results), wasInDoubt: true };
  }
  return joinResults(results);
}

/** Splits a request into its appends. */
function appendsIn({ rest = [], ...first }: KeyedAppend): KeyedAppend[] {
  return [first, ...rest.map(({ key, value, batchHash }) => ({ ...first, key, values: [value], batchHash }))];
}

/** Makes a response from the results of a request's first appends. */
function joinResults([first, ...rest]: readonly KeyedResult[]): KeyedResult {
  return { ...(first as KeyedResult), ...(rest.length > 0 && { rest }) };
}

/** The unused keys, up to the first key that fails or needs a ballot. Repeats among them have no effect on the order. */
function unusedFrom(uses: readonly Use[], found: readonly Found[]): Use[] {
  const end = found.findIndex((state, i) =>
    typeof state === 'string' ? state === 'unfinished' : differs(uses[i] as Use, state),
  );
  return uses.filter((_, i) => found[i] === 'unused' && (end < 0 || i < end));
}

function differs({ hash, batchHash }: Use, state: StoredKey): boolean {
  return state.hash !== hash || (batchHash !== undefined && (state.batchHash ?? batchHash) !== batchHash);
}

/** Throws IDEMPOTENCY_CONFLICT. */
function resultOf(use: Use, state: StoredKey, isRepeat: boolean): KeyedResult {
  if (differs(use, state)) throw idempotencyConflict(state);
  return {
    ...state.written,
    isRepeat,
    isSameBatch: use.batchHash !== undefined && state.batchHash !== undefined,
  };
}

function hashOf(parts: readonly Uint8Array[]): string {
  const joined = Buffer.concat(parts.flatMap((part) => [Buffer.from(`${part.length}:`), part]));
  return hash('sha256', joined, 'base64url').slice(0, HASH_LENGTH);
}
