/** Runs every history check. */
import type { History } from '../history/history.ts';
import { checkExactlyOnce, checkSessionOrder } from './appends.ts';
import type { CheckReport } from './check-report.ts';
import { checkLinearizable } from './linearizable.ts';
import { checkTrimmed } from './trims.ts';
import {
  checkMonotonicReads,
  checkReadsAfterWrites,
  checkUniqueVersions,
  checkWriteOrder,
} from './versions.ts';

const CHECKS: readonly ((history: History) => CheckReport)[] = [
  checkLinearizable,
  checkReadsAfterWrites,
  checkWriteOrder,
  checkMonotonicReads,
  checkUniqueVersions,
  checkExactlyOnce,
  checkSessionOrder,
  checkTrimmed,
];

export function checkHistory(history: History): CheckReport[] {
  return CHECKS.map((check) => check(history));
}
