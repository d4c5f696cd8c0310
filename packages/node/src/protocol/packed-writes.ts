/** The wire format of a write request, which gateways and nodes forward to the coordinator. */
import { decodePacked, encodePacked, type PackedGroup } from '@mendlog/core';
import type { WriteOptions } from '@mendlog/core/quorum';
import type { z } from 'zod';
import type { BatchWriteInput } from './schemas.js';

type PackedWrite = z.infer<typeof BatchWriteInput>;

export function packWrite(
  groups: readonly PackedGroup[],
  { level, order, byToken }: WriteOptions,
): PackedWrite {
  const write = { packed: encodePacked(groups), consistency: level, order, byToken };
  if (groups.every(({ headMax }) => headMax === undefined)) return write;
  return { ...write, headsMax: groups.map(({ headMax }) => headMax ?? 0) };
}

export function groupsOfWrite({ packed, headsMax }: PackedWrite): PackedGroup[] {
  const groups = decodePacked(packed);
  if (headsMax === undefined) return groups;
  return groups.map(({ partition, bytes, ends }, i) => ({
    partition,
    bytes,
    ends,
    headMax: headsMax[i] || undefined,
  }));
}
