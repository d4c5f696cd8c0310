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
import type { NodeConnection } from '../connections/node-pool.js';
import { AbandonedKeys, type KeyedWrites } from './abandoned-keys.js';
import type { SeenCounters } from './seen-counters.js';
import { mayBeStuck, type Sent } from './silent-peers.js';
import type { WriteRun } from './write-run.js';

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
    if (previous === undefined && !runs.some(({ hasPutKeys }) => hasPutKeys))
      return { connection, sentMs, partition, runs, floor: this.#seen.of(partition), headMax: 0 };
    const { floor, headMax } = this.boundsOf(partition, runs, limitRefusals);
    const group = { connection, sentMs, partition, runs, floor, headMax: previous?.headMax ?? headMax };
    this.#inFlight.set(partition, [...(others ?? []), group]);
    return group;
  }

  /** The floor and the head limit for writes whose limit has been refused this often. */
  boundsOf(
    partition: string,
    writes: readonly KeyedWrites[],
    limitRefusals: number,
  ): Pick<SentGroup, 'floor' | 'headMax'> {
    for (const other of this.#inFlight.get(partition) ?? [])
      this.#abandon(other, other.runs.filter(isAborted));
    const floor = this.#abandoned.floorFor(partition, writes);
    const isFarAhead = floor - this.#seen.of(partition) > ABANDONED.marginsMax * LIMITS.headMargin;
    const factor = isFarAhead ? ABANDONED.marginFactor : Math.min(2 ** limitRefusals, MARGIN_FACTOR_MAX);
    return { floor, headMax: floor + Math.ceil(LIMITS.headMargin * factor) };
  }

  /** Records writes outside any group whose outcome is unknown, with the highest counter that they can have. */
  abandon(writes: KeyedWrites, counterMax: number): void {
    this.#abandoned.add(writes, counterMax);
  }

  /** Records a group's outcome. Returns true if only its limit was refused, and its runs should be queued again. */
  end(group: SentGroup, error?: MendlogError): boolean {
    const { connection, partition, runs, headMax } = group;
    if (headMax === 0) return false;
    const others = this.#inFlight.get(partition)?.filter((other) => other !== group) ?? [];
    if (others.length === 0) this.#inFlight.delete(partition);
    else this.#inFlight.set(partition, others);
    this.#outdated.delete(group);
    if (error === undefined) return false;
    if (isOutcomeUnknown(error) || error.code === 'CLOSED') this.#abandon(group, runs);
    const head = headInRefusal(error);
    if (head === undefined) return false;
    this.#seen.note(partition, head);
    for (const other of others) if (holdsUp(other, connection)) this.#outdated.add(other);
    for (const run of runs) run.limitRefusals++;
    return runs.every(({ limitRefusals }) => limitRefusals < LIMIT_REFUSALS_MAX);
  }

  #abandon(group: SentGroup, abandoned: readonly WriteRun[]): void {
    const counterMax = group.runs.reduce((sum, { records }) => sum + records, group.headMax);
    for (const run of abandoned) this.#abandoned.add(run, counterMax);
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
