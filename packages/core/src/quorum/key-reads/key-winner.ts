/** Finds a key's winning record among replica responses, and the replicas that lack it. */

import { compareHoldings, type KeyHolding } from '../../protocol/key-claims.ts';
import { compareClaims } from '../../record/record-key.ts';
import { compareVersions, type Version } from '../../record/versions-and-ids.ts';
import { replicasToRepair } from '../read-repair/find-stale-replicas.ts';
import type { KeyResponses } from './key-read-ports.ts';

/** The newest record of a key among the responses, with a replica that holds it and those that lack it. */
export interface Winner {
  readonly holding: KeyHolding;
  readonly frame: Uint8Array | undefined;
  readonly holder: string;
  readonly lacking: readonly string[];
  repaired: boolean;
}

/**
 * Returns the winning record for query `i`: the one with the highest append attempt, then version, then hash. Returns
 * undefined if no replica reports a record, or if the winner was purged or trimmed. A retried append may have a lower
 * version than an earlier attempt, and so be trimmed first. The earlier attempt then stays superseded.
 */
export function winnerOf(responses: ReadonlyMap<string, KeyResponses>, i: number): Winner | undefined {
  const trimmedTo = trimmedToOf(responses, i);
  let best: { holding: KeyHolding; node: string } | undefined;
  for (const [node, { states }] of responses) {
    const state = states[i];
    if (state === undefined || typeof state === 'string') continue;
    if (state.version.counter > trimmedTo && isPurged(responses, i, state.version)) continue;
    if (best === undefined || compareHoldings(state, best.holding) > 0) best = { holding: state, node };
  }
  if (best === undefined || best.holding.version.counter <= trimmedTo) return undefined;
  const { holding, node } = best;
  let frame: Uint8Array | undefined;
  const lacking = replicasToRepair(responses, i, holding);
  for (const [other, { frames }] of responses) if (!lacking.includes(other)) frame ??= frames[i];
  return { holding, frame, holder: node, lacking, repaired: false };
}

/** What the replicas remember about a trimmed append. */
export interface TrimmedAppend {
  /** The record's version; VERSION_LOWEST if no replica remembers it. */
  readonly version: Version;
  readonly attempt: number;
  /** Number of replicas that held this exact record. */
  readonly holders: number;
  /** Number of replicas that never held a record with this key. */
  readonly strangers: number;
}

/**
 * Summarizes what the replicas remember of the trimmed append of query `i`. Returns undefined if no response reports a
 * version for its key.
 */
export function trimmedAppend(
  responses: ReadonlyMap<string, KeyResponses>,
  i: number,
): TrimmedAppend | undefined {
  let strangers = 0;
  const reported: KeyHolding[] = [];
  for (const { states } of responses.values()) {
    const state = states[i];
    if (state === 'absent') strangers++;
    else if (state !== undefined && typeof state !== 'string') reported.push(state);
  }
  const [first, ...others] = reported;
  if (first === undefined) return undefined;
  const { version, attempt } = others.reduce(
    (best, one) => (compareClaims(one, best) > 0 ? one : best),
    first,
  );
  const holders = reported.filter((one) => compareVersions(one.version, version) === 0).length;
  return { version, attempt, holders, strangers };
}

function trimmedToOf(responses: ReadonlyMap<string, KeyResponses>, i: number): number {
  let trimmedTo = 0;
  for (const response of responses.values()) trimmedTo = Math.max(trimmedTo, response.trimmedTo[i] ?? 0);
  return trimmedTo;
}

/** Whether the replica holds exactly this record. A newer record does not count: it may be gone from other replicas. */
export function isHeldBy({ states, trimmedTo }: KeyResponses, i: number, holding: KeyHolding): boolean {
  const state = states[i];
  if (state === undefined || typeof state === 'string') return false;
  return state.version.counter > (trimmedTo[i] ?? 0) && compareHoldings(state, holding) === 0;
}

/**
 * Whether a reported record was deleted and its tombstone purged. If a replica lacks the record and its purge watermark
 * has passed the version, then no replica held the record at the time of the purge, so a response that reports it is
 * stale. The exception is a holder whose watermark is at least as high: then the record survived that purge, and the
 * other replica has lost it. A holder with a lower watermark proves nothing.
 */
function isPurged(responses: ReadonlyMap<string, KeyResponses>, i: number, version: Version): boolean {
  /** The highest purge watermarks among replicas that hold the record, and among those that lack it. */
  let [heldAt, lackedAt] = [0, 0];
  for (const { states, purgedTo } of responses.values()) {
    const state = states[i];
    if (state === undefined || state === 'unknown' || state === 'no vote') continue;
    const isHeld = state !== 'absent' && compareVersions(state.version, version) === 0;
    if (isHeld) heldAt = Math.max(heldAt, purgedTo[i] ?? 0);
    else lackedAt = Math.max(lackedAt, purgedTo[i] ?? 0);
  }
  return lackedAt >= version.counter && lackedAt > heldAt;
}
