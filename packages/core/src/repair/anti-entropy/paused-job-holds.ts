/**
 * Decides which pending repair jobs must wait because an operator has paused or cancelled a job. Divergence detection
 * would replace that job within seconds, on any replica, so the whole partition is put on hold. A hold has three
 * states:
 *
 *   paused     no job of the partition runs until an operator resumes it
 *   cancelled  only manual jobs of the partition run, for CANCEL_HOLD_MS or until an operator resumes it
 *   ended      no effect; kept so that it overrides older holds that peers still announce
 *
 * Invariant: a node keeps only the latest hold of each partition, by an order that all nodes share (isLater). Nodes
 * that exchange their holds therefore agree, in whatever order the holds arrive.
 *
 * Example: an operator pauses a job on A, which creates a `paused` hold with revision 7. B adopts it, and does not run
 * its own job for that partition. A resume creates an `ended` hold with revision 8, which a late copy of 7 cannot undo.
 *
 * Every `nowMs` is from the monotonic clock.
 */

import type { Job, PartitionLife } from '../../ports/stored/repair.ts';
import type { JobList } from './job-list.ts';

/** Peers refuse a longer hold than their own value (hold-messages.ts), so raising it needs a feature flag. */
export const CANCEL_HOLD_MS = 300_000;
export const PAUSED_PARTITIONS_MAX = 100;
export const HOLDS_MAX = 1000;
/** The most cancelled or ended holds that one heartbeat announces. Paused holds are always announced. */
export const ANNOUNCED_OTHERS_MAX = 16;

/** The states of a hold. At equal revisions, the later state of this list wins. */
export const HOLD_STATES = ['ended', 'cancelled', 'paused'] as const;

export interface PartitionHold {
  readonly partition: string;
  readonly state: (typeof HOLD_STATES)[number];
  readonly revision: number;
  /** The job that the operator stopped, and its node. */
  readonly jobId: string;
  readonly node: string;
  /** The time until a cancellation expires. 0 in the other states. */
  readonly leftMs: number;
  /** The partition's catalog state when the hold began, from which a later drop is recognised. */
  readonly life: PartitionLife;
}

export const isHolding = ({ state, leftMs }: PartitionHold): boolean =>
  state === 'paused' || (state === 'cancelled' && leftMs > 0);

/**
 * Returns the hold in its `ended` state. The revision rises by only one, so nodes that end a hold independently get the
 * same result, and that result does not override a later pause.
 */
export const holdEnded = (hold: PartitionHold): PartitionHold => ({
  ...hold,
  state: 'ended',
  revision: hold.revision + 1,
  leftMs: 0,
});

export function wasDropped(before: PartitionLife, now: PartitionLife): boolean {
  return now.counter > before.counter && (now.floor > before.floor || (before.exists && !now.exists));
}

export class JobHolds {
  readonly #jobs: JobList;
  /** The hold of each partition, in the order of adoption. */
  readonly #holds = new Map<string, { readonly hold: PartitionHold; readonly adoptedMs: number }>();

  constructor(jobs: JobList) {
    this.#jobs = jobs;
  }

  of(partition: string, nowMs: number): PartitionHold | undefined {
    const known = this.#holds.get(partition);
    if (known === undefined || known.hold.leftMs === 0) return known?.hold;
    return { ...known.hold, leftMs: Math.max(0, known.hold.leftMs - (nowMs - known.adoptedMs)) };
  }

  /** Returns all known holds, including ended ones, in the order of adoption. */
  all(nowMs: number): PartitionHold[] {
    return [...this.#holds.keys()].flatMap((partition) => this.of(partition, nowMs) ?? []);
  }

  /** Stores a hold if it is later than the partition's known hold, and returns whether it was. */
  adopt(hold: PartitionHold, nowMs: number): boolean {
    const known = this.of(hold.partition, nowMs);
    if (known !== undefined && !isLater(hold, known)) return false;
    this.#holds.delete(hold.partition);
    if (this.#holds.size >= HOLDS_MAX) {
      const all = this.all(nowMs);
      const evicted =
        all.find((one) => !isHolding(one)) ?? all.find(({ state }) => state !== 'paused') ?? all[0];
      if (evicted !== undefined) this.#holds.delete(evicted.partition);
    }
    this.#holds.set(hold.partition, { hold, adoptedMs: nowMs });
    return true;
  }

  /**
   * Returns the holds to send in a heartbeat: the active ones, and those that supersede a hold which a peer still
   * announces (`ofPeers`).
   */
  announced(ofPeers: readonly PartitionHold[], nowMs: number): PartitionHold[] {
    const all = this.all(nowMs);
    const replacements = ofPeers.filter(isHolding).flatMap((theirs) => {
      const own = this.of(theirs.partition, nowMs);
      return own !== undefined && isLater(own, theirs) ? own : [];
    });
    const others = [...all.filter(isHolding), ...replacements].filter(({ state }) => state !== 'paused');
    return [...all.filter(({ state }) => state === 'paused'), ...others.slice(-ANNOUNCED_OTHERS_MAX)];
  }

  /** Describes, for an operator, what a held job is waiting for. Returns undefined if the job is not held. */
  reasonFor(job: Job, nowMs: number): string | undefined {
    if (job.status !== 'PENDING') return undefined;
    if (job.isPaused) return 'resume: the job is paused';
    return job.reason === 'manual' ? this.#pauseOf(job.partition) : this.onPartition(job.partition, nowMs);
  }

  /** Describes what a partition's automatic repair is waiting for. Returns undefined if the partition is not held. */
  onPartition(partition: string, nowMs: number): string | undefined {
    const leftMs = this.of(partition, nowMs)?.leftMs ?? 0;
    if (leftMs === 0) return this.#pauseOf(partition);
    return `resume, or ${Math.ceil(leftMs / 1000)} s: a job of this partition was cancelled`;
  }

  isPaused(partition: string): boolean {
    return (
      this.#holds.get(partition)?.hold.state === 'paused' ||
      this.#jobs.openOf(partition).some(({ isPaused }) => isPaused)
    );
  }

  #pauseOf(partition: string): string | undefined {
    return this.isPaused(partition) ? 'resume: another job of this partition is paused' : undefined;
  }
}

function isLater(a: PartitionHold, b: PartitionHold): boolean {
  const order = a.revision - b.revision || HOLD_STATES.indexOf(a.state) - HOLD_STATES.indexOf(b.state);
  return order === 0 ? a.jobId > b.jobId : order > 0;
}
