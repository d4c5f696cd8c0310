export type { MembershipNote, NodeNotes } from '@mendlog/core';
export type { GrantedAccess } from './api/access/login.js';
export type { AppRouterError } from './api/calls/call-pipeline.js';
export type { Disks, Health, HealthCheck, Layout, Summary } from './api/calls/cluster/procedures.js';
export type {
  AcknowledgedLoss,
  HealingEntry,
  HealingHistory,
  HealingIncident,
  HealingLinks,
  Losses,
} from './api/calls/healing/history-shapes.js';
export type { HealingLimit } from './api/calls/healing/procedures.js';
export type { HintStats } from './api/calls/hints/procedures.js';
export type { Jobs, JobsQuery, PauseResult, Preview, Trigger } from './api/calls/jobs/procedures.js';
export type {
  MembershipPlan,
  MembershipRequest,
  MembershipStatus,
} from './api/calls/membership/procedures.js';
export type { Partitions } from './api/calls/partitions/procedures.js';
export type { Supervisor } from './api/calls/processes/handlers.js';
export type { DemoAction, DemoState, Processes } from './api/calls/processes/procedures.js';
export type { TailEvent } from './api/calls/records/tail-events.js';
export type { NewTokenInput, TokenFacts } from './api/calls/tokens/procedures.js';
export type { Described, Loaded, Segment, Segments } from './api/calls/transfer/procedures.js';
export type { Authorize, HandlerOptions } from './api/http/handler-options.js';
export type { NodeHandler } from './api/http/mounted-handler.js';
export type {
  ApiServer,
  ApiServerOptions,
  HttpTimeouts,
} from './api/http/server.js';
export { clusterSecret, DEVELOPMENT_SECRET, peerToken } from './common/cluster-secret.js';
export { type Log, silentLog } from './common/log.js';
export { parseListen } from './common/parse-listen.js';
export type { ConsumerState } from './extensions/consumers/messages.js';
export type { Erasure, WipeStatus } from './extensions/erasure/messages.js';
export type { RetentionPreview } from './extensions/retention/procedures.js';
export type { SearchPage } from './extensions/search/procedures.js';
export type { AppRouter, NodeCalls } from './process/all-calls.js';
export { createApiServer } from './process/all-calls.js';
export type { LoneNodeOptions, NodeOptions } from './process/config/node-options.js';
export { createGateway } from './process/create-gateway.js';
export { createNode } from './process/create-node.js';
export type { Gateway, GatewayOptions } from './process/gateway/gateway.js';
export type { PeerService, Service } from './process/in-process-api.js';
export { letHeapGrow } from './process/lifecycle/heap-growth.js';
export type { MendlogNode, ReadinessOptions } from './process/lifecycle/mendlog-node.js';
export type { Loss } from './protocol/loss-messages.js';
export type { DeepProgress, MerkleTreePair, ProofStatus, Verification } from './protocol/proof-messages.js';
export type { ReadOutcome } from './protocol/record-service.js';
export type { LastRecords, LastRecordsRequest } from './replica/extension-host.js';
export type { LimitOptions } from './settings/server-settings.js';
