/** Repair jobs and hints, as a store keeps them. See repair/anti-entropy and repair/hints. */

export const JOB_STATUSES = ['PENDING', 'RUNNING', 'COMPLETED', 'FAILED', 'CANCELLED'] as const;

export type JobStatus = (typeof JOB_STATUSES)[number];

export const JOB_REASONS = ['new-store', 'manual', 'hint-lost', 'divergence', 'scheduled'] as const;

export type JobReason = (typeof JOB_REASONS)[number];

/**
 * The parts of a partition's catalog entry that reveal whether it was dropped. `counter` is from the entry's version,
 * and `floor` is the highest record counter that a drop has removed.
 */
export interface PartitionLife {
  readonly counter: number;
  readonly floor: number;
  readonly exists: boolean;
}

export interface Job {
  readonly id: string;
  readonly partition: string;
  /** The replicas that are compared, the executing one first. */
  readonly nodes: readonly string[];
  /** The nodes that remain to be compared with the executing one. */
  readonly left: readonly string[];
  readonly reason: JobReason;
  readonly priority: number;
  readonly status: JobStatus;
  /** Number of attempts started. */
  readonly attempts: number;
  readonly createdAtMs: number;
  readonly startedAtMs?: number;
  readonly finishedAtMs?: number;
  /** The earliest time for the next attempt. */
  readonly notBeforeMs: number;
  readonly recordsCompared: number;
  readonly recordsRepaired: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
  readonly error?: string;
  /** Set on a pending job that an operator has paused. */
  readonly isPaused?: true;
  /**
   * The revision and catalog state of the hold that paused the job (paused-job-holds.ts). They show whether a resume on
   * another node, or a drop of the partition, came after the pause.
   */
  readonly hold?: { readonly revision: number; readonly life: PartitionLife };
}

export interface HintState {
  readonly createdAtMs: number;
  readonly attempts: number;
  readonly nextAttemptAtMs: number;
}
