/**
 * Exports for benchmarks and for the simulator, which runs nodes on its own clock, network and disk. Not a public API.
 */

export type { Lineage } from '@mendlog/core';
export { type GuardedRequest, RequestGuard } from './api/http/authenticate-and-rate-limit.ts';
export { binaryEndpoint } from './api/http/binary-dispatch.ts';
export type { ConditionPeers } from './extensions/conditional-writes/peer-calls.ts';
export type { CatalogChangeObserver, ReplicationObserver } from './ports/observer.ts';
export { API } from './process/all-calls.ts';
export type { NodeHandlers } from './process/all-handlers.ts';
export { NodeHealingHistory } from './process/lifecycle/node-history.ts';
export { type NodeServer, type RunningNode, startNode } from './process/lifecycle/node-lifecycle.ts';
export type { OpenSideFile } from './process/lifecycle/side-files.ts';
export { startVerifiedTimesTask } from './process/lifecycle/verified-times-task.ts';
export { unpackOutcomes } from './protocol/packed-writes.ts';
export { forwardedFor, LOCAL_CALLER } from './protocol/request-caller.ts';
export type { SnapshotPage } from './protocol/snapshot-pages.ts';
export { stateKeyOf } from './quorum/compare-and-set-register.ts';
