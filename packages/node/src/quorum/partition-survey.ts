/** Queries a partition's replicas for metadata, without reading or repairing records. */

import {
  codeOf,
  type KeyRange,
  LIMITS,
  type Listing,
  MendlogError,
  pageOfKeys,
  type Store,
  type TimeWindow,
  toMendlogError,
  VERSION_LOWEST,
  type VersionRange,
} from '@mendlog/core';
import {
  type FoundKeys,
  findKeys,
  type Level,
  type ReplicaSet,
  requestAbandoned,
  responsesNeeded,
} from '@mendlog/core/quorum';
import { type Confirmations, type Outline, type OutlineRequest, outlineOf } from '@mendlog/query';
import type { Runtime } from '@mendlog/transport/runtime';
import {
  atIterationEnd,
  type Batch,
  type Results,
  SharedCalls,
  sendEachAlone,
} from '@mendlog/transport/shared-calls';
import type { CommonParts } from '../peers/common-parts.ts';
import type { PeerCalls, Peers } from '../peers/peer-heartbeats.ts';
import type { Placement } from '../peers/replica-set-cache.ts';
import { hasPrefixes, type ListedKeys, listKeys } from '../protocol/key-lookup.ts';
import type { OutlineOutcome, PrefixesRequest } from '../protocol/peer-calls/read-calls.ts';
import type { RequestedLevel } from '../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller, timeLeftMs } from '../protocol/request-caller.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import { callHedged, METADATA_LATE_MS } from './hedged-calls.ts';
import { mergeTimeRanges, type ReplicaTimeRanges, timeRangesOf } from './time-ranges.ts';

export interface PartitionSurveyOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'connectionTo' | 'view' | 'nearestFirst'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'replicasCounted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn'>;
  readonly levelOf: (partition: string, level: RequestedLevel) => Level;
  readonly readTimeoutMs: number;
}

interface CallOptions {
  readonly timeoutMs: number;
}

interface SurveyRequest<Result> {
  /** Computes this node's own response. */
  readonly here: () => Result;
  /** Requests a peer's response. `replicas` is the replica count that this node assumes. */
  readonly there: (
    to: { node: string; peer: PeerCalls['peer'] },
    replicas: number,
    opts: CallOptions,
  ) => Promise<Result>;
  /** The number of responses needed, given the number of usable replicas. */
  readonly needed: (replicas: ReplicaSet, usable: number) => number;
  readonly caller?: RequestCaller;
}

/** Its listing has only the head and the watermark, and so reads no block. */
const NO_RECORD: VersionRange = { from: VERSION_LOWEST, to: VERSION_LOWEST, limit: 1 };

export class PartitionSurvey {
  readonly #options: PartitionSurveyOptions;
  readonly #fetchOutline: FetchOutline;
  readonly #prefixCalls = new SharedCalls<PrefixesRequest, readonly boolean[]>({
    loadOf: ({ prefixes }) => Math.max(1, prefixes.length) / LIMITS.rangesMax,
  });
  readonly #listings: SharedCalls<string, Listing>;

  constructor(options: PartitionSurveyOptions) {
    this.#options = options;
    this.#fetchOutline = sharingOutlineCalls(options);
    this.#listings = new SharedCalls({
      itemsMax: LIMITS.rangesMax,
      untilDue: atIterationEnd(options.runtime),
    });
  }

  /**
   * Returns counter ranges that cover all records in a time window, on as many replicas as the level
   * requires. Rejects with UNAVAILABLE or READ_TIMEOUT.
   */
  async timeRanges(
    partition: string,
    { time, from }: { time: TimeWindow; from: number },
    level: RequestedLevel,
    caller: RequestCaller = LOCAL_CALLER,
  ): Promise<ReplicaTimeRanges> {
    const { store, levelOf } = this.#options;
    const limit = LIMITS.rangesMax;
    const responses = await this.#collect<ReplicaTimeRanges>(partition, {
      here: () => timeRangesOf(store, partition, { time, from, limit }),
      there: ({ peer }, replicas, opts) =>
        peer.timeRanges.query({ partition, replicas, ...time, from, limit }, opts),
      needed: (replicas) => responsesNeeded(levelOf(partition, level), replicas),
      caller,
    });
    return mergeTimeRanges([...responses.values()]);
  }

  /**
   * Returns the outlines (digests of part of a partition, for a search) of as many replicas as the level requires, by
   * node. Rejects with UNAVAILABLE or READ_TIMEOUT.
   */
  outlines(
    request: OutlineRequest,
    level: RequestedLevel,
    caller: RequestCaller,
  ): Promise<Map<string, Outline>> {
    const { store, levelOf } = this.#options;
    const { partition } = request;
    return this.#collect<Outline>(partition, {
      here: () => outlineOf(store, request),
      there: ({ node }, replicas) => this.#fetchOutline(node, { replicas, ...request }),
      needed: (replicas) => responsesNeeded(levelOf(partition, level), replicas),
      caller,
    });
  }

  /** Returns how many replicas confirm a successful read at this level, and how many there are in total. */
  confirmations(partition: string, level: RequestedLevel): Confirmations {
    const { placement, levelOf } = this.#options;
    const replicas = placement.replicaSet(partition);
    return { confirmed: responsesNeeded(levelOf(partition, level), replicas), total: replicas.length };
  }

  /**
   * Returns the first page of put keys in the range, merged from as many replicas as the level requires. With
   * `scans`, it skips the deleted keys that they agree on. Rejects with UNAVAILABLE or READ_TIMEOUT.
   */
  async keys(
    partition: string,
    range: KeyRange,
    { level, caller, scans }: { level: RequestedLevel; caller: RequestCaller; scans: boolean },
  ): Promise<FoundKeys> {
    const { store, levelOf } = this.#options;
    // If the storage engine cannot list keys, throw its error now. Later it would be mistaken for a slow replica.
    if (!store.supports.listKeys) store.listKeys(partition, range);
    const steps = findKeys(range.limit);
    let step = steps.next();
    while (!step.done) {
      const request = { partition, range, scan: scans ? step.value : undefined };
      const responses = await this.#collect<ListedKeys>(partition, {
        here: () => listKeys(store, request),
        there: ({ peer }, replicas, opts) => peer.listKeys.query({ ...request, replicas }, opts),
        needed: (replicas) => responsesNeeded(levelOf(partition, level), replicas),
        caller,
      });
      const pages = [...responses.values()].map((one) =>
        'runs' in one ? one : pageOfKeys(one.keys, range.limit),
      );
      step = steps.next(pages);
    }
    return step.value;
  }

  /**
   * Returns, for each prefix, whether a put key may begin with it: false only if no replica of a read quorum has such a
   * key. Rejects with UNAVAILABLE or READ_TIMEOUT.
   */
  async mayHavePrefixes(partition: string, prefixes: string[]): Promise<boolean[]> {
    const { store, peers } = this.#options;
    if (!store.supports.listKeys) return prefixes.map(() => true);
    const responses = await this.#collect<readonly boolean[]>(partition, {
      here: () => hasPrefixes(store, partition, prefixes),
      there: ({ node, peer }, replicas, opts) =>
        this.#prefixCalls.submit(peers.connectionTo(node), { partition, replicas, prefixes }, (all) =>
          lookUpPrefixes(peer, all, opts),
        ),
      needed: (replicas) => responsesNeeded('QUORUM', replicas),
    });
    const lists = [...responses.values()];
    return prefixes.map((_, i) => lists.some((found) => found[i] !== false));
  }

  /** Whether any live replica has records (needs a quorum). Rejects with UNAVAILABLE or READ_TIMEOUT. */
  async isKnown(partition: string): Promise<boolean> {
    const { store, peers } = this.#options;
    const responses = await this.#collect<Listing>(partition, {
      here: () => store.list(partition, NO_RECORD),
      there: ({ node, peer }, replicas, opts) => {
        const list = async (names: string[]): Promise<Listing[]> => {
          const ranges = names.map((name) => ({ partition: name, range: NO_RECORD }));
          return (await peer.list.query({ ranges, asVote: true, replicas }, opts)).listings;
        };
        return this.#listings.submit(`${peers.view.epoch} ${replicas} ${node}`, partition, (names) =>
          list(names).catch((thrown: unknown) => {
            // The peer may be in sync on some of them.
            if (names.length === 1 || codeOf(thrown) !== 'NO_VOTE') throw thrown;
            return sendEachAlone(names, list);
          }),
        );
      },
      needed: (replicas, usable) => Math.max(responsesNeeded('QUORUM', replicas), usable),
    });
    const listings = [...responses.values()];
    const heads = listings.map((listing) => listing.head);
    return Math.max(...heads) > Math.max(...listings.map((listing) => listing.trimmedTo));
  }

  #collect<Result>(partition: string, request: SurveyRequest<Result>): Promise<Map<string, Result>> {
    return this.#options.peers.view.retried((epoch) => this.#collectIn(epoch, partition, request));
  }

  #collectIn<Result>(
    epoch: number,
    partition: string,
    { here, there, needed, caller = LOCAL_CALLER }: SurveyRequest<Result>,
  ): Promise<Map<string, Result>> {
    const { runtime, peers, placement, recovery, readTimeoutMs } = this.#options;
    const replicaSet = placement.replicaSet(partition);
    const replicas = placement.replicasCounted(partition);
    // Replicas that may be recovering come last; they reject with NO_VOTE if they are.
    const rank = (node: string) => (node === peers.self || recovery.isInSyncOn(partition, node) ? 0 : 1);
    const ranked = peers.nearestFirst(replicaSet).sort((a, b) => rank(a) - rank(b));
    return callHedged(runtime, {
      lateMs: METADATA_LATE_MS,
      choose(failed) {
        if (caller.isCancelled) throw requestAbandoned();
        peers.view.expect(epoch);
        const usable = ranked.filter((node) => peers.isAlive(node) && !failed.has(node));
        const required = needed(replicaSet, usable.length);
        if (usable.length < required) throw tooFew(replicaSet, { usable, needed: required, failed });
        return { nodes: usable, needed: required };
      },
      async send(node) {
        if (node === peers.self) {
          if (recovery.isInSyncOn(partition, node)) return here();
          throw new MendlogError('NO_VOTE', `${node} is recovering ${partition}`);
        }
        const opts = { timeoutMs: timeLeftMs(runtime, caller.deadlineMs, readTimeoutMs) };
        return await there({ node, peer: peers.connectionTo(node).call.peer }, replicas, opts);
      },
    });
  }
}

/** Asks a peer about several partitions in one call, and about each that the response lacks in a call of its own. */
async function lookUpPrefixes(
  { hasPrefixes }: PeerCalls['peer'],
  requests: Batch<PrefixesRequest>,
  opts: CallOptions,
): Promise<Results<readonly boolean[]>> {
  const [first, ...more] = requests;
  const found = await hasPrefixes.query({ ...first, more }, opts).catch((thrown: unknown) => {
    // The peer may be in sync on the others.
    if (more.length > 0 && toMendlogError(thrown).code === 'NO_VOTE') return [];
    throw thrown;
  });
  let end = 0;
  return requests.map((request) => {
    const start = end;
    end += request.prefixes.length;
    return end <= found.length ? found.slice(start, end) : hasPrefixes.query(request, opts);
  });
}

function tooFew(
  replicaSet: readonly string[],
  {
    usable,
    needed,
    failed,
  }: { usable: readonly string[]; needed: number; failed: ReadonlyMap<string, MendlogError> },
): MendlogError {
  const missing = replicaSet.filter((nodeId) => !usable.includes(nodeId));
  const withoutVote = missing.filter((nodeId) => failed.get(nodeId)?.code === 'NO_VOTE');
  const details = { needed, missing, withoutVote };
  if ([...failed.values()].some(({ code }) => code !== 'NO_VOTE'))
    return new MendlogError('READ_TIMEOUT', `${missing.join(', ')} did not respond in time`, { details });
  const message = `${needed} replicas are needed and ${missing.join(', ')} cannot be reached or are still recovering`;
  return new MendlogError('UNAVAILABLE', message, { details });
}

interface OutlineSources extends CommonParts<'runtime' | 'readTimeoutMs'> {
  readonly peers: Pick<Peers, 'connectionTo'>;
}

type PeerRequest = OutlineRequest & { readonly replicas: number };

type FetchOutline = (node: string, request: PeerRequest) => Promise<Outline>;

/**
 * Lets the outline requests of one event-loop iteration share a few calls per peer. An outline is a replica's digests
 * for part of a partition, which a search compares across a quorum.
 */
function sharingOutlineCalls({ runtime, peers, readTimeoutMs: timeoutMs }: OutlineSources): FetchOutline {
  const calls = new SharedCalls<PeerRequest, OutlineOutcome>({
    itemsMax: LIMITS.searchOutlinesMax,
    // When a replica is late, a separate timer sends each request to the next one. Those should share calls too.
    untilDue: atIterationEnd(runtime),
  });
  return async (node, request) => {
    // A connection is bound to a membership epoch, so a call never mixes epochs.
    const connection = peers.connectionTo(node);
    const outcome = await calls.submit(connection, request, async (all) => {
      const outcomes: OutlineOutcome[] = [];
      while (outcomes.length < all.length) {
        const requests = all.slice(outcomes.length);
        outcomes.push(...(await connection.call.peer.outlines.query({ requests }, { timeoutMs })));
      }
      return outcomes;
    });
    if ('error' in outcome) throw MendlogError.fromShape(outcome.error);
    return outcome;
  };
}
