/** A write as its partition's owner queues it, and what the owner must read before it can judge the write. */
import type { MendlogError } from '../../errors/mendlog-error.ts';
import { itemAt } from '../../protocol/packed.ts';
import type { Caller } from '../../quorum/caller.ts';
import type { KeyOutcome } from '../../quorum/key-reads/key-read-request.ts';
import { victimOf } from '../../record/eraser.ts';
import { decodeFrame, frameIsEraser, frameIsTombstone, frameKey, frameVersion } from '../../record/record.ts';
import { APPEND_NAMESPACE, type RecordKey } from '../../record/record-key.ts';
import { parseRecordId, type Version } from '../../record/versions-and-ids.ts';
import type { ConditionalWrite } from './conditional-write.ts';
import type { SlotPosition } from './modify-keys.ts';

export interface SerialRequest {
  readonly write: ConditionalWrite;
  readonly caller: Caller;
  /** The key of each draft, or undefined for an eraser and for an append without a key. */
  readonly keys: readonly (DraftKey | undefined)[];
  /** A counter that the versions must exceed, and whether a token claims it. */
  readonly floor?: { readonly counter: number; readonly byToken: boolean } | undefined;
  readonly once?: KeyUse | undefined;
}

/** A write's idempotency key: the name of its register, and the hashes of the write's content. */
export interface KeyUse {
  readonly name: string;
  /** All names under which the key may be stored, in the order of preference. Defaults to `name`. */
  readonly names?: readonly string[];
  /** Empty if the content is not compared, because the key was generated for it. */
  readonly hash: string;
  readonly batchHash?: string | undefined;
  /** Set for a key of `modify()`. `slot` is the name of the slot's register, and `ownName` that of the key's own. */
  readonly position?: (SlotPosition & { ownName(): string }) | undefined;
}

export interface DraftKey {
  readonly key: RecordKey;
  /** The key's bytes as a string, for use in a Map. */
  readonly id: string;
  readonly isAppend: boolean;
  readonly attempt: number;
  readonly isTombstone: boolean;
}

/**
 * The version of a key's record, or the error of its read. `forgotten` means that an append may have been trimmed, and
 * no replica remembers it.
 */
export type KeyState = Version | 'absent' | 'forgotten' | MendlogError;

export function draftKeysOf(write: ConditionalWrite): (DraftKey | undefined)[] {
  const keys: (DraftKey | undefined)[] = [];
  for (let i = 0; i < write.ends.length; i++) {
    const found = frameKey(itemAt(write, i));
    if (found === undefined) keys.push(undefined);
    else {
      const { key, attempt, isTombstone } = found;
      const id: string = Reflect.apply(String.fromCharCode, undefined, key);
      keys.push({ key, id, isAppend: key[0] === APPEND_NAMESPACE, attempt, isTombstone });
    }
  }
  return keys;
}

/**
 * The keys whose state decides the requests, by ID: those with a condition, and all append keys. A first attempt is
 * looked up too, because it can arrive after its retry.
 */
export function keysToRead(requests: readonly SerialRequest[]): Map<string, RecordKey> {
  const wanted = new Map<string, RecordKey>();
  for (const { write, keys } of requests) {
    // @mutation first-attempt-not-looked-up
    for (const key of keys) if (key?.isAppend) wanted.set(key.id, key.key);
    for (const { index } of write.conditions ?? []) {
      const { id, key } = keys[index] as DraftKey;
      wanted.set(id, key);
    }
  }
  return wanted;
}

/**
 * Converts a quorum read. Every stored record is decided, so one replica's memory of a trimmed append is enough. An
 * erased append keeps its version.
 */
export function keyStateOf(
  key: RecordKey,
  { frame, trimmed }: Partial<Extract<KeyOutcome, { ok: true }>>,
): KeyState {
  if (frame !== undefined && frameIsEraser(frame))
    return parseRecordId(victimOf(decodeFrame(frame)).version) as Version;
  if (frame !== undefined) return frameIsTombstone(frame) ? 'absent' : frameVersion(frame);
  if (trimmed === undefined || key[0] !== APPEND_NAMESPACE) return 'absent';
  return trimmed.version.counter > 0 ? trimmed.version : 'forgotten';
}
