/**
 * Runs one workload on the store of a checkout, and prints the figures as JSON: `trial-process.ts OPTIONS`. It is a
 * process of its own, because two copies of lmdb-js cannot share one.
 */
import { existsSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { loadKernel } from '@mendlog/merkle';
import type { LmdbStore } from '@mendlog/storage';
import { diskMegabytes } from '../cluster/disk-usage.ts';
import { type TrialOptions, WORKLOADS } from './workloads.ts';

/** Earlier releases compile their sources. */
const STORE_MODULES = ['packages/storage/dist/index.js', 'packages/storage/src/index.ts'];
const SECRET = Buffer.from('a secret for benchmarks only');

const { checkout, workload, records, log, idleSeconds, dataDir }: TrialOptions = JSON.parse(
  process.argv[2] ?? '{}',
);
const storeModule = STORE_MODULES.map((path) => join(checkout, path)).find((path) => existsSync(path));
if (storeModule === undefined) throw new Error(`${checkout} has no built store: run npm run build there`);
const storage: { LmdbStore: typeof LmdbStore } = await import(pathToFileURL(storeModule).href);
const lines = (): Buffer[] =>
  readFileSync(log, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => Buffer.from(line));
const trial = WORKLOADS[workload]?.({ records, lines });
const store = storage.LmdbStore.open({
  dataDir,
  nodeId: 'bench',
  kernel: loadKernel(),
  secret: SECRET,
  compresses: true,
});

const figures: Record<string, number> = {};
const disk = (name: string): void => {
  figures[`${name}, MB`] = diskMegabytes(dataDir);
};
await trial?.({
  store,
  disk,
  settle: () => store.cleaned().then(() => store.compress()),
  async cost(name, units, work) {
    const before = process.cpuUsage();
    await work();
    const { user, system } = process.cpuUsage(before);
    figures[`${name}, CPU µs`] = (user + system) / units;
  },
});
if (idleSeconds !== undefined) {
  await delay(1000 * idleSeconds);
  disk('disk when idle');
}
await store.close();
disk('disk after closing');
writeSync(1, JSON.stringify(figures));
process.exit();
