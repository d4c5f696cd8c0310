// Run as a process or a worker thread: opens a data directory, stores one record and reports `open`, or reports the
// code of the error.
import { isMainThread } from 'node:worker_threads';
import { encodeFrame, originFromBits, packItems } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/storage';

const [dataDir = '', secret = ''] = process.argv.slice(2);

const frameAt = (counter) =>
  encodeFrame({
    version: { counter, origin: originFromBits(1n) },
    timeMs: 1_000,
    value: Buffer.from('theirs'),
  });

try {
  const store = LmdbStore.open({
    dataDir,
    nodeId: 'n1',
    address: 'http://web-1:8081',
    kernel: loadKernel(),
    secret: Buffer.from(secret),
  });
  let counter = store.head('orders');
  const write = () => store.apply([packItems('orders', [frameAt(++counter)])], []);
  await write();
  console.log('open');
  // A thread is ended while it writes.
  while (!isMainThread) await write();
  process.stdin.on('end', () => store.close()).resume();
} catch (error) {
  console.log(error.code ?? error.stack);
}
