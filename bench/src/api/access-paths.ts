/** The access paths of a cluster, and the load for measuring each. Reads pick records at random. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Partition } from '@mendlog/client';
import { overHttp, overWebSocket, type TrpcConnection } from '@mendlog/examples/trpc-clients';
import { ClosedLoop } from '../load/closed-loop.ts';
import { requestEvent } from '../load/events.ts';
import { type HttpRequest, httpLoad, type Throughput } from '../load/http-load.ts';
import { type Site, TENANT_RECORDS, TENANTS, VALUE } from './site.ts';

interface Load {
  readonly outstanding: number;
  readonly seconds: number;
}

type Measure = (site: Site, load: Load) => Promise<Throughput>;

export interface AccessPath {
  readonly name: string;
  readonly outstanding: number;
  readonly measure: Measure;
}

const LARGE_VALUE = 'v'.repeat(100_000);
const WRITE = { partitionId: 'written', message: VALUE };
const upTo = (max: number): string => String(1 + Math.floor(Math.random() * max));
const anyId = ({ records }: Site): string => upTo(records);
const eventWrite = (): object => ({ partitionId: 'written', message: JSON.stringify(requestEvent()) });
const restWrite = (): HttpRequest => ({ path: '/api/write', body: eventWrite() });

export const ACCESS_PATHS: readonly AccessPath[] = [
  ...atLevels(
    'client append',
    [1, 64, 1024],
    byClient('written', (log) => log.append(VALUE)),
  ),
  ...atLevels(
    'client put',
    [64, 1024],
    byClient('replaced', (keys, site) => keys.put(anyId(site), VALUE)),
  ),
  ...atLevels(
    'client get',
    [64, 1024],
    byClient('keys', (keys, site) => keys.get(anyId(site)).then(expectFound)),
  ),
  ...atLevels(
    'client read by id',
    [64, 1024],
    byClient('log', (log, site) => log.read(anyId(site)).then(expectFound)),
  ),
  ...atLevels('client read by id, large JSON log', [64], async (site, load) => {
    const records = await site.fillLargeLog();
    return await byClient('events', (log) => log.read(upTo(records)).then(expectFound))(site, load);
  }),
  ...atLevels(
    'client scan',
    [1],
    passes((log) => log.scan()),
  ),
  ...atLevels(
    'client tail, backlog',
    [1],
    passes((log) => log.tail({ from: 'start' })),
  ),
  ...atLevels('REST of an empty server', [256], emptyServer),
  ...(['node', 'gateway'] as const).flatMap((at) => [
    ...atLevels(`REST write, ${at}`, [256], byHttp(at, 'written', restWrite)),
    ...atLevels(
      `REST get, ${at}`,
      [256],
      byHttp(at, 'keys', (site) => ({ path: `/api/keys/keys/${anyId(site)}` })),
    ),
    ...atLevels(
      `REST read by id, ${at}`,
      [256],
      byHttp(at, 'log', (site) => ({ path: `/api/read/log/${anyId(site)}` })),
    ),
  ]),
  ...atLevels(
    `REST read by id, gateway, ${TENANTS} partitions`,
    [256],
    byHttp('gateway', '', () => ({ path: `/api/read/tenant-${upTo(TENANTS)}/${upTo(TENANT_RECORDS)}` })),
  ),
  // The requests of tRPC's httpLink. The rows below use tRPC's own client, which is then the limit.
  ...atLevels(
    'tRPC mutation, gateway',
    [256],
    byHttp('gateway', '', () => ({ path: '/trpc/records.append', body: eventWrite() })),
  ),
  ...atLevels(
    'tRPC query, gateway',
    [256],
    byHttp('gateway', '', (site) => {
      const input = JSON.stringify({ partitionId: 'log', id: anyId(site) });
      return { path: `/trpc/records.read?input=${encodeURIComponent(input)}` };
    }),
  ),
  ...(['HTTP', 'WebSocket'] as const).flatMap((transport) => [
    ...atLevels(
      `tRPC write, ${transport}`,
      [256],
      byTrpc(transport, 'written', ({ records }) => records.append.mutate(WRITE)),
    ),
    ...atLevels(
      `tRPC read by id, ${transport}`,
      [256],
      byTrpc(transport, 'log', ({ records }, site) =>
        records.read.query({ partitionId: 'log', id: anyId(site) }),
      ),
    ),
  ]),
  ...atLevels(
    '100 KB append',
    [256],
    byClient('large', (log) => log.append(LARGE_VALUE)),
  ),
];

function atLevels(name: string, levels: readonly number[], measure: Measure): AccessPath[] {
  return levels.map((outstanding) => ({ name, outstanding, measure }));
}

function expectFound(record: unknown): void {
  if (record === undefined) throw new Error('a record is missing');
}

function byClient(
  name: string,
  call: (partition: Partition<unknown>, site: Site) => Promise<unknown>,
): Measure {
  return (site, load) => {
    const partition = site.client.partition(name);
    return closedLoop(() => call(partition, site), load);
  };
}

/** Reads the whole log repeatedly. */
function passes(begin: (log: Partition<unknown>) => AsyncIterable<unknown>): Measure {
  const measure = byClient('log', async (log, site) => {
    let records = 0;
    for await (const _ of begin(log)) if (++records === site.records) return;
    throw new Error(`only ${records} records were read`);
  });
  return async (site, load) => {
    const { perSecond, failed } = await measure(site, load);
    return { perSecond: perSecond * site.records, failed };
  };
}

function byHttp(at: 'node' | 'gateway', partition: string, request: (site: Site) => HttpRequest): Measure {
  return (site, { outstanding: connections, seconds }) =>
    httpLoad(at === 'node' ? site.nodeUrl(partition) : site.gatewayUrl, {
      request: () => request(site),
      connections,
      seconds,
    });
}

/** Baseline: a node:http server in a thread of its own that stores nothing. No REST row can be faster. */
async function emptyServer(_: Site, { outstanding: connections, seconds }: Load): Promise<Throughput> {
  const worker = new Worker(new URL('./empty-server.ts', import.meta.url));
  try {
    const [port] = await once(worker, 'message');
    return await httpLoad(`http://127.0.0.1:${port}`, { request: restWrite, connections, seconds });
  } finally {
    await worker.terminate();
  }
}

function byTrpc(
  transport: 'HTTP' | 'WebSocket',
  partition: string,
  call: (api: TrpcConnection['api'], site: Site) => Promise<unknown>,
): Measure {
  return async (site, load) => {
    await using connection = (transport === 'HTTP' ? overHttp : overWebSocket)(site.nodeUrl(partition));
    return await closedLoop(() => call(connection.api, site), load);
  };
}

async function closedLoop(call: () => Promise<unknown>, { outstanding, seconds }: Load): Promise<Throughput> {
  const loop = new ClosedLoop(call, outstanding);
  const startedMs = performance.now();
  setTimeout(() => loop.stop(), seconds * 1000);
  await loop.run();
  return { perSecond: (loop.latencies.count * 1000) / (performance.now() - startedMs), failed: loop.failed };
}
