/**
 * Exports for benchmarks and for the simulator, which runs nodes on its own clock, network and disk. Not a public API.
 */

export type { Lineage } from '@mendlog/core';
export { binaryEndpoint } from './api/http/binary-dispatch.js';
export { type GuardedRequest, RequestGuard } from './api/http/request-guard.js';
export type { ConditionPeers } from './extensions/conditional-writes/peer-calls.js';
export { coordinatorAmong } from './peers/choose-coordinator.js';
export type { CatalogChangeObserver, ReplicationObserver } from './ports/observer.js';
export { API } from './process/all-calls.js';
export type { NodeHandlers } from './process/all-handlers.js';
export { NodeHealingHistory } from './process/lifecycle/node-history.js';
export { type NodeServer, type RunningNode, startNode } from './process/lifecycle/node-lifecycle.js';
export { NO_DISK } from './process/lifecycle/node-store.js';
export type { OpenSideFile } from './process/lifecycle/side-files.js';
export { startProofTask } from './process/lifecycle/verified-times-task.js';
export { unpackOutcomes } from './protocol/packed-outcomes.js';
export { forwardedFor, LOCAL_CALLER } from './protocol/request-caller.js';
