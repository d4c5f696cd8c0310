/**
 * Plans the next replay for one target: oldest hints first, in batches that fit in one message. A hint that
 * is being discarded never blocks later ones. One that has failed before is sent alone, so that it cannot
 * make others fail.
 */
import { LIMITS } from '../../common/limits.js';
import type { StoredHintBatch } from '../../ports/store.js';
import { decideHint, type HintPolicy } from './hint-policy.js';
import { hintedRecords } from './hinted-records.js';

export interface ReplayPlan {
  /** Hints to discard without replay. */
  readonly ended: readonly {
    readonly hint: StoredHintBatch;
    readonly as: 'expired' | 'failed' | 'damaged';
  }[];
  /** Hints to send now, in one message. */
  readonly due: readonly StoredHintBatch[];
}

export interface ReplayCircumstances {
  readonly nowMs: number;
  readonly isTargetAlive: boolean;
  readonly policy: HintPolicy;
  /** The size of a hint's records. Called only for hints that may be sent. */
  readonly bytesOf: (hint: StoredHintBatch) => number;
}

/** `hints` are one target's oldest, in write order. */
export function planReplay(
  hints: readonly StoredHintBatch[],
  { nowMs, isTargetAlive, policy, bytesOf }: ReplayCircumstances,
): ReplayPlan {
  const ended: ReplayPlan['ended'][number][] = [];
  const due: StoredHintBatch[] = [];
  let bytes = 0;
  let records = 0;
  for (const hint of hints) {
    if (hint.isDamaged === true) {
      ended.push({ hint, as: 'damaged' });
      continue;
    }
    const decision = decideHint(hint, nowMs, policy);
    if (decision.do === 'end') {
      ended.push({ hint, as: decision.as });
      continue;
    }
    if (decision.do === 'wait' || !isTargetAlive) break;
    bytes += bytesOf(hint);
    records += hintedRecords(hint);
    // A single hint always fits in a message, but a batch must be limited.
    const isFull = bytes > LIMITS.batchBytesTarget || records > LIMITS.batchRecordsMax;
    const isApart = hint.attempts > 0 || due.some(({ attempts }) => attempts > 0);
    if (due.length > 0 && (isFull || isApart)) break;
    due.push(hint);
  }
  return { ended, due };
}
