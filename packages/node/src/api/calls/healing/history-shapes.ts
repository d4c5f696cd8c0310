/** The responses of the calls for the healing history. */

import { LINK_STATES } from '@mendlog/core/cluster';
import { INCIDENT_KINDS, INCIDENT_STATUSES } from '@mendlog/core/repair';
import { z } from 'zod';
import { EntryShape } from '../../../protocol/history-messages.js';
import { LossShape } from '../../../protocol/loss-messages.js';
import { NodeId } from '../../../protocol/schemas.js';

export const INCIDENTS_MAX = 1000;

const Entry = EntryShape.extend({ summary: z.string() });
/** What one node has observed: a state, or a burst of like events. */
export type HealingEntry = z.infer<typeof Entry>;

const Incident = z.object({
  id: z.string(),
  kind: z.enum(INCIDENT_KINDS),
  /** `unverified` is over, and becomes `equal` once a comparison shows that. `ended` needs no comparison. */
  status: z.enum(INCIDENT_STATUSES),
  /** What happened, for people. The wording may change. */
  summary: z.string(),
  nodes: z.array(NodeId),
  partitions: z.array(z.string()),
  hasMorePartitions: z.boolean(),
  startedAt: z.string(),
  durationMs: z.number(),
  equalAt: z.string().nullable(),
  /** What was delivered or replaced. */
  records: z.int(),
  bytes: z.int(),
  /** The records by mechanism. `replacement` counts corrupt records. */
  repairedBy: z.object({ hints: z.int(), readRepair: z.int(), merkle: z.int(), replacement: z.int() }),
  /** Present if data was lost, or a store was damaged. */
  loss: LossShape.optional(),
  entries: z.array(Entry),
});
/** A fault and its repair, as all nodes together have seen it. */
export type HealingIncident = z.infer<typeof Incident>;

const Missing = z.array(
  z.object({ node: NodeId, reason: z.enum(['down', 'no response', 'earlier release']) }),
);

export const HistoryShape = z.object({
  /** Ongoing incidents come first, and then the newest. */
  incidents: z.array(Incident),
  hasMore: z.boolean(),
  /** The counts cover only the requested partition, or those of the token. */
  isFiltered: z.boolean(),
  /** The nodes that could not be asked. */
  missing: Missing,
  /** Why the history may be incomplete, for people. */
  warnings: z.array(z.string()),
});
/** What went wrong in the cluster, and what repaired it. */
export type HealingHistory = z.infer<typeof HistoryShape>;

export const LossesShape = z.object({
  /** Newest first. */
  losses: z.array(LossShape),
  /** The nodes that could not be asked, and may know of more. */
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
      /** `unknown` if `from` could not be asked. */
      state: z.enum([...LINK_STATES, 'unknown']),
      /** The shortest recent round trip. */
      latencyMs: z.number().nullable(),
      pendingHints: z.int(),
      /** This and the next two count from the start of the nodes. */
      hintRecords: z.int(),
      hintBytes: z.int(),
      repairBytes: z.int(),
    }),
  ),
  missing: Missing,
});
/** The state and the healing traffic of each direction between two nodes. */
export type HealingLinks = z.infer<typeof LinksShape>;
