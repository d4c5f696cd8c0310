/** The requests and results of erasing and wiping. */
import { LIMITS, WIPE_STEPS } from '@mendlog/core';
import { z } from 'zod';
import { NodeId, PartitionId, VersionText } from './schemas.js';

export const EraseInput = z.strictObject({
  partitionId: PartitionId,
  /** Full versions. A counter alone may stand for several records. */
  versions: z
    .array(
      z
        .string()
        .regex(
          /^[1-9][0-9]{0,14}-[0-9a-f][0-9a-hjkmnp-tv-z]{12}$/,
          'expected a full version, such as 1042-0k3v9x2m7q1ab',
        ),
    )
    .max(LIMITS.erasedVersionsMax)
    .meta({ examples: [['1042-0k3v9x2m7q1ab']] }),
  /** Only reports what would be erased. */
  dryRun: z.boolean().optional(),
});

export const ErasureShape = z.object({
  /** The records that this call has erased. */
  erased: z.array(z.object({ version: VersionText, appendKey: z.string() })),
  /** The keys of the versions that are puts. They are not erased: delete them. */
  keys: z.array(z.string()),
  /** The versions that no responding replica holds. They were erased or trimmed before, or never existed. */
  notFound: z.array(VersionText),
  /** False if there are `keys`, or if a replica that did not respond may hold a version in `notFound`. */
  isComplete: z.boolean(),
});
/** The result of erasing records of one partition by their versions. */
export type Erasure = z.infer<typeof ErasureShape>;

const NodeWipeShape = z.object({
  node: NodeId,
  state: z.enum(['waiting', 'wiping', 'wiped', 'failed']),
  /** While it is wiping: what the node works on, and how many of those are left. */
  progress: z.object({ step: z.enum(WIPE_STEPS), left: z.int() }).optional(),
  /** Why it has failed. */
  error: z.string().optional(),
});
export type NodeWipe = z.infer<typeof NodeWipeShape>;

export const WipeShape = z.object({
  /** No file of any member holds a value that was removed before the wipe began. */
  isComplete: z.boolean(),
  /** The nodes, in the order in which they are wiped. */
  nodes: z.array(NodeWipeShape),
  /** What keeps the wipe from completing, for people. */
  obstacles: z.array(z.string()),
  /** The `cursor` with which the wipe continues. Absent once it has completed or failed. */
  next: z.string().optional(),
});
/** How far a wipe of the cluster has come. */
export type WipeStatus = z.infer<typeof WipeShape>;

/** What a node has to have in common with the others, or to finish, before a wipe. */
export interface WipeState {
  /** Changes with each start of the node. */
  readonly process: string;
  /** The digest of its catalog, which records drops. */
  readonly catalog: string;
  /** Hints may carry removed values, and a replay or a repair may be about to send some. */
  readonly hasHints: boolean;
  readonly isRepairing: boolean;
}

/** What a replica holds under a version: an append, as the key and value of its eraser, or a put. Null if it holds neither. */
export type Victim =
  | { readonly id: Uint8Array; readonly value: Uint8Array }
  | { readonly key: string }
  | null;
