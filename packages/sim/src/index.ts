export { checkHistory } from './checkers/check-history.ts';
export type { CheckReport } from './checkers/check-report.ts';
export { describeReport } from './checkers/describe-report.ts';
export { checkReaderOrder, type Delivered } from './checkers/reader-order.ts';
export { ScanJudge, type ScannedRecord } from './checkers/scan-judge.ts';
export { checkVersionChains } from './checkers/version-chain.ts';
export { describeOutcomes } from './history/describe-outcomes.ts';
export { encodeLine } from './history/encode-line.ts';
export { type CalledKind, isExpected, outcomeOf } from './history/error-outcome.ts';
export { type History, HistoryCollector } from './history/history.ts';
export {
  type FinalRecord,
  HISTORY_LIMITS,
  type HistoryLine,
  type Operation,
  type OperationKind,
  type Outcome,
} from './history/history-line.ts';
export { markerOf, markersIn } from './storage/markers.ts';
