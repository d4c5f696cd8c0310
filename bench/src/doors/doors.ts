/** The access paths of a cluster, and the load for measuring each. Reads pick records at random. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Partition } from '@mendlog/client';
import { overHttp, overWebSocket, type TrpcConnection } from '@mendlog/examples/trpc-clients';
import { freePorts } from '@mendlog/node/free-ports';
import { ClosedLoop } from '../cluster/closed-loop.js';
import { type Answered, numberedScript, postScript, wrk } from '../cluster/wrk.js';
import { RECORDS, type Site, VALUE } from './site.js';

interface Load {
  readonly outstanding: number;
  readonly seconds: number;
}

type Run = (site: Site, load: Load) => Promise<Answered>;

export interface Door {
  readonly name: string;
  readonly outstanding: number;
  readonly run: Run;
}

const LARGE_VALUE = 'v'.repeat(100_000);
const WRITE = { partitionId: 'written', message: VALUE };
const drawn = () => String(1 + Math.floor(Math.random() * RECORDS));

export const DOORS: readonly Door[] = [
  ...atLevels(
    'client append',
    [1, 64, 1024],
    byClient('written', (log) => log.append(VALUE)),
  ),
  ...atLevels(
    'client put',
    [64, 1024],
    byClient('replaced', (keys) => keys.put(drawn(), VALUE)),
  ),
  ...atLevels(
    'client get',
    [64, 1024],
    byClient('keys', (keys) => keys.get(drawn()).then(expectFound)),
  ),
  ...atLevels(
    'client read by id',
    [64, 1024],
    byClient('log', (log) => log.read(drawn()).then(expectFound)),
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
      byTrpc(transport, 'log', ({ records }) => records.read.query({ partitionId: 'log', id: drawn() })),
    ),
  ]),
  ...atLevels(
    '100 KB append',
    [256],
    byClient('large', (log) => log.append(LARGE_VALUE)),
  ),
];

function atLevels(name: string, levels: readonly number[], run: Run): Door[] {
  return levels.map((outstanding) => ({ name, outstanding, run }));
}

function expectFound(record: unknown): void {
  if (record === undefined) throw new Error('a record is missing');
}

function byClient(name: string, call: (partition: Partition<unknown>) => Promise<unknown>): Run {
  return ({ client }, load) => {
    const partition = client.partition(name);
    return closedLoop(() => call(partition), load);
  };
}

/** Reads the whole log repeatedly. */
function passes(begin: (log: Partition<unknown>) => AsyncIterable<unknown>): Run {
  const run = byClient('log', async (log) => {
    let records = 0;
    for await (const _ of begin(log)) if (++records === RECORDS) return;
    throw new Error(`only ${records} records were read`);
  });
  return async (site, load) => {
    const { perSecond, failed } = await run(site, load);
    return { perSecond: perSecond * RECORDS, failed };
  };
}

function byRest(
  at: 'node' | 'gateway',
  partition: string,
  { path, script = numberedScript(RECORDS) }: { path: string; script?: string },
): Run {
  return (site, { outstanding: connections, seconds }) =>
    wrk(`${at === 'node' ? site.nodeUrl(partition) : site.gatewayUrl}/api/${path}`, {
      script,
      connections,
      seconds,
    });
}

/** Baseline: a node:http server that stores nothing. No REST row can be faster. */
async function emptyServer(_: Site, { outstanding: connections, seconds }: Load): Promise<Answered> {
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
  call: (api: TrpcConnection['api']) => Promise<unknown>,
): Run {
  return async (site, load) => {
    await using connection = (transport === 'HTTP' ? overHttp : overWebSocket)(site.nodeUrl(partition));
    return await closedLoop(() => call(connection.api), load);
  };
}

async function closedLoop(call: () => Promise<unknown>, { outstanding, seconds }: Load): Promise<Answered> {
  const loop = new ClosedLoop(call, outstanding);
  const startedMs = performance.now();
  setTimeout(() => loop.stop(), seconds * 1000);
  await loop.run();
  return {
    perSecond: (loop.latencies.count * 1000) / (performance.now() - startedMs),
    failed: [...loop.errors.values()].reduce((sum, count) => sum + count, 0),
  };
}
