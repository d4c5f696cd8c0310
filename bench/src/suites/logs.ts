/**
 * Compares ingest, disk space and queries with VictoriaLogs or another checkout, on one node each, and fails if any two
 * results differ. Each system is loaded and left idle before the next, so that the work it postpones slows no other.
 * Then they alternate with every query. Every second round reverses their order.
 */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutsWith } from '../cluster/checkout.ts';
import { diskMegabytes } from '../cluster/disk-usage.ts';
import { megabytesOf, processSeconds } from '../cluster/process-usage.ts';
import { install } from '../comparison/kits.ts';
import { CHECKOUT, COUNT, flag, listOf, oneOf, optional, SECONDS, TEXT, toggle } from '../harness/flags.ts';
import { requireLinux } from '../harness/requirements.ts';
import type { Run } from '../harness/run.ts';
import { Series } from '../harness/series.ts';
import { median, spreadOf, sum, timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { formatCell, printTable } from '../harness/table.ts';
import { bodiesOf, sendFile } from '../logs/bodies.ts';
import { generatedEvents } from '../logs/generated-events.ts';
import { LOG_FILE, logFile } from '../logs/log-file.ts';
import { type LogServer, startMendlog, startVictoriaLogs } from '../logs/log-server.ts';
import { expectSame } from '../logs/stores.ts';
import { type LogQuery, type Workload, workloadOf } from '../logs/workloads.ts';

const SYSTEMS = ['mendlog', 'victorialogs'] as const;
/** The idle time after which both systems have flushed and merged what they were sent. */
const SETTLED_SECONDS = 40;
const AFTER_START_MS = 5000;
const VARIANTS = 5;
const QUERIES_AT_ONCE = 16;

const FLAGS = {
  file: LOG_FILE,
  lines: flag(COUNT, 'lines of the generated log', { default: 3_000_000, smoke: 6000 }),
  events: toggle('generate JSON events with hundreds of nested fields instead of a pino log'),
  settle: flag(SECONDS, 'idle seconds after loading each system; fewer omit disk space and CPU time', {
    default: SETTLED_SECONDS,
  }),
  rounds: flag(COUNT, 'rounds, each on empty stores', { default: 3, smoke: 1 }),
  only: flag(listOf(oneOf(SYSTEMS)), 'systems to measure; mendlog alone needs no Go', {
    default: SYSTEMS.join(),
    smoke: 'mendlog',
  }),
  query: optional(TEXT, 'count this field:phrase instead of running the usual queries'),
  checkout: optional(CHECKOUT, 'run the node of another checkout instead'),
  beside: optional(CHECKOUT, 'compare with another checkout instead of VictoriaLogs'),
};

/** The variants of the queries by name. They differ in their values, so that no cached result counts. */
type Variants = readonly Readonly<Record<string, LogQuery>>[];

export default defineSuite(FLAGS, async (run, options) => {
  const { file, lines, events, settle, rounds, only, query, checkout, beside } = options;
  requireLinux();
  if (checkout !== undefined && beside !== undefined)
    throw new Error('--checkout cannot be combined with --beside');
  if (beside !== undefined && only.join() === 'victorialogs')
    throw new Error('--beside compares two Mendlog builds, so --only cannot choose victorialogs');
  const checkouts = checkoutsWith(beside);
  const systems =
    beside === undefined ? SYSTEMS.filter((name) => only.includes(name)) : [...checkouts.keys()];
  if (systems.includes('victorialogs')) install('victorialogs');
  const path = await logFile(run, file, lines, events ? generatedEvents : undefined);
  const samples: string[] = [];
  for await (const body of bodiesOf(path)) samples.push(body.toString('utf8', 0, body.indexOf('\n')));
  const workload = workloadOf(samples[0] ?? '');
  const variants: Variants = Array.from({ length: VARIANTS }, (_, n) =>
    query === undefined
      ? workload.queries(n, samples[Math.floor((n * samples.length) / VARIANTS)] ?? '')
      : { [query]: { query: `${query} | stats count() n`, logsQl: `${query} | stats count() n` } },
  );
  const series = new Series(systems);
  for (let round = 1; round <= rounds; round++) {
    const servers = new Map<string, LogServer>();
    for (const name of round % 2 === 1 ? systems : systems.toReversed()) {
      run.progress(`Round ${round}, loading ${name} ...`);
      const isMendlog = name !== 'victorialogs';
      const input = isMendlog ? path : await asJson(run, path, workload);
      const server = await (isMendlog
        ? startMendlog(run, checkouts.get(name)?.checkout ?? checkout)
        : startVictoriaLogs(run));
      servers.set(name, server);
      const [ms, sent] = await timed(() => sendFile(server.url + server.store.ingestPath(workload), input));
      series.add('ingest, lines/s', name, (1000 * sent) / ms);
      await run.pause(1000 * settle);
      if (settle < SETTLED_SECONDS) continue;
      series.add('ingest, CPU s', name, processSeconds(server.pid()));
      series.add('disk, MB', name, diskMegabytes(server.dataDir));
    }
    await measureLoaded(servers, variants, series);
    await measureStarted(run, servers, variants[1] ?? {}, series);
    for (const server of servers.values()) await server[Symbol.asyncDispose]();
  }
  printTable('Median and range of the rounds:', series.rows());
  if (settle < SETTLED_SECONDS)
    console.log(`\nDisk space and CPU time need --settle ${SETTLED_SECONDS}: until then, work is pending.`);
  if (systems.length < 2) return;
  const ratios = Object.keys(variants[0] ?? {}).map((label) => series.ratios(`${label}, ms`));
  const means = Array.from({ length: rounds }, (_, round) =>
    Math.exp(sum(ratios.map((byRound) => Math.log(byRound[round] ?? Number.NaN))) / ratios.length),
  );
  console.log(
    `\nGeometric mean of ${ratios.length} queries: ${formatCell(spreadOf(means))}. All results agree.`,
  );
});

async function asJson(run: Run, path: string, { toJson }: Workload): Promise<string> {
  if (toJson === undefined) return path;
  const copy = join(run.folder(), 'log.json');
  for await (const body of bodiesOf(path)) appendFileSync(copy, body.toString().replace(/.+/g, toJson));
  return copy;
}

async function measureLoaded(
  servers: ReadonlyMap<string, LogServer>,
  variants: Variants,
  series: Series,
): Promise<void> {
  for (const label of Object.keys(variants[0] ?? {})) {
    const variantsOfQuery = variants.flatMap((queries) => queries[label] ?? []);
    for (const [name, ms] of await timeAlternately(servers, variantsOfQuery))
      series.add(`${label}, ms`, name, ms);
  }
  for (const [name, server] of servers)
    series.add(
      `${QUERIES_AT_ONCE} queries at once, anonymous MB`,
      name,
      await peakMegabytes(server, variants),
    );
}

/** Times a lookup, a histogram and a range as the first queries of each server. */
async function measureStarted(
  run: Run,
  servers: ReadonlyMap<string, LogServer>,
  queries: Variants[number],
  series: Series,
): Promise<void> {
  for (const server of [...servers.values()].reverse()) await server.restart();
  await run.pause(AFTER_START_MS);
  for (const kind of ['one ', 'histogram', 'range']) {
    const [label, query] = Object.entries(queries).find(([own]) => own.startsWith(kind)) ?? [];
    if (query === undefined) continue;
    for (const [name, ms] of await timeAlternately(servers, [query]))
      series.add(`after a start: ${label}, ms`, name, ms);
  }
}

/**
 * Returns the median time of each server. Each query runs once per server: repeating it, as tinybench does, would
 * time the caches.
 */
async function timeAlternately(
  servers: ReadonlyMap<string, LogServer>,
  queries: readonly LogQuery[],
): Promise<[name: string, ms: number][]> {
  const timesMs = new Map([...servers.keys()].map((name): [string, number[]] => [name, []]));
  for (const query of queries) {
    const results: number[][] = [];
    for (const [name, { store, url }] of servers) {
      const [ms, result] = await timed(() => store.ask(url, query));
      timesMs.get(name)?.push(ms);
      results.push(result);
    }
    expectSame(query, results);
  }
  return [...timesMs].map(([name, own]) => [name, median(own)]);
}

/** The last queries of a workload need the most memory. */
async function peakMegabytes({ store, url, pid }: LogServer, variants: Variants): Promise<number> {
  let peak = megabytesOf(pid(), 'RssAnon');
  const timer = setInterval(() => {
    peak = Math.max(peak, megabytesOf(pid(), 'RssAnon'));
  }, 20);
  const queries = variants
    .slice(0, 2)
    .flatMap((byName) => Object.values(byName))
    .slice(-QUERIES_AT_ONCE);
  await Promise.all(queries.map((query) => store.ask(url, query))).finally(() => clearInterval(timer));
  return peak;
}
