/**
 * Queries on three nodes that all receive logs for four partitions while retention trims them, also with a node down.
 * `npm run build && node bench/dist/live-queries.js FILE [--rate 20000] [--kept 1000000] [--seconds 30]`
 *
 * FILE is the web service's log of logs/workloads.ts.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createClient } from '@mendlog/client';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { bodiesOf, sendBody } from './logs/bodies.js';
import { answerOf } from './logs/stores.js';

const PARTITIONS = ['logs-0', 'logs-1', 'logs-2', 'logs-3'];
const QUERY_PAUSE_MS = 200;
const APPEND_PAUSE_MS = 10;
const LINES_PER_REQUEST = 3;

const {
  values,
  positionals: [file = ''],
} = parseArgs({
  allowPositionals: true,
  options: {
    rate: { type: 'string', default: '20000' },
    kept: { type: 'string', default: '1000000' },
    seconds: { type: 'string', default: '30' },
    profile: { type: 'string' },
  },
});
const bodies = (async function* () {
  for (;;) yield* bodiesOf(file);
})();
/** A request id from each acknowledged body. */
const ids: string[] = [];
let started = 0;

/** Sends to all nodes at `rate`, if they keep up. Returns the rate reached. */
async function write(
  urls: readonly string[],
  rate: number,
  isDone: (lines: number) => boolean,
): Promise<number> {
  const startedMs = performance.now();
  let lines = 0;
  const send = async (url: string, writer: number): Promise<void> => {
    for (let own = 0; !isDone(lines); ) {
      const body = (await bodies.next()).value as Buffer;
      const sent = await sendBody(`${url}/api/ingest/${PARTITIONS[started++ % PARTITIONS.length]}`, body);
      ids.push(JSON.parse(body.toString('utf8', 0, 4000).split('\n')[LINES_PER_REQUEST] ?? '').reqId);
      [lines, own] = [lines + sent, own + sent];
      await delay(
        Math.max(0, startedMs + (1000 * (own * urls.length + writer * sent)) / rate - performance.now()),
      );
    }
  };
  await Promise.all(urls.map(send));
  return Math.round((1000 * lines) / (performance.now() - startedMs));
}

async function rowsOf(url: string, q: string): Promise<unknown[]> {
  return JSON.parse(await answerOf(`${url}/api/query?${new URLSearchParams({ partition: 'logs-*', q })}`))
    .rows;
}

type Calls = Record<string, (url: string, n: number) => Promise<unknown>>;

const INCIDENT: Calls = {
  async 'one request id'(url, n) {
    const rows = await rowsOf(url, `reqId:"${ids.at(-1 - ((7 * n) % Math.min(200, ids.length >> 2)))}"`);
    if (rows.length !== LINES_PER_REQUEST)
      throw new Error(`an acknowledged request has ${rows.length} lines`);
  },
  'histogram of errors': (url, n) => rowsOf(url, `_level:>=error | stats by (_time:${1 + (n % 9)}m) count()`),
};
const LONG: Calls = {
  'long query': (url, n) =>
    rowsOf(url, `* | stats by (hostname) quantile(0.${n + 1}, responseTime), count_uniq(userId)`),
};

/** Makes the calls in turn, and describes their latencies. */
async function repeat(
  urls: readonly string[],
  calls: Calls,
  pauseMs: number,
  isDone: () => boolean,
): Promise<string[]> {
  const timed = Object.entries(calls).map(([name, call]) => ({ name, call, times: [] as number[] }));
  for (let n = 0; timed.length > 0 && !isDone(); n++)
    for (const { call, times } of timed) {
      const startedMs = performance.now();
      await call(urls[n % urls.length] ?? '', n);
      times.push(performance.now() - startedMs);
      await delay(pauseMs);
    }
  return timed.map(({ name, times }) => {
    const [p50, p99] = [0.5, 0.99].map((share) =>
      times.sort((a, b) => a - b)[Math.floor(share * times.length)]?.toFixed(0),
    );
    return `${name}: p50 ${p50} ms, p99 ${p99} ms`;
  });
}

async function measure(folder: string): Promise<void> {
  const stopping = new AbortController();
  await using nodes = await ClusterNodes.start({
    folder,
    signal: stopping.signal,
    profiles: values.profile,
    onLost: (why) => stopping.abort(why),
    node: { retention: { intervalMs: 1000 } },
  });
  await using client = createClient({ nodes: nodes.urls });
  const phase = async (name: string, urls: readonly string[], queries: Calls): Promise<void> => {
    const endMs = performance.now() + 1000 * Number(values.seconds);
    const isDone = (): boolean => performance.now() > endMs;
    const [rate, ...latencies] = await Promise.all([
      write(urls, Number(values.rate), isDone),
      repeat(urls, queries, queries === LONG ? 0 : QUERY_PAUSE_MS, isDone),
      repeat(urls, { append: (_, n) => client.partition('events').append(n) }, APPEND_PAUSE_MS, isDone),
    ]);
    console.log([`${name}, ${rate} lines/s`, ...latencies.flat()].join('\n  '));
  };
  await write(nodes.urls, Number.POSITIVE_INFINITY, (lines) => lines > Number(values.kept));
  for (const name of PARTITIONS)
    await client
      .partition(name)
      .configure({ retention: { maxRecords: Number(values.kept) / PARTITIONS.length } });
  await phase('the first queries after a start', nodes.urls, INCIDENT);
  await phase('without queries', nodes.urls, {});
  await phase('three nodes', nodes.urls, INCIDENT);
  await phase('beside long queries', nodes.urls, LONG);
  await nodes.restart('node3', () => phase('a node down', nodes.urls.slice(0, 2), INCIDENT));
}

const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
await measure(folder).finally(() => rmSync(folder, { recursive: true }));
