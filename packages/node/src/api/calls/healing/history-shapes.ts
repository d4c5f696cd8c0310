/** The responses of the calls for the healing history. */

import { LINK_STATES } from '@mendlog/core/cluster';
import { INCIDENT_KINDS, INCIDENT_STATUSES } from '@mendlog/core/repair';
import { z } from 'zod';
import { EntryShape } from '../../../protocol/history-messages.ts';
import { LossShape } from '../../../protocol/loss-messages.ts';
import { NodeId } from '../../../protocol/schemas.ts';

export const INCIDENTS_MAX = 1000;

const Entry = EntryShape.extend({ summary: z.string() });
/** One entry in a node's healing history: a state that the node observed, or a burst of similar events. */
export type HealingEntry = z.infer<typeof Entry>;

const Incident = z.object({
  id: z.string(),
  kind: z.enum(INCIDENT_KINDS),
  /**
   * `unverified` means that the fault is over but the replicas have not been compared since. It becomes `equal` once a
   * comparison finds them equal. `ended` means that the fault is over and needs no comparison.
   */
  status: z.enum(INCIDENT_STATUSES),
  /** A human-readable description of the incident. The wording may change. */
  summary: z.string(),
  nodes: z.array(NodeId),
  partitions: z.array(z.string()),
  hasMorePartitions: z.boolean(),
  startedAt: z.string(),
  durationMs: z.number(),
  equalAt: z.string().nullable(),
  /** The number of records that repairs delivered or replaced. */
  records: z.int(),
  bytes: z.int(),
  /** The repaired records by mechanism. `replacement` counts corrupt records that were replaced by an intact copy. */
  repairedBy: z.object({ hints: z.int(), readRepair: z.int(), merkle: z.int(), replacement: z.int() }),
  /** Present if data was lost, or a store was damaged. */
  loss: LossShape.optional(),
  entries: z.array(Entry),
});
/** A fault and its repair, as all nodes together have seen it. */
export type HealingIncident = z.infer<typeof Incident>;

const Missing = z.array(z.object({ node: NodeId, reason: z.enum(['down', 'no response']) }));

export const HistoryShape = z.object({
  /** Ongoing incidents come first, and then the newest. */
  incidents: z.array(Incident),
  hasMore: z.boolean(),
  /** Whether the counts cover only the requested partition, or only the partitions that the token can see. */
  isFiltered: z.boolean(),
  /** The nodes that could not be asked. */
  missing: Missing,
  /** Human-readable reasons why the history may be incomplete. */
  warnings: z.array(z.string()),
});
/** What went wrong in the cluster, and what repaired it. */
export type HealingHistory = z.infer<typeof HistoryShape>;

export const LossesShape = z.object({
  /** The recorded data losses, newest first. */
  losses: z.array(LossShape),
  /** The nodes that could not be asked. They may know of more losses. */
  missing: Missing,
});
/** The losses of data that the nodes have recorded. */
export type Losses = z.infer<typeof LossesShape>;

export const AcknowledgedShape = z.object({
  loss: LossShape,
  /** The nodes that could not be asked. If one has the same corrupt records, it reports them when it returns. */
  missing: Missing,
});
/** A loss that an operator has just acknowledged. */
export type AcknowledgedLoss = z.infer<typeof AcknowledgedShape>;

export const LinksShape = z.object({
  links: z.array(
    z.object({
      from: NodeId,
      to: NodeId,
      /** The state of the link, or `unknown` if the node `from` could not be asked. */
      state: z.enum([...LINK_STATES, 'unknown']),
      /** The shortest recent round trip. */
      latencyMs: z.number().nullable(),
      pendingHints: z.int(),
      /** The records delivered from hints. Like `hintBytes` and `repairBytes`, it counts since the nodes started. */
      hintRecords: z.int(),
      hintBytes: z.int(),
      repairBytes: z.int(),
    }),
  ),
  missing: Missing,
});
/** The state and the healing traffic of each direction between two nodes. */
export type HealingLinks = z.infer<typeof LinksShape>;
