/** The calls that a node serves without any extension, grouped by subject. */

import type { CallsOf } from '../../protocol/handler-types.js';
import { peer } from '../../protocol/peer-procedures.js';
import { batches } from './batches/procedures.js';
import { cluster } from './cluster/procedures.js';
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
import { tokens } from './tokens/procedures.js';
import { transfer } from './transfer/procedures.js';

/** JSON calls, available over HTTP and WebSocket. The REST routes are derived from them. */
export const replicaJsonCalls: ReplicaJsonCalls = {
  records,
  partitions,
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

// The type has a name so that declaration files can refer to it: inlined, it takes a third of a megabyte.
export type ReplicaJsonCalls = {
  readonly records: typeof records;
  readonly partitions: typeof partitions;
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

/** The calls that only a binary connection has: record batches, and the calls between nodes. */
export const replicaBinaryCalls: ReplicaBinaryCalls = { batches, relay, transfer, peer };

export type ReplicaBinaryCalls = {
  readonly batches: typeof batches;
  readonly relay: typeof relay;
  readonly transfer: typeof transfer;
  readonly peer: typeof peer;
};

export type ReplicaCalls = CallsOf<ReplicaJsonCalls & ReplicaBinaryCalls>;
