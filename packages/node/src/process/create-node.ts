/** `createNode`: runs a node in this thread or in a worker thread. */
import { MendlogError } from '@mendlog/core';
import { mountedHandler } from '../api/http/mounted-handler.js';
import { checkNodeOptions } from './config/check-node-options.js';
import type { LoneNodeOptions, NodeOptions } from './config/node-options.js';
import type { MendlogNode } from './lifecycle/mendlog-node.js';
import { startSystemNode } from './lifecycle/system-node.js';
import { startWorkerNode } from './worker/worker-node.js';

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
  return {
    ...node,
    async backup(folder, backupOptions) {
      if (typeof folder === 'string') return await node.backup(folder, backupOptions);
      throw new MendlogError('BAD_CONFIG', 'the first argument of backup() must be the path of a directory');
    },
  };
}

async function startInThisThread(options: NodeOptions): Promise<MendlogNode> {
  const { url, service, server, storage, close } = await startSystemNode(options);
  return {
    id: options.id,
    url,
    service,
    handler: (path) => mountedHandler(path, server.requests),
    connect: () => server.connect(),
    backup: (folder, backupOptions = {}) => storage.disk.backup(folder, backupOptions),
    close,
    [Symbol.asyncDispose]: close,
  };
}
