/** Which record holds a key, by the answers of several replicas, and which of them lack it. */
import { compareHoldings, type KeyHolding } from '../protocol/key-claims.js';
import { compareClaims } from '../record-key.js';
import { compareVersions, type Version } from '../version.js';
import type { KeyResponses } from './key-read-ports.js';

export interface Winner {
  readonly holding: KeyHolding;
  readonly frame: Uint8Array | undefined;
  readonly holder: string;
  readonly lacking: readonly string[];
  repaired: boolean;
}

/**
 * Of the replicas' answers to one question the holder with the highest claim; nobody where that is trimmed. An append
 * that was made again may have been trimmed at a lower version than an earlier attempt has, which stays superseded.
 */
export function winnerOf(answers: ReadonlyMap<string, KeyResponses>, i: number): Winner | undefined {
  const trimmedTo = trimmedToOf(answers, i);
  let best: { holding: KeyHolding; node: string } | undefined;
  for (const [node, { states }] of answers) {
    const state = states[i];
    if (state === undefined || typeof state === 'string') continue;
    if (state.version.counter > trimmedTo && isPurged(answers, i, state.version)) continue;
    if (best === undefined || compareHoldings(state, best.holding) > 0) best = { holding: state, node };
  }
  if (best === undefined || best.holding.version.counter <= trimmedTo) return undefined;
  const { holding, node } = best;
  let frame: Uint8Array | undefined;
  const lacking: string[] = [];
  for (const [other, { states, frames }] of answers) {
    const state = states[i];
    const holds = state !== undefined && typeof state !== 'string' && compareHoldings(state, holding) === 0;
    if (holds) frame ??= frames[i];
    else lacking.push(other);
  }
  return { holding, frame, holder: node, lacking, repaired: false };
}

/** What replicas say of an append that none of them holds any more. */
export interface TrimmedAppend {
  /** Of its record; the lowest where nobody remembers. */
  readonly version: Version;
  /** Replicas that held this very record. */
  readonly holders: number;
  /** Replicas that have never held any. */
  readonly strangers: number;
}

/** Undefined where no replica has held it, or may have. */
export function trimmedAppend(
  answers: ReadonlyMap<string, KeyResponses>,
  i: number,
): TrimmedAppend | undefined {
  let strangers = 0;
  const told: KeyHolding[] = [];
  for (const { states } of answers.values()) {
    const state = states[i];
    if (state === 'absent') strangers++;
    else if (state !== undefined && typeof state !== 'string') told.push(state);
  }
  const [first, ...others] = told;
  if (first === undefined) return undefined;
  const { version } = others.reduce((best, one) => (compareClaims(one, best) > 0 ? one : best), first);
  const holders = told.filter((one) => compareVersions(one.version, version) === 0).length;
  return { version, holders, strangers };
}

function trimmedToOf(answers: ReadonlyMap<string, KeyResponses>, i: number): number {
  let trimmedTo = 0;
  for (const answer of answers.values()) trimmedTo = Math.max(trimmedTo, answer.trimmedTo[i] ?? 0);
  return trimmedTo;
}

/** Whether a replica's answer to a question is this very holder: something newer may be gone elsewhere. */
export function isHeldBy({ states, trimmedTo }: KeyResponses, i: number, holding: KeyHolding): boolean {
  const state = states[i];
  if (state === undefined || typeof state === 'string') return false;
  return state.version.counter > (trimmedTo[i] ?? 0) && compareHoldings(state, holding) === 0;
}

/**
 * Whether a replica has purged as far and does not hold it: then no replica did when it purged, and whoever said so told
 * of an earlier time. What has deleted it may be gone by now, and would not be found. Who has purged as far as that
 * replica and holds it knows better: then the other has lost it. An earlier purge, which the record outlived, proves nothing.
 */
function isPurged(answers: ReadonlyMap<string, KeyResponses>, i: number, version: Version): boolean {
  /** The highest purge watermarks of those that hold it, and of those that do not. */
  let [heldAt, lackedAt] = [0, 0];
  for (const { states, purgedTo } of answers.values()) {
    const state = states[i];
    if (state === undefined || state === 'unknown' || state === 'no vote') continue;
    const isHeld = state !== 'absent' && compareVersions(state.version, version) === 0;
    if (isHeld) heldAt = Math.max(heldAt, purgedTo[i] ?? 0);
    else lackedAt = Math.max(lackedAt, purgedTo[i] ?? 0);
  }
  return lackedAt >= version.counter && lackedAt > heldAt;
}
