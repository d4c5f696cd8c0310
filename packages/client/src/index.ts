export type { ErasedRecord } from '@mendlog/core';
export { type ErrorCode, MendlogError } from '@mendlog/core';
export type { LogFormat, PartitionSettings } from '@mendlog/core/cluster';
export type {
  AtomicWrite,
  HeadCondition,
  KeyConditions,
  Retention,
  RetentionRule,
} from '@mendlog/core/extensions';
export type { ConsistencyLevel, Level, WriteLevel, WriteOrder } from '@mendlog/core/quorum';
export type {
  AcknowledgedLoss,
  DeepProgress,
  Erasure,
  HealingEntry,
  HealingHistory,
  HealingIncident,
  HealthCheck,
  Jobs,
  Loss,
  Losses,
  PauseResult,
  ProofStatus,
  Verification,
  WipeStatus,
} from '@mendlog/node';
export { logsql, type QueryResult, type QueryValue } from '@mendlog/query';
export type { LostRecord, TailCursor, TailGap, TailPlace, VersionRun } from '@mendlog/transport/tail';
export type { ReadyOptions } from '@mendlog/transport/waiting';
export type { ClusterAdmin, HistoryOptions, JobsOptions, MembershipOptions } from './admin/cluster-admin.js';
export type { ErasedMatches, EraseMatchesOptions, EraseOptions, EraseReceipt } from './admin/erase.js';
export type {
  ChangeOptions,
  CreatePartitionOptions,
  EnsurePartitionOptions,
  ListPartitionsOptions,
  PartitionDetails,
  PartitionTotals,
  UpdateOptions,
} from './admin/partition-options.js';
export type { ProofOptions, VerifyOptions } from './admin/proof-calls.js';
export type { RetentionAdmin, RuleOptions } from './admin/retention-admin.js';
export type { CreatedToken, CreateTokenOptions, RevokedToken, Token } from './admin/token-admin.js';
export type { WipeOptions } from './admin/wipe.js';
export type {
  AppendOptions,
  CallOptions,
  EntriesOptions,
  PutOptions,
  ScanOptions,
  WriteAllOptions,
  WriteOptions,
} from './call-options.js';
export { type Client, type ClientOptions, createClient, type ValueOptions } from './client.js';
export { bytesCodec, type Codec, jsonCodec, type Schema, type SchemaWithInput, textCodec } from './codec.js';
export type { CircuitEvent, CircuitState } from './connections/circuit-breaker.js';
export type { LocalNode } from './connections/node-pool.js';
export type { ConsumeContext, ConsumeHandler } from './consumers/batch-delivery.js';
export type { ConsumeOptions } from './consumers/consume-options.js';
export type { Consumer, ConsumerAdmin } from './consumers/consumer-admin.js';
export type { ConsumePatternOptions } from './consumers/group-options.js';
export type { ConsumedRecord, Partition, TailedRecord } from './partition.js';
export type { ReadRecord } from './reads/record-decoder.js';
export type { Entry } from './reads/record-listings.js';
export type { QueryOptions, SearchHit, SearchOptions } from './reads/search.js';
export type { TailOptions } from './reads/tail-options.js';
export { AppendAllError, type WriteSettled } from './writes/settled-writes.js';
export type { WriteResult } from './writes/write-run.js';
