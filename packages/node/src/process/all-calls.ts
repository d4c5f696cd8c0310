/** The whole API of a node or gateway: the replica's calls and routes, and those of the extensions. */

import { t } from '../api/calls/call-pipeline.ts';
import { declarationsOf } from '../api/calls/handler-table.ts';
import type { ReplicaBinaryCalls, ReplicaJsonCalls } from '../api/calls/replica-calls.ts';
import { replicaBinaryCalls, replicaJsonCalls } from '../api/calls/replica-calls.ts';
import { RouteTable } from '../api/http/find-route.ts';
import type { Api } from '../api/http/request-router.ts';
import { restRoutes } from '../api/http/routes.ts';
import { type ApiServer, type ApiServerOptions, createHttpServer } from '../api/http/server.ts';
import type { CallsOf } from '../protocol/handler-types.ts';
import * as extensions from './extensions.ts';

const { records, partitions, ...otherCalls } = replicaJsonCalls;
const { search, ...otherExtensionCalls } = extensions.jsonCalls;

/** JSON calls, in the order in which the references list them. */
export const jsonCalls: JsonCalls = { records, search, partitions, ...otherExtensionCalls, ...otherCalls };

type JsonCalls = ReplicaJsonCalls & extensions.JsonCalls;

/** Calls on a binary connection: the JSON calls, plus record batches and node-to-node calls. */
export const binaryCalls: JsonCalls & ReplicaBinaryCalls & extensions.BinaryCalls = {
  ...jsonCalls,
  ...replicaBinaryCalls,
  ...extensions.binaryCalls,
  peer: { ...replicaBinaryCalls.peer, ...extensions.binaryCalls.peer },
};

export const router = t.router(jsonCalls);

export const API: Api = {
  declarations: declarationsOf(binaryCalls),
  procedures: declarationsOf(jsonCalls),
  router,
  rest: new RouteTable(restRoutes(jsonCalls, extensions.rest), extensions.rest.subtrees),
};

/** Creates the HTTP server of a node or gateway. It serves all APIs on one port, with and without TLS. */
export function createApiServer(options: ApiServerOptions): ApiServer {
  return createHttpServer(API, options);
}

type Router = typeof router;

/**
 * Widens each procedure's type to accept the call options of any tRPC release. Otherwise a client with an earlier tRPC
 * release would not recognize it as a procedure.
 */
type ForAnyRelease<Subjects> = {
  [Subject in keyof Subjects]: {
    [Name in keyof Subjects[Subject]]: ((options: unknown) => Promise<never>) & Subjects[Subject][Name];
  };
};

// An interface keeps its name in an application's declarations, where an alias would be expanded into private types.
/** The router type for standard tRPC clients. Import it as a type only. */
export interface AppRouter extends Router {
  // An application checks this type against its own release of tRPC. Lazy routers and the options of a server-side
  // caller differ between releases, and a client uses neither.
  /** tRPC's description of the router, from which a client infers its calls. */
  _def: Omit<Router['_def'], '_config' | 'lazy' | 'record'> & {
    // Earlier releases of tRPC do not accept a function as `sse`.
    _config: Omit<Router['_def']['_config'], 'sse'>;
    lazy: Record<string, never>;
    record: ForAnyRelease<Router['_def']['record']>;
  };
  /** Required by tRPC's router type. To call a node in its own process, use `node.client()`. */
  createCaller: (context: Parameters<Router['createCaller']>[0]) => ReturnType<Router['createCaller']>;
}

/** The type of a binary connection's calls. */
export type NodeCalls = CallsOf<typeof binaryCalls>;
