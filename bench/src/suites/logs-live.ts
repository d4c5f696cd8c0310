/** Times queries on three nodes that all receive logs while retention trims them, also with a node down. */
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { type Build, checkoutsWith } from '../cluster/checkout.ts';
import {
  CHECKOUT,
  COUNT,
  flag,
  integer,
  listOf,
  optional,
  PATH,
  PATTERN,
  SECONDS,
} from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { median, quantile, timed } from '../harness/statistics.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable, type Row } from '../harness/table.ts';
import { appendDuring } from '../load/light-load.ts';
import { LINES_PER_REQUEST } from '../logs/generated-log.ts';
import { LOG_PARTITIONS, LogFeed } from '../logs/log-feed.ts';
import { logFile } from '../logs/log-file.ts';
import { answerOf } from '../logs/stores.ts';

const QUERY_PAUSE_MS = 200;
/** A body has about 2,000 lines, so retention keeps more than one body per this many lines. */
const LINES_PER_RECENT_ID = 5000;

const FLAGS = {
  lines: flag(integer(20_000), 'lines that retention keeps', { default: 1_000_000, smoke: 20_000 }),
  rate: flag(listOf(COUNT), 'lines per second', { default: 20_000 }),
  only: flag(PATTERN, 'phases whose names match', { default: '' }),
  beside: optional(CHECKOUT, 'measure another checkout afterwards'),
  seconds: flag(SECONDS, 'duration of each phase', { default: 30, smoke: 0.1 }),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
};

type Queries = Readonly<Record<string, (url: string, n: number) => Promise<unknown>>>;

const LONG_QUERIES: Queries = {
  'long query': (url, n) =>
    rowsOf(url, `* | stats by (hostname) quantile(0.${n + 1}, responseTime), count_uniq(userId)`),
};

export default defineSuite(FLAGS, async (run, options) => {
  const path = await logFile(run, undefined, 3 * options.lines);
  for (const [name, build] of checkoutsWith(options.beside, options.profile))
    printTable(`Latency during writes, ${name}:`, await measurePhases(run, { path, build }, options));
});

async function measurePhases(
  run: Run,
  { path, build }: { path: string; build: Build },
  { lines, rate: rates, only, seconds }: OptionsOf<typeof FLAGS>,
): Promise<Row[]> {
  await using feed = new LogFeed(path);
  await using nodes = await run.startNodes({ ...build, node: { retention: { intervalMs: 1000 } } });
  await using client = createClient({ nodes: nodes.urls });
  const recentIds: string[] = [];
  feed.onSent = (body) => {
    // The first request of a body may have begun in the previous one.
    recentIds.push(JSON.parse(body.toString('utf8', 0, 4000).split('\n')[LINES_PER_REQUEST] || '{}').reqId);
    if (recentIds.length > lines / LINES_PER_RECENT_ID) recentIds.shift();
  };
  const incident = incidentQueries(recentIds);
  const rows: Row[] = [];
  const measure = async (phase: string, urls: readonly string[], queries: Queries): Promise<void> => {
    for (const rate of only.test(phase) ? rates : []) {
      run.progress(`${phase} ...`);
      const endMs = performance.now() + 1000 * seconds;
      const isDone = (): boolean => performance.now() > endMs;
      const writing = timed(() => feed.send(urls, { isDone, linesPerSecond: rate }));
      const [[ms, sent], byQuery, append] = await Promise.all([
        writing,
        repeat(urls, queries, isDone),
        appendDuring(writing, client.partition('events')),
      ]);
      for (const [call, latenciesMs] of Object.entries({ ...byQuery, append })) {
        const samples = latenciesMs.length;
        const figures = { 'median ms': median(latenciesMs), 'p99 ms': quantile(latenciesMs, 0.99), samples };
        rows.push({ labels: { phase, 'lines/s': (1000 * sent) / ms, call }, samples, figures });
      }
    }
  };
  await feed.sendLines(nodes.urls, lines);
  const maxRecords = Math.floor(lines / LOG_PARTITIONS.length);
  for (const name of LOG_PARTITIONS) await client.partition(name).update({ retention: { maxRecords } });
  await measure('right after a bulk load', nodes.urls, incident);
  await measure('without queries', nodes.urls, {});
  await measure('three nodes', nodes.urls, incident);
  await measure('beside long queries', nodes.urls, LONG_QUERIES);
  await nodes.stop('node3');
  await measure('one node down', nodes.urls.slice(0, 2), incident);
  return rows;
}

function incidentQueries(recentIds: readonly string[]): Queries {
  return {
    async 'one request'(url, n) {
      const id = recentIds.at(-1 - ((7 * n) % recentIds.length));
      const { length } = await rowsOf(url, `reqId:"${id}"`);
      if (length < LINES_PER_REQUEST) throw new Error(`the acknowledged request ${id} has ${length} lines`);
    },
    'histogram of errors': (url, n) =>
      rowsOf(url, `_level:>=error | stats by (_time:${1 + (n % 9)}m) count()`),
  };
}

async function rowsOf(url: string, q: string): Promise<unknown[]> {
  return JSON.parse(await answerOf(`${url}/api/query?${new URLSearchParams({ partition: 'logs-*', q })}`))
    .rows;
}

/** Runs the queries round-robin, and resolves to their latencies by name. */
async function repeat(
  urls: readonly string[],
  queries: Queries,
  isDone: () => boolean,
): Promise<Record<string, number[]>> {
  const latenciesMs: Record<string, number[]> = Object.fromEntries(
    Object.keys(queries).map((name) => [name, []]),
  );
  for (let n = 0; Object.keys(queries).length > 0 && !isDone(); n++)
    for (const [name, query] of Object.entries(queries)) {
      latenciesMs[name]?.push((await timed(() => query(urls[n % urls.length] ?? '', n)))[0]);
      if (queries !== LONG_QUERIES) await delay(QUERY_PAUSE_MS);
    }
  return latenciesMs;
}
