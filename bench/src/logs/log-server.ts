/** One running server of either system in the logs suite. */
import { freePorts } from '@mendlog/node/free-ports';
import type { Run } from '../harness/run.ts';
import { ServerProcess } from '../targets/server-process.ts';
import { answerOf, type LogStore, mendlog, victoriaLogs } from './stores.ts';

export interface LogServer extends AsyncDisposable {
  readonly store: LogStore;
  readonly url: string;
  readonly dataDir: string;
  pid(): number;
  restart(): Promise<void>;
}

export async function startMendlog(run: Run, checkout: string | undefined): Promise<LogServer> {
  const nodes = await run.startNodes({ count: 1, checkout });
  return {
    store: mendlog,
    url: nodes.url('node1'),
    dataDir: nodes.dataDir('node1'),
    pid: () => nodes.pids.node1 ?? 0,
    restart: () => nodes.stop('node1').then(() => nodes.startNode('node1')),
    [Symbol.asyncDispose]: () => nodes[Symbol.asyncDispose](),
  };
}

export async function startVictoriaLogs(run: Run): Promise<LogServer> {
  const [dataDir, address] = [run.folder(), `127.0.0.1:${await freePorts(1)}`];
  const url = `http://${address}`;
  const command = victoriaLogs.command(dataDir, address).flat();
  const server = run.own(new ServerProcess(command, () => answerOf(`${url}/health`)));
  await server.start();
  return {
    store: victoriaLogs,
    url,
    dataDir,
    pid: () => server.pid ?? 0,
    restart: () => server.kill('SIGTERM').then(() => server.start()),
    [Symbol.asyncDispose]: () => server.kill(),
  };
}
