/** The wire format of a write request, which gateways and nodes forward to the coordinator. */
import { decodePacked, encodePacked, type PackedGroup } from '@mendlog/core';
import type { WriteOptions } from '@mendlog/core/quorum';
import type { z } from 'zod';
import type { BatchWriteInput } from './schemas.ts';

type PackedWrite = z.infer<typeof BatchWriteInput>;

export function packWrite(
  groups: readonly PackedGroup[],
  { level, order, byToken }: WriteOptions,
): PackedWrite {
  const write: PackedWrite = { packed: encodePacked(groups), consistency: level, order, byToken };
  if (groups.some(({ headMax }) => headMax !== undefined))
    write.headsMax = groups.map(({ headMax }) => headMax ?? 0);
  if (groups.some(({ turn }) => turn !== undefined))
    write.turns = groups.flatMap(({ turn, follows }) => [turn ?? 0, follows ?? 0]);
  return write;
}

export function groupsOfWrite({ packed, headsMax, turns }: PackedWrite): PackedGroup[] {
  const groups = decodePacked(packed);
  if (headsMax === undefined && turns === undefined) return groups;
  return groups.map(({ partition, bytes, ends }, i) => ({
    partition,
    bytes,
    ends,
    headMax: headsMax?.[i] || undefined,
    turn: turns?.[2 * i] || undefined,
    follows: turns?.[2 * i + 1] || undefined,
  }));
}
