/**
 * A node: one replica with everything around it. This file only puts the parts together.
 *
 *   HTTP, tRPC --> answers --> coordinators of writes, reads --> store, peers
 *                          \-> hints, anti-entropy ------/
 */

import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import type { Duplex } from 'node:stream';
import {
  answersNeeded,
  type ClusterLayout,
  checkMerkleOptions,
  HINT_POLICY_DEFAULT,
  type JobReason,
  type Level,
  MERKLE_DEFAULT,
  majorityOf,
  NO_VOTE,
  originFromBits,
  type TokenEntry,
  type WriteLevel,
} from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { isLoopback } from '@mendlog/transport/psk';
import { Access, accessMode } from './access/access.js';
import { allowedAnswers } from './access/allowed-answers.js';
import { TokenKeeper } from './access/token-keeper.js';
import { AntiEntropy } from './anti-entropy/anti-entropy.js';
import { CorruptRecords } from './anti-entropy/corrupt-records.js';
import { DivergenceDetector } from './anti-entropy/divergence-detector.js';
import { PurgeAdoption } from './anti-entropy/purge-adoption.js';
import { TombstonePurger } from './anti-entropy/tombstone-purger.js';
import { WatermarkSync } from './anti-entropy/watermark-sync.js';
import type { NodeAnswers } from './api/answer-table.js';
import { CallGate } from './api/call-gate.js';
import { handlerUnder, type NodeHandler } from './api/handler-under.js';
import { type ApiServer, createApiServer } from './api/server.js';
import { SiteGuard } from './api/site-guard.js';
import type { BackupOptions } from './backup/back-up-store.js';
import type { BackupManifest } from './backup/manifest.js';
import { answerBatches } from './calls/batches/answers.js';
import { clusterOnNode } from './calls/cluster/answers.js';
import { hintsOnNode } from './calls/hints/answers.js';
import { jobsOnNode } from './calls/jobs/answers.js';
import { merkleOnNode } from './calls/merkle/answers.js';
import { partitionsOnNode } from './calls/partitions/answers.js';
import { answerProcesses } from './calls/processes/answers.js';
import { answerRecords } from './calls/records/answers.js';
import { answerTokens } from './calls/tokens/answers.js';
import { Catalog } from './catalog/catalog.js';
import { CatalogCleaner } from './catalog/catalog-cleaner.js';
import { CatalogSettler } from './catalog/catalog-settler.js';
import { CatalogSync } from './catalog/catalog-sync.js';
import { EntryChanger } from './catalog/entry-changer.js';
import { PartitionChanges } from './catalog/partition-changes.js';
import { RetentionKeeper } from './catalog/retention-keeper.js';
import { clusterSecrets, connectionKey } from './cluster-secret.js';
import { checkNodeOptions } from './config/check-node-options.js';
import { NODE_DEFAULTS } from './config/node-defaults.js';
import { parseListen } from './config/parse-listen.js';
import { withDefaults } from './config/with-defaults.js';
import { NodeCoordinator } from './coordinator/node-coordinator.js';
import { nodeRecords } from './coordinator/node-records.js';
import { PartitionSurvey } from './coordinator/partition-survey.js';
import { RangeCoordinator } from './coordinator/range-coordinator.js';
import { HintKeeper } from './hints/hint-keeper.js';
import { logOf } from './log.js';
import { Admission } from './membership/admission.js';
import { Clocks } from './membership/clocks.js';
import { expectWelcome } from './membership/expect-welcome.js';
import type { Heartbeat, PeerGreeting } from './membership/greeting.js';
import { HistoryChecks } from './membership/history-checks.js';
import { newestRecordMs } from './membership/kept-time.js';
import { checkLayout, LayoutKeeper } from './membership/layout-keeper.js';
import type { NodeTotals } from './membership/node-totals.js';
import { Peers } from './membership/peers.js';
import { Placement } from './membership/placement.js';
import { createMerkleService } from './merkle/merkle-service.js';
import { MerkleTrees } from './merkle/merkle-trees.js';
import { machineLoad } from './metrics/machine-load.js';
import { Metrics } from './metrics/metrics.js';
import type { LoneNodeOptions, NodeOptions } from './node-options.js';
import { openNodeStore } from './node-store.js';
import { heldChanges } from './replica/held-changes.js';
import { PartitionLedger } from './replica/partition-ledger.js';
import { createReplica } from './replica/replica.js';
import { Scrubber } from './scrub/scrubber.js';
import { type Service, serviceOf } from './service.js';
import { VERSION } from './version.js';
import { VoteKeeper } from './votes/vote-keeper.js';

/** A node that starts before the others does not wait for them any longer. */
const JOIN_TIMEOUT_MS = 1000;
/** Nor for their votes: of a new cluster of which some are missing, and of one whose stores are not the same. */
const VOTES_TIMEOUT_MS = 2000;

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
  const listen = parseListen(options.listen);
  const secrets = clusterSecrets(options.secret, listen.host);
  const access = accessMode(options.access, options.secret);
  const isOpen = access === 'open' && !isLoopback(listen.host);
  const log = logOf(options.log);
  const kernel = loadKernel();
  const nodes = new Map(Object.entries(options.peers ?? {}));
  nodes.set(options.id, nodes.get(options.id) ?? '');

  const merkleOptions = withDefaults(MERKLE_DEFAULT, options.merkle);
  checkMerkleOptions(merkleOptions);
  const replicationFactor = options.replicationFactor ?? NODE_DEFAULTS.replicationFactor;
  const defaultConsistency = options.consistency ?? NODE_DEFAULTS.consistency;
  answersNeeded(defaultConsistency, Math.min(replicationFactor, nodes.size));

  const peerUrls = [...nodes].flatMap(([id, url]) => (id === options.id ? [] : url));
  const address = nodes.get(options.id) || (listen.port > 0 ? options.listen : undefined);
  const nodeStore = await openNodeStore(options, { kernel, secrets, peerUrls, address, log });
  const { store, disk, notes, secret, takeChanged, lineage } = nodeStore;
  const layout: ClusterLayout = { nodes: [...nodes.keys()].sort(), replicationFactor };
  let sureMs: number | undefined;
  let keptTokens: readonly TokenEntry[];
  try {
    await checkLayout(nodeStore, layout);
    sureMs = notes.sureMs() ?? newestRecordMs(store);
    keptTokens = notes.tokens?.() ?? [];
  } catch (cause) {
    await nodeStore.close();
    throw cause;
  }
  const { token, psk } = connectionKey(kernel, secret);
  const placement = new Placement(
    layout.nodes,
    replicationFactor,
    (partition) => catalog.optionsOf(partition).replicationFactor,
  );
  const hasVote = () => votes.greeting.votes;
  const catalog: Catalog = new Catalog({ self: options.id, store, kernel, secret, placement, hasVote });
  const levelOf = <Asked extends WriteLevel>(partition: string, level: Asked | undefined): Asked | Level =>
    level ?? catalog.optionsOf(partition).consistency ?? defaultConsistency;
  const incarnation = originFromBits(randomBytes(8).readBigUInt64BE());
  const greeting = (nodeId: string): PeerGreeting => ({
    node: options.id,
    process: incarnation,
    at: `${options.listen} on ${hostname()}`,
    layout,
    ...votes.greeting,
    ...historyChecks?.fieldsFor(nodeId),
  });
  const admit = (heartbeat: Heartbeat): void => historyChecks?.onResponse(heartbeat);
  const peers = new Peers({ self: options.id, nodes, token, psk, log, greeting, admit });
  const historyChecks: HistoryChecks | undefined =
    lineage &&
    new HistoryChecks({
      store,
      lineage,
      peers,
      log,
      incarnation,
      isInSync: hasVote,
      isUnused: () => catalog.size === 0 && coordinator.isIdle,
      onRenewed: () => votes.restart(),
    });
  const admission = new Admission({ peers, process: incarnation, layout, log });
  const clocks = new Clocks({
    peers,
    log,
    sureMs,
    keep: (sureMs) => notes.putSureMs(sureMs),
  });
  const catalogSync = new CatalogSync({ catalog, peers, log });
  const nowMs = () => clocks.stampMs();
  const tokens = new TokenKeeper({
    peers,
    log,
    nowMs,
    kept: { tokens: keptTokens, keep: (all) => notes.putTokens?.(all) },
  });
  const votes: VoteKeeper = new VoteKeeper({
    store,
    peers,
    placement,
    log,
    fetchCatalog: (nodeId) => catalogSync.fetch(nodeId),
    inheritCatalog: (nodeId) => catalogSync.inherit(nodeId),
    cluster: historyChecks?.cluster,
    isPlacedHere: (partition, counted) => catalog.isPlacedHere(partition, counted),
    queueSession: (partition, how) => antiEntropy.queue(partition, 'new-store', how),
  });

  const layoutKeeper = new LayoutKeeper({ notes, layout, peers, isVoter: hasVote, log });
  const watermarkSync = new WatermarkSync({ store, peers, log });
  const trees = new MerkleTrees({ store, kernel, secret, options: merkleOptions });
  const ledger = new PartitionLedger(store, takeChanged);
  const corruptRecords = new CorruptRecords({ store, disk, peers, placement, log });
  const purges = new PurgeAdoption({
    store,
    peers,
    placement,
    corruptRecords,
    recoveryOrigins: () => lineage?.recoveryOrigins ?? [],
  });
  const totals = (): NodeTotals => ({
    ...ledger.totals(),
    withoutVote: votes.withoutVote(),
    disk: disk.diskTrouble,
    lostRecords: corruptRecords.lost,
    isIndexCorrupt: disk.isIndexCorrupt || undefined,
    ...(isOpen ? { isOpen } : {}),
  });
  const metrics = new Metrics(options.id);
  const startedAt = new Date().toISOString();
  const load = machineLoad(options.dataDir);
  const history = () => ({ node: options.id, version: VERSION, startedAt, ...load(), ...metrics.history });
  const isBusy = (): boolean => coordinator.isBusy;
  const gate = new CallGate({ isBusy });
  const intervalMs = options.reconciliation?.intervalMs ?? NODE_DEFAULTS.reconciliationIntervalMs;
  const antiEntropy = new AntiEntropy({
    isBusy,
    store,
    kernel,
    peers,
    placement,
    metrics,
    log,
    intervalMs,
    purges,
    corruptRecords,
    isVerified: (nodeId): boolean => detector?.isVerified(nodeId) ?? false,
    isKnown: (partition) => changes.isKnown(partition),
    sessionBegins: () => votes.sessionBegins(),
    brings: (partition, nodeId) => votes.brings(partition, nodeId),
  });
  const repairSoon = (
    partitions: readonly string[],
    reason: JobReason,
    facts: Readonly<Record<string, unknown>> = {},
  ) => {
    for (const partition of new Set(partitions)) {
      antiEntropy.queueAtLeader(partition, reason).catch((error: unknown) => {
        log.warn('a partition could not be marked for repair', { partition, reason, ...facts, error });
      });
    }
  };
  const hints = new HintKeeper({
    isBusy,
    store,
    peers,
    policy: withDefaults(HINT_POLICY_DEFAULT, options.hints),
    log,
    give: (target, packed) => peers.connectionTo(target).call.peer.replay.mutate({ packed }),
    nowMs: () => clocks.ownSureMs(),
    onLost: (target, partitions) => repairSoon(partitions, 'hint-lost', { target }),
    onUnreadable: () => void antiEntropy.compareAll(),
  });
  const fingerprints = intervalMs === 0 ? undefined : nodeStore.fingerprints;
  const detector =
    fingerprints &&
    new DivergenceDetector({
      store,
      fingerprints,
      peers,
      ledger,
      placement,
      log,
      status: () => ({ votes: hasVote(), hintsFor: hints.targets, hasFingerprints: true }),
      isPaused: () => antiEntropy.isPaused,
      repair: (partition) => antiEntropy.diverged(partition),
    });
  const writeTimeoutMs = options.writeTimeoutMs ?? NODE_DEFAULTS.writeTimeoutMs;
  const readTimeoutMs = options.readTimeoutMs ?? NODE_DEFAULTS.readTimeoutMs;
  const readRepair = options.readRepair ?? NODE_DEFAULTS.readRepair;
  const readRepairChance = options.readRepairChance ?? NODE_DEFAULTS.readRepairChance;
  const coordinator = new NodeCoordinator({
    store,
    placedWrites: catalog.writes,
    peers,
    placement,
    votes,
    hints,
    metrics,
    log,
    levelOf,
    incarnation,
    nowMs: () => clocks.stampMs(),
    writeTimeoutMs,
    readTimeoutMs,
    readRepair,
    readRepairChance,
    onAcknowledged: (nodeId, position) => historyChecks?.rollback.advance(nodeId, position),
    mayDiffer: (partitions) => repairSoon(partitions, 'divergence'),
  });
  const ranges = new RangeCoordinator({
    isBusy,
    store,
    kernel,
    peers,
    placement,
    votes,
    metrics,
    log,
    levelOf,
    keys: coordinator.keyReads,
    readTimeoutMs,
    readRepair,
    readRepairChance,
  });
  const entries = new EntryChanger({ catalog, peers, placement, incarnation, log });
  votes.onStoreReplaced((nodeId) => {
    entries.storeReplaced(nodeId);
    coordinator.storeReplaced(nodeId);
    ranges.storeReplaced(nodeId);
  });
  catalog.onLearned(({ moved }) => {
    ledger.touch(moved);
    for (const partition of moved) {
      coordinator.moved(partition);
      // What only this node holds, and others are to hold now, is brought to them.
      if ((store.summary(partition)?.records ?? 0) === 0) continue;
      antiEntropy.queue(partition, 'divergence').catch((error: unknown) => {
        log.warn('a partition could not be marked for repair', { partition, error });
      });
    }
  });
  const survey = new PartitionSurvey({ store, peers, placement, votes, levelOf, readTimeoutMs });
  const scrubber = new Scrubber({
    store: disk,

    log,
    bytesPerSecondMax: options.scrub?.bytesPerSecondMax ?? NODE_DEFAULTS.scrubBytesPerSecondMax,
    pauseMs: options.scrub?.pauseMs ?? NODE_DEFAULTS.scrubPauseMs,
  });
  const changes = new PartitionChanges({
    store,
    catalog,
    peers,
    placement,
    survey,
    tellHead: (partition) => coordinator.tellHeads([partition])[0] ?? NO_VOTE,
    entries,
  });
  const settler = new CatalogSettler({ catalog, changes, peers, log });
  const cleaner = new CatalogCleaner({ catalog, peers, incarnation, log });
  const retention = new RetentionKeeper({
    store,
    catalog,
    changes,
    peers,
    clocks,
    placement,
    votes,
    compare: (partition, nodeId) => antiEntropy.compareNow(partition, nodeId),
    log,
    intervalMs: options.retention?.intervalMs ?? NODE_DEFAULTS.retentionIntervalMs,
  });
  const purger = new TombstonePurger({
    store,
    purges,
    kernel,
    peers,
    placement,
    log,
    intervalMs: options.tombstones?.purgeIntervalMs ?? NODE_DEFAULTS.tombstonePurgeIntervalMs,
    writeTimeoutMs,
    compare: async (partition, nodeId) => void (await antiEntropy.compareNow(partition, nodeId)),
    ended: (outcome) => metrics.purgeEnded(outcome),
  });
  const merkle = createMerkleService({
    store,
    kernel,
    peers,
    trees,
    metrics,
    exists: (partition) => catalog.exists(partition),
  });
  const records = nodeRecords({ store, peers, placement, catalog, coordinator, ranges, survey });
  const answers: NodeAnswers = {
    records: answerRecords(records),
    batches: answerBatches(records),
    partitions: partitionsOnNode({ store, peers, placement, catalog, changes }),
    cluster: clusterOnNode({
      store,
      kernel,
      secret,
      peers,
      placement,
      clocks,
      metrics,
      ownTotals: totals,
      ownHistory: history,
      ownChanges: (after) => heldChanges({ store, ledger, process: incarnation }, after),
    }),
    merkle: merkleOnNode({ store, peers, merkle }),
    hints: hintsOnNode({ peers, hints }),
    antiEntropy: jobsOnNode(antiEntropy),
    tokens: answerTokens(tokens, nowMs),
    processes: answerProcesses(),
    peer: createReplica({
      nodeId: options.id,
      process: incarnation,
      layout,
      store,
      kernel,
      peers,
      clocks,
      admission,
      catalog,
      changes,
      coordinator,
      trees,
      merkle,
      antiEntropy,
      purges,
      disk,
      hints,
      fingerprints,
      historyChecks,
      ledger,
      votes,
      tokens,
      totals,
      history,
    }),
  };
  const server: ApiServer = createApiServer({
    answers,
    answersFor: (identity) => allowedAnswers(identity, { answers, records }),
    access: new Access({ mode: access, tokens, secret, peerToken: token }),
    limits: options.limits,
    certificates: options.tls,
    gate,
    token,
    psk,
    plaintext: options.plaintext,
    sites: new SiteGuard(options.http ?? {}, nodes.values()),
    log,
    timeouts: options.httpTimeouts,
  });

  metrics.observe({
    kernel: kernel.kind,
    hints: () => hints.stats(),
    hintAgesMs: () => hints.agesMs(),
    totals,
    diskTrouble: () => disk.diskTrouble,
    withoutVote: () => votes.withoutVote(),
    indexLagBytes: () => disk.indexLagBytes,
    writeQueueBytes: () => coordinator.queuedBytes,
    readQueueReads: () => coordinator.queuedReads,
    speculativeReads: () => coordinator.speculativeReads,
    calls: () => ({ underWay: gate.calls, refused: gate.refused }),
    jobs: () => antiEntropy.countByStatus(),
    oldestPendingJobMs: () => antiEntropy.oldestPendingMs(),
    unverifiedMs: () => detector?.unverifiedMs ?? 0,
    cachedTrees: () => trees.cachedTrees,
    scrub: () => scrubber.counts,
    connectionFaults: () => server.faults.counts,
    clock: () => ({ aheadMs: clocks.aheadMs(options.id), behindMs: clocks.behindMs }),
    peers: () =>
      peers.nodeIds.filter((id) => id !== options.id).map((id) => ({ id, alive: peers.isAlive(id) })),
  });

  // New work is refused first; what runs ends; the store closes when nothing uses it any more.
  const closeAll = async () => {
    await coordinator.close();
    // Peers learn the position of the last writes.
    peers.beatAll();
    scrubber.close();
    await server.close();
    await votes.close();
    await Promise.all([purger.close(), purges.close(), detector?.close()]);
    await Promise.all([hints.close(), antiEntropy.close(), retention.close(), corruptRecords.close()]);
    await Promise.all([settler.close(), cleaner.close()]);
    await Promise.all([
      catalogSync.settled(),
      tokens.settled(),
      watermarkSync.settled(),
      layoutKeeper.settled(),
      clocks.close(),
    ]);
    peers.close();
    await historyChecks?.rollback.close();
    await nodeStore.close();
  };
  let closing: Promise<void> | undefined;
  const close = () => {
    closing ??= closeAll();
    return closing;
  };
  try {
    // Whoever is there already is found, and has told its catalog and its watermarks, before anything can be
    // asked of this node.
    await catalog.applyFloors();
    await peers.firstContact();
    await expectWelcome(peers);
    await Promise.all([
      catalogSync.settled(),
      watermarkSync.settled(),
      tokens.settled(),
      corruptRecords.repair(),
    ]);
    const url = await server.listen(listen);
    if (nodes.get(options.id) === '') nodes.set(options.id, url);
    peers.announce();
    // Nodes that start together find each other: the first write after that needs no second attempt.
    await peers.untilAlive(majorityOf(nodes.size), JOIN_TIMEOUT_MS);
    await expectWelcome(peers);
    await votes.untilVoting(majorityOf(nodes.size), VOTES_TIMEOUT_MS);
    const absent = peers.nodeIds.filter((nodeId) => !peers.isAlive(nodeId));
    if (absent.length > 0) log.info('some peers are not there yet', { absent });
    log.info('node listens', { node: options.id, url });
    if (isOpen) log.warn('whoever reaches this node can read and change everything: see docs/access.md');
    const backup = (folder: string, how: BackupOptions = {}) => disk.backup(folder, how);
    const service = serviceOf(records, answers);
    const handler = (path: string) => handlerUnder(path, server.requests);
    const connect = () => server.connect();
    return { id: options.id, url, service, handler, connect, backup, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}
