export type { MembershipNote, NodeNotes } from '@mendlog/core';
export type { GrantedAccess } from './api/access/login.ts';
export type { AppRouterError } from './api/calls/call-pipeline.ts';
export type { Disks, Health, HealthCheck, Layout, Summary } from './api/calls/cluster/procedures.ts';
export type {
  AcknowledgedLoss,
  HealingEntry,
  HealingHistory,
  HealingIncident,
  HealingLinks,
  Losses,
} from './api/calls/healing/history-shapes.ts';
export type { HealingLimit } from './api/calls/healing/procedures.ts';
export type { HintStats } from './api/calls/hints/procedures.ts';
export type { Jobs, JobsQuery, PauseResult, Preview, Trigger } from './api/calls/jobs/procedures.ts';
export type {
  MembershipPlan,
  MembershipRequest,
  MembershipStatus,
} from './api/calls/membership/procedures.ts';
export type { Partitions } from './api/calls/partitions/procedures.ts';
export type { Supervisor } from './api/calls/processes/handlers.ts';
export type { DemoAction, DemoState, Processes } from './api/calls/processes/procedures.ts';
export type { TailEvent } from './api/calls/records/tail-events.ts';
export type { NewTokenInput, TokenFacts } from './api/calls/tokens/procedures.ts';
export type { Described, Loaded, Segment, Segments } from './api/calls/transfer/procedures.ts';
export type { Authorize, HandlerOptions } from './api/http/handler-options.ts';
export type { NodeHandler } from './api/http/mounted-handler.ts';
export type {
  ApiServer,
  ApiServerOptions,
  HttpTimeouts,
} from './api/http/server.ts';
export { clusterSecret, DEVELOPMENT_SECRET, peerToken } from './common/cluster-secret.ts';
export { type Log, silentLog } from './common/log.ts';
export { parseListen } from './common/parse-addresses.ts';
export type { ConsumerState } from './extensions/consumers/messages.ts';
export type { Erasure, WipeStatus } from './extensions/erasure/messages.ts';
export type { RetentionPreview } from './extensions/retention/procedures.ts';
export type { SearchPage } from './extensions/search/procedures.ts';
export type { AppRouter, NodeCalls } from './process/all-calls.ts';
export { createApiServer } from './process/all-calls.ts';
export type { LoneNodeOptions, NodeOptions } from './process/config/node-options.ts';
export { createGateway } from './process/create-gateway.ts';
export { createNode } from './process/create-node.ts';
export type { Gateway, GatewayOptions } from './process/gateway/gateway.ts';
export type { PeerService, Service } from './process/in-process-api.ts';
export { letHeapGrow } from './process/lifecycle/heap-growth.ts';
export type { MendlogNode, ReadinessOptions } from './process/lifecycle/mendlog-node.ts';
export { tuneV8 } from './process/lifecycle/v8-flags.ts';
export type { Loss } from './protocol/loss-messages.ts';
export type { ReadOutcome } from './protocol/record-service.ts';
export type {
  DeepProgress,
  MerkleTreePair,
  ProofStatus,
  Verification,
} from './protocol/verification-messages.ts';
export type { LastRecords, LastRecordsRequest } from './replica/extension-host.ts';
export type { LimitOptions } from './settings/server-settings.ts';
