/**
 * Measures the CPU time and disk space of one store. --baseline names another built checkout, for interleaved rounds:
 * `npm run build && node bench/dist/engines.js --log FILE [--baseline DIR] [--records 200000] [--rounds 3] [--only PATTERN]`
 *
 * With --idle SECONDS, it measures the disk space again after that pause.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { loadKernel } from '@mendlog/merkle';
import type { LmdbStore } from '@mendlog/node/storage';
import { WORKLOADS } from './storage/engine-workloads.js';

const { values } = parseArgs({
  options: {
    baseline: { type: 'string' },
    trial: { type: 'string' },
    log: { type: 'string' },
    records: { type: 'string', default: '200000' },
    rounds: { type: 'string', default: '3' },
    idle: { type: 'string' },
    only: { type: 'string', default: '' },
  },
});
const SECRET = Buffer.from('a secret for benchmarks only');
const lines = (): Buffer[] =>
  readFileSync(values.log ?? '', 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => Buffer.from(line));
const median = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? Number.NaN;

function megabytesOf(folder: string): number {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return (
    paths.reduce(
      (sum, path) => sum + 512 * (statSync(join(folder, path), { throwIfNoEntry: false })?.blocks ?? 0),
      0,
    ) / 1e6
  );
}

/** Runs in a process of its own, because two copies of lmdb-js cannot share one. */
async function runTrial(checkout: string, workload: string): Promise<Record<string, number>> {
  const storage: { LmdbStore: typeof LmdbStore } = await import(
    pathToFileURL(join(checkout, 'packages/storage/dist/index.js')).href
  );
  const run = WORKLOADS[workload]?.({ records: Number(values.records), lines });
  const dataDir = mkdtempSync(join(tmpdir(), 'mendlog-engines-'));
  const store = storage.LmdbStore.open({
    dataDir,
    nodeId: 'bench',
    kernel: loadKernel(),
    secret: SECRET,
    compresses: true,
  });
  const found: Record<string, number> = {};
  try {
    await run?.({
      store,
      settle: () => store.cleaned().then(() => store.compress()),
      disk(name) {
        found[`${name}, MB`] = megabytesOf(dataDir);
      },
      async cost(name, units, work) {
        const before = process.cpuUsage();
        await work();
        const { user, system } = process.cpuUsage(before);
        found[`${name}, CPU µs`] = (user + system) / units;
      },
    });
    if (values.idle !== undefined) {
      await delay(1000 * Number(values.idle));
      found['disk when idle, MB'] = megabytesOf(dataDir);
    }
    await store.close();
    return { ...found, 'disk after closing, MB': megabytesOf(dataDir) };
  } finally {
    await store.close();
    rmSync(dataDir, { recursive: true });
  }
}

if (values.trial !== undefined) {
  writeSync(1, JSON.stringify(await runTrial(values.trial, values.only)));
  process.exit();
}

const checkouts = { baseline: values.baseline, current: join(import.meta.dirname, '../..') };
const figures = new Map<string, Record<keyof typeof checkouts, number[]>>();
for (const workload of Object.keys(WORKLOADS)) {
  if (!workload.match(values.only) || (workload === 'logs' && values.log === undefined)) continue;
  for (let round = 0; round < Number(values.rounds); round++)
    for (const engine of ['baseline', 'current'] as const) {
      const checkout = checkouts[engine];
      if (checkout === undefined) continue;
      const output = execFileSync(process.execPath, [
        ...process.argv.slice(1),
        '--trial',
        checkout,
        '--only',
        workload,
      ]);
      for (const [name, figure] of Object.entries<number>(JSON.parse(String(output)))) {
        const row = figures.get(`${workload}: ${name}`) ?? { baseline: [], current: [] };
        figures.set(`${workload}: ${name}`, row);
        row[engine].push(figure);
      }
    }
}

const rounded = (number: number): number => Number(number.toPrecision(3));
console.table(
  Object.fromEntries(
    Array.from(figures, ([name, { baseline, current }]) => {
      const ratios = current.map((figure, i) => rounded(figure / (baseline[i] ?? Number.NaN)));
      return [
        name,
        {
          baseline: rounded(median(baseline)),
          current: rounded(median(current)),
          ratio: median(ratios),
          min: Math.min(...ratios),
          max: Math.max(...ratios),
        },
      ];
    }),
  ),
);
