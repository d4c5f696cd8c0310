/**
 * The rules of hinted handoff (after DeCandia et al., "Dynamo", SOSP 2007), as pure functions.
 *
 * A hint records that a target has not acknowledged a record. Hints are replayed in order once the target is up.
 *
 *   pending --delivered-----------------------> replayed
 *      |------delivery failed-----------------> pending, after a backoff; failed, after `attemptsMax` attempts
 *      |------older than `expiryMs`-----------> expired
 *      '------discarded by an operator--------> dropped
 *
 * After a hint has failed, expired or been dropped, anti-entropy must deliver the record. The backoff doubles with each
 * attempt, with jitter so that coordinators do not retry in step.
 *
 * Invariant: only failures at a target believed to be up count as attempts, so an outage alone never makes a hint fail.
 *
 * Example: with the default policy, a hint for a node that is down for an hour is replayed with no attempt used. If the
 * node stays down for three hours, the hint expires.
 */

import { backoffMs } from '../../common/backoff.ts';
import type { HintState } from '../../ports/stored/repair.ts';

export interface HintPolicy {
  readonly expiryMs: number;
  readonly attemptsMax: number;
  readonly backoffMs: number;
  readonly backoffMaxMs: number;
}

export const HINT_POLICY_DEFAULT: HintPolicy = {
  expiryMs: 3 * 60 * 60 * 1000,
  attemptsMax: 3,
  backoffMs: 1000,
  backoffMaxMs: 60_000,
};

type HintDecision = 'replay' | 'wait' | 'expired' | 'failed';

/**
 * Decides whether to replay a hint now, wait for its backoff, or discard it. The caller must check that the target is
 * up. While it is down no attempts are used, so the hint can only expire.
 */
export function decideHint(hint: HintState, nowMs: number, policy: HintPolicy): HintDecision {
  if (nowMs >= hint.createdAtMs + policy.expiryMs) return 'expired';
  if (hint.attempts >= policy.attemptsMax) return 'failed';
  // A remaining delay above the maximum backoff means that the clock was set back.
  const leftMs = hint.nextAttemptAtMs - nowMs;
  return leftMs > 0 && leftMs <= policy.backoffMaxMs ? 'wait' : 'replay';
}

/** The hint's state after a failed attempt. `jitter` is random in [0, 1). */
export function hintAfterFailure(
  hint: HintState,
  nowMs: number,
  jitter: number,
  policy: HintPolicy,
): HintState {
  const attempts = hint.attempts + 1;
  const waitMs = backoffMs({ firstMs: policy.backoffMs, maxMs: policy.backoffMaxMs }, attempts, jitter);
  return { ...hint, attempts, nextAttemptAtMs: nowMs + Math.round(waitMs) };
}
