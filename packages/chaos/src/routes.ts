/**
 * Preloaded into a node: sends its connections through its own links, whichever address of a peer it dials. A node
 * that cannot reach a peer tries the address that the peer advertises, and would otherwise escape the fault.
 *
 * CHAOS_ROUTES maps each port that the node may dial to the port of a link, as JSON.
 */
import { Socket } from 'node:net';

const routes: Readonly<Record<string, number>> = JSON.parse(process.env.CHAOS_ROUTES ?? '{}');

Socket.prototype.connect = new Proxy(Socket.prototype.connect, {
  apply(connect, socket: Socket, args: unknown[]) {
    // `net.connect` passes its arguments as one array.
    const [options] = args.flat();
    if (typeof options === 'object' && options !== null && 'port' in options)
      options.port = routes[String(options.port)] ?? options.port;
    return Reflect.apply(connect, socket, args);
  },
});
