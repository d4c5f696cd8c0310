/** Calls that show whether replicas are equal. Each covers the whole cluster, and repairs nothing. */
import { z } from 'zod';
import { Flag, NodeId, PageInput, PartitionId } from '../../../protocol/schemas.ts';
import {
  MerkleTreePairShape,
  ProofStatusShape,
  VerificationShape,
} from '../../../protocol/verification-messages.ts';
import { query } from '../json-call.ts';

/** Returns a schema for an integer in a range. It also accepts decimal digits as text, as in a query string. */
function wholeNumber(min: number, max: number) {
  const wanted = `expected a whole number from ${min} to ${max}`;
  return z.preprocess(
    (value: number | string) => (typeof value === 'string' && /^[0-9]+$/.test(value) ? Number(value) : value),
    z.int(wanted).min(min, wanted).max(max, wanted),
  );
}

const PATTERN = '(?:[A-Za-z0-9._-]+(?:[*]|@serial)?|[*])';

const SELECTION = {
  /** Selects one partition. Defaults to all partitions. */
  partitionId: PartitionId.optional(),
  /** Only these partitions: names, or prefixes that end in `*`, separated by commas. */
  within: z
    .string()
    .max(262_144)
    .regex(new RegExp(`^${PATTERN}(?:,${PATTERN})*$`), 'expected names or prefixes, such as "orders,logs-*"')
    .optional(),
};

const VerifyShape = z.strictObject({
  ...SELECTION,
  limit: wholeNumber(1, 10_000).default(100),
  /** First reads and checks the stored bytes on every replica. It needs the permission `operate`. */
  deep: Flag.optional(),
  /** With `deep`: the uncompressed bytes that each node reads per second. Defaults to 64 MiB, and 0 is no limit. */
  bytesPerSecondMax: wholeNumber(0, Number.MAX_SAFE_INTEGER).optional(),
  /** With `deep`: how long the call reads before it responds with its progress and `next`. Defaults to 5 seconds. */
  waitMs: wholeNumber(0, 10_000).optional(),
  /** With `deep`: the `next` of the previous response. */
  cursor: z.string().min(1).max(100).optional(),
});
export type VerifyQuery = z.input<typeof VerifyShape>;

const StatusShape = PageInput.extend({ ...SELECTION, order: z.enum(['name', 'oldest']).default('name') });
export type ProofQuery = z.input<typeof StatusShape>;

const TreesShape = z.strictObject({
  partitionId: PartitionId,
  node1: NodeId,
  node2: NodeId,
  /** `from` and `to` are the range of record counters to show, both included. They default to the range in use. */
  from: wholeNumber(0, Number.MAX_SAFE_INTEGER).optional(),
  to: wholeNumber(0, Number.MAX_SAFE_INTEGER).optional(),
  depth: wholeNumber(1, 6).default(3),
});
export type TreesQuery = z.input<typeof TreesShape>;

/** The policy of all proof calls. Like other monitoring, they need no token lease, so they work during an outage. */
const POLICY = { needs: 'token', route: 'local', scope: 'custom', needsLease: false } as const;

export const proof = {
  verify: query({
    at: 'GET /api/verify',
    summary: 'Compare all replicas now, without repairing them',
    ...POLICY,
    input: VerifyShape,
    output: VerificationShape,
    errors: ['NOT_FOUND', 'UNAVAILABLE'],
  }),

  status: query({
    at: 'GET /api/proof',
    summary: 'List when each partition was last verified and scrubbed',
    ...POLICY,
    input: StatusShape,
    output: ProofStatusShape,
    errors: ['NOT_FOUND', 'UNAVAILABLE'],
  }),

  trees: query({
    at: 'GET /api/merkle/trees/:partitionId',
    summary: 'Show the Merkle trees of two replicas side by side',
    ...POLICY,
    input: TreesShape,
    output: MerkleTreePairShape,
    errors: ['NOT_FOUND', 'UNAVAILABLE'],
  }),
};
