/** Starts and stops a node: storage, then the replica, its extensions and the API. The simulator runs it on fake ports. */

import { RELEASE_VERSION } from '@mendlog/core';
import { limitWarnings } from '@mendlog/core/extensions';
import type { Matcher } from '@mendlog/query';
import { labelOf } from '@mendlog/transport/cluster-label';
import { isLoopback } from '@mendlog/transport/psk';
import { tasksOf } from '@mendlog/transport/tasks';
import { Authenticator } from '../../api/access/authentication.ts';
import { ClusterAccess, ownAccessMode } from '../../api/access/open-or-token-access.ts';
import { TokenRefusals } from '../../api/access/token-refusals.ts';
import { withFailingTasks } from '../../api/calls/cluster/failing-tasks.ts';
import { OriginGuard } from '../../api/http/block-cross-site-requests.ts';
import { drainServer } from '../../api/http/drain-and-shut-down.ts';
import { type ProcessPhase, type Readiness, readinessOf } from '../../api/http/livez-readyz.ts';
import type { ApiServer, ApiServerOptions } from '../../api/http/server.ts';
import { TrustedProxies } from '../../api/http/trusted-proxies.ts';
import { ViewerConnections } from '../../api/http/viewer-connections.ts';
import { DiskForecast, diskSpaceOf } from '../../api/metrics/disk-forecast.ts';
import { machineLoad } from '../../api/metrics/machine-load.ts';
import { limitGauges, processMetrics } from '../../api/metrics/process-metrics.ts';
import { stateGauges } from '../../api/metrics/state-gauges.ts';
import { AdmissionControl } from '../../api/overload/admission-control.ts';
import { unappliedZone } from '../../cluster/moves/founding-zones.ts';
import { expiringTokens, tokensWithoutSeparator } from '../../cluster/tokens/tokens-to-replace.ts';
import { parseListen } from '../../common/parse-addresses.ts';
import type { ScanHelper } from '../../extensions/search/scan-helper.ts';
import { AwaitedPeers } from '../../peers/awaited-peers.ts';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { CallPolicy } from '../../protocol/call-policy.ts';
import { lossTotals } from '../../repair/loss/loss-recorder.ts';
import {
  drainWrites,
  joinCluster,
  type Replica,
  stopReplica,
  syncMetadata,
} from '../../replica/replica-lifecycle.ts';
import type { NodeCalls } from '../all-calls.ts';
import { authorizedHandlers, type NodeHandlers, nodeHandlers } from '../all-handlers.ts';
import type { NodeOptions } from '../config/node-options.ts';
import * as extensions from '../extensions.ts';
import { type Service, serviceOf } from '../in-process-api.ts';
import type { NodeHealingHistory } from './node-history.ts';
import type { NodeStore } from './node-store.ts';
import { openReplica, type ReplicaPorts } from './open-replica.ts';

export type NodeServer = Pick<ApiServer, 'listen' | 'drain' | 'close' | 'faults' | 'notify' | 'announce'> &
  Partial<Pick<ApiServer, 'certificateExpiresAt'>>;

export interface NodePorts<Server extends NodeServer> extends ReplicaPorts {
  readonly matcher: Matcher;
  readonly scanHelper?: ScanHelper | undefined;
  startVerifiedTimesTask?(replica: Replica): { close(): Promise<void> };
  createServer(options: ApiServerOptions & { readonly answers: NodeHandlers }): Server;
}

export interface RunningNode<Server extends NodeServer = NodeServer> {
  readonly url: string;
  readonly replica: Replica;
  readonly extensions: extensions.RunningExtensions;
  readonly service: Service;
  readonly server: Server;
  readonly storage: NodeStore;
  readiness(): Readiness;
  close(): Promise<void>;
}

/**
 * Starts a node on the given ports (its interfaces to the clock, network and disk). Leaves nothing running if it
 * rejects.
 */
export async function startNode<Server extends NodeServer>(
  options: NodeOptions,
  ports: NodePorts<Server>,
): Promise<RunningNode<Server>> {
  const listen = parseListen(options.listen);
  // Refuse a wrong setting before anything is opened.
  ownAccessMode(options);
  const opened = await openReplica<NodeCalls>(options, ports, extensions.binaryCalls.peer);
  const { replica, log, storage, nodes, credentials, metrics, healing } = opened;
  const { runtime, settings, diskMonitor, secret: hashSecret } = replica;
  const { disk } = storage;
  const tasks = tasksOf(runtime);
  const running = extensions.start(replica, {
    settings,
    matcher: ports.matcher,
    scanHelper: ports.scanHelper,
    diskTrouble: () => disk.diskTrouble,
    bytesNow: () => ({
      compressed: disk.storedBytes.compressed ?? 0,
      written: replica.pacer.writtenBytes,
    }),
  });

  const { records, tokens, tokenSync, appendKeys, view, lineage } = replica;
  const { fitness } = replica.peers;
  const clusterAccess = new ClusterAccess(options, replica);
  const isOpen = (): boolean => clusterAccess.mode === 'open' && !isLoopback(listen.host);
  const certificateExpiresAt = (): string | undefined => server.certificateExpiresAt?.();
  const awaitedPeers = new AwaitedPeers(replica.peers, runtime, log);
  const totals = withFailingTasks(tasks, () => ({
    ...replica.store.totals().ofUsers,
    kernel: replica.kernel.kind,
    withoutVote: replica.recovery.status(),
    ...replica.repairPause.status,
    disk: disk.diskTrouble,
    flushes: diskMonitor.problem,
    ...(diskMonitor.poolProblem && { threadPool: diskMonitor.poolProblem }),
    steppedAside: diskMonitor.blamesPoolFor(fitness.aside) ? undefined : fitness.aside,
    ...lossTotals(replica.losses),
    refusalReasons: replica.peers.refusalReasons,
    ...running.status(),
    limits: limitWarnings([...running.limits.latest, replica.tails.usage, viewers.usage]),
    isIndexCorrupt: disk.isIndexCorrupt || undefined,
    ...(replica.foundingZones.isPending
      ? { isApplyingZones: true as const }
      : options.zone !== undefined && { unappliedZone: unappliedZone(view.current, options) }),
    ...awaitedPeers.status,
    ...expiringTokens(tokens),
    certificateExpiresAt: certificateExpiresAt(),
    ...tokensWithoutSeparator(tokens),
    ...(clusterAccess.refusedCallers && { refusedCallers: clusterAccess.refusedCallers }),
    ...(isOpen() && { isOpen: true as const }),
  }));
  const startedAt = new Date(runtime.wallMs()).toISOString();
  const load = machineLoad();
  const forecast = new DiskForecast(runtime, () => diskSpaceOf(options.dataDir));
  const activity = () => ({
    node: options.id,
    version: RELEASE_VERSION,
    startedAt,
    ...load(),
    ...forecast.current,
    ...metrics.activity,
  });
  const handlers = nodeHandlers(replica, running, {
    metrics,
    totals,
    activity,
    hasSecret: options.secret !== undefined,
    announcedAccess: () => clusterAccess.announced,
    access: clusterAccess,
  });
  const gate = new AdmissionControl({
    expectServed: ({ servedBy }) => expectServed(view, servedBy),
  });
  let phase: ProcessPhase = 'starting';
  const refusals = new TokenRefusals(runtime, log);
  const viewers = new ViewerConnections({ log, tailsMax: options.tailsMax, node: replica.self });
  const access = new Authenticator({
    refusals,
    cluster: clusterAccess,
    tokens,
    tokenSync,
    tokenLeaseMs: options.tokenLeaseMs,
    hashSecret,
    ...credentials.access,
  });
  const readiness = () =>
    readinessOf(
      {
        phase,
        isAwaitingPeers: replica.peers.isAwaitingPeers,
        isInSync: replica.recovery.isInSync,
        absentFounders: replica.recovery.absentFounders,
        isApplyingZones: replica.foundingZones.isPending,
        ...awaitedPeers.status,
        isDiskStalled: diskMonitor.problem === 'stalled',
        isPoolStalled: diskMonitor.poolProblem === 'stalled',
      },
      replica.peers,
      access,
    );
  const server = ports.createServer({
    runtime,
    readiness,
    answers: handlers,
    answersFor: (identity) => authorizedHandlers(identity, handlers, { runtime, records, appendKeys }),
    access,
    limits: options.limits,
    certificates: options.tls,
    gate,
    ...credentials.server,
    plaintext: options.plaintext,
    sites: new OriginGuard(options.http ?? {}, nodes.values()),
    proxies: new TrustedProxies(options.http?.trustedProxies),
    keepAliveMs: options.http?.keepAliveMs,
    log,
    timeouts: options.httpTimeouts,
    hasNotice: () => view.epoch > 0,
    clusterLabel: () =>
      labelOf(lineage.cluster?.founders, {
        isInSync: replica.recovery.isInSync,
        size: replica.peers.voters.length,
        epoch: view.epoch,
      }),
    nodeId: replica.self,
    viewers,
    peers: replica.peers,
  });
  const notify = (): void => server.notify();
  view.onChange(notify);
  view.onAddress(notify);
  const announce = (): void =>
    server.announce({
      aside: fitness.aside && fitness.isStuck ? 'no quorum' : (fitness.aside ?? null),
      silent: fitness.silentPeers,
    });
  fitness.onChange(announce);
  announce();
  metrics.all.push(
    ...stateGauges(replica, { totals, disk, forecast, gate, faults: server.faults }),
    ...running.gauges,
    ...limitGauges(async () => [...(await running.limits.forScrape()), replica.tails.usage, viewers.usage]),
    ...processMetrics(replica.runtime, log, refusals, certificateExpiresAt),
  );

  const verifiedTimesTask = ports.startVerifiedTimesTask?.(replica);
  const unwatchPool = ports.threadPool?.watch((isFull) => {
    if (isFull)
      log.warn('the thread pool is full, so checkpoints and DNS lookups wait: raise UV_THREADPOOL_SIZE');
    else log.info('the thread pool has free threads again');
  });
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    // Skip the shutdown delay for a node that failed to start, because no load balancer sends it calls.
    const shutdown = phase === 'starting' ? {} : options.shutdown;
    phase = 'shutting down';
    forecast.close();
    if (diskMonitor.problem === 'stalled')
      log.warn('the shutdown waits for a stalled disk; killing the process loses no acknowledged write');
    closing ??= Promise.all([drainServer(runtime, server, shutdown), verifiedTimesTask?.close()]).then(() =>
      shutDown({ replica, server, storage }, healing),
    );
    unwatchPool?.();
    return closing;
  };
  try {
    forecast.start();
    healing?.watch(replica, storage.disk);
    await syncMetadata(replica);
    const url = await server.listen(listen);
    // Clients dial a wildcard address as loopback, where a container's port is usually published for IPv4 only.
    if (nodes.get(options.id) === '') nodes.set(options.id, url.replace('//[::]:', '//0.0.0.0:'));
    await joinCluster(replica);
    if (access.mode === 'tokens' && !tokenSync.hasSynced && view.standing === 'member')
      await tokenSync.refresh();
    phase = 'running';
    replica.losses.update();
    log.info('node listens', { node: options.id, url });
    if (isOpen())
      log.warn(
        'access is open: anyone who can reach this node can read and change all data: see docs/access.md',
      );
    return {
      url,
      replica,
      extensions: running,
      service: serviceOf(records, handlers),
      server,
      storage,
      readiness,
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function shutDown(
  { replica, server, storage }: Pick<RunningNode, 'replica' | 'server' | 'storage'>,
  healing: NodeHealingHistory | undefined,
): Promise<void> {
  await drainWrites(replica);
  if (healing !== undefined) await healing.stopWatching();
  await server.close();
  await stopReplica(replica);
  if (healing !== undefined) await healing.close();
  await storage.close();
  tasksOf(replica.runtime).close();
}

/**
 * Throws UNAVAILABLE if this node's membership state does not allow a call with this `servedBy` policy. A removed node
 * still serves the calls that tell clients where the cluster is, and peers that it has left.
 */
function expectServed(view: MembershipView, servedBy: CallPolicy['servedBy']): void {
  if (view.isServing || servedBy === 'all nodes') return;
  if (servedBy === 'members' || view.standing !== 'removed') view.expectMember();
}
