/**
 * /livez and /readyz, for supervisors and load balancers. They reveal nothing and cost no call, so they are
 * served before every check of the caller.
 *
 * A node that is recovering, or that some peers cannot reach yet, can coordinate calls, so it passes /readyz. It does not
 * count toward every quorum yet, so it fails /readyz?synced=true, which tells a rolling update whether it may stop the
 * next node.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isMajorityAlive, type Peers } from '../../peers/peer-heartbeats.ts';
import type { Authenticator } from '../access/authentication.ts';

const AWAITING = 'waiting for connections with';
const FOUNDING = 'waiting to found a cluster with';

export type Readiness =
  | 'ready'
  | 'starting'
  | 'migrating its store'
  | 'waiting to be added'
  | 'removed from the cluster'
  | 'cannot rejoin its cluster'
  | 'no majority of nodes is reachable'
  | 'its disk is stalled'
  | 'its thread pool is full'
  | 'tokens are not synced'
  | `${typeof FOUNDING} ${string}`
  | 'applying zones'
  | 'recovering'
  | `${typeof AWAITING} ${string}`
  | 'shutting down';

export type ProcessPhase = 'starting' | 'running' | 'shutting down';

interface ProcessState {
  readonly phase: ProcessPhase;
  /**
   * Whether the node is still waiting for its peers to see it as alive. It is reported as starting, since they would
   * route nothing to it.
   */
  readonly isAwaitingPeers?: boolean;
  /** Whether the store is in sync on all partitions. Defaults to true, for a gateway. */
  readonly isInSync?: boolean;
  /** The peers that are up, but not yet connected with the node in both directions. */
  readonly awaitedPeers?: readonly string[];
  /** The peers that are down, and without which this empty node does not found a cluster. */
  readonly absentFounders?: readonly string[];
  readonly isApplyingZones?: boolean;
  readonly isDiskStalled?: boolean;
  readonly isPoolStalled?: boolean;
}

export function readinessOf(
  state: ProcessState,
  peers: Pick<Peers, 'voters' | 'isAlive' | 'view'>,
  access: Pick<Authenticator, 'mode' | 'servesTokens'>,
): Readiness {
  const { phase, isInSync = true, awaitedPeers = [], absentFounders = [] } = state;
  if (phase !== 'running') return phase;
  if (peers.view.standing === 'waiting') return 'waiting to be added';
  if (peers.view.standing === 'removed') return 'removed from the cluster';
  if (peers.view.cannotRejoin) return 'cannot rejoin its cluster';
  if (state.isAwaitingPeers) return 'starting';
  if (!isMajorityAlive(peers, peers.voters)) return 'no majority of nodes is reachable';
  if (absentFounders.length > 0) return `${FOUNDING} ${absentFounders.join(', ')}`;
  if (state.isDiskStalled) return 'its disk is stalled';
  if (state.isPoolStalled) return 'its thread pool is full';
  if (access.mode !== 'open' && !access.servesTokens) return 'tokens are not synced';
  if (state.isApplyingZones) return 'applying zones';
  // These come last: a plain /readyz passes in these states, so they must not hide any other problem.
  if (!isInSync) return 'recovering';
  return awaitedPeers.length > 0 ? `${AWAITING} ${awaitedPeers.join(', ')}` : 'ready';
}

/** Whether a process in this state can take calls and, if `mustBeSynced`, counts toward every quorum. */
export function passesProbe(state: Readiness, mustBeSynced: boolean): boolean {
  return state === 'ready' || (!mustBeSynced && (state === 'recovering' || state.startsWith(AWAITING)));
}

/** Matches /livez, /readyz and /ready, which is the path that Loki's clients probe. */
const PROBE = /^\/(livez|readyz?)(?:\?(.*))?$/;
const OK = { status: 200, text: 'ok' };

/** Returns true if the request was a probe and has been served. */
export function serveProbe(
  { url = '', method }: IncomingMessage,
  response: ServerResponse,
  readiness: () => Readiness,
): boolean {
  const [, probe, query = ''] = PROBE.exec(url) ?? [];
  if (probe === undefined) return false;
  // HAProxy checks with OPTIONS by default.
  if (method !== 'GET' && method !== 'HEAD' && method !== 'OPTIONS') {
    response.writeHead(405, { allow: 'GET, HEAD, OPTIONS' }).end();
    return true;
  }
  const { status, text } = probe === 'livez' ? OK : readyResponse(readiness(), query);
  response.statusCode = status;
  response.setHeader('content-type', 'text/plain; charset=utf-8');
  response.end(`${text}\n`);
  return true;
}

function readyResponse(state: Readiness, query: string): { status: number; text: string } {
  const parameters = new URLSearchParams(query);
  const synced = parameters.get('synced') ?? 'false';
  // A mistyped name or value must not select the weaker check. Other parameters, as against caches, are ignored.
  if ([...parameters.keys()].some((name) => /^s[iy]n[ck]/i.test(name) && name !== 'synced'))
    return { status: 400, text: 'the parameter must be named synced' };
  if (synced !== 'true' && synced !== 'false') return { status: 400, text: 'synced must be true or false' };
  return passesProbe(state, synced === 'true') ? OK : { status: 503, text: state };
}

/** Whether a request asks for no more than the cluster's status, which needs no token and so no TLS. */
export function isAnonymousHealthCheck({ url = '', headers }: IncomingMessage): boolean {
  return headers.authorization === undefined && /^\/api\/health(?:\?|$)/.test(url);
}
