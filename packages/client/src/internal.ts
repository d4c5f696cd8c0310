/** For the other packages of Mendlog. Not a public API. */

export { checkEraseFilter, eraseVersions, noMatchWarning, substringFilterOf } from './admin/erase.ts';
export { createClientOn, createClientWithRetries, poolOf, stopConsumers } from './client.ts';
export type { NodePool } from './connections/pick-and-pool-nodes.ts';
export { putDeadLetter } from './consumers/dead-letter.ts';
export { checkedPatterns } from './consumers/group-options.ts';
export { SerialLog } from './reads/serial-log.ts';
export { stateHome } from './state-home.ts';
export { appendBatch, appendUnkeyed } from './writes/append-batch.ts';
export { type AppendRetries, DEFAULT_RETRIES } from './writes/retry-limits-and-backoff.ts';
export { outcomesOf } from './writes/settled-writes.ts';
