/** Follows a partition across its replicas. The client and the tRPC subscription share it. */

export type { LostRecord, TailGap } from '@mendlog/core';
export { hasVersion, type VersionRun, withVersion } from './delivered-runs.js';
export { endCursor } from './end-cursor.js';
export { hasReached } from './replica-comparison.js';
export { checkCursor, type TailCursor, type TailPlace } from './tail-cursor.js';
export { Tail, type TailedFrame, type TailSettings } from './tail-failover.js';
export type { TailEnd, TailEndQuery, TailItem, TailQuery } from './tail-messages.js';
export {
  type TailCalls,
  type TailNode,
  type TailNodes,
  type TailWatch,
  tailCallsOf,
  type WatchedTail,
} from './tail-nodes.js';
export { isTransient } from './tail-replicas.js';
export { counterBefore, type Scan, startAtTime, type TailStart } from './time-start.js';
