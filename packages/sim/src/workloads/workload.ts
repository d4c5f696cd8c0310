import type { Cluster } from '../cluster/cluster.ts';
import type { Monitors } from '../invariants/monitors.ts';
import type { Recorder } from './recorder.ts';

export interface WorkloadContext {
  readonly cluster: Cluster;
  readonly monitors: Monitors;
  readonly recorder: Recorder;
}

/** One production client, and what it does. */
export interface Workload {
  /** Performs the next operation. It is called again and again while faults happen. Never rejects. */
  step(): Promise<void>;
  /** Tries the writes that must work while a majority is connected. Resolves with whether they did. */
  write?(): Promise<boolean>;
  /** Tries the reads that must work once the replicas have converged. */
  read?(): Promise<boolean>;
  /** Stages a fault or a check of its own on the healed cluster, in runs that have no other epilogue. */
  epilogue?(): Promise<void>;
  close(): Promise<void>;
}

export interface ReaderWorkload extends Workload {
  /** Checks that the reader gets all that it is owed in time, which `invariant` promises, and then the order (I44). */
  check(invariant: string, timeoutMs?: number): Promise<boolean>;
}
