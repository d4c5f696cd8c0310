import type { Client } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.ts';
import type { Monitors } from '../invariants/monitors.ts';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';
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

/** A workload with one client on `host`, and a random stream that is named after that host by default. */
export abstract class ClientWorkload implements Workload, WorkloadContext {
  readonly cluster: Cluster;
  readonly monitors: Monitors;
  readonly recorder: Recorder;
  protected readonly world: World;
  protected readonly client: Client;
  protected readonly random: Random;
  protected isClosed = false;

  constructor({ cluster, monitors, recorder }: WorkloadContext, host: string, stream = host) {
    this.cluster = cluster;
    this.monitors = monitors;
    this.recorder = recorder;
    this.world = cluster.world;
    this.client = cluster.connect(host);
    this.random = cluster.world.randomOf(stream);
  }

  abstract step(): Promise<void>;

  close(): Promise<void> {
    this.isClosed = true;
    return this.client.close();
  }

  /** For one call in twenty, returns a signal with which its caller gives up within `withinMs`. */
  protected impatience(withinMs: number): AbortSignal | undefined {
    if (!this.random.chance(0.05)) return undefined;
    const impatient = new AbortController();
    this.world.scheduler.after(this.random.below(withinMs), () =>
      impatient.abort(new MendlogError('CONNECTION_LOST', 'the caller has given up')),
    );
    return impatient.signal;
  }
}
