// Commands whose node can be reached only through the addresses of --cluster.
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createNode } from '@mendlog/node';
import { mendlog, untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { connectCluster } from '../../packages/cli/src/connection/connect-cluster.ts';

async function forward(from: number, to: number): Promise<Disposable> {
  const sockets: Socket[] = [];
  const server = createServer((caller) => {
    const target = connect(to, '127.0.0.1');
    for (const socket of [caller, target]) sockets.push(socket.on('error', () => {}));
    caller.pipe(target).pipe(caller);
  });
  await once(server.listen(from, '127.0.0.1'), 'listening');
  return {
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

test('commands: the second address is used when the first fails, although it was down at the start', async () => {
  using folder = temporaryFolder();
  const port = await freeBasePort();
  const urlAt = (offset: number): string => `http://127.0.0.1:${port + offset}`;
  const dataDir = join(folder.path, 'data');
  await using _node = await createNode({
    id: 'n1',
    dataDir,
    listen: `127.0.0.1:${port}`,
    peers: { n1: urlAt(3) },
  });
  using first = await forward(port + 1, port);
  const cluster = [urlAt(1), urlAt(2)];
  const start = (line: string) =>
    mendlog([...line.split(' '), '--cluster', cluster.join()], { cwd: folder.path });
  await using _ship = start('ship app app.log --state state');

  const { signal } = new AbortController();
  await using running = await connectCluster({ cluster }, signal);
  await running.client.partition('app').append('zero');
  await using tail = start('tail app -f');
  const passes = async (line: string): Promise<void> => {
    appendFileSync(join(folder.path, 'app.log'), `${line}\n`);
    await untilPrinted(tail, line);
    await eventually(
      'a query',
      () => running.client.query('app', line),
      ({ rows }) => rows.length === 1,
    );
    expect(await running.client.cluster.jobs()).not.toHaveProperty('unreachable');
  };

  await passes('apple');
  using _second = await forward(port + 2, port);
  first[Symbol.dispose]();
  await passes('banana');
});
