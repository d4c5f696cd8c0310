/**
 * Compares the state that a takeover has found with the partition's records. They always agree, unless replicas were
 * restored from backups of different times, or the register was lost or removed.
 */
import { itemAt } from '../../protocol/packed.ts';
import { frameVersion } from '../../record/record.ts';
import { type BatchState, headAfter } from './batch-state.ts';
import { IMPORTED_ORIGIN, originAt, originsAbove, UNKNOWN_ORIGIN } from './counter-origins.ts';

/** Whether records are missing that were published before the state's batch. An import may raise the head without any. */
export function isAheadOf({ head, origins, isImported }: BatchState, storedHead: number): boolean {
  return head > storedHead && !isImported && originAt(origins, head) !== IMPORTED_ORIGIN;
}

/** Returns the state with which to go on. It has the batch only if that continues the stored records. */
export function resumedState(found: BatchState, storedHead: number): BatchState {
  const { head, origins, runs, isImported } = found;
  // @mutation published-over-gap
  if (isAheadOf(found, storedHead)) return { ...found, head: storedHead, runs: [], keys: [] };
  if (storedHead > headAfter(found))
    return { ...found, head: storedHead, runs: [], origins: originsAbove(origins, head, UNKNOWN_ORIGIN) };
  if (isImported) return { ...found, origins: originsAbove([], 0, IMPORTED_ORIGIN) };
  // A state of format 14 names no origins.
  return runs[0]
    ? { ...found, origins: originsAbove(origins, head, frameVersion(itemAt(runs[0], 0)).origin) }
    : found;
}
