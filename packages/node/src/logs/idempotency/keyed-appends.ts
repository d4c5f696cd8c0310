/**
 * Executes appends that have an idempotency key. All calls with one key act as a single writer that follows the
 * retry rule (core/src/quorum/writes/append-retry-rule.ts), and keep that writer's state in the key's register:
 *
 *   unused --> sending attempt 0 --> sending attempt 1 --> ... --> stored
 *
 * An attempt is sent only after it is set, and a result is returned only after it is set. So no record can appear
 * later that outranks the acknowledged one. Any number of nodes may do this at once.
 */
import { createHash } from 'node:crypto';
import { draftOf, formatVersion, MendlogError, newAppendKey, readFrame, toMendlogError } from '@mendlog/core';
import {
  ATTEMPT_MAX,
  acknowledgementsNeeded,
  majorityOf,
  mayHaveStored,
  requestAbandoned,
  type WriteLevel,
} from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import type { Runtime } from '@mendlog/transport/runtime';
import { KeyedMutex } from '../../common/keyed-mutex.js';
import type { Placement } from '../../peers/placement.js';
import type { KeyedAppend, RecordService, WrittenGroup } from '../../protocol/record-service.js';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.js';
import { GroupWriter } from '../../quorum/group-writer.js';
import type { NodeCoordinator } from '../../quorum/node-coordinator.js';
import { type Ballot, KeyRegister, type RegisterStore } from './key-register.js';
import { registerStore } from './register-store.js';

export interface KeyedAppendsOptions {
  readonly runtime: Runtime;
  readonly records: Omit<RecordService, 'appendOnce'>;
  readonly coordinator: NodeCoordinator;
  readonly placement: Placement;
  readonly levelOf: (partition: string, level: WriteLevel | undefined) => WriteLevel;
}

interface Sending {
  readonly step: 'sending';
  /** The hash of the first attempt's values. */
  readonly hash: string;
  /** One for each value, in base64. */
  readonly appendKeys: readonly string[];
  readonly attempt: number;
}

interface Stored {
  readonly step: 'stored';
  readonly hash: string;
  readonly written: WrittenGroup;
}

type KeyState = Sending | Stored;

/** How long another node gets to finish. Overtaking its attempt would show the record to consumers twice. */
const YIELD_MS = 100;

export class KeyedAppends {
  readonly #options: KeyedAppendsOptions;
  readonly #writer: GroupWriter;
  readonly #store: RegisterStore;
  readonly #mutex = new KeyedMutex();

  constructor(options: KeyedAppendsOptions) {
    this.#options = options;
    this.#writer = new GroupWriter(options.runtime, options.records);
    this.#store = registerStore({ ...options, writer: this.#writer });
  }

  /** Sends at most one attempt, and completes it even if the caller leaves, so that an impatient one progresses too. */
  execute(append: KeyedAppend, caller: RequestCaller): Promise<WrittenGroup> {
    const { partition, token, key, values } = append;
    const name = hashOf([Buffer.from(JSON.stringify([partition, token ?? null, key]))]);
    const register = new KeyRegister<KeyState>(this.#store, name);
    return this.#mutex.run(name, async () => {
      if (caller.isCancelled) throw requestAbandoned();
      const hash = hashOf(values);
      let state = await register.peek();
      if (state !== undefined && state?.step !== 'stored') {
        await this.#options.runtime.pause(YIELD_MS);
        state = await register.peek();
      }
      if (state?.step !== 'stored') state = await this.#advance(await register.takeOver(), append, hash);
      if (state.hash !== hash) throw conflict(state);
      return state.written;
    });
  }

  async #advance(ballot: Ballot<KeyState>, append: KeyedAppend, hash: string): Promise<Stored> {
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
    const written = await this.#writer.write(drafts, how).catch(async (thrown: unknown) => {
      // The attempt's number is free again. If this fails, the next attempt only skips it.
      // @mutation attempt-in-doubt-withdrawn
      if (!mayHaveStored(toMendlogError(thrown))) await Promise.allSettled([ballot.set(found)]);
      throw thrown;
    });
    try {
      // A retry may have completed the record of an earlier call.
      const kept = sending.hash === hash ? hash : await this.#hashAt(partition, written);
      const stored: Stored = { step: 'stored', hash: kept ?? sending.hash, written };
      // @mutation result-not-registered
      await ballot.set(stored);
      return stored;
    } catch (cause) {
      const why = `the append is not confirmed (${toMendlogError(cause).code}): repeat it with the same idempotency key`;
      throw new MendlogError('WRITE_TIMEOUT', why, { cause });
    }
  }

  #firstAttempt({ partition, values }: KeyedAppend, hash: string): Sending {
    const appendKeys = values.map(() =>
      asBuffer(newAppendKey(this.#options.runtime, partition)).toString('base64'),
    );
    return { step: 'sending', hash, appendKeys, attempt: 0 };
  }

  /** At least a majority, or the key could outlive its record. Throws TOO_FEW_NODES. */
  #levelOf({ partition, consistency }: KeyedAppend): WriteLevel {
    const level = this.#options.levelOf(partition, consistency);
    const replicas = this.#options.placement.replicaSet(partition);
    return level === 'ALL' || acknowledgementsNeeded(level, replicas) > majorityOf(replicas)
      ? level
      : 'QUORUM';
  }

  /** Resolves to undefined if the record is trimmed. */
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
 * A single value may differ from one whose outcome is unknown: a retry with a new timestamp in it must still leave a
 * record. A batch may not, because it would replace only a part of the other.
 */
function nextAttempt(last: Sending, { values }: KeyedAppend, hash: string): Sending {
  if (last.hash !== hash && Math.max(values.length, last.appendKeys.length) > 1) throw conflict(last);
  if (last.attempt === ATTEMPT_MAX)
    throw new MendlogError(
      'WRITE_TIMEOUT',
      `${ATTEMPT_MAX + 1} attempts with this idempotency key have an unknown outcome, and no more can be made`,
    );
  // @mutation keyed-attempt-not-counted
  return { ...last, attempt: last.attempt + 1 };
}

function conflict(state: KeyState): MendlogError {
  const problem = 'this idempotency key was used with a different value';
  const remedy = 'repeat that value, or use a new key';
  if (state.step === 'sending') return new MendlogError('IDEMPOTENCY_CONFLICT', `${problem}: ${remedy}`);
  const version = formatVersion({ counter: state.written.firstCounter, origin: state.written.origin });
  return new MendlogError('IDEMPOTENCY_CONFLICT', `${problem}, stored as record ${version}: ${remedy}`, {
    details: { version },
  });
}

function hashOf(parts: readonly Uint8Array[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length}:`).update(part);
  return hash.digest().toString('base64url', 0, 18);
}
