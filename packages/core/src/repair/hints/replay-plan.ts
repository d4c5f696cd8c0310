/**
 * Plans the next replay for one target: oldest hints first. A hint that
 * is being discarded never blocks later ones. One that has failed before is sent alone, so that it cannot
 * make others fail.
 */
import type { StoredHintBatch } from '../../ports/store.ts';
import { decideHint, type HintPolicy } from './hint-policy.ts';

export interface ReplayPlan {
  /** Hints to discard without replay. */
  readonly ended: readonly {
    readonly hint: StoredHintBatch;
    readonly as: 'expired' | 'failed' | 'damaged';
  }[];
  /** Hints that may be sent together now. */
  readonly due: readonly StoredHintBatch[];
}

export interface ReplayCircumstances {
  readonly nowMs: number;
  readonly isTargetAlive: boolean;
  readonly policy: HintPolicy;
}

/** `hints` are one target's oldest, in write order. */
export function planReplay(
  hints: readonly StoredHintBatch[],
  { nowMs, isTargetAlive, policy }: ReplayCircumstances,
): ReplayPlan {
  const ended: ReplayPlan['ended'][number][] = [];
  const due: StoredHintBatch[] = [];
  for (const hint of hints) {
    const decision = hint.isDamaged === true ? 'damaged' : decideHint(hint, nowMs, policy);
    if (decision !== 'replay' && decision !== 'wait') {
      ended.push({ hint, as: decision });
      continue;
    }
    if (decision === 'wait' || !isTargetAlive) break;
    const isApart = hint.attempts > 0 || (due[0]?.attempts ?? 0) > 0;
    if (due.length > 0 && isApart) break;
    due.push(hint);
  }
  return { ended, due };
}
