/** Times how long a standby consumer takes to get a record after the active one is killed, alone or with a node. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createClient } from '@mendlog/client';
import { COUNT, flag, listOf, oneOf } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { spreadOf } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable, type Row } from '../harness/table.ts';

const CONSUMER_PROCESS = new URL('../cluster/consumer-process.ts', import.meta.url);
const WRITE_PAUSE_MS = 20;
const FAULTS = ['none', 'killed', 'frozen'] as const;

interface Takeover {
  readonly seconds: number;
  /** Records that both consumers handled. */
  readonly repeats: number;
}

const FLAGS = {
  fault: flag(listOf(oneOf(FAULTS)), 'what happens to a node meanwhile', {
    default: FAULTS.join(),
    smoke: 'none',
  }),
  rounds: flag(COUNT, 'takeovers per fault', { default: 6, smoke: 1 }),
};

export default defineSuite(FLAGS, async (run, { fault: faults, rounds }) => {
  const rows: Row[] = [];
  for (const fault of faults) {
    run.progress(`Node fault: ${fault} ...`);
    const results: Takeover[] = [];
    for (let round = 0; round < rounds; round++)
      results.push(await takeOver(run, `node${(round % 3) + 1}`, fault));
    rows.push({
      labels: { 'node fault': fault },
      samples: results.length,
      figures: {
        seconds: spreadOf(results.map(({ seconds }) => seconds)),
        'most repeats': Math.max(...results.map(({ repeats }) => repeats)),
      },
    });
  }
  printTable('At 50 records per second:', rows);
});

async function takeOver(run: Run, node: string, fault: (typeof FAULTS)[number]): Promise<Takeover> {
  await using nodes = await run.startNodes();
  await using client = createClient({ nodes: nodes.urls });
  const orders = client.partition('orders');
  const writer = setInterval(() => orders.append('order').catch(() => {}), WRITE_PAUSE_MS);
  const active = fork(CONSUMER_PROCESS, nodes.urls);
  const handled = new Set<string>();
  active.on('message', (versions: string[]) => {
    for (const version of versions) handled.add(version);
  });
  await once(active, 'message', { signal: run.signal });

  const tookOver = new AbortController();
  let [firstMs, repeats] = [Number.POSITIVE_INFINITY, 0];
  const standby = orders.consume(
    'billing',
    (records) => {
      firstMs = Math.min(firstMs, performance.now());
      const repeated = records.filter(({ version }) => handled.has(version)).length;
      repeats += repeated;
      if (repeated < records.length) tookOver.abort();
    },
    { onError() {}, signal: tookOver.signal },
  );
  // At a random point between two renewals of the lease.
  await run.pause(2000 + 1000 * Math.random());
  const killedMs = performance.now();
  active.kill('SIGKILL');
  if (fault === 'frozen') nodes.freeze(node);
  if (fault === 'killed') await nodes.stop(node, 'SIGKILL');
  await standby.finally(() => clearInterval(writer));
  // Otherwise closing the client would wait for the frozen node.
  await nodes.stop(node, 'SIGKILL');
  return { seconds: (firstMs - killedMs) / 1000, repeats };
}
