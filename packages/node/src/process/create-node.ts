/** `createNode`: runs a node in this thread or in a worker thread. */

import { checkNames, MendlogError } from '@mendlog/core';
import { lazyModule } from '@mendlog/transport/file-descriptors';
import { ownAccessMode } from '../api/access/open-or-token-access.ts';
import { handlerFactory } from '../api/http/mounted-handler.ts';
import { API } from './all-calls.ts';
import { checkNodeOptions } from './config/check-node-options.ts';
import type { LoneNodeOptions, NodeOptions } from './config/node-options.ts';
import type { HostedNode, MendlogNode } from './lifecycle/mendlog-node.ts';
import { nodeHealth, nodeReady } from './lifecycle/node-health.ts';
import { startWorkerNode } from './worker/worker-node.ts';

/** Storage, replication and metrics are loaded only by a thread that runs a node. */
const loadSystemNode = /* @__PURE__ */ lazyModule(() => import('./lifecycle/system-node.ts'));

/**
 * Starts a node. Resolves once it is listening and a majority of nodes is up and in sync, or after waiting a
 * few seconds for that. Rejects with BAD_CONFIG, DATA_DIR_LOCKED, DISK_FULL or FORMAT_UNKNOWN, leaving
 * nothing running.
 */
export function createNode(options: LoneNodeOptions): Promise<MendlogNode>;
export function createNode(options: NodeOptions): Promise<MendlogNode>;
export async function createNode(given: NodeOptions | LoneNodeOptions): Promise<MendlogNode> {
  const options = checkNodeOptions(given);
  const node = await (options.worker === true ? startWorkerNode(options) : startInThisThread(options));
  const { id, url, service, connect, close } = node;
  return {
    id,
    url,
    service,
    connect,
    close,
    [Symbol.asyncDispose]: close,
    handler: handlerFactory(API.rest, node.requests, {
      access: ownAccessMode(options),
      onGated: () => closeUnguardedPort(node, options),
    }),
    async ready(readyOptions) {
      checkNames('ready', readyOptions ?? {}, new Set(['timeoutMs', 'signal', 'synced']));
      await nodeReady(node, readyOptions);
    },
    async health(healthOptions) {
      checkNames('health', healthOptions ?? {}, new Set(['synced']));
      return await nodeHealth(node, healthOptions);
    },
    async backup(folder, backupOptions) {
      checkNames('backup', backupOptions ?? {}, new Set(['signal', 'onProgress']));
      if (typeof folder === 'string') return await node.backup(folder, backupOptions);
      throw new MendlogError('BAD_CONFIG', 'the first argument of backup() must be the path of a directory');
    },
  };
}

/**
 * Without a secret, anyone could get around `authorize` on the node's own port, even by posing as a peer. So a lone node
 * closes that port. Throws BAD_CONFIG for a node of a cluster, which needs it.
 */
function closeUnguardedPort(node: HostedNode, { secret, access, join }: NodeOptions): void {
  if (secret !== undefined || access === 'open') return;
  if (!node.service.isStandalone || join !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      'authorize needs a cluster secret: without one, anyone could read and delete all data on the ports of the nodes',
    );
  node.closePorts();
}

async function startInThisThread(options: NodeOptions): Promise<HostedNode> {
  const { startSystemNode } = await loadSystemNode();
  const { url, service, server, storage, readiness, close } = await startSystemNode(options);
  return {
    id: options.id,
    url,
    service,
    requests: server.requests,
    readiness,
    connect: () => server.connect(),
    closePorts: server.closePorts,
    backup: (folder, backupOptions = {}) => storage.disk.backup(folder, backupOptions),
    close,
  };
}
