/**
 * /livez and /readyz, for supervisors and load balancers. They reveal nothing and cost no call, so they are
 * served before every check of the caller.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Access } from '../access/authentication.js';
import type { Peers } from '../replication/membership/failure-detector.js';
import { isMajorityAlive } from '../replication/membership/live-majority.js';

export type Readiness =
  | 'ready'
  | 'starting'
  | 'migrating its store'
  | 'waiting to be added'
  | 'removed from the cluster'
  | 'cannot rejoin its cluster'
  | 'no majority of nodes is reachable'
  | 'tokens are not synced'
  | 'shutting down';

export type ProcessPhase = 'starting' | 'running' | 'shutting down';

/** A node is still starting while `isAwaitingPeers`: until then, its peers would route nothing to it. */
export function readinessOf(
  { phase, isAwaitingPeers = false }: { phase: ProcessPhase; isAwaitingPeers?: boolean },
  peers: Pick<Peers, 'voters' | 'isAlive' | 'view'>,
  access: Pick<Access, 'mode' | 'servesTokens'>,
): Readiness {
  if (phase !== 'running') return phase;
  if (peers.view.standing === 'waiting') return 'waiting to be added';
  if (peers.view.standing === 'removed') return 'removed from the cluster';
  if (peers.view.cannotRejoin) return 'cannot rejoin its cluster';
  if (isAwaitingPeers) return 'starting';
  if (!isMajorityAlive(peers, peers.voters)) return 'no majority of nodes is reachable';
  return access.mode === 'open' || access.servesTokens ? 'ready' : 'tokens are not synced';
}

/** Loki's senders ask for /ready. */
const PROBE = /^\/(livez|readyz?)(?:\?|$)/;

/** Returns true if the request was a probe and has been served. */
export function serveProbe(
  { url = '', method }: IncomingMessage,
  response: ServerResponse,
  readiness: () => Readiness,
): boolean {
  const probe = PROBE.exec(url)?.[1];
  if (probe === undefined) return false;
  // HAProxy checks with OPTIONS by default.
  if (method !== 'GET' && method !== 'HEAD' && method !== 'OPTIONS') {
    response.writeHead(405, { allow: 'GET, HEAD, OPTIONS' }).end();
    return true;
  }
  const state = probe === 'livez' ? 'ready' : readiness();
  response.statusCode = state === 'ready' ? 200 : 503;
  response.setHeader('content-type', 'text/plain; charset=utf-8');
  response.setHeader('cache-control', 'no-store');
  response.end(state === 'ready' ? 'ok\n' : `${state}\n`);
  return true;
}

/** Whether a request asks for no more than the cluster's status, which needs no token and so no TLS. */
export function isAnonymousHealthCheck({ url = '', headers }: IncomingMessage): boolean {
  return headers.authorization === undefined && /^\/api\/health(?:\?|$)/.test(url);
}
