/** `createNode`: runs a node on the production ports (LMDB, HTTP, WebSockets and the system clock). */

import { hostname } from 'node:os';
import type { Duplex } from 'node:stream';
import { loadKernel, loadMatcher } from '@mendlog/merkle';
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
   * Returns a handler that mounts REST, tRPC and WebSockets under `path` on an existing HTTP server. The node
   * also keeps serving its own address. Throws BAD_CONFIG.
   */
  handler(path: string): NodeHandler;
  /** Opens an in-process connection for `createClient({ nodes: [node] })`. Undefined after close(). */
  connect(): Duplex | undefined;
  /**
   * Writes an online backup of this node's data to an empty or missing directory. Rejects with BAD_CONFIG,
   * DISK_FULL, LOG_DAMAGED or CLOSED, leaving nothing behind.
   */
  backup(folder: string, options?: BackupOptions): Promise<BackupManifest>;
  /** Rejects new calls, answers those in flight, flushes the store and releases the port. */
  close(): Promise<void>;
}

/**
 * Starts a node. Resolves once it is listening and a majority of nodes is up and in sync, or after waiting a
 * few seconds for that. Rejects with BAD_CONFIG, DATA_DIR_LOCKED, DISK_FULL or FORMAT_UNKNOWN, leaving
 * nothing running.
 */
export function createNode(options: LoneNodeOptions): Promise<MendlogNode>;
export function createNode(options: NodeOptions): Promise<MendlogNode>;
export async function createNode(given: NodeOptions | LoneNodeOptions): Promise<MendlogNode> {
  const options = checkNodeOptions(given);
  const { url, service, server, storage, close } = await startNode(options, {
    ...systemNetwork,
    hostname: hostname(),
    kernel: loadKernel(),
    matcher: loadMatcher(),
    openStorage: (context) => openNodeStore(options, context),
    createServer: createApiServer,
  });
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
