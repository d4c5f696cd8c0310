/** For the simulator and for @mendlog/transfer. Not a public API. */
export { createClientOn, poolOf } from './client.js';
export type { NodePool } from './connections/node-pool.js';
export { checkNames, namesOf } from './option-names.js';
