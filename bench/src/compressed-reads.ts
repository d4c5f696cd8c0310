/**
 * What reads and trims cost before and after compression, on one store with the first 500,000 lines of a log:
 * `npm run build && node bench/dist/compressed-reads.js FILE`
 */
import { createReadStream, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { encodeFrame, LIMITS, originFromBits, packItems, rangeOfCounters } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/node/storage';

const LINES = 500_000;
const BATCH = 1000;
const READS = 2000;
const TRIMMED = 100_000;

const [file] = process.argv.slice(2);
if (file === undefined) {
  console.error('usage: node bench/dist/compressed-reads.js FILE');
  process.exit(2);
}

async function load(store: LmdbStore, path: string): Promise<void> {
  const origin = originFromBits(7n);
  let frames: Uint8Array[] = [];
  let counter = 0;
  for await (const line of createInterface({ input: createReadStream(path) })) {
    frames.push(
      encodeFrame({ version: { counter: ++counter, origin }, timeMs: 1e12, value: Buffer.from(line) }),
    );
    if (frames.length < BATCH) continue;
    await store.apply([packItems('logs', frames)], []);
    frames = [];
    if (counter === LINES) return await store.cleaned();
  }
  throw new Error(`${path} has fewer than ${LINES} lines`);
}

/** Microseconds for each of the records that `work` returns the number of. */
async function costOf(work: () => number | Promise<number>): Promise<number> {
  const startedMs = performance.now();
  const records = await work();
  return Number(((1000 * (performance.now() - startedMs)) / records).toFixed(1));
}

async function costsOf(store: LmdbStore): Promise<Record<string, number>> {
  const first = store.trimmedTo('logs') + 1;
  const byId = (span: number) => () => {
    for (let i = 0; i < READS; i++) store.read('logs', { counter: LINES - ((i * 104_729) % span) });
    return READS;
  };
  const scan = () => {
    let records = 0;
    for (let from = first; from <= LINES; from += BATCH)
      records += store.readRange(
        'logs',
        rangeOfCounters({ from, to: from + BATCH - 1 }),
        LIMITS.messageBytesMax,
      ).frames.length;
    return records;
  };
  const trim = async () => {
    await store.trim('logs', first - 1 + TRIMMED);
    await store.cleaned();
    return TRIMMED;
  };
  await costOf(byId(20_000));
  return {
    'by id, latest 20,000': await costOf(byId(20_000)),
    'by id, any': await costOf(byId(LINES - first)),
    scan: await costOf(scan),
    trim: await costOf(trim),
  };
}

const dataDir = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
const store = LmdbStore.open({
  dataDir,
  nodeId: 'bench',
  kernel: loadKernel(),
  secret: new Uint8Array(32),
});
try {
  await load(store, file);
  const uncompressed = await costsOf(store);
  await store.compress();
  console.log('microseconds per record');
  console.table({ uncompressed, compressed: await costsOf(store) });
} finally {
  await store.close();
  rmSync(dataDir, { recursive: true });
}
