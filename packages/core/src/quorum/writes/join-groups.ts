/**
 * Joins the groups of a request by partition. Each retried append arrives as a group of its own, and after a failover
 * there are thousands. Every group would cost its own entry in messages, journals and hints.
 */

import { BufferViews } from '../../common/bytes.ts';
import { LIMITS } from '../../common/limits.ts';
import { itemsOf, type PackedGroup, packItems } from '../../protocol/packed.ts';
import { draftFloor } from '../../record/record.ts';
import type { WriteOutcome } from './write-request.ts';

export interface JoinedGroups {
  readonly groups: readonly PackedGroup[];
  /** Turns the outcomes of `groups` into those of the original groups. */
  split(outcomes: readonly WriteOutcome[]): WriteOutcome[];
}

interface Joined {
  readonly index: number;
  readonly partition: string;
  /**
   * The counter that the group's versions must exceed. Only the floor of a group's first record is read, so groups with
   * different floors are not joined.
   */
  readonly floor: number;
  /** The first of the groups. One with a head limit or a turn is not joined with others. */
  readonly first: PackedGroup;
  readonly drafts: Uint8Array[];
  bytes: number;
}

/** Joins groups of the same partition, up to the batch limits. Keeps their order, and never splits a group. */
export function joinGroups(groups: readonly PackedGroup[]): JoinedGroups {
  const views = new BufferViews();
  const all: Joined[] = [];
  const latest = new Map<string, Joined>();
  const places = groups.map((group) => {
    const { partition, bytes } = group;
    const floor = draftFloor(views.of(group), bytes.byteOffset);
    let joined = latest.get(partition);
    if (joined?.floor !== floor || isAlone(joined.first) || isAlone(group) || !fits(joined, group)) {
      joined = { index: all.length, partition, floor, first: group, drafts: [], bytes: 0 };
      all.push(joined);
      latest.set(partition, joined);
    }
    const offset = joined.drafts.length;
    joined.drafts.push(...itemsOf(group));
    joined.bytes += bytes.length;
    return { index: joined.index, offset };
  });
  return {
    groups: all.map(({ partition, drafts, first }) => ({ ...first, ...packItems(partition, drafts) })),
    split: (outcomes) =>
      places.map(({ index, offset }) => {
        const outcome = outcomes[index] as WriteOutcome;
        return outcome.ok ? { ...outcome, firstCounter: outcome.firstCounter + offset } : outcome;
      }),
  };
}

function isAlone({ headMax, turn }: PackedGroup): boolean {
  return headMax !== undefined || turn !== undefined;
}

function fits({ drafts, bytes }: Joined, group: PackedGroup): boolean {
  return (
    drafts.length + group.ends.length <= LIMITS.batchRecordsMax &&
    bytes + group.bytes.length <= LIMITS.batchBytesTarget
  );
}
