/** For the simulator, which runs nodes on its own ports, and for benchmarks. Not a public API. */
export { binaryEndpoint } from './api/binary-dispatch.js';
export { type GuardedRequest, RequestGuard } from './api/request-guard.js';
export type { NodeHandlers } from './calls/handler-table.js';
export { type NodeServer, type RunningNode, startNode } from './node-lifecycle.js';
export { NO_DISK } from './node-store.js';
export type { Lineage } from './replication/ports/lineage.js';
export type { CatalogChangeObserver, ReplicationObserver } from './replication/ports/observer.js';
export { unpackOutcomes } from './replication/protocol/packed-outcomes.js';
export { LOCAL_CALLER } from './replication/protocol/request-caller.js';
export { BlockStore } from './storage/engine/block-store.js';
export { compressBlocks } from './storage/engine/encoding/compress-blocks.js';
export type { DecodedCommand } from './storage/engine/journal/commands.js';
export type { Database, RowChange, StoredRow } from './storage/engine/ports/database.js';
export type { EngineSettings } from './storage/engine/ports/engine-settings.js';
export type { Files } from './storage/engine/ports/files.js';
export type { BlockStoreOptions } from './storage/engine/store-options.js';
