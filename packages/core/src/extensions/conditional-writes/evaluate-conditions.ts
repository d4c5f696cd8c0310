/**
 * Judges the writes of one batch in order, each seeing the earlier ones, and gives those that pass their versions.
 * For each write:
 *
 *   expired? --> a repeat, by idempotency key or append keys? --> conditions --> floor and head limit --> versions
 *
 * A repeat is recognized before its conditions are judged, because its first attempt has made them false.
 */
import { LIMITS } from '../../common/limits.ts';
import { assert } from '../../errors/assert.ts';
import { type ErrorDetails, MendlogError, reasonOf } from '../../errors/mendlog-error.ts';
import type { PackedGroup } from '../../protocol/packed.ts';
import { requestAbandoned } from '../../quorum/caller.ts';
import { headLimitRefusal } from '../../quorum/writes/head-limit.ts';
import { refusedWrite, type WriteOutcome } from '../../quorum/writes/write-request.ts';
import { stampDraft } from '../../record/record.ts';
import { formatVersion, type Version } from '../../record/versions-and-ids.ts';
import { idempotencyConflict, type StoredKey } from '../idempotency-keys.ts';
import type { BatchState } from './batch-state.ts';
import { isAsExpected } from './conditional-write.ts';
import type { DraftKey, KeyState, SerialRequest } from './serial-request.ts';

type Written = Extract<WriteOutcome, { ok: true }>;

/** The outcome of a write to a serial partition. Only a write with an idempotency key has `isSameBatch`. */
export type SerialOutcome =
  | (Written & { readonly isRepeat?: boolean | undefined; readonly isSameBatch?: boolean | undefined })
  | Extract<WriteOutcome, { ok: false }>;

export interface EvaluationInput {
  readonly head: number;
  readonly origin: string;
  readonly timeMs: number;
  /** The size of a majority of the partition's replicas. */
  readonly acks: number;
  /** The state of each key of `keysToRead()`. The evaluation updates it. */
  readonly records: Map<string, KeyState>;
  /** The idempotency keys that are in use, or the errors of their reads. The evaluation updates it. */
  readonly usedKeys: Map<string, StoredKey | MendlogError>;
  /** Charges a token's counter jump to its rate limit. Returns false if the limit forbids it. */
  readonly spendJump: (jump: number) => boolean;
  readonly toBase64: (bytes: Uint8Array) => string;
}

export class BatchEvaluation {
  readonly #input: EvaluationInput;
  readonly #runs: { readonly firstCounter: number; readonly groups: PackedGroup[] }[] = [];
  readonly #keys: [string, StoredKey][] = [];
  #head: number;

  constructor(input: EvaluationInput) {
    this.#input = input;
    this.#head = input.head;
  }

  /** Judges the next write. Its outcome holds only once the batch is decided and published. */
  judge(request: SerialRequest): SerialOutcome {
    // @mutation expired-request-runs
    if (request.caller.isCancelled) return refusedWrite(requestAbandoned());
    return (
      this.#repeatOfKey(request) ??
      this.#repeatOfAppends(request) ??
      this.#conflict(request) ??
      this.#add(request)
    );
  }

  /** The records and idempotency keys of the writes that have passed. */
  finish(): BatchState {
    const runs = this.#runs.map(({ firstCounter, groups }) => this.#stamped(groups, firstCounter));
    return { head: this.#input.head, runs, keys: this.#keys, origins: [] };
  }

  #repeatOfKey({ once }: SerialRequest): SerialOutcome | undefined {
    const used = once && this.#input.usedKeys.get(once.name);
    if (once === undefined || used === undefined) return undefined;
    if (used instanceof MendlogError) return unread(used);
    const areBothBatches = once.batchHash !== undefined && used.batchHash !== undefined;
    const differs = used.hash !== once.hash && used.hash !== '' && once.hash !== '';
    if (differs || (areBothBatches && used.batchHash !== once.batchHash))
      return refusedWrite(idempotencyConflict(used));
    return { ...used.written, isRepeat: true, isSameBatch: areBothBatches };
  }

  #repeatOfAppends({ keys }: SerialRequest): SerialOutcome | undefined {
    let [first, found, inPlace]: [Version | undefined, number, number] = [undefined, 0, 0];
    for (const [i, key] of keys.entries()) {
      const state = key?.isAppend ? (this.#input.records.get(key.id) ?? 'absent') : 'absent';
      if (state instanceof MendlogError) return unread(state);
      if (state === 'forgotten' && key?.attempt !== 0)
        return inDoubt('it may have been trimmed, and no replica remembers it');
      if (typeof state === 'string') continue;
      first ??= state;
      found++;
      if (state.counter === first.counter + i && state.origin === first.origin) inPlace++;
    }
    if (first === undefined) return undefined;
    // The writer has repeated some of these appends by themselves, so no single outcome describes them.
    if (inPlace < keys.length) return inDoubt(`${found} of the ${keys.length} records are stored separately`);
    return { ...this.#written(first.counter), origin: first.origin, isRepeat: true };
  }

  #conflict({ write: { conditions = [], ifHead }, keys }: SerialRequest): SerialOutcome | undefined {
    const head = this.#head;
    if (ifHead !== undefined && ifHead !== head)
      return conflict(`the head is ${head}, not ${ifHead}`, { head });
    for (const { index, expected } of conditions) {
      const state = this.#input.records.get((keys[index] as DraftKey).id);
      assert(state !== undefined, 'the key of each condition was read');
      if (state instanceof MendlogError) return unread(state);
      const version = typeof state === 'string' ? undefined : formatVersion(state);
      if (isAsExpected(expected, version)) continue;
      const key = keys.length === 1 ? 'the key' : `the key of write ${index}`;
      return version === undefined
        ? conflict(`${key} is absent`, { index, isAbsent: true })
        : conflict(`${key} has the version ${version}`, { index, version });
    }
    return undefined;
  }

  #add(request: SerialRequest): SerialOutcome {
    const { write, keys, once } = request;
    const { records, usedKeys, origin, toBase64 } = this.#input;
    const before = this.#counterBefore(request);
    if (before instanceof MendlogError) return refusedWrite(before);
    const run = before === this.#head ? this.#runs.at(-1) : undefined;
    if (run === undefined) this.#runs.push({ firstCounter: before + 1, groups: [write] });
    else run.groups.push(write);
    this.#head = before + keys.length;
    for (const [i, key] of keys.entries()) {
      // @mutation blind-within-batch
      if (key !== undefined)
        records.set(key.id, key.isTombstone ? 'absent' : { counter: before + 1 + i, origin });
    }
    const written = this.#written(before + 1);
    if (once === undefined) return written;
    const { name, hash, batchHash } = once;
    const appendKeys = keys.map((key) => (key?.isAppend ? toBase64(key.key.subarray(1)) : ''));
    const { partition } = write;
    const stored: StoredKey = { step: 'stored', partition, hash, batchHash, appendKeys, attempt: 0, written };
    usedKeys.set(name, stored);
    this.#keys.push([name, stored]);
    return Object.assign(this.#written(before + 1), {
      isRepeat: false,
      isSameBatch: batchHash !== undefined,
    });
  }

  /** The counter after which the write's records follow: the head, or the write's floor if that is higher. */
  #counterBefore({
    write,
    floor: { counter: floor, byToken } = NO_FLOOR,
  }: SerialRequest): number | MendlogError {
    let head = this.#head;
    if (floor > head + LIMITS.floorJumpMax)
      return new MendlogError(
        'CLOCK_JUMP',
        `counter ${floor} is too far ahead of ${head}: nothing was written`,
      );
    if (floor > head && (!byToken || this.#input.spendJump(floor - head))) head = floor;
    return headLimitRefusal({ group: write, floor }, head) ?? head;
  }

  #written(firstCounter: number): Written {
    const { origin, acks } = this.#input;
    return { ok: true, firstCounter, origin, acks, level: 'QUORUM' };
  }

  /** Copies the drafts into one group and gives them versions. A refused write can then be sent again as it is. */
  #stamped(groups: readonly PackedGroup[], firstCounter: number): PackedGroup {
    const { origin, timeMs } = this.#input;
    const bytes = new Uint8Array(groups.reduce((sum, group) => sum + group.bytes.length, 0));
    const ends = new Uint32Array(groups.reduce((sum, group) => sum + group.ends.length, 0));
    const view = new DataView(bytes.buffer);
    let [start, count] = [0, 0];
    for (const group of groups) {
      const base = start;
      bytes.set(group.bytes, base);
      for (const end of group.ends) {
        stampDraft(view, start, { counter: firstCounter + count, origin }, timeMs);
        start = base + end;
        ends[count++] = start;
      }
    }
    return { partition: (groups[0] as PackedGroup).partition, bytes, ends };
  }
}

const NO_FLOOR = { counter: 0, byToken: false };

/** Avoids a MendlogError, whose stack trace would cost more than the rest of a conflict. */
function conflict(why: string, details: ErrorDetails): SerialOutcome {
  return { ok: false, error: { code: 'CONFLICT', message: `${why}: nothing was written`, details } };
}

function unread(cause: MendlogError): SerialOutcome {
  const why = `a key could not be read (${cause.code}: ${reasonOf(cause)}): nothing was written`;
  return refusedWrite(
    new MendlogError(cause.code === 'OVERLOADED' ? cause.code : 'UNAVAILABLE', why, {
      details: cause.details,
    }),
  );
}

function inDoubt(why: string): SerialOutcome {
  return refusedWrite(
    new MendlogError('WRITE_TIMEOUT', `the outcome of an earlier attempt of this append is unknown (${why})`),
  );
}
