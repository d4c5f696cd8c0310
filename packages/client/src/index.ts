export {
  type ConsistencyLevel,
  type CountGroup,
  type ErrorCode,
  type Level,
  MendlogError,
  type PartitionSettings,
  type QueryResult,
  type Retention,
  type RetentionRule,
  type WriteLevel,
  type WriteOrder,
} from '@mendlog/core';
export type { LostRecord, TailCursor, TailGap, TailPlace } from '@mendlog/transport/tail';
export type {
  AppendOptions,
  CallOptions,
  EntriesOptions,
  ScanOptions,
  WriteOptions,
} from './call-options.js';
export type { CircuitEvent, CircuitState } from './circuit-breaker.js';
export { type Client, type ClientOptions, createClient, type ValueOptions } from './client.js';
export type { ClusterAdmin, MembershipOptions } from './cluster-admin.js';
export { bytesCodec, type Codec, jsonCodec, type Schema, textCodec } from './codec.js';
export type { ConsumeHandler } from './consumers/batch-delivery.js';
export type { ConsumeOptions } from './consumers/consume-options.js';
export type { Consumer, ConsumerAdmin } from './consumers/consumer-admin.js';
export type { LocalNode } from './node-pool.js';
export type { ConsumedRecord, Entry, Partition, TailedRecord, WriteSettled } from './partition.js';
export type {
  ChangeOptions,
  ConfigureOptions,
  CreatePartitionOptions,
  PartitionDetails,
  PartitionTotals,
  UpdateOptions,
} from './partition-options.js';
export type { ReadRecord } from './record-decoder.js';
export type { RetentionAdmin, RuleOptions } from './retention-admin.js';
export type { CountOptions, CountResult, QueryOptions, SearchHit, SearchOptions } from './search.js';
export type { TailOptions } from './tail-options.js';
export type { CreateTokenOptions, RevokedToken, Token } from './token-admin.js';
export type { WriteResult } from './write-run.js';
