/**
 * Limits retries after OVERLOADED to about a tenth of successful calls, plus a small burst. Unlimited retries
 * would turn a brief overload into a lasting one ("The Site Reliability Workbook", O'Reilly 2018).
 */
import { RetryBudget } from '@mendlog/core';

export function newRetryBudget(): RetryBudget {
  return new RetryBudget({ tokensMax: 100, earned: 0.1 });
}
