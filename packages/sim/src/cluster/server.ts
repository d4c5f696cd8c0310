/**
 * A simulated node's server: the production admission control and dispatch, on simulated sockets instead of HTTP and
 * WebSockets.
 */
import { MendlogError } from '@mendlog/core';
import type { ApiServerOptions } from '@mendlog/node';
import {
  API,
  binaryEndpoint,
  type GuardedRequest,
  type NodeServer,
  RequestGuard,
} from '@mendlog/node/internal';
import { ConnectionFaults } from '@mendlog/transport/connection-faults';
import { latestCommon, PEER_PROTOCOLS, PROTOCOLS } from '@mendlog/transport/protocol';
import {
  type ConnectionKind,
  ServedConnections,
  type ServedConnectionsOptions,
} from '@mendlog/transport/served-connections';
import type { Listener, Network } from '../world/network.ts';
import type { SimProcess } from '../world/process.ts';

interface ServerPorts extends Pick<ServedConnectionsOptions<GuardedRequest>, 'grant'> {
  readonly network: Network;
  readonly process: SimProcess;
}

export function createServer(
  options: ApiServerOptions,
  { network, process, ...limits }: ServerPorts,
): NodeServer {
  const { gate, log } = options;
  const faults = new ConnectionFaults({ warn: log.warn, nowMs: () => process.now() });
  const guard = new RequestGuard(options, process);
  const endpoint = binaryEndpoint(API.declarations, guard, { clock: process, gate, log });
  const served = new ServedConnections(process, {
    ...endpoint,
    ...limits,
    faults,
    hasNotice: options.hasNotice,
    clusterLabel: options.clusterLabel,
  });
  const draining = new Set<ConnectionKind>();
  const listener: Listener = {
    process,
    accept(socket, { token, protocols = PROTOCOLS }, respond) {
      const request: GuardedRequest = {
        headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
        socket: { remoteAddress: '127.0.0.1', bytesRead: 0, once() {} },
        once() {},
      };
      if (draining.has(guard.isPeer(request) ? 'peers' : 'clients'))
        return respond(new MendlogError('UNREACHABLE', 'the server is shutting down'));
      guard.afterLookup(request, () => {
        if (!socket.isOpen || network.listeners.get(process.host) !== listener) return socket.terminate();
        const refusal = served.refusalOf(request);
        const code = refusal?.status.startsWith('401') ? 'UNAUTHORIZED' : 'UNREACHABLE';
        if (refusal !== undefined) return respond(new MendlogError(code, refusal.why));
        const protocol = latestCommon(protocols, guard.isPeer(request) ? PEER_PROTOCOLS : PROTOCOLS) ?? '';
        const cluster = served.publishLabel();
        socket.events = served.accept(request, socket, { protocol });
        respond({ grant: served.grant, protocol, node: options.nodeId, cluster });
      });
    },
  };
  const stopListening = (): void => void network.listeners.delete(process.host);
  process.onExit(stopListening);
  return {
    faults,
    async listen({ host, port }) {
      network.listeners.set(process.host, listener);
      return `http://${host}:${port}`;
    },
    notify: () => served.notify(),
    announce: (notice) => served.announce(notice),
    drain(kind, timeoutMs) {
      draining.add(kind);
      return served.drain(kind, timeoutMs);
    },
    async close() {
      stopListening();
      served.close();
    },
  };
}
