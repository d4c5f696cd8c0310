/**
 * Search against `grep -ci`, and append latency beside a search, on three nodes at QUORUM:
 * `npm run build && node bench/dist/search.js FILE WORD [PROFILE_DIR]`
 *
 * FILE is a log with one record per line, and WORD something rare in it, such as a request id.
 */
import { spawnSync } from 'node:child_process';
import { createReadStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type CountOptions, createClient, textCodec } from '@mendlog/client';
import { ClusterNodes } from './cluster/cluster-nodes.js';

const RUNS = 3;
const LOAD_BATCH = 4000;
const APPEND_MS = 2000;
/** Lets the nodes index the load. */
const SETTLE_MS = 3000;

const [file, word, profiles] = process.argv.slice(2);
if (file === undefined || word === undefined) {
  console.error('usage: node bench/dist/search.js FILE WORD [PROFILE_DIR]');
  process.exit(2);
}

async function load(client: Client, path: string): Promise<void> {
  const partition = client.partition('logs', { codec: textCodec });
  let batch: Promise<unknown>[] = [];
  for await (const line of createInterface({ input: createReadStream(path) })) {
    batch.push(partition.append(line, { idempotent: false, consistency: 'ALL' }));
    if (batch.length < LOAD_BATCH) continue;
    await Promise.all(batch);
    batch = [];
  }
  await Promise.all(batch);
}

async function lengthOf(hits: AsyncIterable<unknown>): Promise<number> {
  let length = 0;
  for await (const _ of hits) length++;
  return length;
}

/** The median time of the runs. */
async function timed(run: () => Promise<number> | number, runs = RUNS) {
  const timesMs: number[] = [];
  let matches = 0;
  for (let i = 0; i < runs; i++) {
    const startedMs = performance.now();
    matches = await run();
    timesMs.push(performance.now() - startedMs);
  }
  return { ms: Math.round(timesMs.sort((a, b) => a - b)[runs >> 1] ?? 0), matches };
}

async function appendLatencies(client: Client): Promise<number[]> {
  const partition = client.partition('logs');
  const latenciesMs: number[] = [];
  for (const endMs = performance.now() + APPEND_MS; performance.now() < endMs; ) {
    const startedMs = performance.now();
    await partition.append('an append beside a search');
    latenciesMs.push(performance.now() - startedMs);
  }
  return latenciesMs;
}

async function besideSearches<Result>(client: Client, query: string, run: () => Promise<Result>) {
  const stop = new AbortController();
  const searching = (async () => {
    for (;;) await lengthOf(client.search('logs', query, { signal: stop.signal }));
  })().catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
  });
  const result = await run();
  stop.abort();
  await searching;
  return result;
}

function percentiles(latenciesMs: number[]) {
  latenciesMs.sort((a, b) => a - b);
  const at = (share: number) => Number(latenciesMs[Math.floor(latenciesMs.length * share)]?.toFixed(2));
  return { appends: latenciesMs.length, 'p50 ms': at(0.5), 'p99 ms': at(0.99) };
}

const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
try {
  const { signal } = new AbortController();
  await using nodes = await ClusterNodes.start({ folder, profiles, signal, onLost: console.error });
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  await load(client, file);
  await delay(SETTLE_MS);

  const phrase = JSON.stringify(word);
  const find = (query: string, limit?: number) => () => lengthOf(client.search('logs', query, { limit }));
  const count = (query: string, options: CountOptions) => async () =>
    (await client.count('logs', query, options)).total;
  const grep = await timed(() => Number(spawnSync('grep', ['-ci', '--', word, file]).stdout));
  const rows = {
    'grep -ci': grep,
    'word, first search': await timed(find(phrase), 1),
    word: await timed(find(phrase)),
    'word, count': await timed(count(phrase, {})),
    'level:>=50, all pages': await timed(find('level:>=50')),
    'latest 100': await timed(find('', 100)),
    'count by hostname and hour': await timed(count('', { by: 'hostname', everyMs: 3_600_000 })),
  };
  console.log(`${Math.round(statSync(file).size / 1e6)} MB`);
  const withRatio = Object.entries(rows).map(([name, row]) => [
    name,
    { ...row, 'times grep': Number((row.ms / grep.ms).toFixed(1)) },
  ]);
  console.table(Object.fromEntries(withRatio));

  await appendLatencies(client);
  const alone: number[] = [];
  const beside: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    alone.push(...(await appendLatencies(client)));
    beside.push(...(await besideSearches(client, phrase, () => appendLatencies(client))));
  }
  console.table({ alone: percentiles(alone), 'beside a search': percentiles(beside) });
} finally {
  rmSync(folder, { recursive: true });
}
