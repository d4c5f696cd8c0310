/** The healing history as it is stored and sent. */

import { LIMITS } from '@mendlog/core';
import type { LINK_STATES } from '@mendlog/core/cluster';
import { ENTRY_KINDS, ENTRY_PARTITIONS_MAX, type HistoryEntry, type NodeLoss } from '@mendlog/core/repair';
import { z } from 'zod';
import { Counter, NodeId } from './schemas.ts';

/** A time or duration, bounded so that the sum of two is still a valid date. */
const Milliseconds = z.number().min(0).max(4e15);

export const EntryShape = z.object({
  id: z.string().max(100),
  /** Rises when the entry changes. */
  revision: Counter,
  kind: z.enum(ENTRY_KINDS),
  /** The node that the entry is about. */
  node: NodeId,
  /** The node that recorded the entry. */
  observer: NodeId,
  reason: z.string().max(100).optional(),
  /** When the event began, in milliseconds since 1970. */
  startMs: Milliseconds,
  durationMs: Milliseconds,
  isOngoing: z.boolean(),
  /** Whether the event's start or end was not observed, so that it may have lasted longer. */
  isPartial: z.boolean(),
  /** The number of similar events that the entry summarizes. */
  events: Counter,
  records: Counter,
  bytes: Counter,
  partitions: z
    .array(z.object({ partitionId: z.string().max(LIMITS.storedNameMax), records: Counter, bytes: Counter }))
    .max(ENTRY_PARTITIONS_MAX)
    .readonly(),
  hasMorePartitions: z.boolean(),
});

export interface HeldHistory {
  readonly entries: readonly HistoryEntry[];
  /** What is wrong with the node's history file. */
  readonly problems: readonly string[];
  /** The node's record of losses. */
  readonly losses: readonly NodeLoss[];
}

/** The records and bytes that healing has moved between a node and one peer, in the transfers that the node started. */
export interface LinkTraffic {
  hintRecords: number;
  hintBytes: number;
  pushedBytes: number;
  pulledBytes: number;
}

export interface LinkReport extends Readonly<LinkTraffic> {
  readonly to: string;
  readonly state: (typeof LINK_STATES)[number];
  readonly latencyMs: number | null;
  readonly pendingHints: number;
}
