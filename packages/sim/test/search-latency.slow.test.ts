// Virtual time passes only on links and timers, so the duration of a search counts its round trips.
import { LIMITS } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { Connection } from '@mendlog/transport/connection';
import { decodeFrame } from '@mendlog/transport/link-frames';
import { decodeRequest } from '@mendlog/transport/messages';
import { afterEach, expect, test, vi } from 'vitest';
import { Cluster } from '../src/cluster/cluster.ts';
import type { Machine } from '../src/cluster/machine.ts';
import { linksBetween } from '../src/faults/fault.ts';
import { Monitors } from '../src/invariants/monitors.ts';
import { SCENARIOS } from '../src/scenario.ts';
import { SimProcess } from '../src/world/process.ts';
import { World } from '../src/world/world.ts';

const ROUND_TRIP_MS = 80;
const DEFAULT_LIMITS = { ...LIMITS };
const partition = 'loose-*';

afterEach(() => void Object.assign(LIMITS, DEFAULT_LIMITS));

interface Rig {
  readonly cluster: Cluster;
  /** The calls of node a. */
  readonly search: NodeCalls['search'];
  /** The paths of the calls that node a has made. */
  readonly calls: string[];
  /** Appends a line to each partition. */
  write(consistency: 'QUORUM' | 'ALL'): Promise<unknown>;
  trim(): Promise<unknown>;
  /** Resolves to the duration of a query that must count this many lines. */
  count(lines: number): Promise<number>;
  time(work: () => Promise<unknown>): Promise<number>;
}

async function withCluster(
  nodes: number,
  partitions: number,
  body: (rig: Rig) => Promise<void>,
): Promise<void> {
  const world = new World(1, false);
  const { scheduler } = world;
  const cluster = new Cluster(world, {
    ...SCENARIOS.records(world.randomOf('scenario')),
    nodeIds: [...'abcde'].slice(0, nodes),
    node: { replicationFactor: 3, access: 'open', readRepairChance: 0, reconciliation: { intervalMs: 0 } },
    callsMax: 4096,
    clientTimeoutMs: 30_000,
  });
  cluster.observeWith(new Monitors(cluster));
  cluster.network.degrade({ delayMsMax: 0 });
  const time: Rig['time'] = async (work) => {
    const startMs = scheduler.nowMs;
    await work();
    return scheduler.nowMs - startMs;
  };
  const run = async (): Promise<void> => {
    await Promise.all(cluster.machines.map((machine) => machine.start()));
    const client = cluster.connect('client');
    const ports = cluster.network.portsOf(new SimProcess(world, 'reader'));
    const { search } = new Connection<NodeCalls>({ url: 'http://127.0.0.1:7001' }, ports).call;
    await scheduler.sleep(2000);
    const names = Array.from({ length: partitions }, (_, i) => `loose-${i}`);
    const write: Rig['write'] = (consistency) =>
      Promise.all(names.map((name) => client.partition(name).append({ msg: 'hello' }, { consistency })));
    const trim = async () => {
      for (const name of names) await client.partition(name).trim(1);
    };
    const count: Rig['count'] = (lines) =>
      time(async () => {
        const { rows } = await search.rows.query({ partition, q: 'hello | stats count() n' });
        expect(rows).toEqual([{ n: lines }]);
      });
    await write('ALL');
    const calls: string[] = [];
    cluster.network.tap = ({ connection, role, bytes }) => {
      const message = role === 'client' && connection.startsWith('a=>') ? requestIn(bytes) : {};
      if ('path' in message) calls.push(String(message.path));
    };
    await body({ cluster, search, calls, write, trim, count, time });
  };
  await scheduler.drive(run(), 5_000_000);
}

/** The requests of these tests are small enough to be sent whole. */
function requestIn(bytes: Uint8Array) {
  const frame = decodeFrame(bytes);
  return frame.kind === 'message' ? decodeRequest(frame.bytes) : {};
}

function machineOf({ machines }: Cluster, id: string): Machine {
  return machines.find((machine) => machine.id === id) ?? expect.unreachable();
}

function linksOf({ scenario }: Cluster, id: string) {
  return linksBetween([id], scenario.nodeIds);
}

function moveApart({ network, scenario: { nodeIds } }: Cluster): void {
  network.shape([...new Set(linksBetween(nodeIds, nodeIds))], { delayMs: ROUND_TRIP_MS / 2 });
}

test.each([3, 5].flatMap((nodes) => [64, 640, 2000].map((partitions) => [nodes, partitions] as const)))(
  'search: round trips do not depend on the number of partitions (nodes=%i, partitions=%i)',
  (nodes, partitions) => {
    // This counts the steps of a search. The next test adds the round trips in which a new link opens its window.
    Object.assign(LIMITS, { firstWindowBytes: LIMITS.messageBytesMax });
    return withCluster(nodes, partitions, async ({ cluster, search, calls, count, time }) => {
      moveApart(cluster);
      const trips = async (call: () => Promise<object>, result: object): Promise<number> =>
        Math.floor((await time(async () => expect(await call()).toMatchObject(result))) / ROUND_TRIP_MS);
      const stats = Math.floor((await count(partitions)) / ROUND_TRIP_MS);
      expect(calls.length).toBeLessThan(120 + partitions / 10);
      const rows = (q: string) => () => search.rows.query({ partition, q });
      expect({
        stats,
        search: await trips(() => search.records.query({ partition, q: 'hello', limit: 9 }), {
          records: { length: 9 },
        }),
        page: await trips(rows('hello | limit 9'), { rows: { length: 9 } }),
        empty: await trips(rows('goodbye'), { rows: [] }),
        unknownFields: await trips(rows('mgs:a lvl:b'), {
          warnings: expect.arrayContaining([expect.stringContaining('mgs'), expect.stringContaining('lvl')]),
        }),
      }).toEqual(
        nodes === 3
          ? { stats: 3, search: 3, page: 3, empty: 3, unknownFields: 7 }
          : { stats: 5, search: 5, page: 5, empty: 5, unknownFields: 11 },
      );
    });
  },
);

test('search: links that have carried little data add at most three round trips (nodes=3, partitions=2000)', () =>
  withCluster(3, 2000, async ({ cluster, count }) => {
    moveApart(cluster);
    expect(Math.floor((await count(2000)) / ROUND_TRIP_MS)).toBeLessThanOrEqual(3 + 3);
  }));

test('search: trimmed partitions take no more round trips', () =>
  withCluster(3, 64, async ({ cluster, write, trim, count }) => {
    await write('ALL');
    await trim();
    await cluster.world.scheduler.sleep(2000);
    moveApart(cluster);
    expect(await count(64)).toBeLessThan(4 * ROUND_TRIP_MS);
  }));

test('search: range reads of many partitions overlap, and back off if they are too many', () =>
  withCluster(3, 64, async ({ cluster, count }) => {
    const { survey } = machineOf(cluster, 'a').node?.replica ?? expect.unreachable();
    vi.spyOn(survey, 'outlines').mockRejectedValue(new Error('no outlines'));
    moveApart(cluster);
    expect(await count(64)).toBeLessThan(3 * ROUND_TRIP_MS);
    Object.assign(LIMITS, { rangeReadsMax: 8 });
    expect(await count(64)).toBeGreaterThan(8 * ROUND_TRIP_MS);
  }));

test.each([3, 5])('search: a node that is known to be far costs nothing (nodes=%i)', (nodes) =>
  withCluster(nodes, 64, async ({ cluster, count }) => {
    cluster.network.shape(linksOf(cluster, 'b'), { delayMs: ROUND_TRIP_MS / 2 });
    await cluster.world.scheduler.sleep(3000);
    expect(await count(64)).toBeLessThan(ROUND_TRIP_MS / 2);
  }),
);

const FAULTS: Record<string, (cluster: Cluster, id: string) => unknown> = {
  freezes: (cluster, id) => machineOf(cluster, id).process?.suspend(),
  'is 400 ms away': (cluster, id) => cluster.network.shape(linksOf(cluster, id), { delayMs: 200 }),
  'has a slow link': (cluster, id) => cluster.network.shape(linksOf(cluster, id), { bytesPerSecond: 2000 }),
};

test.each(
  Object.keys(FAULTS).flatMap((fault) => ['names', 'outlines', 'filterParts'].map((call) => [fault, call])),
)('search: a node that %s from the call %s on costs less than a second', (fault, call) =>
  withCluster(5, 200, async ({ cluster, count }) => {
    cluster.network.tap = ({ connection, role, bytes }) => {
      const message = role === 'client' ? requestIn(bytes) : {};
      if (!('path' in message) || message.path !== `peer.${call}`) return;
      cluster.network.tap = undefined;
      FAULTS[fault]?.(cluster, connection.slice(-1));
    };
    expect(await count(200)).toBeLessThan(600);
    expect(cluster.network.tap).toBeUndefined();
  }),
);

test.each([3, 5])(
  'search: a replica that is behind because its disk hangs is passed over (nodes=%i)',
  (nodes) =>
    withCluster(nodes, 64, async ({ cluster, write, count }) => {
      machineOf(cluster, 'b').disk.hang();
      await write('QUORUM');
      expect(await count(128)).toBeLessThan(1000);
    }),
);

test('search: what exceeds a message or a pass is left to the next', () =>
  withCluster(5, 200, async ({ calls, count }) => {
    const made = (path: string) => calls.filter((one) => one === path).length;
    for (const [limits, path, least] of [
      [{ searchOutlineBytesMax: 1 }, 'peer.outlines', 400],
      [{ searchOutlinesMax: 2 }, 'peer.outlines', 200],
      [{ searchBatchSegmentsMax: 1 }, 'peer.filterParts', 60],
      [{ searchPassSegmentsMax: 1 }, 'peer.filterParts', 60],
    ] as const) {
      Object.assign(LIMITS, DEFAULT_LIMITS, limits);
      calls.length = 0;
      await count(200);
      expect(made(path)).toBeGreaterThan(least);
    }
  }));
