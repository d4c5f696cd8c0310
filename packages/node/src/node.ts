/** `createNode`: a node on the real ports, which are LMDB, an HTTP server, WebSockets and the system clock. */

import type { Duplex } from 'node:stream';
import { loadKernel } from '@mendlog/merkle';
import { systemNetwork } from '@mendlog/transport/websocket';
import { mountedHandler, type NodeHandler } from './api/mounted-handler.js';
import { createApiServer } from './api/server.js';
import { checkNodeOptions } from './config/check-node-options.js';
import type { LoneNodeOptions, NodeOptions } from './config/node-options.js';
import { startNode } from './node-lifecycle.js';
import { openNodeStore } from './node-store.js';
import type { Service } from './service.js';
import type { BackupOptions } from './storage/backup/create-backup.js';
import type { BackupManifest } from './storage/backup/manifest.js';

export interface MendlogNode extends AsyncDisposable {
  readonly id: string;
  readonly url: string;
  readonly service: Service;
  /**
   * REST, tRPC and WebSockets below a path of a server that is there already, beside the node's own address. Throws BAD_CONFIG.
   */
  handler(path: string): NodeHandler;
  /** For `createClient({ nodes: [node] })`, which calls it. Undefined once the node is closed. */
  connect(): Duplex | undefined;
  /**
   * Makes a backup of this node's data in an empty or missing folder, while it serves. Rejects with BAD_CONFIG,
   * DISK_FULL, LOG_DAMAGED or CLOSED, and has then left nothing there.
   */
  backup(folder: string, options?: BackupOptions): Promise<BackupManifest>;
  /** Ends what is under way, flushes and frees the port. */
  close(): Promise<void>;
}

/**
 * Starts a node. Resolves when it listens and a majority of the nodes is alive and votes, or some seconds after it listens.
 * Rejects with BAD_CONFIG, DATA_DIR_LOCKED, DISK_FULL or FORMAT_UNKNOWN, and has then left nothing running.
 */
export function createNode(options: LoneNodeOptions): Promise<MendlogNode>;
export function createNode(options: NodeOptions): Promise<MendlogNode>;
export async function createNode(given: NodeOptions | LoneNodeOptions): Promise<MendlogNode> {
  const options = checkNodeOptions(given);
  const { url, service, server, storage, close } = await startNode(options, {
    ...systemNetwork,
    kernel: loadKernel(),
    openStorage: (found) => openNodeStore(options, found),
    createServer: createApiServer,
  });
  return {
    id: options.id,
    url,
    service,
    handler: (path) => mountedHandler(path, server.requests),
    connect: () => server.connect(),
    backup: (folder, how = {}) => storage.disk.backup(folder, how),
    close,
    [Symbol.asyncDispose]: close,
  };
}
