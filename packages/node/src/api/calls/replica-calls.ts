/** The calls that a node serves without any extension, grouped by subject. */

import type { CallsOf } from '../../protocol/handler-types.ts';
import { peer } from '../../protocol/peer-procedures.ts';
import { batches } from './batches/procedures.ts';
import { cluster } from './cluster/procedures.ts';
import { healing } from './healing/procedures.ts';
import { hints } from './hints/procedures.ts';
import { antiEntropy, jobs } from './jobs/procedures.ts';
import { membership } from './membership/procedures.ts';
import { merkle } from './merkle/procedures.ts';
import { partitions } from './partitions/procedures.ts';
import { processes } from './processes/procedures.ts';
import { records } from './records/procedures.ts';
import { relay } from './relay/procedures.ts';
import { tokens } from './tokens/procedures.ts';
import { transfer } from './transfer/procedures.ts';
import { proof } from './verification/procedures.ts';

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
