import { once } from 'node:events';
import type { ListenOptions, Server } from 'node:net';

/**
 * Makes a server listen, and resolves to the host that it has bound. `::` means all IPv6 and IPv4 addresses, so on a
 * machine without IPv6 it means all IPv4 addresses.
 */
export async function bind(server: Server, options: ListenOptions & { host: string }): Promise<string> {
  try {
    await once(server.listen(options), 'listening');
    return options.host;
  } catch (error) {
    if (options.host !== '::' || !NO_IPV6.includes(Object(error).code)) throw error;
    return await bind(server, { ...options, host: '0.0.0.0' });
  }
}

const NO_IPV6 = ['EAFNOSUPPORT', 'EPROTONOSUPPORT', 'EADDRNOTAVAIL'];
