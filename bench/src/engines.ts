/**
 * Compares the two storage engines on one store, in interleaved rounds:
 * `npm run build && node bench/dist/engines.js --log FILE [--records 200000] [--rounds 3] [--only PATTERN]`
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { WORKLOADS } from './storage/engine-workloads.js';
import { ENGINES } from './storage/engines.js';

const { values } = parseArgs({
  options: {
    log: { type: 'string' },
    records: { type: 'string', default: '200000' },
    rounds: { type: 'string', default: '3' },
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

const figures = new Map<string, Record<keyof typeof ENGINES, number[]>>();
for (const [workload, prepare] of Object.entries(WORKLOADS)) {
  const engines = (['lmdb', 'blocks'] as const).filter((engine) =>
    `${engine} ${workload}`.match(values.only),
  );
  if (engines.length === 0 || (workload === 'logs' && values.log === undefined)) continue;
  const run = prepare({ records: Number(values.records), lines });
  for (let round = 0; round < Number(values.rounds); round++)
    for (const engine of engines) {
      const record = (name: string, figure: number): void => {
        const row = figures.get(`${workload}: ${name}`) ?? { lmdb: [], blocks: [] };
        figures.set(`${workload}: ${name}`, row);
        row[engine].push(figure);
      };
      const folder = mkdtempSync(join(tmpdir(), 'mendlog-engines-'));
      const opened = ENGINES[engine](folder, SECRET);
      try {
        await run({
          ...opened,
          disk: (name) => record(`${name}, MB`, megabytesOf(folder)),
          async cost(name, units, work) {
            const before = process.cpuUsage();
            await work();
            const { user, system } = process.cpuUsage(before);
            record(`${name}, CPU µs`, (user + system) / units);
          },
        });
        await opened.store.close();
        record('disk after closing, MB', megabytesOf(folder));
      } finally {
        await opened.store.close();
        rmSync(folder, { recursive: true });
      }
    }
}

const rounded = (number: number): number => Number(number.toPrecision(3));
console.table(
  Object.fromEntries(
    Array.from(figures, ([name, { lmdb, blocks }]) => {
      const ratios = blocks.map((figure, i) => rounded(figure / (lmdb[i] ?? Number.NaN)));
      return [
        name,
        {
          lmdb: rounded(median(lmdb)),
          blocks: rounded(median(blocks)),
          ratio: median(ratios),
          min: Math.min(...ratios),
          max: Math.max(...ratios),
        },
      ];
    }),
  ),
);
