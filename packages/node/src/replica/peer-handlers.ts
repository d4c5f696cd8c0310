/** Handles RPCs from peers: serves them from the local store, and coordinates the requests they forward. */

import {
  type ApplyResult,
  decodePacked,
  encodeItems,
  encodePacked,
  type Listing,
  MendlogError,
  messageOf,
  toMendlogError,
  unpackRecordItems,
  type VersionRange,
} from '@mendlog/core';
import type { Membership } from '@mendlog/core/cluster';
import { handledRecords } from '@mendlog/core/logs';
import {
  partitionSnapshots,
  replicaSummary,
  serveItems,
  serveSymbols,
  streamedPage,
} from '@mendlog/core/repair';
import { outlineOf } from '@mendlog/query';
import { arrivalsOf, transfersFrom, trimmedKeysOf } from '../cluster/moves/move-sources.js';
import { runCooperatively } from '../common/run-cooperatively.js';
import { handlersInEpoch } from '../peers/epoch-calls.js';
import { epochResponseTo } from '../peers/epoch-gossip.js';
import { fingerprintResponse } from '../protocol/fingerprint-check.js';
import type { Handlers } from '../protocol/handler-types.js';
import type { Acknowledgement, HeartbeatRequest } from '../protocol/heartbeat.js';
import { keysIn, lookUpKeys } from '../protocol/key-lookup.js';
import type { NodeHistory, NodeTotals } from '../protocol/node-status.js';
import { packOutcomes } from '../protocol/packed-outcomes.js';
import { packPages } from '../protocol/packed-pages.js';
import { packSnapshots, storeSnapshots, unpackSnapshots } from '../protocol/packed-snapshots.js';
import type { peer } from '../protocol/peer-procedures.js';
import { serveRanges } from '../protocol/range-server.js';
import { timeRangesOf } from '../quorum/time-ranges.js';
import { adoptTrim } from '../repair/anti-entropy/adopt-trim.js';
import { purgeDigest } from '../repair/anti-entropy/purge-digest.js';
import { treeView } from '../repair/merkle-view/compare.js';
import { partitionUpdates } from './partition-updates.js';
import type { Replica } from './replica-lifecycle.js';
import { RootPages } from './root-pages.js';

export interface ReplicaOptions extends Replica {
  readonly totals: () => NodeTotals;
  readonly history: () => NodeHistory;
}

export function peerHandlers(options: ReplicaOptions): Handlers<typeof peer> {
  const {
    runtime,
    self: nodeId,
    incarnation: process,
    layout,
    store,
    kernel,
    peers,
    clocks,
    admission,
    catalog,
    changes,
  } = options;
  const {
    coordinator,
    trees,
    merkle,
    antiEntropy,
    recovery,
    tokens,
    tokenSync,
    appendKeys,
    totals,
    history,
  } = options;
  const { purges, integrity, hints, fingerprints, historyChecks, view, membershipLedger, sealedSecret } =
    options;
  const acknowledged = ({ added, trimmed, fenced, purged }: ApplyResult): Acknowledgement => ({
    added,
    trimmed,
    fenced,
    purged,
    position: historyChecks?.position,
  });
  /** A move's status shows an error beside the node that has made the call. */
  const naming = (cause: unknown): never => {
    const { code, message, details } = toMendlogError(cause);
    throw new MendlogError(code, `on ${nodeId}, ${message}`, { details, cause });
  };
  const roots = new RootPages(store);
  /** Only a node of this cluster may bring an epoch. Throws BAD_CONFIG. */
  const follow = (sender: HeartbeatRequest, state: Membership | undefined): void => {
    try {
      admission.expectCompatible(sender);
      if (state === undefined || !view.isNews(state)) return;
      if (historyChecks?.cluster.admit(sender, 'request') === false) return;
      options.rejoinGuard.admit(sender, state);
      view.adopt(state);
    } catch (thrown) {
      admission.warnOnce(messageOf(thrown));
      if (state !== undefined) view.refused(sender.node, state);
      throw thrown;
    }
  };

  const handlers: Handlers<typeof peer> = {
    async heartbeat({ from, store: sender, membership }) {
      const { epoch = 0, state, url } = membership ?? {};
      if (sender !== undefined) follow(sender, state);
      // A sender in another epoch may have been removed. It learns that from the response.
      const isPeer = () => epoch === view.epoch && view.standing === 'member';
      if (sender !== undefined && isPeer()) await admission.expectPeer(sender);
      const request = isPeer() ? sender : undefined;
      if (request !== undefined && url !== undefined) peers.advertised(request.node, url);
      if (from !== undefined) peers.heardFrom(from);
      if (request !== undefined) historyChecks?.onRequest(request);
      const response =
        request === undefined
          ? { ...recovery.greeting, knows: 'another' as const }
          : recovery.onHandshakeRequest(request.node, request);
      return {
        node: nodeId,
        catalog: catalog.digest,
        clock: clocks.note,
        tokens: tokens.digest,
        hasAllTokens: tokenSync.isComplete,
        unboundKeysMs: appendKeys.unboundKeysMs,
        process,
        layout,
        exchanges: true,
        hasSafeRecovery: true,
        hasConsumers: true,
        hasRestrictions: true,
        hasQueries: true,
        hasRules: true,
        hasFingerprints: fingerprints !== undefined,
        hintsFor: hints.targets,
        ...(hints.hasPayloads && { hasPayloads: true }),
        ...((view.epoch > 0 || view.standing !== 'member') && {
          membership: epochResponseTo(peers, membership),
        }),
        ...(sender === undefined && sealedSecret !== undefined && { sealedSecret }),
        ...historyChecks?.fieldsFor(request?.node),
        ...response,
      };
    },
    totals,
    history,

    heads: ({ partitions }) => ({ heads: coordinator.reportHeads(partitions) }),
    write: async ({ packed, consistency, order, byToken }, caller) =>
      packOutcomes(
        await coordinator.write(decodePacked(packed), { level: consistency, order, byToken }, caller),
      ),
    keys({ packed, withRecords, replicas }) {
      const isInSyncOn = (partition: string, group: number) =>
        recovery.isInSyncHere(partition, replicas?.[group]);
      return lookUpKeys({ store, isInSyncOn }, decodePacked(packed), withRecords);
    },
    listKeys({ partition, replicas, range }) {
      recovery.expectInSync(partition, replicas);
      return { keys: keysIn(store, partition, range) };
    },
    // @mutation acknowledged-before-flush
    store: ({ packed, source, replicas }) =>
      source === undefined
        ? catalog.writes.apply(decodePacked(packed), [], replicas).then(acknowledged)
        : store.apply(decodePacked(packed), [], source),
    async propose({ packed, replicas }) {
      const groups = decodePacked(packed);
      if (!coordinator.accepts(groups)) return { stored: undefined };
      return { stored: acknowledged(await catalog.writes.apply(groups, [], replicas)) };
    },
    replay: ({ packed, source }) => store.apply(decodePacked(packed), [], source),

    trim: (trim) => adoptTrim(store, trim),
    retriedAppends: ({ partition }) => ({ packed: store.retriedAppends(partition) }),
    fence: async ({ partition, counter, purgedTo }) => ({
      raised: await store.fence(partition, counter, purgedTo),
    }),
    purge: async ({ partition, counter }) => void (await purges.raise(partition, counter)),
    purgeDigest: (request) => purgeDigest(store, kernel, request),

    sizes: (request) => options.usage.sizes(request),
    slices: (request) => options.usage.slices(request),
    clearance: (request) => options.usage.clearance(request),
    deletions: ({ expiries }) => options.usage.deletions(expiries),

    handled(request, caller) {
      recovery.expectInSync(request.partition, undefined);
      return runCooperatively(runtime, handledRecords(store, request), caller);
    },

    async list({ ranges: requested, asVote, replicas, withFrames }) {
      const listings: Listing[] = [];
      let packed: Uint8Array | undefined;
      for (const { partition, ranges } of byPartition(requested)) {
        const wantsFrames = withFrames === true && listings.length === 0;
        const response = await serveRanges(
          options,
          { ask: 'listings', partition, ranges, ...(wantsFrames && { withFrames }) },
          () => asVote === true && recovery.expectInSync(partition, replicas),
        );
        listings.push(...response.listings);
        packed ??= response.frames && encodeItems(partition, response.frames);
      }
      return packed === undefined ? { listings } : { listings, packed };
    },
    async pages({ partition, ranges, replicas }) {
      const check = () => recovery.expectInSync(partition, replicas);
      const { pages } = await serveRanges(options, { ask: 'pages', partition, ranges }, check);
      return packPages(partition, pages);
    },
    async digests({ partition, ranges, replicas }) {
      const check = () => recovery.expectInSync(partition, replicas);
      const { digests } = await serveRanges(options, { ask: 'digests', partition, ranges }, check);
      return { digests };
    },
    async frames({ partition, versions }) {
      const { frames, unread, reached } = await serveRanges(options, { ask: 'frames', partition, versions });
      return { packed: encodeItems(partition, frames), unread, reached };
    },
    timeRanges({ partition, replicas, fromMs, toMs, from, limit }) {
      recovery.expectInSync(partition, replicas);
      return timeRangesOf(store, partition, { time: { fromMs, toMs }, from, limit });
    },

    outline({ replicas, ...request }) {
      recovery.expectInSync(request.partition, replicas);
      return {
        ...outlineOf(store, request),
        ...(request.wantsEntry && { entry: catalog.entry(request.partition) }),
      };
    },
    filter: (request, caller) => options.replicaFilter.filterForPeer(request, caller),
    evaluate: (request, caller) => options.replicaFilter.filterForPeer(request, caller),

    sides: ({ partitions, from }) => ({
      sides: partitions.map((partition) => replicaSummary(store, partition)),
      // This node fetches nothing while anti-entropy is paused.
      brought:
        from === undefined || antiEntropy.isPaused
          ? []
          : partitions.filter((partition) => recovery.brings(partition, from)),
    }),
    wholes: ({ partitions }) => packSnapshots(partitionSnapshots(store, partitions)),
    async fill(input) {
      const snapshots = unpackSnapshots(input);
      const taken = await storeSnapshots(store, snapshots);
      return { sides: snapshots.map(({ records }) => replicaSummary(store, records.partition)), taken };
    },

    stretch({ partition, format, ...range }) {
      const shipment = store.shipping?.format === format ? store.shipping?.read(partition, range) : undefined;
      if (shipment !== undefined) return { ...shipment, purgedTo: store.purgedTo(partition) };
      const { records, ...rest } = streamedPage(store, partition, range);
      return { packed: encodePacked([records]), ...rest };
    },

    items({ partition, items }) {
      const { frames, ...rest } = serveItems(store, partition, unpackRecordItems(items));
      return { packed: encodeItems(partition, frames), ...rest };
    },
    symbols: async (request, caller) => ({
      answer: await runCooperatively(runtime, serveSymbols(store, kernel, request), caller),
    }),
    rows: ({ partition, level, ranges }) => ({ rows: store.rows(partition, level, ranges) }),
    root: ({ partition }) => replicaSummary(store, partition),
    roots: ({ after, limit }) => ({ roots: roots.page(after, limit) }),
    async verify(request) {
      if (fingerprints === undefined)
        throw new MendlogError('NOT_FOUND', `${nodeId} does not compare fingerprints`);
      await catalog.writes.settled();
      return fingerprintResponse(store, fingerprints, request);
    },
    placeholders: ({ partition, versions }) => ({
      placeholders: integrity.placeholders(partition, versions),
    }),
    held: ({ after }) => partitionUpdates(options, after),
    tree: ({ partition, reach }) => treeView(trees, { store }, partition, reach),
    compare: ({ partition, other }) => merkle.compare(partition, other),
    repair: async ({ partition, reason, nodes, priority }) => ({
      jobId: await antiEntropy.queue(partition, reason, { nodes, priority }),
    }),

    catalog: ({ after, limit }) => ({
      entries: catalog.page(after, limit),
      forgottenTo: catalog.forgottenTo,
    }),
    async ballots({ after, limit }) {
      const [ballots, epochs] = await Promise.all([catalog.ballots(after, limit), membershipLedger.shared()]);
      return epochs === undefined ? ballots : { ...ballots, epochs };
    },
    mergeCatalog: (request) => catalog.answer(request),
    tokenSummary: ({ unless }) => ({
      digest: tokens.digest,
      summary: unless === tokens.digest ? undefined : tokens.summary,
      isComplete: tokenSync.isComplete,
    }),
    tokenPage: ({ ids }) => tokens.page(ids),
    tokens: () => ({ tokens: tokens.entries }),
    learnTokens: ({ tokens: received }) => tokens.learn(received),
    partition: ({ partition }) => changes.details(partition),
    changePartition: (change) => changes.execute(change),

    announce: options.onAnnounced,
    report: options.ownReport,
    transfers: (move) => transfersFrom(options, view.current, move),
    ballot({ epoch = 0, ballot, value }) {
      options.watchMoves();
      return membershipLedger.respond(epoch, ballot, value);
    },
    async barrier() {
      await membershipLedger.barrier().catch(naming);
      if (recovery.greeting.votes) return store.storeId;
      throw new MendlogError('NO_VOTE', `${nodeId} is still recovering`);
    },
    arrivals: ({ partition, after }) => arrivalsOf(store, partition, after),
    trimmedKeys: async ({ trims }) => ({ keys: await trimmedKeysOf(store, trims).catch(naming) }),
  };
  return handlersInEpoch(handlers, view);
}

/** Groups consecutive ranges of one partition. */
function byPartition(requested: readonly { partition: string; range: VersionRange }[]) {
  const groups: { partition: string; ranges: VersionRange[] }[] = [];
  for (const { partition, range } of requested) {
    const last = groups.at(-1);
    if (last?.partition === partition) last.ranges.push(range);
    else groups.push({ partition, ranges: [range] });
  }
  return groups;
}
