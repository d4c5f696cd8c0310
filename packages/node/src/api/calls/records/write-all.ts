/** Executes the JSON calls that have conditions, or whose writes are stored all or none. */
import {
  type Draft,
  draftHasPutKey,
  draftsOfAttempt,
  LIMITS,
  MendlogError,
  newAppendDraft,
} from '@mendlog/core';
import { type AtomicWrite, atomicDrafts } from '@mendlog/core/extensions';
import { type AppendBudget, sendWithRetries, type WriteLevel } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { RecordService, WrittenGroup } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import { type Bounds, groupsOf, isTransient, retriesFor, SENDS_MAX } from '../../../quorum/group-writer.ts';
import type { Preconditions } from '../write-headers.ts';

export interface WriteInput {
  readonly partitionId: string;
  readonly consistency?: WriteLevel | undefined;
  readonly bounds?: Bounds | undefined;
  readonly idempotencyKey?: string | undefined;
  /** What the headers of a REST put or delete expect of its key. */
  readonly preconditions?: Preconditions | undefined;
}

type WriteAll = (
  input: WriteInput,
  writes: readonly AtomicWrite<Uint8Array>[],
  caller: RequestCaller,
) => Promise<WrittenGroup>;

/** After an unknown outcome, writes are repeated only if the owner can recognize them, by either kind of key. */
export function writeAllOver(runtime: Runtime, service: Pick<RecordService, 'writeAll'>): WriteAll {
  return async (
    { partitionId: partition, consistency, idempotencyKey, bounds, preconditions = [] },
    writes,
    caller,
  ) => {
    const {
      drafts,
      ifHead,
      conditions: ofFields = [],
    } = atomicDrafts(partition, writes, {
      encode: (value) => value,
      appendDraft: (value) => newAppendDraft(runtime, partition, value),
    });
    const conditions = [...preconditions.map((expected) => ({ index: 0, expected })), ...ofFields];
    if (conditions.length > LIMITS.conditionsMax)
      throw new MendlogError(
        'TOO_LARGE',
        `${conditions.length} conditions exceed the limit of ${LIMITS.conditionsMax} per call`,
      );
    const send = async (sent: readonly Draft[]) => {
      const groups = groupsOf(partition, sent, bounds);
      const all = groups.map((group) => ({ ...group, conditions, ifHead, idempotencyKey, consistency }));
      const [outcome] = await service.writeAll(all, caller);
      if (outcome === undefined) throw new MendlogError('INTERNAL', 'a write had no outcome');
      if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
      return outcome;
    };
    const areAppends = !drafts.some(draftHasPutKey);
    const budget: AppendBudget = {
      sendsMax: SENDS_MAX,
      attemptsMax: areAppends || idempotencyKey !== undefined ? SENDS_MAX : 1,
      waitsOut: (refusal) => isTransient(refusal, {}),
    };
    return await sendWithRetries(retriesFor(runtime, caller, budget), ({ attempt }) =>
      send(areAppends ? draftsOfAttempt(drafts, attempt) : drafts),
    );
  };
}
