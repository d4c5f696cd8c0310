// A child process for crash tests: it applies its parent's messages to a store, and reports which are acknowledged.
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/storage';

const [dataDir = '', secret = ''] = process.argv.slice(2);
const store = LmdbStore.open({
  dataDir,
  nodeId: 'n1',
  kernel: loadKernel(),
  secret: new TextEncoder().encode(secret),
});

/** Makes room for a purge, and makes it. */
async function purge(partition, counter) {
  await store.fence(partition, counter, store.summary(partition)?.purgedTo ?? 0);
  await store.purge(partition, counter);
}

process.on('message', ({ id, groups, trim, purged }) => {
  const done =
    trim !== undefined
      ? store.trim(trim.partition, trim.counter)
      : purged !== undefined
        ? purge(purged.partition, purged.counter)
        : store.apply(groups, []);
  // Some deaths then interrupt a compression, and later trims and purges meet compressed records.
  if (id % 40 === 0) store.compress().catch((cause) => process.send?.({ failed: id, cause: String(cause) }));
  done.then(
    () => process.send?.({ acknowledged: id }),
    (cause) => process.send?.({ failed: id, cause: String(cause) }),
  );
});
process.send?.({ ready: true });
