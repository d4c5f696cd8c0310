/**
 * The shutdown of a node's or gateway's API. Each phase is bounded:
 *
 *   serving --> leaving --> draining clients --> draining peers --> closed
 *
 * While leaving, only /readyz fails, so that load balancers can notice. Peers and gateways are drained last,
 * because they keep a partition available while its clients move.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import type { ConnectionKind } from '@mendlog/transport/served-connections';
import { REQUEST_SETTINGS } from '../../settings/node-settings.ts';
import { SERVER_SETTINGS, type ShutdownOptions } from '../../settings/server-settings.ts';
import { valuesOf } from '../../settings/setting.ts';

export interface Drainable {
  /** Rejects new calls and connections of this kind. Resolves when those in flight have been answered. */
  drain(kind: ConnectionKind, timeoutMs: number): Promise<void>;
}

/** How long to drain peer connections: enough for a forwarded write at the default write timeout. */
const PEERS_TIMEOUT_MS = valuesOf(REQUEST_SETTINGS).writeTimeoutMs;

export async function drainServer(
  runtime: Runtime,
  server: Drainable,
  options?: ShutdownOptions,
): Promise<void> {
  const { delayMs, timeoutMs } = valuesOf(SERVER_SETTINGS.shutdown, options);
  if (delayMs > 0) await runtime.pause(delayMs);
  await server.drain('clients', timeoutMs);
  await server.drain('peers', PEERS_TIMEOUT_MS);
}
