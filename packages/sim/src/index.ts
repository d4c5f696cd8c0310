export { checkHistory } from './checkers/check-history.js';
export type { CheckReport } from './checkers/check-report.js';
export { describeReport } from './checkers/describe-report.js';

export { ScanJudge, type ScannedRecord } from './checkers/scan-judge.js';

export { checkVersionChains } from './checkers/version-chain.js';
export { describeOutcomes } from './history/describe-outcomes.js';

export { encodeLine } from './history/encode-line.js';
export { type CalledKind, isExpected, outcomeOf } from './history/error-outcome.js';
export { type History, HistoryCollector } from './history/history.js';
export {
  type FinalRecord,
  HISTORY_LIMITS,
  type HistoryLine,
  type Operation,
  type OperationKind,
  type Outcome,
} from './history/history-line.js';
export { markerOf, markersIn } from './storage/markers.js';
