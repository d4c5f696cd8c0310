/** What this node does for its peers: it answers from the local store, and coordinates what they forward. */

import {
  type ApplyResult,
  answerItems,
  answerSymbols,
  type ClusterLayout,
  type DigestKernel,
  decodePacked,
  digestsOf,
  encodeItems,
  encodePacked,
  framesOf,
  MendlogError,
  pagesOf,
  type Store,
  sideSummary,
  stretchPage,
  unpackRecordItems,
  wholePartitions,
} from '@mendlog/core';
import type { TokenKeeper } from '../access/token-keeper.js';
import { adoptTrim } from '../anti-entropy/adopt-trim.js';
import type { AntiEntropy } from '../anti-entropy/anti-entropy.js';
import type { CorruptionStore } from '../anti-entropy/corrupt-records.js';
import { type FingerprintSource, fingerprintResponse } from '../anti-entropy/fingerprint-check.js';
import { packWholes, storeWholes, unpackWholes } from '../anti-entropy/packed-wholes.js';
import type { PurgeAdoption } from '../anti-entropy/purge-adoption.js';
import { purgeDigest } from '../anti-entropy/purge-digest.js';
import type { Answers } from '../calls/answers.js';
import type { NodeHistory } from '../calls/cluster/procedures.js';
import type { peer } from '../calls/peer/procedures.js';
import type { Catalog } from '../catalog/catalog.js';
import type { PartitionChanges } from '../catalog/partition-changes.js';
import { lookUpKeys } from '../coordinator/key-lookup.js';
import type { NodeCoordinator } from '../coordinator/node-coordinator.js';
import { packOutcomes } from '../coordinator/packed-outcomes.js';
import { packPages } from '../coordinator/packed-pages.js';
import { timeRangesOf } from '../coordinator/time-ranges.js';
import type { HintKeeper } from '../hints/hint-keeper.js';
import { inPieces } from '../in-pieces.js';
import type { Admission } from '../membership/admission.js';
import type { Clocks } from '../membership/clocks.js';
import type { Acknowledgement } from '../membership/greeting.js';
import type { HistoryChecks } from '../membership/history-checks.js';
import type { NodeTotals } from '../membership/node-totals.js';
import type { Peers } from '../membership/peers.js';
import { treeView } from '../merkle/compare.js';
import type { MerkleService } from '../merkle/merkle-service.js';
import type { MerkleTrees } from '../merkle/merkle-trees.js';
import type { VoteKeeper } from '../votes/vote-keeper.js';
import { heldChanges } from './held-changes.js';
import type { PartitionLedger } from './partition-ledger.js';
import { RootPages } from './root-pages.js';

export interface ReplicaOptions {
  readonly nodeId: string;
  /** Of this start of the node. */
  readonly process: string;
  readonly layout: ClusterLayout;
  readonly store: Store;
  readonly kernel: DigestKernel;
  readonly peers: Peers;
  readonly clocks: Clocks;
  readonly admission: Admission;
  readonly catalog: Catalog;
  readonly changes: PartitionChanges;
  readonly coordinator: NodeCoordinator;
  readonly trees: MerkleTrees;
  readonly merkle: MerkleService;
  readonly antiEntropy: AntiEntropy;
  readonly purges: PurgeAdoption;
  readonly disk: CorruptionStore;
  readonly hints: HintKeeper;
  /** Set if this node runs the divergence detector. */
  readonly fingerprints: FingerprintSource | undefined;
  readonly historyChecks: HistoryChecks | undefined;
  readonly ledger: PartitionLedger;
  readonly votes: VoteKeeper;
  readonly tokens: TokenKeeper;
  readonly totals: () => NodeTotals;
  readonly history: () => NodeHistory;
}

export function createReplica(options: ReplicaOptions): Answers<typeof peer> {
  const { nodeId, process, layout, store, kernel, peers, clocks, admission, catalog, changes } = options;
  const { coordinator, trees, merkle, antiEntropy, votes, tokens, totals, history } = options;
  const { purges, disk, hints, fingerprints, historyChecks } = options;
  const acknowledged = (result: ApplyResult): Acknowledgement => ({
    ...result,
    position: historyChecks?.position,
  });
  const roots = new RootPages(store);

  return {
    async heartbeat({ from, store: greeting }) {
      if (greeting !== undefined) await admission.expectPeer(greeting);
      if (from !== undefined) peers.heardFrom(from);
      if (greeting !== undefined) historyChecks?.onRequest(greeting);
      const welcome =
        greeting === undefined
          ? { ...votes.greeting, knows: 'another' as const }
          : votes.greeted(greeting.node, greeting);
      return {
        node: nodeId,
        catalog: catalog.digest,
        clock: clocks.note,
        tokens: tokens.digest,
        process,
        layout,
        exchanges: true,
        hasSafeRecovery: true,
        hasFingerprints: fingerprints !== undefined,
        hintsFor: hints.targets,
        ...historyChecks?.fieldsFor(greeting?.node),
        ...welcome,
      };
    },
    totals,
    history,

    heads: ({ partitions }) => ({ heads: coordinator.tellHeads(partitions) }),
    write: async ({ packed, consistency, order }, caller) =>
      packOutcomes(await coordinator.write(decodePacked(packed), { level: consistency, order }, caller)),
    keys({ packed, withRecords, replicas }) {
      const isVoter = (partition: string, group: number) => votes.votesHere(partition, replicas?.[group]);
      return lookUpKeys({ store, votes: isVoter }, decodePacked(packed), withRecords);
    },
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
    purgeDigest: (asked) => purgeDigest(store, kernel, asked),

    list: ({ ranges, asVote, replicas }) => ({
      listings: ranges.map(({ partition, range }) => {
        if (asVote === true) votes.expectVote(partition, replicas);
        return store.list(partition, range);
      }),
    }),
    pages({ partition, ranges, replicas }) {
      votes.expectVote(partition, replicas);
      return packPages(partition, pagesOf(store, kernel, { partition, ranges }));
    },
    digests({ partition, ranges, replicas }) {
      votes.expectVote(partition, replicas);
      return { digests: digestsOf(store, kernel, { partition, ranges }) };
    },
    frames({ partition, versions }) {
      const { frames, ...rest } = framesOf(store, partition, versions);
      return { packed: encodeItems(partition, frames), ...rest };
    },
    timeRanges({ partition, replicas, fromMs, toMs, from, limit }) {
      votes.expectVote(partition, replicas);
      return timeRangesOf(store, partition, { time: { fromMs, toMs }, from, limit });
    },

    sides: ({ partitions, from }) => ({
      sides: partitions.map((partition) => sideSummary(store, partition)),
      // While it is paused it brings nothing.
      brought:
        from === undefined || antiEntropy.isPaused
          ? []
          : partitions.filter((partition) => votes.brings(partition, from)),
    }),
    wholes: ({ partitions }) => packWholes(wholePartitions(store, partitions)),
    async fill(given) {
      const wholes = unpackWholes(given);
      const taken = await storeWholes(store, wholes);
      return { sides: wholes.map(({ records }) => sideSummary(store, records.partition)), taken };
    },

    stretch({ partition, ...stretch }) {
      const { records, ...rest } = stretchPage(store, partition, stretch);
      return { packed: encodePacked([records]), ...rest };
    },

    items({ partition, items }) {
      const { frames, ...rest } = answerItems(store, partition, unpackRecordItems(items));
      return { packed: encodeItems(partition, frames), ...rest };
    },
    symbols: async (question, caller) => ({
      answer: await inPieces(answerSymbols(store, kernel, question), caller),
    }),
    rows: ({ partition, level, ranges }) => ({ rows: store.rows(partition, level, ranges) }),
    root: ({ partition }) => sideSummary(store, partition),
    roots: ({ after, limit }) => ({ roots: roots.page(after, limit) }),
    async verify(request) {
      if (fingerprints === undefined)
        throw new MendlogError('NOT_FOUND', `${nodeId} does not compare fingerprints`);
      await catalog.writes.settled();
      return fingerprintResponse(store, fingerprints, request);
    },
    placeholders: ({ partition, versions }) => ({ placeholders: disk.placeholders(partition, versions) }),
    held: ({ after }) => heldChanges(options, after),
    tree: ({ partition, reach }) => treeView(trees, { store }, partition, reach),
    compare: ({ partition, other }) => merkle.compare(partition, other),
    repair: async ({ partition, reason, nodes, priority }) => ({
      jobId: await antiEntropy.queue(partition, reason, { nodes, priority }),
    }),

    catalog: ({ after, limit }) => ({
      entries: catalog.page(after, limit),
      forgottenTo: catalog.forgottenTo,
    }),
    ballots: ({ after, limit }) => catalog.ballots(after, limit),
    mergeCatalog: (question) => catalog.answer(question),
    tokens: () => ({ tokens: tokens.tokens }),
    learnTokens: ({ tokens: told }) => tokens.learn(told),
    partition: ({ partition }) => changes.details(partition),
    changePartition: (change) => changes.carryOut(change),
  };
}
