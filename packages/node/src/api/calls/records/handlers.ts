/** Handlers for JSON record calls, on nodes and gateways. */

import {
  type Draft,
  draftBytes,
  draftOf,
  formatVersion,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  parseRecordId,
  putKey,
  type RecordId,
  type RecordKey,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import {
  type AtomicWrite,
  checkIdempotencyKey,
  expectSerialPartition,
  type KeyConditions,
} from '@mendlog/core/extensions';
import { type Level, levelText, type WriteLevel } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Handlers } from '../../../protocol/handler-types.ts';
import type { RecordService, WrittenGroup } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import type { GroupWriter } from '../../../quorum/group-writer.ts';
import { type CoalescingKey, coalescingRequests } from '../../../quorum/request-coalescer.ts';
import { subscribed } from '../subscribed.ts';
import { type RecordJson, recordJson, valueBytes } from './message.ts';
import type { AtomicWriteJson, records } from './procedures.ts';
import { parseCursor, snapshotPageJson } from './snapshot-cursors.ts';
import { tailEvents } from './tail-events.ts';
import { type WriteInput, writeAllOver } from './write-all.ts';

type BoundedDraft = Draft & Pick<WriteInput, 'bounds'>;
type Written = ReturnType<typeof writtenJson>;

export function recordHandlers(
  runtime: Runtime,
  service: RecordService,
  writer: GroupWriter,
): Handlers<typeof records> {
  const submitWrite = coalescingRequests<WriteLevel, BoundedDraft, Written>({
    runtime,
    // Only appends are retried, so they do not share a group with puts and deletes.
    async execute({ partition, level }: CoalescingKey<WriteLevel>, drafts: BoundedDraft[], caller) {
      const group = { partition, level, caller };
      const runs = runsOfOneKind(drafts);
      const writings = runs.map((run) =>
        run.every(isAppend)
          ? writer.append(
              run.map(({ value }) => value),
              group,
            )
          : writer.write(run, { ...group, bounds: run[0]?.bounds }),
      );
      // The usual batch has one kind, and needs no promise for each record.
      const only = writings.length === 1 ? await writings[0] : undefined;
      if (only !== undefined) return drafts.map((_, i) => writtenJson(partition, only, i));
      return writings.flatMap((writing, at) =>
        (runs[at] ?? []).map(async (_, i) => writtenJson(partition, await writing, i)),
      );
    },
    bytesOf: draftBytes,
  });
  const write = ({ partitionId, consistency, bounds }: WriteInput, draft: Draft, caller: RequestCaller) =>
    submitWrite(
      { partition: partitionId, level: consistency },
      bounds === undefined ? draft : { ...draft, bounds },
      caller,
    );

  const appendOnce = (input: WriteInput, values: Uint8Array[], caller: RequestCaller) => {
    const { partitionId: partition, idempotencyKey: key, consistency } = input;
    checkIdempotencyKey(key);
    return service.appendOnce({ partition, key, values, consistency }, caller);
  };

  const writeAll = writeAllOver(runtime, service);
  const writeIf = async (input: WriteInput, one: AtomicWriteJson, caller: RequestCaller) =>
    writtenJson(input.partitionId, await writeAll(input, [atomicWriteOf(one)], caller), 0);

  const submitGet = coalescingRequests({
    runtime,
    async execute({ partition, level }: CoalescingKey<Level>, keys: RecordKey[], caller) {
      const requests = keys.map((key) => ({ partition, key }));
      const outcomes = await service.readKeys(requests, level, caller);
      if (keys.length > 1 && outcomes.some((outcome) => !outcome.ok && outcome.error.code === 'TOO_LARGE'))
        throw new MendlogError('TOO_LARGE', 'the records for these keys exceed the response size limit');
      return outcomes;
    },
    bytesOf: (key) => key.length,
  });

  const submitRead = coalescingRequests({
    runtime,
    execute: ({ partition, level }: CoalescingKey<Level>, ids: RecordId[], caller) =>
      service.read(partition, ids, level, caller),
    bytesOf: () => 0,
  });

  return {
    append(input, caller) {
      if (input.ifHead !== undefined) {
        const append = input.message ?? { messageBase64: input.messageBase64 ?? '' };
        return writeIf(input, { append, ifHead: input.ifHead }, caller);
      }
      const draft = draftOf({ value: valueBytes(input) });
      if (input.idempotencyKey === undefined) return write(input, draft, caller);
      return appendOnce(input, [draft.value], caller).then((written) =>
        writtenJson(input.partitionId, written, 0),
      );
    },

    async appendMany(input, caller) {
      const { partitionId, messages, consistency, ifHead } = input;
      const values = messages.map(bytesOfMessage);
      let written: WrittenGroup;
      if (ifHead !== undefined)
        written = await writeAll(
          input,
          values.map((append) => ({ append, ifHead })),
          caller,
        );
      else if (input.idempotencyKey !== undefined) written = await appendOnce(input, values, caller);
      else written = await writer.appendBatch(values, { partition: partitionId, level: consistency, caller });
      return { ...writtenJson(partitionId, written, 0), records: values.length };
    },

    put(input, caller) {
      if (!needsOwner(input))
        return write(input, draftOf({ key: input.key, value: valueBytes(input) }), caller);
      const { key, message, messageBase64 } = input;
      return writeIf(input, { put: key, message, messageBase64, ...keyConditionsOf(input) }, caller);
    },

    delete: (input, caller) =>
      needsOwner(input)
        ? writeIf(input, { delete: input.key, ...keyConditionsOf(input) }, caller)
        : write(input, draftOf({ key: input.key, tombstone: true, value: new Uint8Array(0) }), caller),

    async writeAll(input, caller) {
      const written = await writeAll(input, input.writes.map(atomicWriteOf), caller);
      const versions = input.writes.map((_, i) => writtenJson(input.partitionId, written, i).version);
      return { ...writtenJson(input.partitionId, written, 0), versions };
    },

    head: async ({ partitionId }, caller) => ({ partitionId, head: await service.head(partitionId, caller) }),

    async get({ partitionId, key, consistency }, caller) {
      const outcome = await submitGet({ partition: partitionId, level: consistency }, putKey(key), caller);
      if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
      const record = outcome.frame && recordJson(outcome.frame);
      if (record === undefined || record.deleted === true)
        throw new MendlogError('NOT_FOUND', `partition ${partitionId} has no key ${key}`);
      return { partitionId, ...record, repaired: outcome.repaired };
    },

    async entries({ partitionId, consistency, cursor, after, ...rest }, caller) {
      const { position, snapshot } = parseCursor('keys', partitionId, cursor ?? after);
      const keys = { ...rest, after: position };
      const whole = await snapshotPageJson(
        service,
        { partition: partitionId, snapshot, keys, consistency },
        caller,
      );
      if (whole !== undefined) return whole;
      const { frames, next } = await service.entries(partitionId, keys, consistency, caller);
      return { partitionId, records: frames.map(recordJson), next };
    },

    async read(input, caller) {
      const { partitionId, consistency } = input;
      const of = { partition: partitionId, level: consistency };
      const { frames, repaired } = await submitRead(of, parseRecordId(input.id), caller);
      return { partitionId, ...theOnly(frames.map(recordJson), input), repaired };
    },

    async scan({ partitionId, consistency, limit, reverse, cursor, ...bounds }, caller) {
      if (cursor !== undefined) bounds[reverse ? 'to' : 'from'] = cursor;
      const { fromTime: fromMs, toTime: toMs } = bounds;
      const first = parseCursor('versions', partitionId, bounds.from);
      const last = parseCursor('versions', partitionId, bounds.to);
      const from =
        first.position === undefined
          ? VERSION_LOWEST
          : { origin: ORIGIN_LOWEST, ...parseRecordId(first.position) };
      const to =
        last.position === undefined
          ? VERSION_HIGHEST
          : { origin: ORIGIN_HIGHEST, ...parseRecordId(last.position) };
      const [versions, { snapshot }] = [{ from, to, limit, descending: reverse }, reverse ? last : first];
      if (
        (fromMs ?? toMs) === undefined &&
        (snapshot !== undefined || (bounds.from ?? bounds.to) === undefined)
      ) {
        const request = { partition: partitionId, snapshot, versions, consistency };
        const whole = await snapshotPageJson(service, request, caller);
        // An ordinary read finds out whether a partition without records exists.
        const isBlank = whole?.records.length === 0 && (snapshot ?? whole.next) === undefined;
        if (whole !== undefined && !isBlank) return whole;
        if (whole !== undefined) versions.to = { counter: whole.head, origin: ORIGIN_HIGHEST };
      }
      const page = await service.scan(
        partitionId,
        { ...versions, time: { fromMs, toMs } },
        consistency,
        caller,
      );
      if (!page.isKnown) throw new MendlogError('NOT_FOUND', `there is no partition ${partitionId}`);
      const next = page.next === undefined ? undefined : formatVersion(page.next);
      return { partitionId, records: page.frames.map(recordJson), next };
    },

    tail: (input, caller) =>
      subscribed(service.tails, caller, (signal) =>
        tailEvents(service, input, { paced: caller.paced, signal }),
      ),
  };
}

/** Whether a put or delete has a condition or an idempotency key, which only a serial partition's owner can honor. */
function needsOwner(input: WriteInput & KeyConditions): boolean {
  const { partitionId, idempotencyKey, ifAbsent, ifVersion, preconditions } = input;
  if (idempotencyKey !== undefined) {
    expectSerialPartition(partitionId, 'a put or delete with an idempotency key');
    return true;
  }
  return ifAbsent === true || ifVersion !== undefined || preconditions !== undefined;
}

function keyConditionsOf({ ifAbsent, ifVersion }: KeyConditions): KeyConditions {
  return ifVersion === undefined ? { ifAbsent } : { ifAbsent, ifVersion };
}

function bytesOfMessage(message: string | { messageBase64: string }): Uint8Array {
  return valueBytes(typeof message === 'string' ? { message } : message);
}

function atomicWriteOf(write: AtomicWriteJson): AtomicWrite<Uint8Array> {
  if ('append' in write) return { ...write, append: bytesOfMessage(write.append) };
  return 'put' in write ? { put: write.put, value: valueBytes(write), ...keyConditionsOf(write) } : write;
}

function isAppend({ keyPart }: Draft): boolean {
  return keyPart.length === 0;
}

/** Cuts the drafts wherever their kind or their bounds change. */
function runsOfOneKind(drafts: readonly BoundedDraft[]): BoundedDraft[][] {
  const runs: [BoundedDraft, ...BoundedDraft[]][] = [];
  for (const draft of drafts) {
    const run = runs.at(-1);
    if (run !== undefined && isAppend(run[0]) === isAppend(draft) && run[0].bounds === draft.bounds)
      run.push(draft);
    else runs.push([draft]);
  }
  return runs;
}

/** Describes the record at `index` of a written group. */
function writtenJson(
  partitionId: string,
  { firstCounter, origin, acks, level }: WrittenGroup,
  index: number,
) {
  const id = firstCounter + index;
  return {
    partitionId,
    id,
    version: formatVersion({ counter: id, origin }),
    acks,
    consistency: levelText(level),
  };
}

function theOnly(found: readonly RecordJson[], input: { partitionId: string; id: string }): RecordJson {
  const [record] = found;
  if (record === undefined)
    throw new MendlogError('NOT_FOUND', `partition ${input.partitionId} has no record ${input.id}`);
  if (found.length === 1) return record;
  throw new MendlogError(
    'AMBIGUOUS_ID',
    `${found.length} records have the counter ${input.id}: specify the full version`,
    { details: { versions: found.map(({ version }) => version) } },
  );
}
