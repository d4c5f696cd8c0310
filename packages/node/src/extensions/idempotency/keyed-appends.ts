/**
 * Executes appends that have an idempotency key. All calls with one key act as a single writer that follows the
 * retry rule (core/src/quorum/writes/append-retry-rule.ts), and keep that writer's state in the key's register:
 *
 *   unused --> sending attempt 0 --> sending attempt 1 --> ... --> stored --> unused, once its partition is dropped
 *
 * An attempt is sent, and a result is returned, only after it is stored in the register. So no record can appear later
 * that supersedes the acknowledged one. Any number of nodes may do this at once. Most keys take the first and
 * the last step in a batch (first-uses.ts).
 */

import { hash } from 'node:crypto';
import type { Draft } from '@mendlog/core';
import { draftOf, MendlogError, newAppendKey, readFrame, toMendlogError } from '@mendlog/core';
import {
  type IdempotencyState,
  idempotencyConflict,
  type SendingKey,
  type StoredKey,
} from '@mendlog/core/extensions';
import {
  ATTEMPT_MAX,
  acknowledgementsNeeded,
  majorityOf,
  mayHaveStored,
  requestAbandoned,
  type WriteLevel,
} from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import type { KeyedAppend, KeyedResult, WrittenGroup } from '../../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import type { GroupOptions, GroupWriter } from '../../quorum/group-writer.ts';
import { type Ballot, KeyRegister, type RegisterStore } from '../../quorum/key-register.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type FirstUses, unconfirmed } from './first-uses.ts';
import type { RecordedDrops } from './recorded-drops.ts';

export interface KeyedAppendsOptions extends Uses<'runtime' | 'placement' | 'records' | 'levelOf'> {
  readonly writer: GroupWriter;
  readonly registers: RegisterStore;
  readonly drops: RecordedDrops;
  readonly firstUses: FirstUses;
}

/**
 * How long to wait for another node's attempt with the same key to finish. Superseding that attempt would show the
 * record to consumers twice.
 */
const YIELD_MS = 100;
const HASH_LENGTH = 24;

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
  execute(append: KeyedAppend, caller: RequestCaller): Promise<KeyedResult> {
    const { partition, values, batchHash } = append;
    const { firstUses } = this.#options;
    const name = registerNameOf(append);
    return this.#mutex.run(name, async () => {
      if (caller.isCancelled) throw requestAbandoned();
      const [hash, value] = [hashOf(values), values[0] as Uint8Array];
      // A higher level could hold up a batch.
      if (values.length === 1 && this.#levelOf(append) === 'QUORUM') {
        const written = await firstUses.append(partition, { name, value, hash, batchHash, caller });
        if (written !== undefined)
          return { ...written, isRepeat: false, isSameBatch: batchHash !== undefined };
      }
      return await this.#executeAlone(append, name, hash);
    });
  }

  async #executeAlone(append: KeyedAppend, name: string, hash: string): Promise<KeyedResult> {
    const { partition, batchHash } = append;
    const { runtime, registers, firstUses } = this.#options;
    const register = new KeyRegister<IdempotencyState>(registers, name);
    let state = await register.peek();
    if (state === undefined) state = await firstUses.resultOf(name);
    else if (state?.step !== 'stored') {
      // @mutation keyed-append-left-with-caller
      await runtime.pause(YIELD_MS);
      state = await register.peek();
    }
    let isRepeat = true;
    if (state?.step !== 'stored' || (await this.#wasDropped(state))) {
      const ballot = await firstUses.startBeside(partition, () => register.takeOver());
      state = await this.#complete(ballot, append, hash);
      isRepeat = state === ballot.found;
    }
    const areBothBatches = batchHash !== undefined && state.batchHash !== undefined;
    if (state.hash !== hash || (areBothBatches && state.batchHash !== batchHash))
      throw idempotencyConflict(state);
    return { ...state.written, isRepeat, isSameBatch: areBothBatches };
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

/** The name of an idempotency key's register. */
export function registerNameOf({
  partition,
  token,
  key,
}: Pick<KeyedAppend, 'partition' | 'token' | 'key'>): string {
  const text = JSON.stringify([partition, token ?? null, key]);
  // The same as hashOf(), without the copies.
  return hash('sha256', `${Buffer.byteLength(text)}:${text}`, 'base64url').slice(0, HASH_LENGTH);
}

function hashOf(parts: readonly Uint8Array[]): string {
  const joined = Buffer.concat(parts.flatMap((part) => [Buffer.from(`${part.length}:`), part]));
  return hash('sha256', joined, 'base64url').slice(0, HASH_LENGTH);
}
