// A TCP load balancer that takes turns.
import { connect, createServer, type Socket } from 'node:net';
import { listenLocally } from './listen.ts';

/** `portsOf` returns the loopback ports that are in service. A connection to one that is down is dropped. */
export async function startBalancer(portsOf: () => readonly number[]): Promise<{ url: string } & Disposable> {
  const open = new Set<Socket>();
  let turn = 0;
  const server = createServer((front) => {
    const ports = portsOf();
    const back = connect(ports[turn++ % ports.length] ?? 0, '127.0.0.1');
    for (const socket of [front, back]) socket.on('error', () => [front, back].map((one) => one.destroy()));
    open.add(front.on('close', () => open.delete(front)));
    front.pipe(back).pipe(front);
  });
  return {
    url: await listenLocally(server),
    [Symbol.dispose]() {
      server.close();
      for (const socket of open) socket.resetAndDestroy();
    },
  };
}
