import { MemoryStore } from '@mendlog/engine/memory-store';
import { createNode } from '@mendlog/node';
import { expect, test } from 'vitest';
import { ConsumerStore } from '../../../src/extensions/consumers/consumer-store.ts';
import { memoryStoreOptions } from '../../support/memory-store-options.ts';

test('consumer store: an import is noted although the first page of keys has only removed consumers', async () => {
  const store = Object.assign(new MemoryStore(memoryStoreOptions()), { scanKeys: undefined });
  await using node = await createNode({ id: 'a', store });
  const consumers = new ConsumerStore(node.service);
  await Promise.all(Array.from({ length: 1100 }, (_, i) => consumers.delete(`orders/a${i}`)));
  await consumers.write('consumer', 'orders/b', { generation: 'first', position: 0 });
  await consumers.noteImport('orders', 5000);
  expect(await consumers.importedUntilMs(['orders'])).toEqual([5000]);
});
