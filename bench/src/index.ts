/** Microbenchmarks of each stage of a record's path: `npm run build && node bench/dist/index.js`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  decodeItems,
  draftOf,
  encodeDrafts,
  encodePacked,
  LIMITS,
  type PackedGroup,
  readFrame,
  TAG_BYTES,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/node/storage';
import { Bench } from 'tinybench';
import { type CommitShape, commits, VALUE_BYTES } from './storage/commits.js';

const RECORDS = 1024;
const KEYS = 100_000;

/** Returns a function that produces a partition's next records. */
function groupsOf(partition: string, records: number, keys: CommitShape['keys']): () => PackedGroup {
  const source = commits({ partitions: 1, groupsMax: 1, records, keys });
  return () => ({ ...source.next().value[0], partition });
}

const kernel = loadKernel();
const secret = new Uint8Array(32);
const dataDir = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
const store = LmdbStore.open({ dataDir, nodeId: 'bench', kernel, secret });
try {
  const group = groupsOf('read', RECORDS, 'append')();
  await store.apply([group], []);
  await store.cleaned();
  const drafts = Array.from({ length: RECORDS }, () => draftOf({ value: new Uint8Array(VALUE_BYTES) }));
  const tags = new Uint8Array(RECORDS * TAG_BYTES);
  const packed = encodePacked([group]);
  const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: RECORDS };

  const bench = new Bench({ time: 2000, throws: true })
    .add(`pack ${RECORDS} drafts`, () => encodeDrafts([{ partition: 'bench', drafts, floor: 0 }]))
    .add(`pack ${RECORDS} records`, () => encodePacked([group]))
    .add(`hash ${RECORDS} records (${kernel.kind})`, () => kernel.tags(secret, group.bytes, group.ends, tags))
    .add(`read a page of ${RECORDS}`, () => store.readRange('read', range, LIMITS.messageBytesMax))
    .add(`unpack ${RECORDS} records`, () => decodeItems(packed).map(readFrame));
  for (const [records, what] of [
    [1, 'append'],
    [64, 'append'],
    [RECORDS, 'append'],
    [RECORDS, 'put'],
  ] as const) {
    const next = groupsOf(`${what}-${records}`, records, what === 'put' ? KEYS : what);
    bench.add(`${what} and flush ${records}`, async () => await store.apply([next()], []), {
      afterAll: () => store.cleaned(),
    });
  }
  await bench.run();
  console.table(bench.table());
} finally {
  await store.close();
  rmSync(dataDir, { recursive: true });
}
