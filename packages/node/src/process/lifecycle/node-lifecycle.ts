/** Starts and stops a node: storage, then replication, then the API. The simulator runs it on fake ports. */

import { completeStore, type DigestKernel, RELEASE_VERSION } from '@mendlog/core';
import type { Matcher } from '@mendlog/query';
import { secretCheckText } from '@mendlog/storage/formats';
import { isLoopback } from '@mendlog/transport/psk';
import type { NetworkPorts } from '@mendlog/transport/socket';
import { supervise, tasksOf } from '@mendlog/transport/tasks';
import { Authenticator, accessMode } from '../../api/access/authentication.js';
import { credentialsOf } from '../../api/access/credentials.js';
import { TokenRefusals } from '../../api/access/token-refusals.js';
import type { NodeCalls } from '../../api/calls/all-calls.js';
import { authorizedHandlers } from '../../api/calls/authorization/authorized-handlers.js';
import { withFailingTasks } from '../../api/calls/cluster/failing-tasks.js';
import { expectServed } from '../../api/calls/member-calls.js';
import { nodeHandlers } from '../../api/calls/node-handlers.js';
import { scheduleWarmUp } from '../../api/calls/search/warm-up.js';
import { drainServer } from '../../api/http/graceful-shutdown.js';
import { type ProcessPhase, type Readiness, readinessOf } from '../../api/http/livez-readyz.js';
import { OriginGuard } from '../../api/http/origin-guard.js';
import type { ApiServer, ApiServerOptions } from '../../api/http/server.js';
import { TrustedProxies } from '../../api/http/trusted-proxies.js';
import { type Service, serviceOf } from '../../api/in-process-api.js';
import { DiskForecast, diskSpaceOf } from '../../api/metrics/disk-forecast.js';
import { machineLoad } from '../../api/metrics/machine-load.js';
import { metricSourcesOf } from '../../api/metrics/metric-sources.js';
import { Metrics } from '../../api/metrics/metrics.js';
import { AdmissionControl } from '../../api/overload/admission-control.js';
import { expiringTokens } from '../../cluster/tokens/expiring-tokens.js';
import { clusterSecrets, previousSecrets } from '../../common/cluster-secret.js';
import { neverThrowing } from '../../common/log.js';
import { parseListen } from '../../common/parse-listen.js';
import { AwaitedPeers } from '../../peers/awaited-peers.js';
import { DiskMonitor } from '../../peers/disk-monitor.js';
import { unappliedZone } from '../../peers/unapplied-zone.js';
import type { ReplicationObserver } from '../../ports/observer.js';
import type { ScanHelper } from '../../ports/scan-helper.js';
import type { ThreadPool } from '../../ports/thread-pool.js';
import { lossTotals } from '../../repair/loss/loss-totals.js';
import {
  drainWrites,
  joinCluster,
  type Replica,
  startReplica,
  stopReplica,
  syncMetadata,
} from '../../replica/replica-lifecycle.js';
import type { NodeOptions } from '../config/node-options.js';
import { replicationConfigOf } from '../config/replication-config.js';
import { openHoldsFile } from './holds-file.js';
import type { HistoryContext, NodeHealingHistory } from './node-history.js';
import type { NodeStore, StorageContext } from './node-store.js';
import type { OpenSideFile } from './side-files.js';

export type NodeServer = Pick<ApiServer, 'listen' | 'drain' | 'close' | 'faults' | 'notify' | 'announce'>;

export interface NodePorts<Server extends NodeServer> extends NetworkPorts {
  /** Whether an unexpected error in background work is thrown again, to fail a test or a simulation. */
  readonly isStrict: boolean;
  readonly hostname: string;
  readonly kernel: DigestKernel;
  readonly matcher: Matcher;
  readonly scanHelper?: ScanHelper | undefined;
  readonly threadPool?: ThreadPool;
  readonly observer?: ReplicationObserver;
  openStorage(context: StorageContext): Promise<NodeStore>;
  readonly openSideFile?: OpenSideFile | undefined;
  startProofTask?(replica: Replica): { close(): Promise<void> };
  /** Opens the healing history. If omitted, the node keeps none. */
  openHistory?(context: HistoryContext): NodeHealingHistory;
  createServer(options: ApiServerOptions): Server;
}

export interface RunningNode<Server extends NodeServer = NodeServer> {
  readonly url: string;
  readonly replica: Replica;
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
  const { kernel, isStrict } = ports;
  const log = neverThrowing(options.log);
  const runtime = supervise(ports.runtime, { log, isStrict });
  const tasks = tasksOf(runtime);
  const listen = parseListen(options.listen);
  const secrets = clusterSecrets(options.secret, listen.host);
  const mode = accessMode(options.access, options.secret);
  const isOpen = mode === 'open' && !isLoopback(listen.host);
  const config = replicationConfigOf(options, ports.hostname);
  const nodes = new Map(config.nodes);
  const peerUrls = [...nodes].flatMap(([id, url]) => (id === options.id ? [] : url));
  const address = nodes.get(options.id) || (listen.port > 0 ? options.listen : undefined);

  const previous = previousSecrets(options);
  const storage = await ports.openStorage({
    runtime,
    kernel,
    secrets,
    previous,
    peerUrls,
    seeds: config.seeds,
    address,
    log,
  });
  const { disk } = storage;
  const { hashSecret, accepted, sealed } = storage.secrets;
  const credentials = credentialsOf(kernel, accepted);
  const metrics = new Metrics(options.id);
  const diskMonitor = new DiskMonitor({
    runtime,
    store: completeStore(storage.store),
    diskStallMs: config.settings.diskStallMs,
    threadPool: ports.threadPool,
  });
  const healing = ports.openHistory?.({ runtime, self: options.id, store: diskMonitor.store, metrics, log });
  const replica = await startReplica<NodeCalls>({
    ...config,
    ...ports,
    ...storage,
    runtime,
    store: diskMonitor.store,
    ...healing?.parts,
    holdsFile: openHoldsFile(ports.openSideFile, log),
    diskMonitor,
    secret: hashSecret,
    secretCheck: secretCheckText(kernel, hashSecret),
    sealedSecret: sealed.length === 0 ? undefined : sealed,
    keys: credentials.keys,
    nodes,
    log,
    metrics,
  }).catch(async (cause: unknown) => {
    tasks.close();
    await storage.close();
    throw cause;
  });

  const { records, tokens, tokenSync, appendKeys, view } = replica;
  const { conditions } = replica.peers;
  const awaitedPeers = new AwaitedPeers(replica.peers, runtime, log);
  const totals = withFailingTasks(tasks, () => ({
    ...replica.ledger.totals(),
    withoutVote: replica.recovery.withoutVote(),
    ...replica.repairPause.status,
    disk: disk.diskTrouble,
    flushes: diskMonitor.problem,
    ...(diskMonitor.poolProblem && { threadPool: diskMonitor.poolProblem }),
    steppedAside: diskMonitor.blamesPoolFor(conditions.aside) ? undefined : conditions.aside,
    ...lossTotals(replica),
    heldBack: replica.retention.heldBack,
    heldByKeys: replica.retention.heldByKeys,
    isIndexCorrupt: disk.isIndexCorrupt || undefined,
    ...(options.zone !== undefined && { unappliedZone: unappliedZone(view.current, options) }),
    ...awaitedPeers.status,
    ...expiringTokens(tokens),
    ...(isOpen ? { isOpen } : {}),
  }));
  const startedAt = new Date(runtime.wallMs()).toISOString();
  const load = machineLoad();
  const forecast = new DiskForecast(runtime, () => diskSpaceOf(options.dataDir));
  const history = () => ({
    node: options.id,
    version: RELEASE_VERSION,
    startedAt,
    ...load(),
    ...forecast.current,
    ...metrics.history,
  });
  const handlers = nodeHandlers(replica, {
    metrics,
    totals,
    history,
    hasSecret: options.secret !== undefined,
    access: mode,
  });
  const gate = new AdmissionControl({
    expectServed: ({ servedBy }) => expectServed(view, servedBy),
  });
  let phase: ProcessPhase = 'starting';
  const refusals = new TokenRefusals(runtime, log);
  const access = new Authenticator({
    refusals,
    mode,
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
    answersFor: (identity) => authorizedHandlers(identity, { runtime, handlers, records, appendKeys }),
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
    nodeId: replica.self,
  });
  const notify = (): void => server.notify();
  view.onChange(notify);
  view.onAddress(notify);
  const announce = (): void =>
    server.announce({
      aside: conditions.aside && conditions.isStuck ? 'no quorum' : (conditions.aside ?? null),
      silent: conditions.own.links.filter(({ state }) => state === 'silent').map(({ to }) => to),
    });
  conditions.onChange(announce);
  announce();
  metrics.observe(
    metricSourcesOf(replica, { totals, disk, forecast, gate, refusals, log, faults: server.faults }),
  );

  const warmUp = scheduleWarmUp(replica, () => ({
    compressed: disk.storedBytes.compressed ?? 0,
    written: replica.transfers.intake.pacer.writtenBytes,
  }));
  const proofTask = ports.startProofTask?.(replica);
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
    closing ??= Promise.all([
      drainServer(runtime, server, shutdown),
      warmUp.close(),
      proofTask?.close(),
    ]).then(() => shutDown({ replica, server, storage }, healing));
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
    if (mode === 'tokens' && !tokenSync.hasSynced && view.standing === 'member') await tokenSync.refresh();
    phase = 'running';
    replica.losses.update();
    log.info('node listens', { node: options.id, url });
    if (isOpen)
      log.warn(
        'access is open: anyone who can reach this node can read and change all data: see docs/access.md',
      );
    return { url, replica, service: serviceOf(records, handlers), server, storage, readiness, close };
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
