/**
 * Times the console's search page in Chromium, from a change of the search until its rows and histogram are drawn.
 * `npm run build && node bench/dist/console.js FILE [--lines 10000000] [--folder FOLDER]`
 *
 * FILE is the web service's log of logs/workloads.ts. Three nodes hold it in four partitions. With `--folder` the stores
 * are kept, so that `--lines 0` can measure again. It needs Linux and /usr/bin/chromium.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { chromium, type Page } from 'playwright-core';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { bodiesOf, sendBody } from './logs/bodies.js';

const PARTITIONS = 4;
const ROUNDS = 5;
const HOUR_MS = 3_600_000;
/** For the compression of the last lines. */
const SETTLE_MS = 15_000;

const {
  values,
  positionals: [file = ''],
} = parseArgs({
  allowPositionals: true,
  options: { lines: { type: 'string', default: '10000000' }, folder: { type: 'string' } },
});

async function load(urls: readonly string[]): Promise<void> {
  const bodies = bodiesOf(file);
  let [lines, started] = [0, 0];
  const send = async (url: string): Promise<void> => {
    for await (const body of bodies) {
      if (lines >= Number(values.lines)) return;
      const sent = await sendBody(`${url}/api/ingest/logs-${started++ % PARTITIONS}`, body);
      lines += sent;
    }
  };
  const startedMs = performance.now();
  await Promise.all(urls.map(send));
  console.log(`${lines} lines loaded in ${Math.round((performance.now() - startedMs) / 1000)} s`);
}

async function searchesIn(round: number): Promise<Record<string, Record<string, string>>> {
  const bodies = bodiesOf(file);
  const { time, reqId } = JSON.parse(String((await bodies.next()).value).split('\n')[100 * round] ?? '');
  await bodies.return(undefined);
  const after = (hours: number) => new Date(time + hours * HOUR_MS).toISOString();
  return {
    everything: {},
    'one hour': { from: after(round), to: after(round + 1) },
    errors: { query: '_level:>=error' },
    'a word': { query: 'etimedout' },
    'a field': { query: `responseTime:>${300 + round}` },
    'one request': { query: `"${reqId}" | sort by (_time)` },
  };
}

/** Runs in the page, so that the time excludes the driver. */
const timed = (hash: string) => `(async () => {
  const shown = () => document.querySelector('.line') && document.querySelector('.histogram canvas');
  const until = async (isDone) => { while (!isDone()) await new Promise((next) => setTimeout(next, 10)); };
  const check = () => { if (document.querySelector('[role=alert]')) throw new Error(document.body.innerText); };
  const startedMs = performance.now();
  location.hash = ${JSON.stringify(hash)};
  await until(() => check() || shown());
  await new Promise(requestAnimationFrame);
  const drawnMs = performance.now() - startedMs;
  await until(() => check() || document.querySelectorAll('.top-values').length === 2);
  const times = [drawnMs, performance.now() - startedMs];
  location.hash = '#/access';
  await until(() => !shown());
  return times;
})()`;

async function measure(page: Page, phase: string): Promise<void> {
  const results = new Map<string, number[][]>();
  for (let round = 0; round < ROUNDS; round++)
    for (const [name, parameters] of Object.entries(await searchesIn(round))) {
      const times: number[] = await page.evaluate(timed(`#/search?${new URLSearchParams(parameters)}`));
      results.set(name, [...(results.get(name) ?? []), times]);
    }
  console.log(`${phase}: ms in each round until rows and histogram / until the sidebar too`);
  for (const [name, rounds] of results)
    console.log(`  ${name.padEnd(12)} ${rounds.map((times) => times.map(Math.round).join('/')).join('  ')}`);
}

function printMemory({ pids }: ClusterNodes, phase: string): void {
  const statuses = Object.values(pids).map((pid) => readFileSync(`/proc/${pid}/status`, 'utf8'));
  const megabytes = (name: string) =>
    statuses.map((text) => Math.round(0.001024 * Number(new RegExp(`${name}:\\s*(\\d+)`).exec(text)?.[1])));
  console.log(
    `${phase}: ${megabytes('RssAnon')} MB anonymous, ${megabytes('VmHWM')} MB resident at the peak`,
  );
}

async function run(folder: string): Promise<void> {
  const stopping = new AbortController();
  const { signal } = stopping;
  await using nodes = await ClusterNodes.start({
    folder,
    signal,
    profiles: undefined,
    onLost: (why) => stopping.abort(why),
  });
  printMemory(nodes, 'started');
  await load(nodes.urls);
  printMemory(nodes, 'loaded');
  await delay(SETTLE_MS);
  await using browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--headless', '--disable-gpu'],
  });
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(`${nodes.urls[0]}/#/access`);
  await page.getByRole('link', { name: 'Search' }).waitFor();
  await measure(page, 'three nodes');
  printMemory(nodes, 'searched');
  await nodes.restart('node3', () => measure(page, 'a node down'));
}

const folder = values.folder ?? mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
await run(folder).finally(() => values.folder ?? rmSync(folder, { recursive: true }));
