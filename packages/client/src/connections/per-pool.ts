import type { NodePool } from './pick-and-pool-nodes.ts';

/** Returns a function that creates one value for each client, on first use. */
export function perPool<Value>(create: (pool: NodePool) => Value): (pool: NodePool) => Value {
  const values = new WeakMap<NodePool, Value>();
  return (pool) => values.getOrInsertComputed(pool, () => create(pool));
}
