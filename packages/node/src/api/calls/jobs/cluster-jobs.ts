/** Lists and controls the jobs of all nodes, from a node or a gateway. A hung node delays only the response. */

import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import type { ClusterPause } from '../../../protocol/heartbeat-messages.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import { isInterruption } from '../../../repair/copying/interruption.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import { callAllNodes } from '../cluster-nodes.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import { jobsPage, mergedPages } from './job-pages.ts';
import type { Jobs, JobsQuery, jobs, PauseResult } from './procedures.ts';

/** The jobs of one node, which may be this one. */
interface NodeJobs {
  list(query: JobsQuery): Promise<Jobs>;
  trigger(caller: RequestCaller): Promise<string[]>;
  pauseRepair(pause: ClusterPause): Promise<ClusterPause>;
  pauseJob(jobId: string, isPaused: boolean): Promise<void>;
  cancel(jobId: string): Promise<unknown>;
}

const PROMPTLY = { timeoutMs: 2000 };

/** Returns the handlers that list and control repair jobs across the cluster. `replica` is undefined on a gateway. */
export function clusterJobs(
  runtime: Runtime,
  peers: Peers<ReplicaCalls>,
  replica?: Replica,
): Handlers<typeof jobs> {
  const jobsOf = (nodeId: string): NodeJobs =>
    replica !== undefined && nodeId === peers.self ? ownJobs(replica) : peerJobs(peers, nodeId);

  const onAll = <Result>(send: (node: NodeJobs) => Promise<Result>, isAbsence = isSilence) =>
    callAllNodes(
      peers,
      (nodeId) => send(jobsOf(nodeId)),
      (thrown) => {
        if (!isAbsence(toMendlogError(thrown))) throw thrown;
      },
    );

  /**
   * Sends a request about a job to all nodes, because only the node that runs the job knows its ID. Resolves as soon as
   * that node has responded.
   */
  async function onOwner(jobId: string, send: (node: NodeJobs) => Promise<unknown>): Promise<void> {
    const { nodeIds } = peers;
    const sendings = nodeIds.map(async (nodeId) => send(jobsOf(nodeId)));
    await Promise.any(sendings).catch(({ errors }: AggregateError) => {
      throw failureOf(jobId, nodeIds, errors);
    });
  }

  async function setPaused(isPaused: boolean, jobId: string | undefined): Promise<PauseResult> {
    if (jobId !== undefined) {
      await onOwner(jobId, (node) => node.pauseJob(jobId, isPaused));
      return { paused: isPaused };
    }
    const propose = (revision: number) => onAll((node) => node.pauseRepair({ isPaused, revision }));
    const nowMs = Math.floor(runtime.wallMs());
    const first = await propose(nowMs);
    // The revision is a timestamp, and the previous pause or resume may have come from a clock that is ahead. In that
    // case, propose again with a higher revision.
    const later = first.responses.filter((known) => known.revision > nowMs || known.isPaused !== isPaused);
    const { unreachable } =
      later.length === 0 ? first : await propose(1 + Math.max(...later.map(({ revision }) => revision)));
    return { paused: isPaused, ...(unreachable && { unreachable }) };
  }

  return {
    async list(query) {
      const { responses, ...rest } = await onAll((node) => node.list(query));
      return { ...mergedPages(responses, query.limit), ...rest };
    },
    async trigger(_, caller) {
      // A node whose disk cannot store a job does not keep the others from queueing theirs.
      const { responses, ...rest } = await onAll(
        (node) => node.trigger(caller),
        (error) => isSilence(error) || error.code === 'DISK_FULL' || error.code === 'DISK_FAILED',
      );
      return { jobIds: responses.flat(), ...rest };
    },
    pause: ({ jobId }) => setPaused(true, jobId),
    resume: ({ jobId }) => setPaused(false, jobId),
    async cancel({ jobId }) {
      await onOwner(jobId, (node) => node.cancel(jobId));
      return { cancelled: jobId };
    },
  };
}

function ownJobs({ antiEntropy, repairPause, verifier }: Replica): NodeJobs {
  const { control } = antiEntropy;
  return {
    list: async (query) => jobsPage(antiEntropy.list(), query),
    trigger: async (caller) => antiEntropy.trigger(await verifier.partitions(caller), {}),
    pauseRepair: async (pause) => repairPause.adopt(pause),
    pauseJob: (jobId, isPaused) => (isPaused ? control.pause(jobId) : control.resume(jobId)),
    cancel: (jobId) => control.cancel(jobId),
  };
}

/** Returns the job operations of another node. Throws UNREACHABLE if there is no connection to it. */
function peerJobs(peers: Peers<ReplicaCalls>, nodeId: string): NodeJobs {
  const { antiEntropy, peer } = peers.connectionTo(nodeId).call;
  return {
    list: (query) => antiEntropy.jobs.query(query, PROMPTLY),
    trigger: async () => (await antiEntropy.trigger.mutate({})).jobIds,
    pauseRepair: (pause) => peer.pauseRepair.mutate(pause, PROMPTLY),
    pauseJob: (jobId, isPaused) => peer.pauseJob.mutate({ jobId, isPaused }, PROMPTLY),
    cancel: (jobId) => antiEntropy.cancel.mutate({ jobId }, PROMPTLY),
  };
}

function isSilence(error: MendlogError): boolean {
  return isInterruption(error) || error.code === 'CLOSED';
}

/**
 * Chooses the error to report when every node has failed a request about a job. `thrown` holds each node's error, in
 * the order of `nodeIds`.
 */
function failureOf(jobId: string, nodeIds: readonly string[], thrown: readonly unknown[]): MendlogError {
  const errors = thrown.map((one) => toMendlogError(one));
  const refusals = errors.filter((error) => error.code !== 'NOT_FOUND' && !isSilence(error));
  const refusal = refusals.find(({ code }) => code !== 'UNAVAILABLE') ?? refusals[0];
  if (refusal !== undefined) return refusal;
  const missing = nodeIds.filter((_, i) => errors[i]?.code !== 'NOT_FOUND');
  if (missing.length === 0) return new MendlogError('NOT_FOUND', `unknown job ${jobId}`);
  // A node that was sent the request may still carry it out.
  const isSettled = errors.every(({ code }) => code === 'NOT_FOUND' || code === 'UNREACHABLE');
  const why = `job ${jobId} is unknown, or on a node that does not respond: ${missing.join(', ')}`;
  return new MendlogError(isSettled ? 'NOT_FOUND' : 'UNAVAILABLE', why, { details: { missing } });
}
