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
export type { LostRecord, TailBeginning, TailCursor, TailGap } from '@mendlog/transport/tail';
export type { ReadyOptions } from '@mendlog/transport/waiting';
export type { ClusterAdmin, HistoryOptions, JobsOptions, MembershipOptions } from './admin/cluster-admin.ts';
export type { ErasedMatches, EraseMatchesOptions, EraseOptions, EraseReceipt } from './admin/erase.ts';
export type {
  ChangeOptions,
  CreatePartitionOptions,
  EnsurePartitionOptions,
  ListPartitionsOptions,
  PartitionDetails,
  PartitionTotals,
  UpdateOptions,
} from './admin/partition-options.ts';
export type { RetentionAdmin, RuleOptions } from './admin/retention-admin.ts';
export type { CreatedToken, CreateTokenOptions, RevokedToken, Token } from './admin/token-admin.ts';
export type { ProofOptions, VerifyOptions } from './admin/verification-calls.ts';
export type { WipeOptions } from './admin/wipe.ts';
export type {
  AppendOptions,
  CallOptions,
  EntriesOptions,
  PutOptions,
  ScanOptions,
  WriteAllOptions,
  WriteOptions,
} from './call-options.ts';
export { type Client, type ClientOptions, createClient, type ValueOptions } from './client.ts';
export { bytesCodec, type Codec, jsonCodec, type Schema, type SchemaWithInput, textCodec } from './codec.ts';
export type { CircuitEvent, CircuitState } from './connections/circuit-breaker.ts';
export type { LocalNode } from './connections/pick-and-pool-nodes.ts';
export type { ConsumeOptions } from './consumers/consume-options.ts';
export type { Consumer, ConsumerAdmin } from './consumers/consumer-admin.ts';
export type { ConsumePatternOptions } from './consumers/group-options.ts';
export type { ConsumeContext, ConsumeHandler, RecordContext, RecordHandler } from './consumers/handlers.ts';
export type { Partition } from './partition.ts';
export type { ConsumedRecord, ReadRecord, TailedRecord } from './reads/record-decoder.ts';
export type { Entry } from './reads/record-listings.ts';
export type { QueryOptions, SearchHit, SearchOptions } from './reads/search.ts';
export type { TailOptions, TailPatternOptions } from './reads/tail-options.ts';
export { AppendAllError, type WriteSettled } from './writes/settled-writes.ts';
export type { WriteResult } from './writes/write-run.ts';
