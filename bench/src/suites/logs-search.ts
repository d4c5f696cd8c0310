/** Times how long the client takes to fetch every line that matches a search, from three nodes at QUORUM. */
import { type Client, createClient } from '@mendlog/client';
import { checkoutsWith } from '../cluster/checkout.ts';
import { CHECKOUT, COUNT, flag, optional, SECONDS, TEXT } from '../harness/flags.ts';
import { defineSuite } from '../harness/suite.ts';
import { formatCell, printTable } from '../harness/table.ts';
import { type TimedCall, timeCalls, timingRow } from '../harness/time-calls.ts';
import { sendFile } from '../logs/bodies.ts';
import { LOG_FILE, logFile } from '../logs/log-file.ts';

/** Time for the nodes to compress and index the lines. */
const SETTLE_MS = 35_000;

const FLAGS = {
  file: LOG_FILE,
  lines: flag(COUNT, 'lines of the generated log', { default: 300_000, smoke: 3000 }),
  word: flag(TEXT, 'a rare word of the log', { default: 'error' }),
  seconds: flag(SECONDS, 'seconds per row', { default: 3, smoke: 0.03 }),
  beside: optional(CHECKOUT, 'interleave with the nodes of another checkout'),
};

export default defineSuite(FLAGS, async (run, { file, lines, word, seconds, beside }) => {
  const path = await logFile(run, file, lines);
  const clients = new Map<string, Client>();
  for (const [name, build] of checkoutsWith(beside)) {
    const nodes = await run.startNodes(build);
    await sendFile(`${nodes.coordinatorUrl('logs')}/api/ingest/logs`, path);
    clients.set(name, run.own(createClient({ nodes: nodes.urls, timeoutMs: 60_000 })));
  }
  await run.pause(SETTLE_MS);
  const calls: TimedCall[] = [];
  for (const query of [JSON.stringify(word), 'level:>=50'])
    for (const [name, client] of clients) {
      const call = async (): Promise<number> => {
        let matches = 0;
        for await (const _ of client.search('logs', query)) matches++;
        return matches;
      };
      calls.push({ name: `${query}, ${name}`, call, note: `${formatCell(await call())} lines` });
    }
  printTable('Fetching all matches:', (await timeCalls(run, calls, seconds)).map(timingRow));
});
