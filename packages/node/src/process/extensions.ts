/**
 * The only list of extensions. Each has a folder in `extensions/`, and uses the replica only through
 * replica/extension-host.ts. An extension that needs another receives it here, as an argument.
 */

import type { Runtime } from '@mendlog/transport/runtime';
import type { Nodes } from '../api/calls/cluster-nodes.ts';
import type { HandlersOf, ReplicaHandlers, SomeHandlers } from '../api/calls/handler-table.ts';
import { recordHandlers } from '../api/calls/records/handlers.ts';
import type { RestAdditions } from '../api/http/routes.ts';
import type { Metric } from '../api/metrics/metric-text.ts';
import { conditionCalls } from '../extensions/conditional-writes/peer-calls.ts';
import { startConditions } from '../extensions/conditional-writes/start.ts';
import { authorizedConsumers } from '../extensions/consumers/authorized-consumers.ts';
import { authorizedLeases } from '../extensions/consumers/authorized-leases.ts';
import { consumerCalls } from '../extensions/consumers/peer-calls.ts';
import { consumers, consuming } from '../extensions/consumers/procedures.ts';
import type { Consumers } from '../extensions/consumers/start.ts';
import { startConsumers } from '../extensions/consumers/start.ts';
import { authorizedErasure, erasureOnGateway } from '../extensions/erasure/handlers.ts';
import { erasureCalls } from '../extensions/erasure/peer-calls.ts';
import { erasedFields, erasure } from '../extensions/erasure/procedures.ts';
import { startErasure } from '../extensions/erasure/start.ts';
import { idempotencyCalls } from '../extensions/idempotency/peer-calls.ts';
import { startIdempotency } from '../extensions/idempotency/start.ts';
import { ingestHandlers } from '../extensions/ingest/handlers.ts';
import { ELASTICSEARCH_API, INGEST_ROUTES } from '../extensions/ingest/routes.ts';
import { authorizedRetention } from '../extensions/retention/authorization.ts';
import { retentionCalls } from '../extensions/retention/peer-calls.ts';
import { retention } from '../extensions/retention/procedures.ts';
import type { Retention } from '../extensions/retention/start.ts';
import { startRetention } from '../extensions/retention/start.ts';
import { authorizedSearch } from '../extensions/search/authorization.ts';
import { searchOnGateway } from '../extensions/search/gateway-handlers.ts';
import { LOGSQL_API } from '../extensions/search/logsql/routes.ts';
import { searchCalls } from '../extensions/search/peer-calls.ts';
import { search } from '../extensions/search/procedures.ts';
import { QUERY_ROUTE } from '../extensions/search/query-request.ts';
import type { SearchPorts } from '../extensions/search/start.ts';
import { startSearch } from '../extensions/search/start.ts';
import type { CallsOf, Handlers } from '../protocol/handler-types.ts';
import type { Identity } from '../protocol/identity.ts';
import type { NodeTotals } from '../protocol/node-status.ts';
import type { RecordService } from '../protocol/record-service.ts';
import { GroupWriter } from '../quorum/group-writer.ts';
import type { HostWith } from '../replica/extension-host.ts';
import type { NodeSettings } from '../settings/node-settings.ts';

export const jsonCalls: JsonCalls = { search, retention, erasure, consumers };

export type JsonCalls = {
  readonly search: typeof search;
  readonly retention: typeof retention;
  readonly erasure: typeof erasure;
  readonly consumers: typeof consumers;
};

export const binaryCalls: BinaryCalls = {
  consuming,
  erasedFields,
  peer: {
    ...idempotencyCalls,
    ...consumerCalls,
    ...retentionCalls,
    ...searchCalls,
    ...erasureCalls,
    ...conditionCalls,
  },
};

export type BinaryCalls = {
  readonly consuming: typeof consuming;
  readonly erasedFields: typeof erasedFields;
  readonly peer: PeerCalls;
};

type PeerCalls = typeof idempotencyCalls &
  typeof consumerCalls &
  typeof retentionCalls &
  typeof searchCalls &
  typeof erasureCalls &
  typeof conditionCalls;

type ClientCalls = JsonCalls & Omit<BinaryCalls, 'peer'>;

export const rest: RestAdditions = {
  routes: INGEST_ROUTES,
  subtrees: [ELASTICSEARCH_API, LOGSQL_API],
  overrides: QUERY_ROUTE,
};

export interface RunningExtensions {
  readonly consumers: Consumers;
  readonly retention: Retention;
  readonly handlers: HandlersOf<ClientCalls>;
  readonly peerHandlers: Handlers<PeerCalls>;
  readonly gauges: readonly Metric[];
  /** The use of the extensions' limits, for the node's health and metrics. */
  readonly limits: Consumers['census'];
  /** The extensions' part of the node's health. */
  status(): Partial<NodeTotals>;
}

interface ExtensionPorts extends SearchPorts {
  readonly settings: NodeSettings;
  readonly diskTrouble: () => NodeTotals['disk'];
}

/** Starts the extensions of a node. They stop with its replica. */
export function start(host: HostWith<PeerCalls>, ports: ExtensionPorts): RunningExtensions {
  const idempotency = startIdempotency(host);
  const consumers = startConsumers(host, idempotency.drops);
  const conditions = startConditions(host, idempotency, consumers, ports.settings.retention);
  const retention = startRetention(host, ports.settings.retention, consumers.limit);
  const search = startSearch(host, ports);
  const erasure = startErasure(host, conditions.conditions, { ...ports, search });
  return {
    consumers,
    retention,
    handlers: {
      ...consumers.handlers,
      retention: retention.handlers,
      search: search.handlers,
      ...erasure.handlers,
    },
    peerHandlers: {
      ...idempotency.peerHandlers,
      ...consumers.peerHandlers,
      ...retention.peerHandlers,
      ...search.peerHandlers,
      ...erasure.peerHandlers,
      ...conditions.peerHandlers,
    },
    gauges: [...retention.gauges, ...consumers.gauges],
    limits: consumers.census,
    status: retention.status,
  };
}

/** Returns the handlers of `records` on a record service: that of a node, a gateway or a token. */
export function recordsWithIngest(runtime: Runtime, service: RecordService): ReplicaHandlers['records'] {
  const writer = new GroupWriter(runtime, service);
  return { ...recordHandlers(runtime, service, writer), ...ingestHandlers(runtime, service, writer) };
}

/** Returns a gateway's handlers for the calls that it does not simply forward. */
export function onGateway(
  nodes: Nodes<CallsOf<JsonCalls & BinaryCalls>>,
): SomeHandlers<ClientCalls, { route: 'local' }> {
  return { search: searchOnGateway(nodes), erasure: erasureOnGateway(nodes) };
}

/** Returns a token's handlers for the calls with a `custom` scope. */
export function forToken(
  identity: Identity,
  handlers: HandlersOf<ClientCalls>,
): SomeHandlers<ClientCalls, { scope: 'custom' }> {
  return {
    consumers: authorizedConsumers(identity, handlers.consumers),
    consuming: authorizedLeases(identity, handlers.consuming),
    retention: authorizedRetention(identity, handlers.retention),
    search: authorizedSearch(identity, handlers.search),
    erasure: authorizedErasure(identity, handlers.erasure),
  };
}
