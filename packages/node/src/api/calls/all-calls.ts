/** All RPC declarations, grouped by subject. */

import type { CallsOf } from '../../protocol/handler-types.js';
import { peer } from '../../protocol/peer-procedures.js';
import { batches } from './batches/procedures.js';
import { type Declaration, t } from './call-pipeline.js';
import { cluster } from './cluster/procedures.js';
import { consumers, leases } from './consumers/procedures.js';
import { erasure } from './erasure/procedures.js';
import { healing } from './healing/procedures.js';
import { hints } from './hints/procedures.js';
import { antiEntropy, jobs } from './jobs/procedures.js';
import { membership } from './membership/procedures.js';
import { merkle } from './merkle/procedures.js';
import { partitions } from './partitions/procedures.js';
import { processes } from './processes/procedures.js';
import { proof } from './proof/procedures.js';
import { records } from './records/procedures.js';
import { relay } from './relay/procedures.js';
import { retention } from './retention/procedures.js';
import { search } from './search/procedures.js';
import { tokens } from './tokens/procedures.js';
import { transfer } from './transfer/procedures.js';

/** JSON calls, available over HTTP and WebSocket. The REST routes are derived from them. */
export const jsonCalls: JsonCalls = {
  records,
  search,
  partitions,
  retention,
  erasure,
  consumers,
  cluster,
  membership,
  merkle,
  proof,
  hints,
  antiEntropy,
  jobs,
  healing,
  tokens,
  processes,
};

/**
 * The type of `jsonCalls`. It has a name so that declaration files can refer to it: inlined, it takes a third of a
 * megabyte.
 */
type JsonCalls = {
  readonly records: typeof records;
  readonly search: typeof search;
  readonly partitions: typeof partitions;
  readonly retention: typeof retention;
  readonly erasure: typeof erasure;
  readonly consumers: typeof consumers;
  readonly cluster: typeof cluster;
  readonly membership: typeof membership;
  readonly merkle: typeof merkle;
  readonly proof: typeof proof;
  readonly hints: typeof hints;
  readonly antiEntropy: typeof antiEntropy;
  readonly jobs: typeof jobs;
  readonly healing: typeof healing;
  readonly tokens: typeof tokens;
  readonly processes: typeof processes;
};

/** Calls on a binary connection: the JSON calls, plus record batches and node-to-node calls. */
export const binaryCalls: JsonCalls & {
  readonly batches: typeof batches;
  readonly relay: typeof relay;
  readonly leases: typeof leases;
  readonly transfer: typeof transfer;
  readonly peer: typeof peer;
} = {
  ...jsonCalls,
  batches,
  relay,
  leases,
  transfer,
  peer,
};

/** The declarations of all calls, keyed by path, such as `hints.stats`. */
export const declaredCalls: ReadonlyMap<string, Declaration> = new Map(
  Object.entries(binaryCalls).flatMap(([subject, calls]) =>
    Object.entries(calls).map(([name, { declared }]): [string, Declaration] => [
      `${subject}.${name}`,
      declared,
    ]),
  ),
);

export const router = t.router(jsonCalls);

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
  _def: Omit<Router['_def'], 'lazy' | 'record'> & {
    lazy: Record<string, never>;
    record: ForAnyRelease<Router['_def']['record']>;
  };
  /** Required by tRPC's router type. To call a node in its own process, use `node.client()`. */
  createCaller: (context: Parameters<Router['createCaller']>[0]) => ReturnType<Router['createCaller']>;
}

/** The type of a binary connection's calls. */
export type NodeCalls = CallsOf<typeof binaryCalls>;
