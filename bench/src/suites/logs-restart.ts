/** Fills one node with a log, repeated, and times the start of its process after a clean stop and after SIGKILL. */
import { metricSum } from '../cluster/gauges.ts';
import { COUNT, flag, optional, PATH } from '../harness/flags.ts';
import { Series } from '../harness/series.ts';
import { timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { formatCell, printTable } from '../harness/table.ts';
import { LogFeed } from '../logs/log-feed.ts';
import { LOG_FILE, logFile } from '../logs/log-file.ts';

const NODE = 'node1';
const IN_FLIGHT = 4;
const GENERATED_LINES_MAX = 1_000_000;
/**
 * The lines that are written before a stop. They nearly fill a journal file, which is the most that a start has to
 * replay.
 */
const LINES_BEFORE_STOP = 20_000;

const FLAGS = {
  file: LOG_FILE,
  lines: flag(COUNT, 'lines to store', { default: 10_000_000, smoke: 3000 }),
  rounds: flag(COUNT, 'starts of each kind', { default: 3, smoke: 1 }),
  folder: optional(PATH, 'keep the data here, and reuse what it holds'),
};

export default defineSuite(FLAGS, async (run, { file, lines, rounds, folder }) => {
  await using feed = new LogFeed(await logFile(run, file, Math.min(lines, GENERATED_LINES_MAX)), ['logs']);
  await using nodes = await run.startNodes({ count: 1, folder });
  const senders = Array.from({ length: IN_FLIGHT }, () => nodes.url(NODE));
  const held = (): Promise<number> => metricSum(nodes.urls, 'mendlog_records', run.signal);
  await feed.sendLines(senders, lines - (await held()));
  const series = new Series(['seconds']);
  for (let round = 0; round < rounds; round++)
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      await feed.sendLines(senders, Math.min(lines, LINES_BEFORE_STOP));
      await nodes.stop(NODE, signal);
      const [ms] = await timed(() => nodes.startNode(NODE));
      series.add(`start after ${signal}`, 'seconds', ms / 1000);
    }
  printTable(`One node with ${formatCell(await held())} lines:`, series.rows());
});
