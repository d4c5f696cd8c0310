/**
 * Prints how evenly partitions are spread, and the idle traffic, for healthy clusters of the given sizes: `node
 * packages/sim/src/scale.ts 10 30 100`.
 */
import { decodeFrame } from '@mendlog/transport/link-frames';
import { Cluster } from './cluster/cluster.ts';
import { Monitors } from './invariants/monitors.ts';
import { SCENARIOS, type Scenario } from './scenario.ts';
import { World } from './world/world.ts';

const PARTITIONS = 1000;
/** Both the period that is measured and the interval of scheduled repair. */
const ROUND_MS = 3000;
const EVENTS_MAX = 100_000_000;

const rows = [];
for (const size of process.argv.slice(2).map(Number)) {
  const world = new World(1, false);
  const cluster = new Cluster(world, scenarioOf(world, size));
  const row: Record<string, number | string> = { nodes: size };
  await world.scheduler.drive(measure(cluster, row), EVENTS_MAX);
  if (world.violations.length > 0) throw new Error(JSON.stringify(world.violations));
  rows.push(row);
}
console.table(rows);

/** Returns the scenario for a cluster of `size` nodes. The last node is added after the others have been filled. */
function scenarioOf(world: World, size: number): Scenario {
  return {
    ...SCENARIOS.records(world.randomOf('scenario')),
    nodeIds: Array.from({ length: size }, (_, i) => `node${i + 1}`),
    members: { founders: size - 1, zones: {}, sizeMin: 3, factorMin: 3, losesNodes: false },
    node: { replicationFactor: 3, access: 'open', reconciliation: { intervalMs: ROUND_MS } },
    partitions: [],
    callsMax: 1000,
    clientTimeoutMs: 10_000,
  };
}

async function measure(cluster: Cluster, row: Record<string, number | string>): Promise<void> {
  const { machines, world, scenario } = cluster;
  cluster.observeWith(new Monitors(cluster));
  await Promise.all(machines.map((machine) => machine.start()));
  await world.scheduler.sleep(1000);
  const client = cluster.connect('operator');
  await Promise.all(Array.from({ length: PARTITIONS }, (_, i) => client.partition(`p${i}`).append(i)));
  await client.cluster.change({ add: scenario.nodeIds.slice(-1) });
  await world.scheduler.sleep(500);
  const bytes = await trafficOf(cluster);
  const held = machines.map(
    ({ disk }) => disk.flushed.partitions().filter(({ records }) => records > 0).length,
  );
  const mean = (3 * PARTITIONS) / machines.length;
  const perNode = (total: number): number => Math.round(total / machines.length / 1000);
  Object.assign(row, {
    'partitions / mean': `${(Math.min(...held) / mean).toFixed(2)} to ${(Math.max(...held) / mean).toFixed(2)}`,
    'heartbeats, kB/s per node': perNode((1000 * bytes.heartbeats) / ROUND_MS),
    'repair, kB per round and node': perNode(bytes.repair),
  });
}

/** Measures the bytes of requests and responses during one repair interval. Nothing is written meanwhile. */
async function trafficOf({ network, world }: Cluster): Promise<Record<'heartbeats' | 'repair', number>> {
  const sums = { heartbeats: 0, repair: 0 };
  network.tap = ({ bytes }) => {
    const frame = decodeFrame(bytes);
    sums[frame.kind === 'message' && frame.lane === 'control' ? 'heartbeats' : 'repair'] += bytes.length;
  };
  await world.scheduler.sleep(ROUND_MS);
  return sums;
}
