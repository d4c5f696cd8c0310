/**
 * Measures the matcher alone, in MB of values per CPU second and against `grep -ci` on the same file.
 * `npm run build && node bench/dist/matcher-speed.js FILE [QUERY...]`. The default queries suit a web service's
 * log in pino's format. MENDLOG_KERNEL selects the kernel.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { encodeFrame, type PackedGroup, packItems } from '@mendlog/core';
import { loadKernel, loadMatcher } from '@mendlog/merkle';
import { type MatchOptions, parseQuery } from '@mendlog/query';

interface Search {
  readonly query: string;
  readonly fields?: readonly string[];
  readonly options?: MatchOptions;
}

const BATCH_FRAMES = 250;
const RUNS = 3;
const GREP_WORD = 'etimedout';
const SEARCHES: readonly Search[] = [
  { query: GREP_WORD },
  { query: '0b7e2f1c-55aa-4c1e-9d3b-7a6f5e4d3c2b' },
  { query: 'request' },
  { query: 'level:>=50 "upstream ETIMEDOUT" NOT req.method:GET' },
  { query: 'res.statusCode:>=500', fields: ['hostname'] },
  { query: 'req.method:GET' },
  { query: '/orders\\/\\d+5\\b/' },
  { query: '/timed?out|refused/i' },
  { query: '*', options: { window: { fromMs: 0, toMs: 1 } } },
  { query: GREP_WORD, options: { wantsSpan: true } },
  { query: '*', fields: ['hostname'] },
];

const [file, ...queries] = process.argv.slice(2);
if (file === undefined) throw new Error('usage: matcher-speed.js FILE [QUERY...]');
const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
const matcher = loadMatcher();
const grepSeconds = fastest(() => {
  const start = performance.now();
  const { error } = spawnSync('grep', ['-ci', GREP_WORD, file]);
  if (error !== undefined) throw error;
  return (performance.now() - start) / 1000;
});
console.log(
  `${loadKernel().kind}, ${lines.length} lines; grep -ci ${GREP_WORD}: ${grepSeconds.toFixed(3)} s`,
);

for (const [form, store] of [
  ['as they are', (line: string) => line],
  ['as JSON strings', (line: string) => JSON.stringify(line)],
] as const) {
  const { batches, valueBytes } = batchesOf(store);
  console.log(`lines stored ${form}`);
  const searches = queries.length > 0 ? queries.map((query): Search => ({ query })) : SEARCHES;
  console.table(
    searches.map(({ query, fields = [], options = {} }) => {
      const compiled = matcher.compile(parseQuery(query), fields);
      let matches = 0;
      const seconds = fastest(() => {
        const start = process.cpuUsage();
        matches = batches.reduce((sum, frames) => sum + compiled.match(frames, options).positions.length, 0);
        const { user, system } = process.cpuUsage(start);
        return (user + system) / 1e6;
      });
      return {
        query,
        with: [...fields, ...Object.keys(options)].join(),
        matches,
        'MB/s': Math.round(valueBytes / 1e6 / seconds),
        'times grep': Number((seconds / grepSeconds).toFixed(1)),
      };
    }),
  );
}

function fastest(measure: () => number): number {
  return Math.min(...Array.from({ length: RUNS }, measure));
}

function batchesOf(store: (line: string) => string): { batches: PackedGroup[]; valueBytes: number } {
  const version = { counter: 1, origin: '0123456789abc' };
  const batches: PackedGroup[] = [];
  let valueBytes = 0;
  for (let first = 0; first < lines.length; first += BATCH_FRAMES) {
    const values = lines.slice(first, first + BATCH_FRAMES).map((line) => Buffer.from(store(line)));
    for (const { length } of values) valueBytes += length;
    const frames = values.map((value) => encodeFrame({ version, timeMs: Date.now(), value }));
    batches.push(packItems('bench', frames));
  }
  return { batches, valueBytes };
}
