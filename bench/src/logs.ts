/**
 * Ingest, disk and search against VictoriaLogs, on one node each:
 * `npm run build && node bench/dist/logs.js FILE QUERY... [--runs N] [--only NAME] [--checkout DIR]`
 *
 * FILE has a JSON object per line, with `time`, `msg` and `hostname`. A query is `field:phrase`, which both
 * systems understand. In each run the systems are loaded one after the other, and left alone for a minute. Then
 * they take turns with every search.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { freePorts } from '@mendlog/node/free-ports';
import { bodiesOf, sendBody } from './logs/bodies.js';
import { answerOf, type LogStore, mendlog, victoriaLogs } from './logs/stores.js';
import { install } from './peers/kits.js';
import { Processes } from './peers/processes.js';

const IN_FLIGHT = 4;
const SETTLE_MS = 60_000;
const SEARCHES = 7;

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
  console.error('usage: node bench/dist/logs.js FILE QUERY... [--runs N] [--only NAME] [--checkout DIR]');
  process.exit(2);
}

/** Returns the number of lines. */
async function ingest(url: string, path: string): Promise<number> {
  const bodies = bodiesOf(path);
  let lines = 0;
  const send = async () => {
    for await (const body of bodies) {
      const sent = await sendBody(url, body);
      lines += sent;
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, send));
  return lines;
}

async function timed<Result>(run: () => Promise<Result>): Promise<[ms: number, Result]> {
  const startedMs = performance.now();
  const result = await run();
  return [performance.now() - startedMs, result];
}

interface Loaded {
  readonly store: LogStore;
  readonly url: string;
  readonly row: Record<string, number | string>;
  /** Updates the row's peak. */
  readonly noteMemory: () => void;
}

async function load(store: LogStore, processes: Processes, folder: string, path: string): Promise<Loaded> {
  const address = `127.0.0.1:${await freePorts(1)}`;
  const url = `http://${address}`;
  const { pid } = processes.start(...store.command(folder, address));
  await processes.until(() => answerOf(url + store.readyPath));
  const [ingestMs, lines] = await timed(() => ingest(url + store.ingestPath, path));
  const row: Loaded['row'] = { 'lines/s': Math.round((1000 * lines) / ingestMs), 'anonymous MB': 0 };
  const noteMemory = () => {
    const kb = Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
    row['anonymous MB'] = Math.max(Number(row['anonymous MB']), Math.round(kb / 1000));
  };
  noteMemory();
  await delay(SETTLE_MS);
  const diskBytes = 1024 * Number.parseInt(execFileSync('du', ['-sk', folder], { encoding: 'utf8' }), 10);
  row['CPU s'] = Number(processes.cpuSeconds().toFixed(1));
  row['disk / raw'] = Number((diskBytes / statSync(path).size).toFixed(3));
  return { store, url, row, noteMemory };
}

async function search(systems: readonly Loaded[], query: string): Promise<void> {
  const searches = systems.map((): [ms: number, hits: number][] => []);
  for (let round = 0; round < SEARCHES; round++)
    for (const [i, { store, url }] of systems.entries())
      searches[i]?.push(await timed(() => store.find(url, query)));
  for (const [i, { row, noteMemory }] of systems.entries()) {
    const [firstMs = 0, hits] = searches[i]?.[0] ?? [];
    const medianMs = searches[i]?.map(([ms]) => ms).sort((a, b) => a - b)[SEARCHES >> 1] ?? 0;
    row[query.slice(0, 24)] = `${hits} hits: ${firstMs.toFixed(0)}, then ${medianMs.toFixed(1)} ms`;
    noteMemory();
  }
}

const stores = Object.entries({ mendlog: mendlog(values.checkout), victorialogs: victoriaLogs }).filter(
  ([name]) => (values.only ?? name) === name,
);
if (values.only !== 'mendlog') install('victorialogs');
const rows: Record<string, unknown> = {};
for (let run = 1; run <= Number(values.runs); run++) {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  const all = stores.map(([name, store]) => ({
    name,
    store,
    processes: new Processes(name, new AbortController()),
  }));
  try {
    const systems: Loaded[] = [];
    for (const { name, store, processes } of all) {
      const loaded = await load(store, processes, join(folder, name), file);
      systems.push(loaded);
      rows[`${name} ${run}`] = loaded.row;
    }
    for (const query of queries) await search(systems, query);
  } finally {
    await Promise.all(all.map(({ processes }) => processes[Symbol.asyncDispose]()));
    rmSync(folder, { recursive: true });
  }
}
console.table(rows);
