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
const tenantRead = (): HttpRequest => ({ path: `/api/read/tenant-${upTo(TENANTS)}/${upTo(TENANT_RECORDS)}` });
const anyRead = (site: Site) => ({ partitionId: 'log', id: anyId(site) });
const trpcMutation = (): HttpRequest => ({ path: '/trpc/records.append', body: eventWrite() });
const trpcQuery = (site: Site): HttpRequest => ({
  path: `/trpc/records.read?input=${encodeURIComponent(JSON.stringify(anyRead(site)))}`,
});

type Entry = readonly [name: string, inFlight: readonly number[], measure: Measure];

const ENTRIES: readonly Entry[] = [
  ['client append', [1, 64, 1024], byClient('written', (log) => log.append(VALUE))],
  ['client put', [64, 1024], byClient('replaced', (keys, site) => keys.put(anyId(site), VALUE))],
  ['client get', [64, 1024], byClient('keys', (keys, site) => keys.get(anyId(site)).then(expectFound))],
  ['client read by id', [64, 1024], byClient('log', (log, site) => log.read(anyId(site)).then(expectFound))],
  ['client read by id, large JSON log', [64], largeLogReads],
  ['client scan', [1], passes((log) => log.scan())],
  ['client tail, backlog', [1], passes((log) => log.tail({ from: 'start' }))],
  ['REST of an empty server', [256], emptyServer],
  ...(['node', 'gateway'] as const).flatMap((at): Entry[] => [
    [`REST write, ${at}`, [256], byHttp(at, 'written', restWrite)],
    [`REST get, ${at}`, [256], byHttp(at, 'keys', (site) => ({ path: `/api/keys/keys/${anyId(site)}` }))],
    [
      `REST read by id, ${at}`,
      [256],
      byHttp(at, 'log', (site) => ({ path: `/api/read/log/${anyId(site)}` })),
    ],
  ]),
  [`REST read by id, gateway, ${TENANTS} partitions`, [256], byHttp('gateway', '', tenantRead)],
  // The requests of tRPC's httpLink. The rows below use tRPC's own client, which is then the limit.
  ['tRPC mutation, gateway', [256], byHttp('gateway', '', trpcMutation)],
  ['tRPC query, gateway', [256], byHttp('gateway', '', trpcQuery)],
  ...(['HTTP', 'WebSocket'] as const).flatMap((over): Entry[] => [
    [`tRPC write, ${over}`, [256], byTrpc(over, 'written', (api) => api.records.append.mutate(WRITE))],
    [
      `tRPC read by id, ${over}`,
      [256],
      byTrpc(over, 'log', (api, site) => api.records.read.query(anyRead(site))),
    ],
  ]),
  ['100 KB append', [256], byClient('large', (log) => log.append(LARGE_VALUE))],
];

export const ACCESS_PATHS: readonly AccessPath[] = ENTRIES.flatMap(([name, inFlight, measure]) =>
  inFlight.map((outstanding) => ({ name, outstanding, measure })),
);

async function largeLogReads(site: Site, load: Load): Promise<Throughput> {
  const records = await site.fillLargeLog();
  return await byClient('events', (log) => log.read(upTo(records)).then(expectFound))(site, load);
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
  await using worker = new Worker(new URL('./empty-server.ts', import.meta.url));
  const [port] = await once(worker, 'message');
  return await httpLoad(`http://127.0.0.1:${port}`, { request: restWrite, connections, seconds });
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
  return { perSecond: await loop.rateFor(seconds), failed: loop.failed };
}
