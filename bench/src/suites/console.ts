/**
 * Times the console's search page in Chromium, from a change of the search until its rows and histogram are drawn,
 * and reports the memory of the three nodes that hold the log.
 */
import { existsSync } from 'node:fs';
import { chromium, type Page } from 'playwright-core';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { megabytesOf } from '../cluster/process-usage.ts';
import { flag, integer, PATH } from '../harness/flags.ts';
import { requireLinux } from '../harness/requirements.ts';
import { Series } from '../harness/series.ts';
import { spreadOf } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable, type Row } from '../harness/table.ts';
import { bodiesOf } from '../logs/bodies.ts';
import { LogFeed } from '../logs/log-feed.ts';
import { logFile } from '../logs/log-file.ts';

const HOUR_MS = 3_600_000;
/** Time for the compression of the last lines. */
const SETTLE_MS = 15_000;
const LINES_PER_HOUR = 320_000;

const FLAGS = {
  lines: flag(integer(3000), 'lines of the generated log', { default: 10_000_000, smoke: 6000 }),
  rounds: flag(integer(1, 10), 'repetitions of each search, with other values', { default: 5, smoke: 1 }),
  chromium: flag(PATH, 'the browser', { default: '/usr/bin/chromium' }),
};

export default defineSuite(FLAGS, async (run, { lines, rounds, chromium: executablePath }) => {
  requireLinux();
  if (!existsSync(executablePath))
    throw new Error(`Chromium is not at ${executablePath}: install it, or give its path with --chromium`);
  const file = await logFile(run, undefined, lines);
  await using feed = new LogFeed(file);
  await using nodes = await run.startNodes();
  const memory = [memoryRow(nodes, 'started')];
  await feed.sendLines(nodes.urls, lines);
  memory.push(memoryRow(nodes, 'loaded'));
  await run.pause(SETTLE_MS);
  await using browser = await chromium.launch({ executablePath, args: ['--headless', '--disable-gpu'] });
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(`${nodes.urls[0]}/#/access`);
  await page.getByRole('link', { name: 'Search' }).waitFor();

  const series = new Series(['three nodes', 'one node down']);
  const search = async (phase: string): Promise<void> => {
    for (let round = 0; round < rounds; round++)
      for (const [name, parameters] of Object.entries(await searchesIn(file, { round, lines }))) {
        const [drawnMs, sidebarMs] = await timeSearch(page, parameters);
        series.add(name, phase, drawnMs / 1000);
        series.add(`${name}, with the sidebar`, phase, sidebarMs / 1000);
      }
  };
  await search('three nodes');
  memory.push(memoryRow(nodes, 'searched'));
  await nodes.stop('node3');
  await search('one node down');
  printTable('Seconds until the rows and the histogram are drawn:', series.rows());
  printTable('Memory per node:', memory);
});

async function searchesIn(
  file: string,
  { round, lines }: { round: number; lines: number },
): Promise<Record<string, Record<string, string>>> {
  const bodies = bodiesOf(file);
  const { time, reqId } = JSON.parse(String((await bodies.next()).value).split('\n')[100 * round] ?? '');
  await bodies.return(undefined);
  const after = (hours: number): string => new Date(time + hours * HOUR_MS).toISOString();
  // An hour after the end of a short log would have no rows to wait for.
  const hour = round % Math.ceil(lines / LINES_PER_HOUR);
  return {
    everything: {},
    'one hour': { from: after(hour), to: after(hour + 1) },
    errors: { query: '_level:>=error' },
    'a word': { query: 'etimedout' },
    'a field': { query: `responseTime:>${300 + round}` },
    'one request': { query: `"${reqId}" | sort by (_time)` },
  };
}

/** Runs in the page, so that the time excludes the driver. */
const timingScript = (hash: string): string => `(async () => {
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

function timeSearch(
  page: Page,
  parameters: Record<string, string>,
): Promise<[drawnMs: number, sidebarMs: number]> {
  return page.evaluate(timingScript(`#/search?${new URLSearchParams(parameters)}`));
}

function memoryRow(nodes: ClusterNodes, phase: string): Row {
  const pids = Object.values(nodes.pids);
  return {
    labels: { phase },
    samples: pids.length,
    figures: {
      'anonymous MB': spreadOf(pids.map((pid) => megabytesOf(pid, 'RssAnon'))),
      'peak resident MB': spreadOf(pids.map((pid) => megabytesOf(pid, 'VmHWM'))),
    },
  };
}
