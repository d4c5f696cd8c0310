/** Takes a cluster from one node to three, six and four under a steady load, and checks every record. */
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client, createClient, type MembershipOptions } from '@mendlog/client';
import { THIS_CHECKOUT } from '../cluster/checkout.ts';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { TcpTraffic } from '../cluster/tcp-traffic.ts';
import { CHECKOUT, COUNT, flag, integer, optional, SECONDS } from '../harness/flags.ts';
import { hasProgram } from '../harness/requirements.ts';
import type { Run } from '../harness/run.ts';
import { timed } from '../harness/statistics.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { fixed, printTable, type Row } from '../harness/table.ts';
import { writeInBatches } from '../load/bulk-writes.ts';
import { CheckedLoad } from '../load/checked-load.ts';

const VALUE_BYTES = 1000;
const CHANGES: readonly MembershipOptions[] = [
  { add: ['node2', 'node3'] },
  { add: ['node4', 'node5', 'node6'] },
  { remove: ['node1', 'node2'] },
];

const FLAGS = {
  megabytes: flag(COUNT, 'random values to store first', { default: 200, smoke: 2 }),
  rate: flag(COUNT, 'calls per second', { default: 100 }),
  copyRate: optional(COUNT, 'MB per second that each node copies, instead of yielding to requests'),
  seconds: flag(SECONDS, 'time to measure the usual latency before each change', { default: 30, smoke: 1.5 }),
  changes: flag(integer(1, CHANGES.length), 'stop after this many changes', {
    default: CHANGES.length,
    smoke: 1,
  }),
  upgradeFrom: optional(
    CHECKOUT,
    'start with three nodes of an earlier release, and upgrade them one by one',
  ),
};

interface Setting {
  readonly nodes: ClusterNodes;
  readonly client: Client;
  readonly load: CheckedLoad;
  readonly options: OptionsOf<typeof FLAGS>;
}

export default defineSuite(FLAGS, async (run, options) => {
  const { megabytes, rate, upgradeFrom } = options;
  if (!hasProgram('ss')) console.log('Not counting traffic: that needs ss (iproute2) on the PATH.');
  const partitions = Array.from({ length: run.isSmoke ? 4 : 32 }, (_, i) => `p${i}`);
  const records = (megabytes * 1e6) / VALUE_BYTES;
  await using nodes = await run.startNodes({
    checkout: upgradeFrom,
    count: upgradeFrom === undefined ? 1 : 3,
  });
  await fill(nodes, partitions, records);
  await (upgradeFrom === undefined ? nodes.prepareToGrow('node1') : upgrade(nodes));
  await using client = createClient({ nodes: nodes.urls });
  const load = new CheckedLoad(client, partitions, rate);
  const rows: Row[] = [];
  for (const change of CHANGES.slice(upgradeFrom === undefined ? 0 : 1).slice(0, options.changes))
    rows.push(await measureChange(run, change, { nodes, client, load, options }));
  printTable(`${megabytes} MB, ${rate} calls per second:`, rows);
  const faults = await load.stop(records);
  if (faults.length > 0) throw new Error(`the load saw faults:\n${faults.join('\n')}`);
  console.log('\nNo call failed, no read was stale, and no record was lost or repeated.');
});

async function fill(nodes: ClusterNodes, partitions: readonly string[], records: number): Promise<void> {
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  await writeInBatches(records, (numbers, batch) =>
    client
      .partition(partitions[batch % partitions.length] ?? '', { codec: bytesCodec })
      .appendAll(numbers.map(() => randomBytes(VALUE_BYTES))),
  );
}

async function upgrade(nodes: ClusterNodes): Promise<void> {
  for (const id of Object.keys(nodes.urlOf)) {
    await nodes.stop(id);
    await nodes.startNode(id, THIS_CHECKOUT);
    await nodes.untilConnected();
  }
}

async function measureChange(
  run: Run,
  change: MembershipOptions,
  { nodes, client, load, options }: Setting,
): Promise<Row> {
  const { add = [], remove = [] } = change;
  const name = add.length > 0 ? `add ${add.join(', ')}` : `remove ${remove.join(', ')}`;
  run.progress(`${name} ...`);
  for (const id of add) await nodes.join(id, THIS_CHECKOUT);
  const { bytes } = await client.cluster.plan(change);
  // New processes and the previous change would inflate the usual latency.
  await run.pause(500 * options.seconds);
  load.takeP99Ms();
  await delay(1000 * options.seconds);
  const usualMs = load.takeP99Ms();
  // This includes the load and the heartbeats, which are small beside the copies.
  using traffic = hasProgram('ss') ? new TcpTraffic(nodes.urls) : undefined;
  const bytesPerSecond = options.copyRate && 1e6 * options.copyRate;
  const [ms] = await timed(() => client.cluster.change({ ...change, bytesPerSecond, signal: run.signal }));
  const row = {
    labels: { change: name },
    samples: 1,
    figures: {
      seconds: ms / 1000,
      'MB to copy': bytes / 1e6,
      'TCP bytes / bytes to copy': traffic && fixed(traffic.bytes() / bytes, 3),
      'p99 before, ms': usualMs,
      'p99 during, ms': load.takeP99Ms(),
    },
  };
  for (const id of remove) await nodes.stop(id);
  return row;
}
