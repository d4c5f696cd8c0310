/** For the other packages of Mendlog. Not a public API. */

export { checkEraseFilter, noMatchWarning, substringFilterOf } from './admin/erase.js';
export { createClientOn, createClientWithRetries, poolOf, stopConsumers } from './client.js';
export type { NodePool } from './connections/node-pool.js';
export { checkedPatterns } from './consumers/group-options.js';
export { SerialLog } from './reads/serial-log.js';
export { appendBatch, appendUnkeyed } from './writes/append-batch.js';
export type { AppendRetries } from './writes/append-retries.js';
export { outcomesOf } from './writes/settled-writes.js';
