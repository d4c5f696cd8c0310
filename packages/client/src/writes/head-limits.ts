/**
 * Chooses the floor and the head limit of each group of writes. The floor is the counter that the writes must exceed.
 * The head limit makes the coordinator refuse them if the partition's highest counter is above it, which bounds the
 * counter of a put whose outcome is unknown (core/src/quorum/writes/head-limit.ts).
 *
 * A refused limit must not reorder a partition's writes. So while a group with a limit is in flight to a node, the
 * groups that follow it have the same limit, and are refused if it is. Sending resumes when all of them have returned,
 * except for those that may be stuck at a silent coordinator.
 */
import { LIMITS, type MendlogError } from '@mendlog/core';
import { headInRefusal, isOutcomeUnknown } from '@mendlog/core/quorum';
import type { NodeConnection } from '../connections/pick-and-pool-nodes.ts';
import { AbandonedKeys } from './abandoned-keys.ts';
import type { SeenCounters } from './seen-counters.ts';
import { mayBeStuck, type Sent } from './silent-peers.ts';
import type { WriteRun } from './write-run.ts';

/** The runs of one partition in one request. */
export interface SentGroup extends Sent {
  readonly partition: string;
  readonly runs: readonly WriteRun[];
  readonly floor: number;
  /** The head limit: the highest partition counter at which the group may be written. 0 if the group has no limit. */
  readonly headMax: number;
}

export const LIMIT_REFUSALS_MAX = 8;
/**
 * The margin between a group's floor and its head limit doubles with each refusal, up to this factor. That suits a
 * partition that other clients fill quickly.
 */
const MARGIN_FACTOR_MAX = 16;
/**
 * Each abandoned write of a key raises the key's floor by one margin. Once the floor is `marginsMax` margins ahead,
 * further margins are scaled by `marginFactor`. Otherwise a long outage would end in a larger counter jump than an
 * access token is allowed to make.
 */
const ABANDONED = { marginsMax: 32, marginFactor: 1 / 1024 };

export class HeadLimits {
  readonly #seen: SeenCounters;
  readonly #abandoned: AbandonedKeys;
  /** The groups in flight that have a limit, by partition. */
  readonly #inFlight = new Map<string, readonly SentGroup[]>();
  /** The groups in flight that share their limit with a refused one. */
  readonly #outdated = new Set<SentGroup>();

  constructor(seen: SeenCounters) {
    this.#seen = seen;
    this.#abandoned = new AbandonedKeys(seen);
  }

  /** Whether requests to this node must wait for the groups with an outdated limit. */
  isPaused(connection: NodeConnection): boolean {
    for (const group of this.#outdated) if (holdsUp(group, connection)) return true;
    return false;
  }

  /** Makes a group of runs that are about to be sent. Pass it to `end()` before its runs are settled. */
  begin({ connection, sentMs }: Sent, runs: readonly WriteRun[]): SentGroup {
    const { partition, how, limitRefusals } = runs[0] as WriteRun;
    const others = this.#inFlight.get(partition);
    const previous = how.isRetry ? undefined : others?.find((other) => holdsUp(other, connection));
    // @mutation conditional-write-unbounded
    if (previous === undefined && !runs.some(({ hasPutKeys }) => hasPutKeys))
      return { connection, sentMs, partition, runs, floor: this.#seen.of(partition), headMax: 0 };
    for (const other of others ?? []) this.#abandon(other, other.runs.filter(isAborted));
    const floor = this.#abandoned.floorFor(partition, runs);
    const isFarAhead = floor - this.#seen.of(partition) > ABANDONED.marginsMax * LIMITS.headMargin;
    const factor = isFarAhead ? ABANDONED.marginFactor : Math.min(2 ** limitRefusals, MARGIN_FACTOR_MAX);
    const headMax = previous?.headMax ?? floor + Math.ceil(LIMITS.headMargin * factor);
    const group = { connection, sentMs, partition, runs, floor, headMax };
    this.#inFlight.set(partition, [...(others ?? []), group]);
    return group;
  }

  /** Records that a group's request has ended. */
  end(group: SentGroup): void {
    if (group.headMax === 0) return;
    const others = this.#inFlight.get(group.partition)?.filter((other) => other !== group) ?? [];
    if (others.length === 0) this.#inFlight.delete(group.partition);
    else this.#inFlight.set(group.partition, others);
    this.#outdated.delete(group);
  }

  /** Records a failure of runs of an ended group. Returns true if only its limit was refused, and they should be queued again. */
  failed(group: SentGroup, runs: readonly WriteRun[], error: MendlogError): boolean {
    const { connection, partition, headMax } = group;
    if (headMax === 0) return false;
    if (isOutcomeUnknown(error) || error.code === 'CLOSED') this.#abandon(group, runs);
    const head = headInRefusal(error);
    if (head === undefined) return false;
    this.#seen.note(partition, head);
    for (const other of this.#inFlight.get(partition) ?? [])
      if (holdsUp(other, connection)) this.#outdated.add(other);
    for (const run of runs) run.limitRefusals++;
    return runs.every(({ limitRefusals }) => limitRefusals < LIMIT_REFUSALS_MAX);
  }

  #abandon(group: SentGroup, abandoned: readonly WriteRun[]): void {
    const counterMax = group.runs.reduce((sum, { records }) => sum + records, group.headMax);
    for (const run of abandoned) {
      const abandon = () => this.#abandoned.add(run, counterMax);
      if (run.how.abandonLater === undefined || isAborted(run)) abandon();
      else run.how.abandonLater.push(abandon);
    }
  }
}

/** Whether later writes to this node must keep their order with the group. An aborted write is never sent again. */
function holdsUp(group: SentGroup, connection: NodeConnection): boolean {
  // @mutation stuck-put-holds-up-writes
  if (mayBeStuck(group)) return false;
  return group.connection === connection && !group.runs.every(isAborted);
}

function isAborted({ how }: WriteRun): boolean {
  return how.signal?.aborted === true;
}
