/** The peer calls to the owner of a serial partition. */

import type { Loaded } from '@mendlog/core';
import type { SerialOutcome } from '@mendlog/core/extensions';
import { z } from 'zod';
import { ConditionalWritesInput, LastRecordsInput } from '../../protocol/conditional-writes.ts';
import { mutation, query } from '../../protocol/peer-call.ts';
import { FORWARDED } from '../../protocol/peer-calls/shapes.ts';
import { Bytes, Counter, NoInput, PartitionId } from '../../protocol/schemas.ts';
import { type SnapshotPage, SnapshotRequest } from '../../protocol/snapshot-pages.ts';
import type { LastRecords, PeersWith } from '../../replica/extension-host.ts';

export const conditionCalls = {
  /** Forwarded writes, for this node to execute as the owner of their partitions. */
  writeAll: mutation(ConditionalWritesInput, FORWARDED).returns<SerialOutcome[]>(),
  /** Imported or restored records, and a counter to which the head is raised. */
  serialLoad: mutation(
    z.object({ partition: PartitionId, packed: Bytes, head: Counter }),
    FORWARDED,
  ).returns<Loaded>(),
  /** The records above a counter, read between two batches. */
  lastRecords: query(LastRecordsInput, FORWARDED).returns<LastRecords>(),
  snapshotPage: query(SnapshotRequest, FORWARDED).returns<SnapshotPage>(),
  /** Empties the registers in the companions whose first replica is the called node. */
  emptyRegisters: mutation(NoInput, FORWARDED).returns<void>(),
  /** The partition's published head. With `empties`, its register then holds no values. */
  serialHead: query(z.object({ partition: PartitionId, empties: z.boolean() }), FORWARDED).returns<number>(),
};

export type ConditionPeers = PeersWith<typeof conditionCalls>;
