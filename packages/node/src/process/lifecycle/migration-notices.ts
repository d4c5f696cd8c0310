/** Logs a node's progress and serves its health probes while it migrates its store, before it can serve requests. */

import { createServer } from 'node:http';
import type { MigrationOptions } from '@mendlog/storage';
import { STORE_FORMAT } from '@mendlog/storage/data-dir';
import { ConnectionFaults } from '@mendlog/transport/connection-faults';
import type { ServerPsk } from '@mendlog/transport/psk';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { bind } from '../../api/http/bind.ts';
import { serveProbe } from '../../api/http/livez-readyz.ts';
import { serveTlsToo } from '../../api/http/tls-detection.ts';
import type { Log } from '../../common/log.ts';
import { parseListen } from '../../common/parse-addresses.ts';
import type { NodeOptions } from '../config/node-options.ts';

const PROGRESS_MS = 5000;
const TIMEOUT_MS = 10_000;

export function migrationNotices(
  options: NodeOptions,
  psk: ServerPsk,
  log: Log,
): Required<Pick<MigrationOptions, 'onMigration' | 'onProgress'>> {
  let loggedMs = systemRuntime.now();
  return {
    async onMigration(format) {
      log.info('migrating the store', { folder: options.dataDir, from: format, to: STORE_FORMAT });
      return await serveProbes(options, psk, log);
    },
    onProgress({ step, share }) {
      if (systemRuntime.now() < loggedMs + PROGRESS_MS) return;
      loggedMs = systemRuntime.now();
      log.info('migrating the store', { step, percent: Math.floor(100 * share) });
    },
  };
}

/**
 * Serves only the health probes at the node's address. Other connections are closed, so that peers and clients treat
 * the node as down.
 */
async function serveProbes({ listen, tls }: NodeOptions, psk: ServerPsk, log: Log): Promise<AsyncDisposable> {
  const server = createServer((request, response) => {
    response.setHeader('connection', 'close');
    if (!serveProbe(request, response, () => 'migrating its store')) request.socket.destroy();
  });
  const connections = serveTlsToo(server, {
    psk,
    certificates: tls,
    timeoutMs: TIMEOUT_MS,
    faults: new ConnectionFaults({ warn: () => {} }),
    log,
  });
  // If the address cannot be bound, the node's own server reports why.
  server.on('error', () => {});
  await bind(server, { ...parseListen(listen), exclusive: true }).catch(() => {});
  return { [Symbol.asyncDispose]: connections.close };
}
