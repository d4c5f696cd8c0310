/** Times a count over many small partitions on three nodes. */
import { checkoutsWith } from '../cluster/checkout.ts';
import { CHECKOUT, COUNT, flag, optional, PATH, SECONDS } from '../harness/flags.ts';
import { Series } from '../harness/series.ts';
import { timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { sendBody } from '../logs/bodies.ts';
import { generatedLog } from '../logs/generated-log.ts';
import { answerOf } from '../logs/stores.ts';

const LINES = 30;
const IN_FLIGHT = 96;

const FLAGS = {
  partitions: flag(COUNT, `partitions of ${LINES} lines`, { default: 10_000, smoke: 20 }),
  rounds: flag(COUNT, 'counts', { default: 5, smoke: 1 }),
  settle: flag(SECONDS, 'idle seconds after loading', { default: 35 }),
  beside: optional(CHECKOUT, 'measure another checkout afterwards, and print the ratios'),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
};

export default defineSuite(FLAGS, async (run, { partitions, rounds, settle, beside, profile }) => {
  const [checkouts, lines] = [checkoutsWith(beside, profile), [...generatedLog(LINES * partitions)]];
  const series = new Series([...checkouts.keys()]);
  const sizes: number[] = lines.flatMap((line) => JSON.parse(line).rows ?? []);
  for (const [name, build] of checkouts) {
    run.progress(`Loading ${name} ...`);
    await using nodes = await run.startNodes(build);
    const [loadMs] = await timed(() => load(nodes.urls, lines));
    series.add('ingest, lines/s', name, (1000 * lines.length) / loadMs);
    await run.pause(1000 * settle);
    for (let round = 0; round < rounds; round++) {
      const parameters = new URLSearchParams({ partition: 'logs-*', q: `rows:>${round} | stats count() n` });
      const [ms, answer] = await timed(() => answerOf(`${nodes.urls[0]}/api/query?${parameters}`));
      const [counted, expected] = [JSON.parse(answer).rows[0].n, sizes.filter((size) => size > round).length];
      if (counted !== expected) throw new Error(`${name} counted ${counted} of ${expected} lines`);
      series.add('count, ms', name, ms);
    }
  }
  printTable(`Median and range of the rounds, on ${partitions} partitions:`, series.rows());
});

async function load(urls: readonly string[], lines: readonly string[]): Promise<void> {
  const send = async (_: unknown, sender: number): Promise<void> => {
    for (let n = sender; n * LINES < lines.length; n += IN_FLIGHT) {
      const body = Buffer.from(lines.slice(n * LINES, (n + 1) * LINES).join('\n'));
      await sendBody(`${urls[n % urls.length]}/api/ingest/logs-${n}`, body);
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, send));
}
