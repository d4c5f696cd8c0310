/** What answers the calls over records in JSON, on a node as on a gateway. */

import {
  type Draft,
  decodePacked,
  draftBytes,
  draftOf,
  encodeDrafts,
  formatVersion,
  type Level,
  levelText,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  parseRecordId,
  putKey,
  type RecordId,
  type RecordKey,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type WriteLevel,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import type { RecordService } from '../../replication/protocol/record-service.js';
import type { RequestCaller } from '../../replication/protocol/request-caller.js';
import { type RecordJson, recordJson, valueBytes } from './message.js';
import type { records } from './procedures.js';
import { type CoalescingKey, RequestCoalescer } from './request-coalescer.js';

export function recordHandlers(runtime: Runtime, service: RecordService): Handlers<typeof records> {
  /** All of them, or none. */
  const writeAll = async (
    { partition, level }: CoalescingKey<WriteLevel>,
    drafts: readonly Draft[],
    caller: RequestCaller,
  ) => {
    const [outcome] = await service.write(
      decodePacked(encodeDrafts([{ partition, drafts, floor: 0 }])),
      { level },
      caller,
    );
    if (outcome === undefined) throw new MendlogError('INTERNAL', 'a write had no outcome');
    if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
    const { firstCounter, origin, acks } = outcome;
    const consistency = levelText(outcome.level);
    const writtenAt = (id: number) => ({
      partitionId: partition,
      id,
      version: formatVersion({ counter: id, origin }),
      acks,
      consistency,
    });
    return { first: writtenAt(firstCounter), writtenAt };
  };
  const writes = new RequestCoalescer({
    runtime,
    async ask(of: CoalescingKey<WriteLevel>, drafts: Draft[], caller) {
      const { first, writtenAt } = await writeAll(of, drafts, caller);
      return drafts.map((_, i) => writtenAt(first.id + i));
    },
    bytesOf: draftBytes,
  });
  const write = (
    { partitionId, consistency }: { partitionId: string; consistency?: WriteLevel | undefined },
    draft: Draft,
    caller: RequestCaller,
  ) => writes.ask({ partition: partitionId, level: consistency }, draft, caller);

  const gets = new RequestCoalescer({
    runtime,
    async ask({ partition, level }: CoalescingKey<Level>, keys: RecordKey[], caller) {
      const questions = keys.map((key) => ({ partition, key }));
      const outcomes = await service.readKeys(questions, level, caller);
      if (keys.length > 1 && outcomes.some((outcome) => !outcome.ok && outcome.error.code === 'TOO_LARGE'))
        throw new MendlogError('TOO_LARGE', 'the records of these keys are more than one answer holds');
      return outcomes;
    },
    bytesOf: (key) => key.length,
  });

  const reads = new RequestCoalescer({
    runtime,
    ask: ({ partition, level }: CoalescingKey<Level>, ids: RecordId[], caller) =>
      service.read(partition, ids, level, caller),
    bytesOf: () => 0,
  });

  return {
    append: (input, caller) => write(input, draftOf({ value: valueBytes(input) }), caller),

    async appendMany({ partitionId, messages, consistency }, caller) {
      const drafts = messages.map((message) => draftOf({ value: valueBytes({ message }) }));
      const { first } = await writeAll({ partition: partitionId, level: consistency }, drafts, caller);
      return { ...first, records: drafts.length };
    },

    put: (input, caller) => write(input, draftOf({ key: input.key, value: valueBytes(input) }), caller),
    delete: (input, caller) =>
      write(input, draftOf({ key: input.key, tombstone: true, value: new Uint8Array(0) }), caller),

    async get({ partitionId, key, consistency }, caller) {
      const outcome = await gets.ask({ partition: partitionId, level: consistency }, putKey(key), caller);
      if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
      const record = outcome.frame && recordJson(outcome.frame);
      if (record === undefined || record.deleted === true)
        throw new MendlogError('NOT_FOUND', `partition ${partitionId} has no key ${key}`);
      return { partitionId, ...record, repaired: outcome.repaired };
    },

    async read(input, caller) {
      const { partitionId, consistency } = input;
      const of = { partition: partitionId, level: consistency };
      const { frames, repaired } = await reads.ask(of, parseRecordId(input.id), caller);
      return { partitionId, ...theOnly(frames.map(recordJson), input), repaired };
    },

    async scan({ partitionId, consistency, limit, reverse, ...asked }, caller) {
      const from =
        asked.from === undefined ? VERSION_LOWEST : { origin: ORIGIN_LOWEST, ...parseRecordId(asked.from) };
      const to =
        asked.to === undefined ? VERSION_HIGHEST : { origin: ORIGIN_HIGHEST, ...parseRecordId(asked.to) };
      const time = { fromMs: asked.fromTime, toMs: asked.toTime };
      const range = { from, to, limit, descending: reverse, time };
      const page = await service.scan(partitionId, range, consistency, caller);
      if (!page.isKnown) throw new MendlogError('NOT_FOUND', `there is no partition ${partitionId}`);
      const next = page.next === undefined ? undefined : formatVersion(page.next);
      return { partitionId, records: page.frames.map(recordJson), next };
    },
  };
}

function theOnly(found: readonly RecordJson[], input: { partitionId: string; id: string }): RecordJson {
  const [record] = found;
  if (record === undefined)
    throw new MendlogError('NOT_FOUND', `partition ${input.partitionId} has no record ${input.id}`);
  if (found.length === 1) return record;
  throw new MendlogError(
    'AMBIGUOUS_ID',
    `${found.length} records carry the counter ${input.id}: name one by its version`,
    { details: { versions: found.map(({ version }) => version) } },
  );
}
