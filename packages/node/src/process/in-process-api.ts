/** The in-process API of an embedded node: the network calls as plain functions. */

import type { PackedGroup } from '@mendlog/core';
import type { PartitionOptions, SettingsPatch } from '@mendlog/core/cluster';
import type { Health, Layout, Summary } from '../api/calls/cluster/procedures.ts';
import { valid } from '../api/calls/error-shape.ts';
import type { HintStats } from '../api/calls/hints/procedures.ts';
import {
  type Jobs,
  type JobsQuery,
  jobs as jobCalls,
  type Preview,
  type Trigger,
} from '../api/calls/jobs/procedures.ts';
import {
  type MembershipPlan,
  type MembershipRequest,
  type MembershipStatus,
  membership as membershipCalls,
} from '../api/calls/membership/procedures.ts';
import type { Partitions } from '../api/calls/partitions/procedures.ts';
import {
  type ProofQuery,
  type TreesQuery,
  type VerifyQuery,
  proof as verificationCalls,
} from '../api/calls/verification/procedures.ts';
import type { MerkleBuild, MerkleComparison } from '../protocol/merkle-messages.ts';
import type { PartitionDetails } from '../protocol/partition-details.ts';
import type { RecordService } from '../protocol/record-service.ts';
import { LOCAL_CALLER } from '../protocol/request-caller.ts';
import type { MerkleTreePair, ProofStatus, Verification } from '../protocol/verification-messages.ts';
import type { NodeHandlers } from './all-handlers.ts';

/** The calls that a node serves to its peers. */
export type PeerService = NodeHandlers['peer'];

interface Page {
  readonly limit: number;
  readonly cursor?: string | undefined;
}

export interface Service extends Omit<RecordService, 'tails'> {
  layout(): Promise<Layout>;
  health(): Promise<Health>;
  summary(): Promise<Summary[]>;
  /** Returns the metrics in the Prometheus text format. */
  metrics(): Promise<string>;

  membership(): Promise<MembershipStatus>;
  /** Resolves once the change has begun. */
  changeMembership(change: MembershipRequest): Promise<MembershipPlan>;

  partitions(page: Page): Promise<Partitions>;
  partition(partition: string): Promise<PartitionDetails>;
  createPartition(partition: string, options: PartitionOptions): Promise<PartitionDetails>;
  configurePartition(partition: string, options: PartitionOptions): Promise<PartitionDetails>;
  updatePartition(partition: string, patch: SettingsPatch): Promise<PartitionDetails>;
  trimPartition(partition: string, to: number): Promise<PartitionDetails>;
  dropPartition(partition: string): Promise<PartitionDetails>;

  /** Compares all replicas without repairing them. */
  verify(query?: VerifyQuery): Promise<Verification>;
  /** Returns when partitions were last verified and scrubbed. */
  proof(query?: ProofQuery): Promise<ProofStatus>;
  merkleTrees(query: TreesQuery): Promise<MerkleTreePair>;
  merkleBuild(partition: string, nodeUrl: string): Promise<MerkleBuild>;
  merkleCompare(partition: string, node1Url: string, node2Url: string): Promise<MerkleComparison>;

  hintStats(): Promise<HintStats>;
  dropHints(target: string | undefined, fraction: number): Promise<number>;

  jobs(query: JobsQuery): Promise<Jobs>;
  trigger(request: Trigger): Promise<string[]>;
  preview(partition: string | undefined): Promise<Preview>;
  cancel(jobId: string): Promise<void>;
  /** Pauses or resumes the jobs of this node, including those that are running. */
  setPaused(paused: boolean): Promise<void>;
  /** Pauses or resumes one job, on any node. */
  setJobPaused(jobId: string, paused: boolean): Promise<void>;
}

/**
 * Copies a group of records, because the coordinator keeps and modifies the bytes of a write, and the caller may reuse
 * its buffer.
 */
function copyOf({ partition, bytes, ends }: PackedGroup): PackedGroup {
  return { partition, bytes: new Uint8Array(bytes), ends: ends.slice() };
}

export function serviceOf(
  records: RecordService,
  { cluster, membership, partitions, merkle, proof, hints, antiEntropy, jobs }: NodeHandlers,
): Service {
  const caller = LOCAL_CALLER;
  const { tails: _, ...calls } = records;
  return {
    ...calls,
    write: async (groups, options, writer) => records.write(groups.map(copyOf), { ...options }, writer),
    layout: async () => cluster.layout(undefined, caller),
    health: async () => cluster.health(undefined, caller),
    summary: async () => cluster.summary(undefined, caller),
    metrics: async () => cluster.metrics(undefined, caller),
    membership: async () => membership.status(undefined, caller),
    changeMembership: async (change) =>
      membership.change(valid(membershipCalls.change.declared.input, change), caller),
    partitions: async (page) => partitions.list(page, caller),
    partition: async (partitionId) => partitions.get({ partitionId }, caller),
    createPartition: async (partitionId, options) =>
      partitions.create({ partitionId, ...structuredClone(options) }, caller),
    configurePartition: async (partitionId, options) =>
      partitions.configure({ partitionId, ...structuredClone(options) }, caller),
    updatePartition: async (partitionId, patch) =>
      partitions.update({ partitionId, ...structuredClone(patch) }, caller),
    trimPartition: async (partitionId, to) => partitions.trim({ partitionId, to }, caller),
    dropPartition: async (partitionId) => partitions.drop({ partitionId }, caller),
    verify: async (query = {}) => proof.verify(valid(verificationCalls.verify.declared.input, query), caller),
    proof: async (query = {}) => proof.status(valid(verificationCalls.status.declared.input, query), caller),
    merkleTrees: async (query) => proof.trees(valid(verificationCalls.trees.declared.input, query), caller),
    merkleBuild: async (partitionId, nodeUrl) => merkle.build({ partitionId, nodeUrl }, caller),
    merkleCompare: async (partitionId, node1Url, node2Url) =>
      merkle.compare({ partitionId, node1Url, node2Url }, caller),
    hintStats: async () => hints.stats(undefined, caller),
    dropHints: async (target, fraction) => (await hints.drop({ target, fraction }, caller)).dropped,
    jobs: async (query) => antiEntropy.jobs(query, caller),
    trigger: async (request) => (await antiEntropy.trigger(request, caller)).jobIds,
    preview: async (partitionId) => antiEntropy.preview({ partitionId }, caller),
    async cancel(jobId) {
      await antiEntropy.cancel({ jobId }, caller);
    },
    async setJobPaused(jobId, paused) {
      await jobs[paused ? 'pause' : 'resume'](valid(jobCalls.cancel.declared.input, { jobId }), caller);
    },
    async setPaused(paused) {
      await (paused ? antiEntropy.pause(undefined, caller) : antiEntropy.resume(undefined, caller));
    },
  };
}
