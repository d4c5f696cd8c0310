/**
 * The requests and results of erasing (removing single records) and wiping (clearing removed values from all files).
 */
import { LIMITS, WIPE_STEPS } from '@mendlog/core';
import { z } from 'zod';
import { NodeId, PartitionId, VersionText } from '../../protocol/schemas.ts';

export const EraseInput = z.strictObject({
  partitionId: PartitionId,
  /**
   * The full versions of the records to erase. A counter alone is not accepted, as it may stand for several records.
   */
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
  /** The keys of the requested records that are puts. Puts are not erased: delete their keys instead. */
  keys: z.array(z.string()),
  /** The versions that no responding replica holds. They were erased or trimmed before, or never existed. */
  notFound: z.array(VersionText),
  /**
   * Whether all requested records are gone. False if there are `keys`, or if a replica that did not respond may hold a
   * version in `notFound`.
   */
  isComplete: z.boolean(),
  /** Whether records of this partition have ever been erased. Only present if no versions were requested. */
  hasReceipts: z.boolean().optional(),
});
/** The result of erasing records of one partition by their versions. */
export type Erasure = z.infer<typeof ErasureShape>;

export const CopiesInput = z.strictObject({
  /** The partitions that are erased from, each with the versions of its records. There may be 1,000 versions in all. */
  sources: z
    .array(EraseInput.omit({ dryRun: true }))
    .max(LIMITS.searchPartitionsMax)
    .refine(
      (all) => all.reduce((sum, { versions }) => sum + versions.length, 0) <= LIMITS.erasedVersionsMax,
      {
        error: `expected at most ${LIMITS.erasedVersionsMax} versions in all`,
      },
    )
    .refine((all) => new Set(all.map(({ partitionId }) => partitionId)).size === all.length, {
      error: 'expected each partition only once',
    }),
  /** Also lists the dead letters of these partitions that match this filter, and whose records are gone. */
  filter: z.string().optional(),
  /** Deletes nothing. */
  dryRun: z.boolean().optional(),
});
export type CopiesRequest = z.output<typeof CopiesInput>;

export const CopiesLeftShape = z.object({
  /** The first 1,000 dead letters that were kept, because their records are gone and cannot be compared with them. */
  keys: z.array(z.object({ partitionId: PartitionId, key: z.string() })),
  /** The other partitions that have one of the records under the same version, as after an import or restore. */
  partitions: z.array(PartitionId),
  /** Whether every partition could be searched. */
  isComplete: z.boolean(),
});
export type CopiesLeft = z.output<typeof CopiesLeftShape>;

const NodeWipeShape = z.object({
  node: NodeId,
  state: z.enum(['waiting', 'wiping', 'wiped', 'failed']),
  /** The node's current step, and how many items of that step are left. Present while the node is wiping. */
  progress: z.object({ step: z.enum(WIPE_STEPS), left: z.int() }).optional(),
  /** Why the wipe has failed on this node. */
  error: z.string().optional(),
});
export type NodeWipe = z.infer<typeof NodeWipeShape>;

export const WipeShape = z.object({
  /** Whether the wipe is complete: no file of any member holds a value that was removed before the wipe began. */
  isComplete: z.boolean(),
  /** The nodes, in the order in which they are wiped. */
  nodes: z.array(NodeWipeShape),
  /** Human-readable reasons why the wipe cannot complete yet. */
  obstacles: z.array(z.string()),
  /** The `cursor` with which to continue the wipe. Absent once the wipe has completed or failed. */
  next: z.string().optional(),
});
/** How far a wipe of the cluster has come. */
export type WipeStatus = z.infer<typeof WipeShape>;

/** A node's readiness for a wipe, which needs all nodes to have the same catalog, and no hints or repairs pending. */
export interface WipeState {
  /** A random ID that changes with each start of the node. */
  readonly process: string;
  /** The digest of the node's catalog, which records the dropped partitions. */
  readonly catalog: string;
  /**
   * Whether the node has pending hints. Hints may contain removed values, and a hint replay or a repair may be about to
   * send some.
   */
  readonly hasHints: boolean;
  readonly isRepairing: boolean;
  /** Set if the node stores registers of serial partitions. */
  readonly hasRegisters?: true;
  /** Why the node's disk refuses writes, if it does. */
  readonly disk?: string;
}

/**
 * What a replica holds under a version that is to be erased. For an append, this is the key and value of the eraser
 * record that would remove it. For a put, it is the key. Null if the replica holds neither.
 */
export type Victim =
  { readonly id: Uint8Array; readonly value: Uint8Array } | { readonly key: string } | null;
