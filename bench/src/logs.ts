/**
 * Ingest, disk and queries against VictoriaLogs, on one node each. It fails if any two answers differ.
 * `npm run build && node bench/dist/logs.js FILE [QUERY...] [--runs N] [--only NAME] [--checkout DIR]`
 *
 * FILE is one of the logs in logs/workloads.ts. A QUERY replaces their queries, and is a `field:phrase` to count. In
 * each run the systems are loaded one after the other and left alone. Then they take turns with every query.
 */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { bodiesOf } from './logs/bodies.js';
import { LogServer } from './logs/log-server.js';
import { expectSame, mendlog, victoriaLogs } from './logs/stores.js';
import { type Question, workloadOf } from './logs/workloads.js';
import { install } from './peers/kits.js';

const SETTLE_MS = 40_000;
const VARIANTS = 5;
const QUERIES_AT_ONCE = 16;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: 'string', default: '3' },
    only: { type: 'string' },
    checkout: { type: 'string', default: join(import.meta.dirname, '../..') },
  },
});
const [file, ...queries] = positionals;
if (file === undefined) {
  console.error('usage: node bench/dist/logs.js FILE [QUERY...] [--runs N] [--only NAME] [--checkout DIR]');
  process.exit(2);
}

const samples: string[] = [];
for await (const body of bodiesOf(file)) samples.push(body.toString('utf8', 0, body.indexOf('\n')));
const workload = workloadOf(samples[0] ?? '');
const stores = Object.entries({ mendlog: mendlog(values.checkout), victorialogs: victoriaLogs }).filter(
  ([name]) => (values.only ?? name) === name,
);
const labels = Object.keys(questionsOf(0));
/** For each line of the table and each system, the figure of each run. */
const figures = new Map<string, number[][]>();

function questionsOf(n: number): Record<string, Question> {
  if (queries.length > 0)
    return Object.fromEntries(queries.map((q) => [q, { search: { q }, logsQl: `${q} | stats count() n` }]));
  return workload.questions(n, samples[Math.floor((n * samples.length) / VARIANTS)] ?? '');
}

function note(label: string, system: number, figure: number): void {
  if (!figures.has(label))
    figures.set(
      label,
      stores.map(() => []),
    );
  figures.get(label)?.[system]?.push(figure);
}

function median(numbers: readonly number[] = []): number {
  return numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? Number.NaN;
}

async function timed<Result>(run: () => Promise<Result>): Promise<[ms: number, Result]> {
  const startedMs = performance.now();
  const result = await run();
  return [performance.now() - startedMs, result];
}

async function asJson(path: string, copy: string): Promise<string> {
  if (workload.toJson === undefined) return path;
  for await (const body of bodiesOf(path))
    appendFileSync(copy, body.toString().replace(/.+/g, workload.toJson));
  return copy;
}

async function compare(servers: readonly LogServer[], label: string): Promise<void> {
  const times = servers.map((): number[] => []);
  for (let n = 0; n < VARIANTS; n++) {
    const question = questionsOf(n)[label] as Question;
    const answers: number[][] = [];
    for (const [i, server] of servers.entries()) {
      const [ms, answer] = await timed(() => server.ask(question));
      times[i]?.push(ms);
      answers.push(answer);
    }
    expectSame(question, answers);
  }
  for (const [i, own] of times.entries()) note(label, i, median(own));
}

/** The last queries of a workload need the most memory. */
async function peakBytes(server: LogServer): Promise<number> {
  let peak = server.anonymousBytes;
  const timer = setInterval(() => {
    peak = Math.max(peak, server.anonymousBytes);
  }, 20);
  const questions = [0, 1].flatMap((n) => Object.values(questionsOf(n))).slice(-QUERIES_AT_ONCE);
  await Promise.all(questions.map((question) => server.ask(question))).finally(() => clearInterval(timer));
  return peak;
}

async function measure(servers: readonly LogServer[], folder: string, path: string): Promise<void> {
  for (const [i, server] of servers.entries()) {
    const own = stores[i]?.[1] === victoriaLogs ? await asJson(path, join(folder, 'json')) : path;
    await server.start();
    const [ms, lines] = await timed(() => server.ingest(own, workload));
    note('ingest, 1,000 lines/s', i, lines / ms);
  }
  await delay(SETTLE_MS);
  for (const [i, server] of servers.entries()) {
    note('ingest, CPU s', i, server.cpuSeconds);
    note('disk, MB', i, server.diskBytes / 1e6);
  }
  for (const label of labels) await compare(servers, label);
  for (const [i, server] of servers.entries()) {
    note(`anonymous MB, ${QUERIES_AT_ONCE} queries at once`, i, (await peakBytes(server)) / 1e6);
    for (const [label, question] of Object.entries(questionsOf(1)).filter((_, at) => at === 0 || at === 3)) {
      await server.stop();
      await server.start();
      note(`after a start: ${label}`, i, (await timed(() => server.ask(question)))[0]);
    }
  }
}

function ratiosOf(label: string): number[] {
  const [own = [], other = []] = figures.get(label) ?? [];
  return other.map((figure, run) => (own[run] ?? Number.NaN) / figure);
}

function withRange(ratios: readonly number[]): string {
  return ratios.length === 0
    ? ''
    : `${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
}

if (values.only !== 'mendlog') install('victorialogs');
for (let run = 1; run <= Number(values.runs); run++) {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  const servers = stores.map(([name, store]) => new LogServer(store, join(folder, name)));
  try {
    await measure(servers, folder, file);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
    rmSync(folder, { recursive: true });
  }
}
console.log(
  `| medians; queries in ms | ${stores.map(([name]) => name).join(' | ')} | ratio |\n${'|-'.repeat(stores.length + 2)}|`,
);
for (const [label, bySystem] of figures)
  console.log(
    `| ${label} | ${bySystem.map((runs) => median(runs).toFixed(1)).join(' | ')} | ${withRange(ratiosOf(label))} |`,
  );
const means = labels
  .map(ratiosOf)
  .reduce((products, ratios) => products.map((product, run) => product * (ratios[run] ?? 1)))
  .map((product) => product ** (1 / labels.length));
if (means.length > 0)
  console.log(`\nGeometric mean of ${labels.length} queries: ${withRange(means)}. All answers agree.`);
