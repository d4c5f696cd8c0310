// A TCP load balancer that takes turns.
import { connect, createServer, type Socket } from 'node:net';
import { listenLocally } from './listen.ts';

interface Balancer extends Disposable {
  readonly url: string;
  /** Drops every open connection. */
  dropAll(): void;
}

/** `portsOf` returns the loopback ports that are in service. A connection to one that is down is dropped. */
export async function startBalancer(portsOf: () => readonly number[]): Promise<Balancer> {
  const open = new Set<Socket>();
  let turn = 0;
  const server = createServer((front) => {
    const ports = portsOf();
    const back = connect(ports[turn++ % ports.length] ?? 0, '127.0.0.1');
    for (const socket of [front, back]) socket.on('error', () => [front, back].map((one) => one.destroy()));
    open.add(front.on('close', () => open.delete(front)));
    front.pipe(back).pipe(front);
  });
  const dropAll = (): void => {
    for (const socket of open) socket.destroy(new Error('dropped'));
  };
  return {
    url: await listenLocally(server),
    dropAll,
    [Symbol.dispose]() {
      server.close();
      dropAll();
    },
  };
}
