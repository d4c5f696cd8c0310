/** The access paths of a cluster, and the load for measuring each. Reads pick records at random. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Partition } from '@mendlog/client';
import { overHttp, overWebSocket, type TrpcConnection } from '@mendlog/examples/trpc-clients';
import { freePorts } from '@mendlog/node/free-ports';
import { ClosedLoop } from '../load/closed-loop.js';
import { numberedScript, postScript, type Throughput, wrk } from '../load/wrk.js';
import { type Site, VALUE } from './site.js';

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
const anyId = ({ records }: Site): string => String(1 + Math.floor(Math.random() * records));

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
    ...atLevels(
      `REST write, ${at}`,
      [256],
      byRest(at, 'written', { path: 'write', script: postScript(WRITE) }),
    ),
    ...atLevels(`REST get, ${at}`, [256], byRest(at, 'keys', { path: 'keys/keys/' })),
    ...atLevels(`REST read by id, ${at}`, [256], byRest(at, 'log', { path: 'read/log/' })),
  ]),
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

function byRest(
  at: 'node' | 'gateway',
  partition: string,
  { path, script }: { path: string; script?: string },
): Measure {
  return (site, { outstanding: connections, seconds }) =>
    wrk(`${at === 'node' ? site.nodeUrl(partition) : site.gatewayUrl}/api/${path}`, {
      script: script ?? numberedScript(site.records),
      connections,
      seconds,
    });
}

/** Baseline: a node:http server that stores nothing. No REST row can be faster. */
async function emptyServer(_: Site, { outstanding: connections, seconds }: Load): Promise<Throughput> {
  await using server = createServer((request, response) =>
    request.resume().on('end', () => response.end('{}')),
  );
  const [port] = await freePorts(1);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return await wrk(`http://127.0.0.1:${port}`, { script: postScript(WRITE), connections, seconds });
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
  return {
    perSecond: (loop.latencies.count * 1000) / (performance.now() - startedMs),
    failed: [...loop.errors.values()].reduce((sum, count) => sum + count, 0),
  };
}
