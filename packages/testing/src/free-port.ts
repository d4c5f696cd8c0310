/** Picks a port for a node whose address must be known before it listens. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** The port is not reserved: another process may take it before the node does. */
export async function freePort(): Promise<number> {
  const server = createServer().listen({ port: 0, host: '127.0.0.1', exclusive: true });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}
