/**
 * Measures the CPU time and disk space of one store. --baseline names another built checkout, for interleaved rounds:
 * `npm run build && node bench/dist/engines.js --log FILE [--baseline DIR] [--records 200000] [--rounds 3] [--only PATTERN]`
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/node/storage';
import { WORKLOADS } from './storage/engine-workloads.js';

const { values } = parseArgs({
  options: {
    baseline: { type: 'string' },
    log: { type: 'string' },
    records: { type: 'string', default: '200000' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
  },
});
const ENGINES: Record<'baseline' | 'current', typeof LmdbStore> = {
  baseline:
    values.baseline &&
    (await import(pathToFileURL(join(values.baseline, 'packages/node/dist/storage/index.js')).href))
      .LmdbStore,
  current: LmdbStore,
};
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

const figures = new Map<string, Record<keyof typeof ENGINES, number[]>>();
for (const [workload, prepare] of Object.entries(WORKLOADS)) {
  const engines = (['baseline', 'current'] as const).filter(
    (engine) => ENGINES[engine] !== undefined && `${engine} ${workload}`.match(values.only),
  );
  if (engines.length === 0 || (workload === 'logs' && values.log === undefined)) continue;
  const run = prepare({ records: Number(values.records), lines });
  for (let round = 0; round < Number(values.rounds); round++)
    for (const engine of engines) {
      const record = (name: string, figure: number): void => {
        const row = figures.get(`${workload}: ${name}`) ?? { baseline: [], current: [] };
        figures.set(`${workload}: ${name}`, row);
        row[engine].push(figure);
      };
      const folder = mkdtempSync(join(tmpdir(), 'mendlog-engines-'));
      const store = ENGINES[engine].open({
        dataDir: folder,
        nodeId: 'bench',
        kernel: loadKernel(),
        secret: SECRET,
        compresses: true,
      });
      try {
        await run({
          store,
          settle: () => store.cleaned().then(() => store.compress()),
          disk: (name) => record(`${name}, MB`, megabytesOf(folder)),
          async cost(name, units, work) {
            const before = process.cpuUsage();
            await work();
            const { user, system } = process.cpuUsage(before);
            record(`${name}, CPU µs`, (user + system) / units);
          },
        });
        await store.close();
        record('disk after closing, MB', megabytesOf(folder));
      } finally {
        await store.close();
        rmSync(folder, { recursive: true });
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
