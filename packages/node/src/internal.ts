/** For the simulator, which runs nodes on its own ports. Not a public API. */
export { binaryEndpoint } from './api/binary-dispatch.js';
export { type GuardedRequest, RequestGuard } from './api/request-guard.js';
export type { NodeHandlers } from './calls/handler-table.js';
export { type NodeServer, type RunningNode, startNode } from './node-lifecycle.js';
export { NO_DISK } from './node-store.js';
export type { Lineage } from './replication/ports/lineage.js';
export type { CatalogChangeObserver, ReplicationObserver } from './replication/ports/observer.js';
export { unpackOutcomes } from './replication/protocol/packed-outcomes.js';
export { LOCAL_CALLER } from './replication/protocol/request-caller.js';
