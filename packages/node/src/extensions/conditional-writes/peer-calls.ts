/** The peer calls to the owner of a serial partition, and to the acceptors of its register. */

import { LIMITS, type Loaded } from '@mendlog/core';
import type { SerialOutcome } from '@mendlog/core/extensions';
import { z } from 'zod';
import { ConditionalWritesInput, LastRecordsInput } from '../../protocol/conditional-writes.ts';
import type { Acknowledgement } from '../../protocol/heartbeat-messages.ts';
import { mutation, query } from '../../protocol/peer-call.ts';
import { FORWARDED, ReplicaCount } from '../../protocol/peer-calls/shapes.ts';
import { Bytes, Counter, NoInput, PartitionId, VersionShape } from '../../protocol/schemas.ts';
import { type SnapshotPage, SnapshotRequest } from '../../protocol/snapshot-pages.ts';
import type { LastRecords, PeersWith } from '../../replica/extension-host.ts';
import type { Promised, Vote } from './acceptor.ts';

const Claim = z.object({ ballot: VersionShape, replicas: ReplicaCount });
const StoreOfNode = z.object({
  node: z.string().max(LIMITS.storedNameMax),
  storeId: z.string().max(LIMITS.storedNameMax),
});

export const conditionCalls = {
  /** States of registers, each with a claim. `first` has accepted them, and is a majority with this replica. */
  accept: mutation(
    z.object({
      packed: Bytes,
      claims: z.array(Claim).max(LIMITS.batchGroupsMax),
      first: StoreOfNode.optional(),
    }),
  ).returns<{ readonly votes: Vote[]; readonly position: Acknowledgement['position'] }>(),
  /** This replica's highest state of a register, if it has the ballot. */
  promise: query(Claim.extend({ home: PartitionId })).returns<Promised>(),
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
  /** The partition's published head. See `HeadPurpose`. */
  serialHead: query(
    z.object({ partition: PartitionId, empties: z.boolean(), removes: z.boolean().optional() }),
    FORWARDED,
  ).returns<number>(),
};

export type ConditionPeers = PeersWith<typeof conditionCalls>;
