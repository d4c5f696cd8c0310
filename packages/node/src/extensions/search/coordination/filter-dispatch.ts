/**
 * Sends each segment on which the replicas agree to one replica, which filters it. Partitions on the same replicas
 * share requests, so a request that fails or is late can be sent unchanged to the next replica. Only one response to
 * each request is collected.
 */

import { type ErrorCode, forEachConcurrently, LIMITS, MendlogError } from '@mendlog/core';
import { requestAbandoned } from '@mendlog/core/quorum';
import { type CompiledPlan, type FilterRequest, type FilterResponse, SEARCH_RULES } from '@mendlog/query';
import type { CallOptions } from '@mendlog/transport/calls';
import { forwardedFor } from '../../../protocol/request-caller.ts';
import { callHedged } from '../../../quorum/hedged-calls.ts';
import { PEER_REQUEST_MS } from './replica-filter.ts';
import { type AgreedRow, SCANS_MAX, type SearchParts } from './search-parts.ts';
import { detectionOn, type SearchRequest } from './search-request.ts';

/** The segments to filter within one span (a range of 64,000 counters). */
export interface FilterTask {
  readonly partition: string;
  readonly segments: readonly AgreedRow[];
  /** The replicas that agree on the segments, the quickest first. */
  readonly holders: readonly string[];
}

interface ReplicaGroup {
  readonly nodes: readonly string[];
  readonly tasks: FilterTask[];
}

const LATE_MS = 2 * PEER_REQUEST_MS;
/** Errors in the query itself. They are not retried, because another replica would fail in the same way. */
const QUERY_ERRORS: ReadonlySet<ErrorCode> = new Set(['BAD_REQUEST', 'TOO_LARGE']);

export class FilterDispatch {
  readonly #parts: SearchParts;
  readonly #request: SearchRequest;
  readonly #plan: CompiledPlan;
  /**
   * Replicas that failed, or responded later than a replica asked after them. They are asked last for the rest of the
   * search.
   */
  readonly #slow = new Set<string>();

  constructor(parts: SearchParts, request: SearchRequest, plan: CompiledPlan) {
    this.#parts = parts;
    this.#request = request;
    this.#plan = plan;
  }

  /**
   * Filters the segments, and passes their matches to the collector. Resolves to the segments whose results were
   * confirmed by their digests. Also sets each segment's `exactTimes` if a replica reports them.
   */
  async filter(tasks: readonly FilterTask[]): Promise<ReadonlySet<AgreedRow>> {
    const confirmed = new Set<AgreedRow>();
    const groups = this.#groupsOf(tasks.filter(({ segments }) => segments.length > 0));
    const requestsMax = this.#parts.requestsMax();
    const perGroup = Math.max(1, Math.min(SCANS_MAX, Math.floor(requestsMax / groups.length)));
    await forEachConcurrently(groups, requestsMax, ({ nodes, tasks }) =>
      forEachConcurrently(batchesOf(tasks, perGroup), perGroup, (batch) =>
        this.#finish(nodes, batch, confirmed),
      ),
    );
    return confirmed;
  }

  #groupsOf(tasks: readonly FilterTask[]): ReplicaGroup[] {
    const { peers, placement } = this.#parts;
    const groups = new Map<string, ReplicaGroup>();
    for (const task of tasks) {
      // A replica confirms its result against the agreed digest, so one outside the quorum can stand in.
      const nodes = task.holders.includes(peers.self)
        ? [peers.self]
        : [...new Set([...task.holders, ...placement.replicaSet(task.partition)])].filter(
            (node) => node !== peers.self,
          );
      const key = [nodes[0], ...nodes.toSorted()].join('\n');
      const group = groups.getOrInsertComputed(key, () => ({ nodes, tasks: [] }));
      group.tasks.push(task);
    }
    return [...groups.values()];
  }

  async #finish(nodes: readonly string[], batch: AgreedRow[], confirmed: Set<AgreedRow>): Promise<void> {
    const { collector, caller } = this.#request;
    for (let left = batch; ;) {
      left = left.filter((segment) => collector.wants(segment));
      if (left.length === 0) return;
      const response = await this.#firstResponse(nodes, this.#requestFor(left));
      if (response === undefined) return;
      await this.#parts.replicaFilter.pace(caller);
      collector.merge(response.collected);
      for (const [i, segment] of left.splice(0, response.segments.length).entries()) {
        segment.exactTimes ??= response.segments[i]?.times;
        if (response.segments[i]?.isConfirmed) confirmed.add(segment);
      }
    }
  }

  /** Builds a request for as many of the first segments as one request may hold. */
  #requestFor(segments: readonly AgreedRow[]): FilterRequest {
    const { query, collector } = this.#request;
    const runs: { partition: string; rows: AgreedRow[] }[] = [];
    for (const row of segments.slice(0, LIMITS.searchBatchSegmentsMax)) {
      const last = runs.at(-1);
      if (last?.partition === row.partition && last.rows.length < LIMITS.searchSegmentsMax)
        last.rows.push(row);
      else runs.push({ partition: row.partition, rows: [row] });
    }
    const { lists, ...options } = this.#request.options;
    const parts = runs.map(({ partition, rows }) => ({
      partition,
      segments: rows.map(({ index, digest, times, exactTimes }) => {
        return { index, digest, times, wantsTimes: exactTimes === undefined };
      }),
      detection: detectionOn(partition, { ...this.#request, options }),
    }));
    return { query, goal: collector.goal, parts, ...(lists && { lists }) };
  }

  /**
   * Sends the request to one node, and to the next if it fails or is late. Resolves to the first response, or to
   * undefined if all the nodes fail.
   */
  async #firstResponse(
    nodes: readonly string[],
    request: FilterRequest,
  ): Promise<FilterResponse | undefined> {
    const { runtime, readTimeoutMs, log } = this.#parts;
    const { caller } = this.#request;
    const ranked = nodes.toSorted((a, b) => Number(this.#slow.has(a)) - Number(this.#slow.has(b)));
    const [first] = await callHedged(runtime, {
      lateMs: LATE_MS,
      choose(failures) {
        if (caller.isCancelled) throw requestAbandoned();
        for (const error of failures.values()) if (QUERY_ERRORS.has(error.code)) throw error;
        return { nodes: ranked.filter((node) => !failures.has(node)), needed: 1 };
      },
      send: (node) =>
        this.#send(node, request, { ...forwardedFor(caller), timeoutMs: readTimeoutMs }).catch(
          (error: unknown) => {
            log.debug('a replica failed during a search', { node, error });
            throw error;
          },
        ),
    });
    if (first === undefined) return undefined;
    const [winner, response] = first;
    for (const node of ranked.slice(0, ranked.indexOf(winner))) this.#slow.add(node);
    return response;
  }

  async #send(node: string, request: FilterRequest, options: CallOptions): Promise<FilterResponse> {
    const { peers, replicaFilter } = this.#parts;
    if (node === peers.self) return await replicaFilter.filter(request, this.#request.caller, this.#plan);
    const { peer } = peers.connectionTo(node).call;
    const response = await peer.filterParts.query({ ...request, rules: SEARCH_RULES }, options);
    if (response.rules === SEARCH_RULES) return response;
    throw new MendlogError('UNAVAILABLE', `${node} searches by the rules of another release`);
  }
}

/**
 * Groups the segments into about `count` batches, or more if needed to fit each into a request. A span is never split,
 * because its first hits can rule out its remaining segments.
 */
function batchesOf(tasks: readonly FilterTask[], count: number): AgreedRow[][] {
  const total = tasks.reduce((sum, { segments }) => sum + segments.length, 0);
  const size = Math.max(LIMITS.searchSegmentsMax, total / count);
  const batches: AgreedRow[][] = [];
  for (const { segments } of tasks) {
    const last = batches.at(-1);
    if (last && last.length < size && last.length + segments.length <= LIMITS.searchBatchSegmentsMax)
      last.push(...segments);
    else batches.push([...segments]);
  }
  return batches;
}
