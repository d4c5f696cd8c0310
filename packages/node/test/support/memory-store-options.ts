import { randomUUID } from 'node:crypto';
import { loadKernel, partitionKey } from '@mendlog/merkle';
import { clusterSecret } from '@mendlog/node';

const kernel = loadKernel();

/** The options of a new MemoryStore for a node, which by default has no secret. */
export function memoryStoreOptions(secret = clusterSecret(undefined, '127.0.0.1')) {
  return { storeId: randomUUID(), kernel, tagKeyOf: (name: string) => partitionKey(kernel, secret, name) };
}
