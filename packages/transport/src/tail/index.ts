/** Follows a partition across its replicas. The client and the tRPC subscription share it. */

export type { LostRecord, TailGap } from '@mendlog/core';
export { hasVersion, type VersionRun, withVersion } from './delivered-runs.ts';
export { endCursor } from './end-cursor.ts';
export { hasReached } from './replica-comparison.ts';
export { checkCursor, type TailCursor, type TailPlace } from './tail-cursor.ts';
export { Tail, type TailedFrame, type TailSettings } from './tail-failover.ts';
export type { TailEnd, TailEndQuery, TailItem, TailQuery } from './tail-messages.ts';
export {
  type TailCalls,
  type TailNode,
  type TailNodes,
  type TailWatch,
  tailCallsOf,
  type WatchedTail,
} from './tail-nodes.ts';
export { isTransient } from './tail-replicas.ts';
export { counterBefore, type Scan, startAtTime, type TailStart } from './time-start.ts';
