// Writes batches (one base64 line each) to a store. Run it with the journal library preloaded. The number of
// each acknowledged batch is written to another watched file, so that the order is known.
import { openSync, readFileSync, writeSync } from 'node:fs';
import { decodePacked } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/storage';

const OUTSTANDING = 6;
const [dataDir, batchesFile, acksFile, secret] = process.argv.slice(2);
const batches = readFileSync(batchesFile, 'utf8').trimEnd().split('\n');
const store = LmdbStore.open({
  dataDir,
  nodeId: 'n1',
  kernel: loadKernel(),
  secret: Buffer.from(secret),
  settings: { checkpointBytes: 256 * 1024 },
});
const acks = openSync(acksFile, 'w');
let next = 0;
const writer = async () => {
  while (next < batches.length) {
    const number = ++next;
    await store.apply(decodePacked(Buffer.from(batches[number - 1], 'base64')), []);
    writeSync(acks, `${number}\n`);
    if (number === batches.length >> 1) await store.compress();
  }
};
await Promise.all(Array.from({ length: OUTSTANDING }, writer));
await store.cleaned();
await store.close();
