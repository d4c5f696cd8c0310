/** REST calls to the gateway for the demo and the integration test, with helpers that poll for a state. */
import { MendlogError } from '@mendlog/core';
import type { Health, HintStats, Jobs, Partitions, Preview, Summary } from '@mendlog/node';
import { restCall } from '../connection/rest-call.ts';

type Job = Jobs['jobs'][number];

const POLL_MS = 50;
const WAIT_MAX_MS = 60_000;
/** How long a wait lasts before it also checks for a full disk, which would never let it end. */
const DISK_CHECK_MS = 3000;

export class GatewayApi {
  readonly #url: string;
  readonly #signal: AbortSignal;
  /** When this object was created. Older jobs belong to earlier runs on the same data, and are ignored. */
  readonly #since = new Date().toISOString();

  constructor(url: string, signal: AbortSignal) {
    this.#url = url;
    this.#signal = signal;
  }

  async waitForHealth(status: Health['status']): Promise<void> {
    await this.#until(`the cluster to be ${status}`, async () => {
      const health = await this.#request<Health>('GET', '/api/health');
      // A node may still be finding its peers when the gateway has found them all.
      const views = await Promise.all(
        health.nodes
          .filter((node) => node.status === 'UP')
          .map((node) =>
            restCall<Health>(`${node.url}/api/health`, { signal: this.#signal }).catch(() => undefined),
          ),
      );
      return [health, ...views].every((view) => view?.status === status);
    });
  }

  /** Waits until the hint count is stable: hints are stored after the writes are acknowledged. */
  async waitForStableHints(): Promise<number> {
    let before = -1;
    return await this.#until('the hints to be counted', async () => {
      const { pending } = await this.#request<HintStats>('GET', '/api/hints/stats');
      const stable = pending === before;
      before = pending;
      return stable ? pending : undefined;
    });
  }

  async waitUntilHintsAreReplayed(onProgress: (left: number) => void): Promise<HintStats> {
    return await this.#until('the hints to be replayed', async () => {
      const stats = await this.#fromAll<HintStats>('/api/hints/stats');
      if (stats === undefined) return undefined;
      onProgress(stats.pending);
      return stats.pending === 0 ? stats : undefined;
    });
  }

  async dropHints(target: string, fraction: number): Promise<number> {
    return (await this.#request<{ dropped: number }>('POST', '/api/hints/drop', { target, fraction }))
      .dropped;
  }

  /** Counts the records that a node is missing, without repairing them. */
  async missingOn(nodeId: string): Promise<number> {
    return [...(await this.missingByPartition(nodeId)).values()].reduce((sum, missing) => sum + missing, 0);
  }

  /** Per partition, the largest number of records that this node is missing relative to any one peer. */
  async missingByPartition(nodeId: string): Promise<Map<string, number>> {
    const { pairs } = await this.#until('all nodes to respond', () =>
      this.#fromAll<Preview>('/api/coordinator/preview'),
    );
    const worst = new Map<string, number>();
    for (const pair of pairs) {
      if (pair.peer === nodeId)
        worst.set(pair.partitionId, Math.max(worst.get(pair.partitionId) ?? 0, pair.missingOnPeer));
    }
    return worst;
  }

  async partitionNames(): Promise<ReadonlySet<string>> {
    const { partitions } = await this.#request<Partitions>('GET', '/api/partitions?limit=1000');
    return new Set(partitions.map(({ partitionId }) => partitionId));
  }

  /** Pauses repair jobs on all nodes. */
  async pauseAntiEntropy(): Promise<void> {
    await this.#request('POST', '/api/coordinator/pause', {});
  }

  /** Resumes repair jobs, triggers one per partition, and waits for all of them to finish. */
  async reconcile(onProgress: (left: number) => void): Promise<Job[]> {
    await this.#request('POST', '/api/coordinator/resume', {});
    // Let queued jobs finish first: one that is queued on a partition's former repair leader would copy the same
    // records as the newly triggered job.
    await this.#endedJobs(0, onProgress);
    const { jobIds } = await this.#request<{ jobIds: string[] }>('POST', '/api/coordinator/trigger', {});
    return await this.#endedJobs(jobIds.length, onProgress);
  }

  async #endedJobs(least: number, onProgress: (left: number) => void): Promise<Job[]> {
    return await this.#until('the jobs to end', async () => {
      const page = await this.#fromAll<Jobs>('/api/coordinator/jobs?limit=1000');
      if (page === undefined) return undefined;
      const own = page.jobs.filter((job) => job.createdAt >= this.#since);
      const ended = own.filter((job) => job.finishedAt !== null);
      onProgress(own.length - ended.length);
      const failed = ended.find((job) => job.status !== 'COMPLETED');
      if (failed !== undefined)
        throw new MendlogError('INTERNAL', `job ${failed.id} ended as ${failed.status}: ${failed.error}`);
      return ended.length === own.length && ended.length >= least ? ended : undefined;
    });
  }

  /** Reads a record at ALL and returns whether that caused a read repair. */
  async readRepairs(partition: string, version: string): Promise<boolean> {
    const path = `/api/read/${partition}/${version}?consistency=ALL`;
    return (await this.#request<{ repaired: boolean }>('GET', path)).repaired;
  }

  async roots(): Promise<Record<string, string>> {
    const summaries = await this.#request<Summary[]>('GET', '/api/cluster/summary');
    return Object.fromEntries(summaries.map(({ node, root }) => [node, root]));
  }

  async #request<Body extends object>(method: string, path: string, body?: unknown): Promise<Body> {
    return await restCall<Body>(`${this.#url}${path}`, { method, body, signal: this.#signal });
  }

  /** Resolves to undefined unless every node has contributed. On a busy machine, one may be taken for down for a moment. */
  async #fromAll<Body extends Pick<Preview, 'unreachable'>>(path: string): Promise<Body | undefined> {
    const body = await this.#request<Body>('GET', path);
    return body.unreachable === undefined ? body : undefined;
  }

  async #expectDiskSpace(awaited: string): Promise<void> {
    const { nodes } = await this.#request<Health>('GET', '/api/health');
    const full = nodes.find(({ disk }) => disk === 'full' || disk === 'quota');
    if (full !== undefined)
      throw new MendlogError('DISK_FULL', `the disk is full on ${full.id}: stopped waiting for ${awaited}`);
  }

  /** Polls until there is a result other than undefined and false. */
  async #until<Result>(what: string, poll: () => Promise<Result | undefined | false>): Promise<Result> {
    const startedMs = performance.now();
    while (performance.now() < startedMs + WAIT_MAX_MS) {
      this.#signal.throwIfAborted();
      const result = await poll();
      if (result !== undefined && result !== false) return result;
      if (performance.now() > startedMs + DISK_CHECK_MS) await this.#expectDiskSpace(what);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    throw new MendlogError('INTERNAL', `timed out waiting for ${what}`);
  }
}
