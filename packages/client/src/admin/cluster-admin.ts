/** Shows and changes the members of the cluster. A change runs on the nodes, and continues if its caller stops. */

import { checkNames, MendlogError, namesOf, toMendlogError } from '@mendlog/core';
import type {
  AcknowledgedLoss,
  HealingHistory,
  HealingLimit,
  Jobs,
  JobsQuery,
  Losses,
  MembershipPlan,
  MembershipRequest,
  MembershipStatus,
  PauseResult,
  ProofStatus,
  Verification,
  WipeStatus,
} from '@mendlog/node';
import { isTemporary } from '@mendlog/transport/waiting';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { readAny, requestAny } from './any-node.ts';
import { type ChangeOptions, signalOf } from './partition-options.ts';
import { type ProofOptions, proofStatus, type VerifyOptions, verifyReplicas } from './verification-calls.ts';
import { type WipeOptions, wipeCluster } from './wipe.ts';

export interface WaitOptions extends ChangeOptions {
  /** Called several times a second until the change has ended. */
  readonly onProgress?: ((status: MembershipStatus) => void) | undefined;
}

/** A change to the members of the cluster, or to its replication factor. */
export interface MembershipOptions extends Omit<MembershipRequest, 'dryRun'>, WaitOptions {}

/** Selects a page of repair jobs. `limit` defaults to 100, and `cursor` is the `next` of the previous page. */
export interface JobsOptions extends Omit<JobsQuery, 'limit'>, ChangeOptions {
  /** The maximum number of jobs to return. Defaults to 100. */
  readonly limit?: number | undefined;
}

/** The options of `client.cluster.history()`, which select the incidents to return. */
export interface HistoryOptions extends ChangeOptions {
  /** Omits the incidents that ended before this time, given as a Date or in milliseconds since 1970. */
  readonly since?: Date | number | undefined;
  /** Counts only the records of this partition. */
  readonly partition?: string | undefined;
  /** The maximum number of incidents to return, from 1 to 1000. Defaults to 50. */
  readonly limit?: number | undefined;
}

const HISTORY_NAMES = namesOf<HistoryOptions>({ since: true, partition: true, limit: true, signal: true });
const JOBS_NAMES = namesOf<JobsOptions>({
  status: true,
  limit: true,
  cursor: true,
  signal: true,
});
const OPTION_NAMES = namesOf<MembershipOptions>({
  add: true,
  remove: true,
  gone: true,
  replicationFactor: true,
  bytesPerSecond: true,
  onProgress: true,
  signal: true,
});
const VERIFY_NAMES = namesOf<VerifyOptions>({
  partition: true,
  deep: true,
  bytesPerSecondMax: true,
  onProgress: true,
  limit: true,
  signal: true,
});
const PROOF_NAMES = namesOf<ProofOptions>({
  partition: true,
  limit: true,
  order: true,
  cursor: true,
  signal: true,
});
const POLL_MS = 200;
/** How long `change()` keeps polling while the cluster cannot be reached. */
const PATIENCE_MS = 60_000;

/** Shows and changes the members of the cluster. Available as `client.cluster`. */
export class ClusterAdmin {
  readonly #pool: NodePool;

  /** Not for direct use: get the instance from `client.cluster`. */
  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  /** Returns the members, the nodes that wait to be added, and the change in progress. */
  async status(options: ChangeOptions = {}): Promise<MembershipStatus> {
    const signal = signalOf('cluster.status', options);
    return await readAny(this.#pool, signal, ({ membership }) =>
      membership.status.query(undefined, { signal }),
    );
  }

  /**
   * Validates a membership change and estimates how much data it would copy, without applying it. Rejects with the
   * reason if the change is not safe.
   */
  plan(options: MembershipOptions): Promise<MembershipPlan> {
    return this.#send(options, true);
  }

  /**
   * Changes the cluster's members or replication factor, and resolves once the change is committed. Needs the cluster
   * secret, if there is one. Rejects like `plan()`, and with UNAVAILABLE if the change is aborted, as by `abort()`. The
   * `signal` only ends the wait: the change continues.
   */
  async change(options: MembershipOptions): Promise<MembershipStatus> {
    const { id } = await this.#send(options, false);
    return await this.#wait(id, options);
  }

  /**
   * Aborts the change in progress and returns to the old members. Rejects with NOT_FOUND if there is none.
   */
  async abort(options: ChangeOptions = {}): Promise<MembershipStatus> {
    const signal = signalOf('cluster.abort', options);
    return await requestAny(this.#pool, signal, ({ membership }) =>
      membership.abort.mutate(undefined, { signal }),
    );
  }

  /**
   * Compares all replicas now, without repairing them. It also resolves if they differ: check `isEqual`. A record
   * counts as missing once it has been absent for half a second plus the write timeout, even if a hint has yet to
   * deliver it. Verifying replicas that differ delays their repair on a slow link.
   */
  async verify(options: VerifyOptions = {}): Promise<Verification> {
    checkNames('verify', options, VERIFY_NAMES);
    return await verifyReplicas(this.#pool, options);
  }

  /**
   * Physically removes deleted data from all nodes. Resolves once no file of any node holds a value that was erased,
   * deleted, overwritten, trimmed or dropped before the call. Needs the permission `operate`. Safe to abort and repeat.
   * Rejects with UNAVAILABLE if it cannot finish; the error's `details.obstacles` lists the reasons.
   */
  wipe(options: WipeOptions = {}): Promise<WipeStatus> {
    return wipeCluster(this.#pool, options);
  }

  /** Lists the recorded data losses, newest first. A loss has the status `lost` until you call `acknowledgeLoss()`. */
  async losses(options: ChangeOptions = {}): Promise<Losses> {
    const signal = signalOf('cluster.losses', options);
    return await readAny(this.#pool, signal, ({ healing }) => healing.losses.query(undefined, { signal }));
  }

  /**
   * Acknowledges a data loss, so that health checks and `verify()` stop reporting it. It changes no data. Rejects with
   * NOT_FOUND if no loss has this ID.
   */
  async acknowledgeLoss(id: string, options: ChangeOptions = {}): Promise<AcknowledgedLoss> {
    const signal = signalOf('cluster.acknowledgeLoss', options);
    return await requestAny(this.#pool, signal, ({ healing }) =>
      healing.acknowledgeLoss.mutate({ id }, { signal }),
    );
  }

  /**
   * Returns when the replicas of each partition were last verified equal, and when they were last scrubbed. Background
   * comparisons verify nothing if `reconciliation.intervalMs` is 0, if a custom store does not track changes, while a
   * membership change copies records, or for partitions that are written while repair is paused.
   */
  async proof(options: ProofOptions = {}): Promise<ProofStatus> {
    checkNames('proof', options, PROOF_NAMES);
    return await proofStatus(this.#pool, options);
  }

  /** Lists the repair jobs of all nodes with their progress, newest first. */
  async jobs(options: JobsOptions = {}): Promise<Jobs> {
    checkNames('cluster.jobs', options, JOBS_NAMES);
    const { signal, ...query } = options;
    return await readAny(this.#pool, signal, ({ jobs }) => jobs.list.query(query, { signal }));
  }

  /**
   * Pauses the repair jobs of all nodes, including running ones. The pause lasts until `resumeRepair()` is called, or
   * until all nodes are down at the same time.
   */
  pauseRepair(options: ChangeOptions = {}): Promise<PauseResult> {
    return this.#controlRepair('pause', options);
  }

  /** Resumes repair on all nodes after `pauseRepair()`. Jobs that were paused with `pauseJob()` stay paused. */
  resumeRepair(options: ChangeOptions = {}): Promise<PauseResult> {
    return this.#controlRepair('resume', options);
  }

  /**
   * Pauses a repair job, and the repair of its partition on all nodes. The job keeps its progress. Rejects with
   * NOT_FOUND if there is no such job, or with JOB_NOT_WAITING if it has ended.
   */
  pauseJob(jobId: string, options: ChangeOptions = {}): Promise<void> {
    return this.#controlJob('pause', jobId, options);
  }

  /** Resumes a repair job, and the other paused jobs of its partition. Rejects like `pauseJob`. */
  resumeJob(jobId: string, options: ChangeOptions = {}): Promise<void> {
    return this.#controlJob('resume', jobId, options);
  }

  /**
   * Cancels a repair job, and keeps the records that it has copied. The automatic repair of its partition then waits
   * for five minutes, even after `resumeRepair()`. Rejects like `pauseJob`.
   */
  cancelJob(jobId: string, options: ChangeOptions = {}): Promise<void> {
    return this.#controlJob('cancel', jobId, options);
  }

  /**
   * Returns what went wrong in the cluster and what repaired it: ongoing incidents first, and then the newest. A record
   * counts once, for the mechanism that delivered it first. Each node keeps 600 entries, preferring new and serious
   * incidents, and copies them to two other nodes. Backups leave them out, and with a custom engine they are only in
   * memory.
   */
  async history(options: HistoryOptions = {}): Promise<HealingHistory> {
    checkNames('history', options, HISTORY_NAMES);
    const { since, partition: partitionId, limit, signal } = options;
    return await readAny(this.#pool, signal, ({ healing }) =>
      healing.history.query({ since, partitionId, limit }, { signal }),
    );
  }

  /** Returns the limit on the record bytes that a node receives per second from hints and repairs. */
  async healingLimit(options: ChangeOptions = {}): Promise<HealingLimit> {
    const signal = signalOf('cluster.healingLimit', options);
    return await readAny(this.#pool, signal, ({ healing }) => healing.limit.query(undefined, { signal }));
  }

  /**
   * Overrides, on all nodes, the limit on the record bytes that a node receives per second from hints and repairs. 0
   * means no limit, and null restores each node's configured limit. The override lasts until all nodes are down at the
   * same time.
   */
  async setHealingLimit(
    bytesPerSecondMax: number | null,
    options: ChangeOptions = {},
  ): Promise<HealingLimit> {
    const signal = signalOf('cluster.setHealingLimit', options);
    return await requestAny(this.#pool, signal, ({ healing }) =>
      healing.setLimit.mutate({ bytesPerSecondMax }, { signal }),
    );
  }

  async #send(options: MembershipOptions, dryRun: boolean): Promise<MembershipPlan> {
    if ('dryRun' in options)
      throw new MendlogError('BAD_REQUEST', 'dryRun is no option here: call plan() instead');
    checkNames('a membership change', options, OPTION_NAMES);
    const { signal, onProgress: _, ...change } = options;
    const input = { ...structuredClone(change), dryRun };
    return await requestAny(this.#pool, signal, ({ membership }) =>
      membership.change.mutate(input, { signal }),
    );
  }

  async #controlRepair(action: 'pause' | 'resume', options: ChangeOptions): Promise<PauseResult> {
    const signal = signalOf(`${action}Repair`, options);
    return await requestAny(this.#pool, signal, ({ jobs }) => jobs[action].mutate({}, { signal }));
  }

  async #controlJob(
    action: 'pause' | 'resume' | 'cancel',
    jobId: string,
    options: ChangeOptions,
  ): Promise<void> {
    const signal = signalOf(`${action}Job`, options);
    // Without an ID, the call would apply to all jobs.
    if (typeof jobId !== 'string')
      throw new MendlogError('BAD_REQUEST', `${action}Job needs the ID of a job`);
    await requestAny<unknown>(this.#pool, signal, ({ jobs }) => jobs[action].mutate({ jobId }, { signal }));
  }

  async #wait(id: number, { signal, onProgress }: WaitOptions): Promise<MembershipStatus> {
    const { runtime } = this.#pool;
    for (let heardMs = runtime.now(); ; await runtime.pause(POLL_MS, signal)) {
      const status = await this.status({ signal }).catch((thrown: unknown) => {
        const isTransient = isTemporary(toMendlogError(thrown));
        if (signal?.aborted || !isTransient || runtime.now() > heardMs + PATIENCE_MS) throw thrown;
      });
      if (status === undefined) continue;
      heardMs = runtime.now();
      const { change, lastChange } = status;
      if (change?.id === id) onProgress?.(status);
      if (lastChange === undefined || lastChange.id < id) continue;
      if (lastChange.id === id && lastChange.outcome === 'committed') return status;
      const end = lastChange.id === id ? 'was aborted' : 'has ended, and so has a later one: see the status';
      throw new MendlogError('UNAVAILABLE', `the membership change ${end}`, { details: { change: id } });
    }
  }
}
