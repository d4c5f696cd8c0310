/** A gateway: a separate process that serves the cluster's API and stores nothing. */

import { type ClusterLayout, layoutChange, layoutText } from '@mendlog/core/cluster';
import { loadKernel } from '@mendlog/merkle';
import { unsealSecret } from '@mendlog/storage/formats';
import { isStrictByEnvironment, supervise, tasksOf } from '@mendlog/transport/tasks';
import { systemNetwork } from '@mendlog/transport/websocket';
import { Authenticator } from '../../api/access/authentication.ts';
import { ClusterAccess, ownAccessMode } from '../../api/access/open-or-token-access.ts';
import { credentialsOf } from '../../api/access/peer-credentials.ts';
import { TokenRefusals } from '../../api/access/token-refusals.ts';
import { batchHandlers } from '../../api/calls/batches/handlers.ts';
import { clusterOnGateway } from '../../api/calls/cluster/handlers.ts';
import { Nodes } from '../../api/calls/cluster-nodes.ts';
import { clusterHistory } from '../../api/calls/healing/gather-history.ts';
import { hintsOnGateway } from '../../api/calls/hints/handlers.ts';
import { clusterJobs } from '../../api/calls/jobs/cluster-jobs.ts';
import { jobsOnGateway } from '../../api/calls/jobs/handlers.ts';
import { membershipHandlers } from '../../api/calls/membership/handlers.ts';
import { merkleOnGateway } from '../../api/calls/merkle/handlers.ts';
import { partitionsOnGateway } from '../../api/calls/partitions/handlers.ts';
import { processHandlers, type Supervisor } from '../../api/calls/processes/handlers.ts';
import { relayHandlers } from '../../api/calls/relay/handlers.ts';
import { tokenHandlers } from '../../api/calls/tokens/handlers.ts';
import { verificationOnGateway } from '../../api/calls/verification/handlers.ts';
import { OriginGuard } from '../../api/http/block-cross-site-requests.ts';
import { drainServer } from '../../api/http/drain-and-shut-down.ts';
import { readinessOf } from '../../api/http/livez-readyz.ts';
import type { CertificateFiles } from '../../api/http/load-and-reload-certificates.ts';
import type { HttpTimeouts } from '../../api/http/server.ts';
import { TrustedProxies } from '../../api/http/trusted-proxies.ts';
import { ViewerConnections } from '../../api/http/viewer-connections.ts';
import { processMetrics } from '../../api/metrics/process-metrics.ts';
import { AdmissionControl } from '../../api/overload/admission-control.ts';
import { AppendKeyBinding } from '../../cluster/tokens/append-key-binding.ts';
import { TokenStore } from '../../cluster/tokens/token-store.ts';
import { TokenSync } from '../../cluster/tokens/token-sync.ts';
import { clusterSecrets, connectionKey, previousSecrets } from '../../common/cluster-secret.ts';
import { type Log, neverThrowing } from '../../common/log.ts';
import { parseListen } from '../../common/parse-addresses.ts';
import { checkPeers } from '../../common/peer-list.ts';
import type { Optional } from '../../common/with-defaults.ts';
import { Clocks } from '../../peers/clock-skew.ts';
import { MembershipView } from '../../peers/membership-view.ts';
import { isMajorityAlive, Peers } from '../../peers/peer-heartbeats.ts';
import { Placement } from '../../peers/replica-set-cache.ts';
import { TailService } from '../../replica/tails/tail-service.ts';
import { checkTimeoutOrder, SERVER_SETTINGS, type ServerOptions } from '../../settings/server-settings.ts';
import { valuesOf } from '../../settings/setting.ts';
import { createApiServer, type NodeCalls } from '../all-calls.ts';
import { authorizedHandlers, gatewayHandlers } from '../all-handlers.ts';
import { checkSection, HTTP_TIMEOUTS, type OptionRule } from '../config/check-node-options.ts';
import { binaryCalls as extensionBinaryCalls, recordsWithIngest } from '../extensions.ts';
import { chooseGatewaySecrets } from '../startup/choose-secret.ts';
import { GatewayCluster } from './gateway-cluster.ts';
import { gatewayRecords } from './gateway-records.ts';

/** The options of `createGateway()`. */
export interface GatewayOptions extends ServerOptions {
  /** One or more `host:port` addresses, each of which serves the full API. */
  readonly listen: readonly string[];
  /** Node URLs by node ID. The gateway follows membership changes from any of them. */
  readonly nodes: Readonly<Record<string, string>>;
  /** The cluster secret, as text or the bytes of its file. */
  readonly secret?: string | Uint8Array | undefined;
  /** The secret that is being rotated out. The gateway accepts both. */
  readonly previousSecret?: string | Uint8Array | undefined;
  /** Certificate files for HTTPS, on the same port. */
  readonly tls?: CertificateFiles | undefined;
  /** How long a caller may take to send a request. */
  readonly httpTimeouts?: Optional<HttpTimeouts> | undefined;
  /** A logger, such as pino or `console`. By default, nothing is logged. */
  readonly log?: Log | undefined;
  /** Lets callers kill and restart nodes, to demonstrate recovery. */
  readonly supervisor?: Supervisor | undefined;
}

/** A running gateway, returned by `createGateway()`. */
export interface Gateway extends AsyncDisposable {
  /** The URLs of the addresses in `listen`. */
  readonly urls: readonly string[];
  /** Rejects new calls, answers those in flight and releases the ports. */
  close(): Promise<void>;
}

/** A gateway is not a cluster member, so its ID matches no node. */
const NO_NODE = '';

const OPTIONS: Record<keyof GatewayOptions, OptionRule> = {
  listen: 'other',
  nodes: 'other',
  secret: 'other',
  previousSecret: 'other',
  httpTimeouts: HTTP_TIMEOUTS,
  log: 'other',
  supervisor: 'other',
  ...SERVER_SETTINGS,
};

export async function startGateway(options: GatewayOptions): Promise<Gateway> {
  checkSection('', options, OPTIONS);
  checkPeers(options.nodes, 'nodes');
  const addresses = options.listen.map(parseListen);
  const [secrets] = addresses.map(({ host }) => clusterSecrets(options.secret, host));
  if (secrets === undefined) throw new TypeError('listen is empty: give at least one host:port');
  ownAccessMode(options);
  const settings = valuesOf(SERVER_SETTINGS, options);
  const { tokenLeaseMs, suspectAfterMs, deadAfterMs, replicationFactor, tailsMax } = settings;
  checkTimeoutOrder(options);
  const kernel = loadKernel();
  const log = neverThrowing(options.log);
  const nodes = new Map(Object.entries(options.nodes));
  const sites = new OriginGuard(options.http ?? {}, nodes.values());
  const proxies = new TrustedProxies(options.http?.trustedProxies);
  const layout = { nodes: [...nodes.keys()].sort(), replicationFactor };
  const runtime = supervise(systemNetwork.runtime, { log, isStrict: isStrictByEnvironment() });
  const view = new MembershipView({ runtime, self: NO_NODE, nodes, replicationFactor });
  const placement = new Placement(layout.nodes, replicationFactor).follow(view);
  const previous = previousSecrets(options);
  const { accepted, others } = await chooseGatewaySecrets([...nodes.values()], { kernel, secrets, previous });
  const credentials = credentialsOf(kernel, accepted, secrets.meant);
  const [key, ...older] = credentials.keys;
  const otherKeys = [...older, ...others.map((other) => connectionKey(kernel, other))];
  const cluster = new GatewayCluster({ runtime, view, log, nodes });
  const peers = new Peers<NodeCalls>({
    ...systemNetwork,
    runtime,
    self: NO_NODE,
    nodes,
    view,
    ...key,
    extensionCalls: extensionBinaryCalls.peer,
    otherKeys,
    log,
    suspectAfterMs,
    deadAfterMs,
    onResponse: (heartbeat) => cluster.admit(heartbeat),
    onClosed: (nodeId) => cluster.onClosed(nodeId),
  });
  const clocks = new Clocks({ runtime, peers, view, log });
  warnOfOtherLayouts(peers, layout, log);
  const clusterNodes = new Nodes<NodeCalls>(peers, placement);
  const tails = new TailService({ runtime, peers, placement, clocks, tailsMax });
  const viewers = new ViewerConnections({ log, tailsMax });
  const records = gatewayRecords(clusterNodes, tails);
  const tokens = new TokenStore({ clocks });
  const tokenSync = new TokenSync({ runtime, peers, tokens, log });
  const appendKeys = new AppendKeyBinding({ kernel, secret: accepted.at(-1) ?? accepted[0] });
  followHashSecret(peers, accepted, appendKeys);
  const clusterAccess = new ClusterAccess(options, { runtime, peers, log });
  const refusals = new TokenRefusals(runtime, log);
  const jobs = clusterJobs(runtime, peers);
  const handlers = gatewayHandlers(clusterNodes, {
    records: recordsWithIngest(runtime, records),
    batches: batchHandlers(records),
    relay: relayHandlers(peers),
    partitions: partitionsOnGateway(clusterNodes),
    cluster: clusterOnGateway(
      clusterNodes,
      { runtime, placement, clocks, access: clusterAccess },
      processMetrics(runtime, log, refusals, (): string | undefined => server.certificateExpiresAt()),
      () => [tails.usage, viewers.usage],
    ),
    membership: membershipHandlers({ peers, hasSecret: options.secret !== undefined }),
    healing: clusterHistory({ peers, clocks }),
    proof: verificationOnGateway(clusterNodes),
    merkle: merkleOnGateway(clusterNodes),
    hints: hintsOnGateway(clusterNodes),
    jobs,
    antiEntropy: jobsOnGateway(clusterNodes, jobs),
    tokens: tokenHandlers({ runtime, peers, tokens, tokenSync }, clusterAccess),
    processes: processHandlers(options.supervisor),
  });
  let closing: Promise<void> | undefined;
  const access = new Authenticator({
    cluster: clusterAccess,
    refusals,
    tokens,
    tokenSync,
    tokenLeaseMs,
    ...credentials.access,
  });
  const server = createApiServer({
    runtime,
    readiness: () =>
      readinessOf({ phase: closing === undefined ? 'running' : 'shutting down' }, peers, access),
    answers: handlers,
    viewers,
    answersFor: (identity) => authorizedHandlers(identity, handlers, { runtime, records, appendKeys }),
    access,
    limits: options.limits,
    certificates: options.tls,
    // The nodes apply their own admission control to forwarded calls.
    gate: new AdmissionControl({}),
    ...credentials.server,
    hasNotice: () => view.epoch > 0,
    clusterLabel: () => cluster.label,
    plaintext: options.plaintext,
    sites,
    proxies,
    keepAliveMs: options.http?.keepAliveMs,
    log,
    timeouts: options.httpTimeouts,
  });
  view.onChange(server.notify);
  view.onAddress(server.notify);
  // Tell clients when this gateway has no quorum, so that one behind a load balancer looks for another gateway.
  const announce = (): void =>
    server.announce({
      aside: isMajorityAlive(peers, peers.voters) ? null : 'no quorum',
      silent: peers.fitness.silentPeers,
    });
  peers.fitness.onChange(announce);
  announce();
  const stop = async () => {
    await server.close();
    await clocks.close();
    cluster.close();
    peers.close();
    tasksOf(runtime).close();
  };
  const close = (): Promise<void> => {
    closing ??= drainServer(runtime, server, options.shutdown).then(stop);
    return closing;
  };
  try {
    await peers.firstContact();
    // Wait again, for any further members that the first contact has revealed.
    await peers.firstContact();
    await tokenSync.settled();
    const urls: string[] = [];
    // Gateways are interchangeable, so workers of node:cluster may share a port that they name.
    for (const address of addresses)
      urls.push(await server.listen({ ...address, isShared: address.port > 0 }));
    return { urls, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * Logs a warning for each node whose peer list or replication factor differs from this gateway's. Such a gateway omits
 * the nodes that it does not know, or judges health by the wrong factor.
 */
function warnOfOtherLayouts(peers: Peers, own: ClusterLayout, log: Log): void {
  const warned = new Set<string>();
  peers.onHeartbeat((nodeId, { layout, membership }) => {
    if (membership !== undefined || warned.has(nodeId) || layoutChange(layout, own) === 'none') return;
    warned.add(nodeId);
    log.warn(`${nodeId} was started with ${layoutText(layout)}, but this gateway with ${layoutText(own)}`);
  });
}

/**
 * Learns the hash secret from a heartbeat, and passes it to the append key binding. All processes must bind with that
 * secret, so that a retry gets the same append key on each.
 */
function followHashSecret(peers: Peers, accepted: readonly Uint8Array[], appendKeys: AppendKeyBinding): void {
  let isKnown = false;
  peers.onHeartbeat((_, { sealedSecret }) => {
    if (isKnown || sealedSecret === undefined) return;
    const [hashSecret] = accepted.flatMap((secret) => unsealSecret(sealedSecret, secret) ?? []);
    if (hashSecret !== undefined) appendKeys.rekey(hashSecret);
    isKnown = hashSecret !== undefined;
  });
}
