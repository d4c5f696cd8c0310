/** Every call, by its subject. */

import type { CallsOf } from '../replication/protocol/handler-types.js';
import { peer } from '../replication/protocol/peer-procedures.js';
import { batches } from './batches/procedures.js';
import { t } from './call-pipeline.js';
import { cluster } from './cluster/procedures.js';
import { hints } from './hints/procedures.js';
import { antiEntropy } from './jobs/procedures.js';
import { merkle } from './merkle/procedures.js';
import { partitions } from './partitions/procedures.js';
import { processes } from './processes/procedures.js';
import { records } from './records/procedures.js';
import { tokens } from './tokens/procedures.js';

/** In JSON: anyone asks them over HTTP and WebSocket, and REST is made of them. */
export const jsonCalls: JsonCalls = {
  records,
  partitions,
  cluster,
  merkle,
  hints,
  antiEntropy,
  tokens,
  processes,
};

/** Named, so that the declarations of whoever uses them name it too: written out they are a third of a megabyte. */
type JsonCalls = {
  readonly records: typeof records;
  readonly partitions: typeof partitions;
  readonly cluster: typeof cluster;
  readonly merkle: typeof merkle;
  readonly hints: typeof hints;
  readonly antiEntropy: typeof antiEntropy;
  readonly tokens: typeof tokens;
  readonly processes: typeof processes;
};

/** Those of a binary connection: many records in one call for clients, and what nodes ask each other. */
export const binaryCalls: JsonCalls & { readonly batches: typeof batches; readonly peer: typeof peer } = {
  ...jsonCalls,
  batches,
  peer,
};

export const router = t.router(jsonCalls);

/** The type of the calls that anyone may make with a standard tRPC client: import it as a type only. */
export type AppRouter = typeof router;

/** The type of a binary connection's calls. */
export type NodeCalls = CallsOf<typeof binaryCalls>;
