import type { PackedGroup } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/node/storage';
import { type CommitShape, commits } from './commits.js';

const CHECKPOINT_BYTES = 8 * 1024 ** 2;
const shape: CommitShape = JSON.parse(process.argv[3] ?? '{}');
const store = LmdbStore.open({
  dataDir: process.argv[2] ?? '',
  nodeId: 'bench',
  kernel: loadKernel(),
  secret: new Uint8Array(32),
});
const source = commits(shape);
const write = async () => void (await store.apply(source.next().value as PackedGroup[], []));

let records = 0;
// Create and index every partition first.
for (; records < shape.partitions; records += shape.records) await write();
await store.checkpoint();
for (; store.indexLagBytes < CHECKPOINT_BYTES; records += shape.records) await write();
process.send?.({ records, lagBytes: store.indexLagBytes });
