/**
 * The counter round of a group commit, after Attiya, Bar-Noy and Dolev ("Sharing memory robustly in
 * message-passing systems", JACM 1995). Before versions are assigned, a majority of each partition's replicas
 * (counting this node if it is one) report their highest counter. A write that starts after another is
 * acknowledged therefore gets a higher version, whichever nodes coordinate them.
 *
 * The round runs separately for each cohort (writes that share a replica set and quorum size), in these states:
 *
 *   waiting --a majority has reported a counter-------------> complete: versions can be assigned
 *           --too few replicas are left to form a majority--> failed: the writes are rejected
 *
 * Only as many peers as needed are queried, nearest first. A peer that fails or is recovering is replaced by the next
 * one. If the round is slow, all remaining peers are queried.
 *
 * Invariant: only in-sync replicas count toward the majority, each of them once.
 *
 * Example, with N=3: coordinator A is in sync, so it needs one peer. B is recovering and responds with NOT_IN_SYNC, so A
 * queries C. C reports 9, which completes the round, and the write gets a counter above 9.
 */
import { majorityOf } from '../consistency-levels.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';
import { type Cohort, partitionsOf } from './cohorts-and-outcomes.ts';

/**
 * Sent instead of a counter by a replica that is still recovering the partition. Such a replica "has no vote": it may
 * lack writes that it once acknowledged, so its counter may be too low, and it does not count toward the majority.
 */
export const NOT_IN_SYNC = -1;

/** A request for a peer's head (highest counter) in each of these partitions. */
export interface HeadsRequest {
  readonly node: string;
  readonly partitions: readonly string[];
}

/** The state of the round for one cohort. */
interface Part {
  readonly cohort: Cohort;
  readonly partitions: readonly string[];
  /** Peers not queried yet. */
  readonly left: string[];
  readonly waiting: Set<HeadsRequest>;
  /** Replicas known to be recovering, including this node. */
  readonly recovering: string[];
  /** Number of responses still needed. */
  missing: number;
}

export type FailedCohort = Pick<Part, 'cohort' | 'recovering'>;

export class CounterRound {
  readonly #parts: Part[] = [];
  readonly #requested = new Map<HeadsRequest, Part[]>();

  constructor(cohorts: readonly Cohort[], ports: ReplicaPorts) {
    const { self } = ports;
    const distanceTo = (node: string): number => ports.distanceTo?.(node) ?? 0;
    for (const cohort of cohorts) {
      // @mutation counter-round-skipped
      if (!cohort.inRealTime) continue;
      const partitions = partitionsOf(cohort.writes);
      const isNodeInSync = (node: string) =>
        !cohort.isApart || partitions.every((partition) => ports.isInSyncOn(partition, node));
      // Replicas that may be recovering are queried last.
      const left = cohort.replicas
        .filter((node) => node !== self)
        .sort((a, b) => Number(isNodeInSync(b)) - Number(isNodeInSync(a)) || distanceTo(a) - distanceTo(b));
      const isReplica = left.length < cohort.replicas.length;
      const own = isReplica && isNodeInSync(self) ? 1 : 0;
      // @mutation counter-round-too-small
      const missing = majorityOf(cohort.replicas) - own;
      if (missing <= 0) continue;
      const recovering = isReplica && own === 0 ? [self] : [];
      this.#parts.push({ cohort, partitions, left, waiting: new Set(), recovering, missing });
    }
  }

  get isOver(): boolean {
    return this.#parts.every(({ missing }) => missing <= 0);
  }

  /**
   * Returns the requests to send next: one for each response that is still needed and not yet requested or, with
   * `everybody`, one to every usable peer that has not been queried.
   */
  nextRequests(isUsable: (node: string) => boolean, everybody = false): HeadsRequest[] {
    const partsOf = new Map<string, Part[]>();
    for (const part of this.#parts) {
      if (part.missing <= 0) continue;
      let wanted = everybody ? part.left.length : part.missing - part.waiting.size;
      for (const node of [...part.left]) {
        if (wanted <= 0) break;
        if (!isUsable(node)) continue;
        wanted--;
        part.left.splice(part.left.indexOf(node), 1);
        partsOf.getOrInsert(node, []).push(part);
      }
    }
    return [...partsOf].map(([node, parts]) => {
      const request = { node, partitions: parts.flatMap(({ partitions }) => partitions) };
      this.#requested.set(request, parts);
      for (const { waiting } of parts) waiting.add(request);
      return request;
    });
  }

  /** Records a response: a counter or NOT_IN_SYNC for each requested partition. */
  responded(request: HeadsRequest, heads: readonly number[]): void {
    let at = 0;
    for (const part of this.#requested.get(request) ?? []) {
      const reported = heads.slice(at, at + part.partitions.length);
      at += part.partitions.length;
      if (!part.waiting.delete(request)) continue;
      if (reported.includes(NOT_IN_SYNC)) part.recovering.push(request.node);
      else part.missing--;
    }
  }

  failed(request: HeadsRequest): void {
    for (const part of this.#requested.get(request) ?? []) part.waiting.delete(request);
  }

  /**
   * Ends the round for the cohorts that cannot reach a majority any more, and returns them. Call it after
   * `nextRequests`, because only pending requests count as possible responses.
   */
  takeFailed(): FailedCohort[] {
    const hopeless = this.#parts.filter(({ missing, waiting }) => missing > waiting.size);
    for (const part of hopeless) part.missing = 0;
    return hopeless;
  }
}
