/**
 * Erases records of one partition, on its coordinator. An eraser is a record that replaces one appended record, its
 * victim, on every replica (see core/src/record/eraser.ts).
 *
 *   ask every live replica for the records' keys --> store a receipt --> write their erasers at QUORUM
 *
 * The lookup is not a quorum read, because that would hide a record whose eraser a failed call has left on only one
 * replica.
 */

import { createHash, hash } from 'node:crypto';
import {
  chunksOf,
  compareVersions,
  decodePacked,
  draftOf,
  ERASER_ATTEMPT,
  type Eraser,
  encodeDraft,
  encodeDrafts,
  eraserOf,
  formatVersion,
  frameIsTombstone,
  frameVersion,
  keyRangeOf,
  MendlogError,
  type PackedGroup,
  packItems,
  parseRecordId,
  putKey,
  readFrame,
  timedVictimOf,
  type Version,
  victimOf,
} from '@mendlog/core';
import { CONSUMERS_PARTITION, expectNotBallots, RECEIPT_PREFIX } from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { RecordService } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { ConditionalWrites } from '../conditional-writes/conditional-writes.ts';
import type { Erasure, Victim } from './messages.ts';
import type { ErasurePeers } from './peer-calls.ts';
import type { erasedFields } from './procedures.ts';

export interface ErasingParts
  extends Uses<'runtime' | 'store' | 'recovery' | 'placement' | 'catalog'>,
    Uses<'survey' | 'recorder' | 'records'> {
  readonly peers: ErasurePeers;
  readonly conditions: Pick<ConditionalWrites, 'writeErasersHere'>;
}

export interface EraseRequest {
  readonly partitionId: string;
  readonly versions: readonly string[];
  readonly dryRun?: boolean | undefined;
  readonly by: string;
}

/**
 * Limits a batch of erasers to a few counter ranges of about one storage block each, because a replica decodes the
 * block of each erased record within one commit.
 */
const BATCH = { spanCounters: 4096, spansMax: 3 };
/** The number of records that a lookup reads per iteration of the event loop. */
const TURN_RECORDS = 32;
/** The maximum length of the caller's name, which is stored as the `reason` of a healing history entry. */
const NAME_LENGTH_MAX = 100;

/**
 * Erases the appended records with the requested versions. Safe to repeat. Rejects with NOT_FOUND, or like a write,
 * after which some of the records may be erased.
 */
export async function eraseRecords(
  parts: ErasingParts,
  request: EraseRequest,
  caller: RequestCaller,
): Promise<Erasure> {
  parts.peers.erasers.expect(parts.store);
  const { partitionId } = request;
  expectNotBallots(partitionId);
  if (
    parts.store.head(partitionId) === 0 &&
    !parts.catalog.exists(partitionId) &&
    !(await parts.survey.isKnown(partitionId))
  )
    throw new MendlogError('NOT_FOUND', `there is no partition ${partitionId}`);
  const result: Erasure = { erased: [], keys: [], notFound: [], isComplete: true };
  if (request.versions.length === 0 && parts.store.supports.listKeys) {
    const range = keyRangeOf({ prefix: `${RECEIPT_PREFIX}${partitionId}/`, limit: 1 });
    const { keys } = await parts.survey.keys(CONSUMERS_PARTITION, range, {
      level: 'QUORUM',
      caller,
      scans: false,
    });
    result.hasReceipts = keys.length > 0;
  }
  for (const versions of batchesOf(request.versions)) {
    const { victims, isOfAll } = await lookUp(parts, partitionId, versions);
    const erasers: Eraser[] = [];
    let floor = 0;
    for (const [i, version] of versions.entries()) {
      const victim = victims[i] ?? null;
      if (victim === null) result.notFound.push(formatVersion(version));
      else if ('key' in victim) result.keys.push(victim.key);
      else {
        erasers.push({
          value: victim.value,
          append: { id: victim.id, attempt: ERASER_ATTEMPT },
          eraser: true,
        });
        floor = version.counter;
      }
    }
    result.isComplete &&= result.keys.length === 0 && (isOfAll || erasers.length === versions.length);
    if (erasers.length > 0 && request.dryRun !== true)
      await write(parts, request, { erasers, floor }, caller);
    result.erased.push(...erasers.map(victimOf));
  }
  return result;
}

/**
 * Looks up the record that this replica holds under each version. Also finds a corrupt record, whose key is still in
 * the index. Rejects with NO_VOTE if the replica is not in sync.
 */
export async function victimsHere(
  { runtime, store, recovery }: ErasingParts,
  partition: string,
  versions: readonly Version[],
): Promise<Victim[]> {
  const victims: Victim[] = [];
  recovery.expectInSync(partition, undefined);
  for (const part of chunksOf(versions, TURN_RECORDS)) {
    const frames = store.readVersions(partition, part, Number.POSITIVE_INFINITY);
    for (const version of part) {
      const frame =
        frames.find((one) => compareVersions(frameVersion(one), version) === 0) ??
        store.integrity.placeholders(partition, [version])[0]?.frame;
      victims.push(frame === undefined || frameIsTombstone(frame) ? null : victimIn(frame));
    }
    await runtime.nextIteration();
  }
  return victims;
}

function victimIn(frame: Uint8Array): Victim {
  const [eraser, { key }] = [eraserOf(frame), readFrame(frame)];
  if (key !== undefined) return { key };
  return eraser === undefined ? null : { id: eraser.append.id, value: eraser.value };
}

/** Yields the distinct versions in ascending order, in batches limited by BATCH. */
function* batchesOf(texts: readonly string[]): Generator<Version[]> {
  const versions = Array.from(new Set(texts), (text) => parseRecordId(text) as Version).sort(compareVersions);
  while (versions.length > 0) {
    const spans = new Set<number>();
    const end = versions.findIndex(
      ({ counter }) => spans.add(Math.floor(counter / BATCH.spanCounters)).size > BATCH.spansMax,
    );
    yield versions.splice(0, end < 0 ? versions.length : end);
  }
}

/**
 * Asks the live replicas for the records with these versions. `isOfAll` is true if every replica responded. Rejects
 * with UNAVAILABLE unless a majority responds.
 */
function lookUp(
  parts: ErasingParts,
  partition: string,
  versions: Version[],
): Promise<{ victims: Victim[]; isOfAll: boolean }> {
  const { peers, placement } = parts;
  return peers.view.retried(async (epoch) => {
    const replicas = placement.replicaSet(partition);
    const fit = peers.worthWaitingFor(replicas);
    // A replica that has only paused is awaited, or the erasure would be incomplete.
    const outcomes = await Promise.allSettled(
      replicas
        .filter((node) => fit.includes(node) || peers.fitness.isSuspected(node))
        .map(async (node) =>
          node === peers.self
            ? await victimsHere(parts, partition, versions)
            : await peers.connectionTo(node).call.peer.victims.query({ partition, versions }),
        ),
    );
    peers.view.expect(epoch);
    const responses = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
    if (responses.length < majorityOf(replicas))
      throw new MendlogError('UNAVAILABLE', `too few replicas of ${partition} respond`);
    const victims = versions.map((_, i) => responses.find((held) => held[i])?.[i] ?? null);
    return { victims, isOfAll: responses.length === replicas.length };
  });
}

async function write(
  { peers, conditions, recorder, records }: ErasingParts,
  { partitionId, by }: EraseRequest,
  { erasers, floor }: { readonly erasers: readonly Eraser[]; readonly floor: number },
  caller: RequestCaller,
): Promise<void> {
  // Restores and imports need the receipt once the erasers are trimmed or dropped.
  const value = Buffer.from(
    JSON.stringify({ format: 1, partition: partitionId, records: erasers.map(timedVictimOf) }),
  );
  const key = `${RECEIPT_PREFIX}${partitionId}/${createHash('sha256').update(value).digest('hex')}`;
  const receipts = packItems(CONSUMERS_PARTITION, [encodeDraft({ key, value })]);
  const [stored] = await records.write([receipts], { level: 'QUORUM' }, caller);
  if (stored?.ok === false) throw MendlogError.fromShape(stored.error);
  const [group] = decodePacked(
    encodeDrafts([{ partition: partitionId, drafts: erasers.map(draftOf), floor }]),
  );
  // @mutation erased-on-one-replica
  const level = 'QUORUM';
  const outcome = await conditions.writeErasersHere(group as PackedGroup, level, caller);
  if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
  const counts = [{ partitionId, records: erasers.length, bytes: 0 }];
  recorder?.event({ kind: 'records-erased', node: peers.self, reason: by.slice(0, NAME_LENGTH_MAX), counts });
}

function keyOf({ partitionId, fields }: { partitionId: string; fields: readonly string[] }): string {
  return `erased-fields/${partitionId}/${hash('sha256', JSON.stringify(fields.toSorted()))}`;
}

/**
 * Remembers by which fields records were erased. An erasure can remove the last record with a field, and only this tells
 * its repeat from a filter with a wrong field. It stores a hash of the names, and nothing of the values.
 */
export function erasedFieldsOnNode(records: RecordService): Handlers<typeof erasedFields> {
  return {
    async add(input, caller) {
      const group = packItems(CONSUMERS_PARTITION, [
        encodeDraft({ key: keyOf(input), value: Buffer.from('true') }),
      ]);
      const [outcome] = await records.write([group], { level: 'QUORUM' }, caller);
      if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
      return null;
    },
    async has(input, caller) {
      const query = { partition: CONSUMERS_PARTITION, key: putKey(keyOf(input)) };
      const [outcome] = await records.readKeys([query], 'QUORUM', caller);
      if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
      return outcome?.frame !== undefined;
    },
  };
}
