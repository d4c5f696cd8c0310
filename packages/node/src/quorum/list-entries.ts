/**
 * Lists live (not deleted) keys with their records: the replicas list the keys that they know, except for the
 * tombstones that they agree on (find-keys.ts), and a key read fetches those. A key that exists throughout the listing
 * appears exactly once, because some replica of every read quorum knows it, and pages follow the key order.
 */

import {
  frameCounter,
  frameIsTombstone,
  frameTimeMs,
  keyRangeOf,
  keyText,
  MendlogError,
  type RecordKey,
} from '@mendlog/core';
import { isRepairRefused } from '@mendlog/core/quorum';
import { KEYS_BYTES_MAX } from '../protocol/packed-writes.ts';
import type { EntriesPage, EntriesRange, RequestedLevel } from '../protocol/record-service.ts';
import type { RequestCaller } from '../protocol/request-caller.ts';
import type { KeyReads } from './key-reads.ts';
import type { PartitionSurvey } from './partition-survey.ts';

interface EntriesRequest {
  readonly range: EntriesRange;
  readonly level: RequestedLevel;
  readonly caller: RequestCaller;
}

interface ListingParts {
  readonly survey: PartitionSurvey;
  readonly keyReads: KeyReads;
}

/** The largest page that is first read without a scan, whose fixed cost would show if no key is deleted. */
const SMALL_PAGE_KEYS = 16;

/** Returns one page of a partition's live keys with their records. Rejects with the errors of a key read. */
export async function listEntries(
  parts: ListingParts,
  partition: string,
  request: EntriesRequest,
): Promise<EntriesPage> {
  const scans = request.range.limit > SMALL_PAGE_KEYS;
  const page = await readPage(parts, partition, { ...request, scans });
  if (scans || page.frames.length > 0 || page.next === undefined) return page;
  return await readPage(parts, partition, {
    ...request,
    range: { ...request.range, after: page.next },
    scans: true,
  });
}

async function readPage(
  { survey, keyReads }: ListingParts,
  partition: string,
  { range, level, caller, scans }: EntriesRequest & { readonly scans: boolean },
): Promise<EntriesPage> {
  const { keys: listed, last } = await survey.keys(partition, keyRangeOf(range), { level, caller, scans });
  const except = new Set(range.except);
  const keys = except.size === 0 ? listed : listed.filter((key) => !except.has(textOf(key)));
  const rest = last && { next: textOf(last) };
  if (keys.length === 0) return { frames: [], ...rest };
  const queries = keys.map((key) => ({ partition, key }));
  const how = { caller, bytesMax: KEYS_BYTES_MAX };
  let outcomes = await keyReads.read(queries, level, how);
  // Like a scan, a listing does without the repairs that disks refuse.
  if (outcomes.some((outcome) => !outcome.ok && isRepairRefused(outcome.error)))
    outcomes = await keyReads.read(queries, level, { ...how, repair: 'off' });
  const frames: Uint8Array[] = [];
  let [read, bytes] = [0, 0];
  for (const outcome of outcomes) {
    if (frames.length >= range.limit) break;
    if (bytes >= KEYS_BYTES_MAX || (!outcome.ok && outcome.error.code === 'TOO_LARGE' && read > 0)) break;
    if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
    read++;
    if (outcome.frame === undefined || !isWanted(outcome.frame, range)) continue;
    frames.push(outcome.frame);
    bytes += outcome.frame.length;
  }
  return read === keys.length ? { frames, ...rest } : { frames, next: textOf(keys[read - 1] as RecordKey) };
}

function textOf(key: RecordKey): string {
  return keyText(key.subarray(1));
}

function isWanted(frame: Uint8Array, { since }: EntriesRange): boolean {
  if (frameIsTombstone(frame)) return false;
  return since === undefined || frameCounter(frame) > since.counter || frameTimeMs(frame) > since.timeMs;
}
