/** The peer calls for erasing and wiping. */

import { LIMITS } from '@mendlog/core';
import { z } from 'zod';
import { mutation, query } from '../../protocol/peer-call.ts';
import { PartitionId, VersionShape } from '../../protocol/schemas.ts';
import type { PeersWith } from '../../replica/extension-host.ts';
import { EraseInput, type Erasure, type NodeWipe, type Victim, type WipeState } from './messages.ts';

export const erasureCalls = {
  /** Asks the partition's coordinator to erase records. `by` names the caller, for the healing history. */
  erase: mutation(EraseInput.extend({ by: z.string() }), { inAnyEpoch: true }).returns<Erasure>(),

  /** Returns what this replica holds under each version to be erased. Throws NO_VOTE while it is recovering. */
  victims: query(
    z.object({ partition: PartitionId, versions: z.array(VersionShape).max(LIMITS.erasedVersionsMax) }),
  ).returns<Victim[]>(),

  wipeState: query(z.object({})).returns<WipeState>(),

  /** Starts this node's part of a wipe unless it has already begun, and returns its progress. */
  wipe: mutation(z.object({ id: z.string().max(200) }), { inAnyEpoch: true }).returns<NodeWipe>(),
};

export type ErasurePeers = PeersWith<typeof erasureCalls>;
