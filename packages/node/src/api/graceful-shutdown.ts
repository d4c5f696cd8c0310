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
import { NODE_DEFAULTS } from '../common/node-defaults.js';

export interface ShutdownOptions {
  /** How long to keep serving after /readyz has begun to fail. Defaults to 0. */
  readonly delayMs?: number | undefined;
  /** How long clients' calls in flight may take before their connections are closed. Defaults to 5 s. */
  readonly timeoutMs?: number | undefined;
}

export interface Drainable {
  /** Rejects new calls and connections of this kind. Resolves when those in flight have been answered. */
  drain(kind: ConnectionKind, timeoutMs: number): Promise<void>;
}

/** Enough for a forwarded write at the default timeout. */
const PEERS_TIMEOUT_MS = NODE_DEFAULTS.writeTimeoutMs;

export async function drainServer(
  runtime: Runtime,
  server: Drainable,
  { delayMs = 0, timeoutMs = NODE_DEFAULTS.shutdownTimeoutMs }: ShutdownOptions = {},
): Promise<void> {
  if (delayMs > 0) await runtime.pause(delayMs);
  await server.drain('clients', timeoutMs);
  await server.drain('peers', PEERS_TIMEOUT_MS);
}
