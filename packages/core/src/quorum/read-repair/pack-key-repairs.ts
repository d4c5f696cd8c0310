/** Builds read repairs for replicas that lack records, split to fit the message size limit. */
import { groupValues } from '../../common/collections.ts';
import { type PackedGroup, packItems } from '../../protocol/packed.ts';
import type { KeyQuery } from '../key-reads/key-read-ports.ts';
import type { Winner } from '../key-reads/key-winner.ts';
import { cutRepairs } from './repair-batches.ts';

interface HasQuery {
  readonly question: KeyQuery;
}

interface Lacked<Read> {
  readonly read: Read;
  readonly frame: Uint8Array;
}

export interface KeyRepair<Read> {
  readonly node: string;
  readonly reads: readonly Read[];
  readonly groups: readonly PackedGroup[];
}

export function keyRepairs<Read extends HasQuery>({
  reads,
  winners,
}: {
  readonly reads: readonly Read[];
  readonly winners: readonly (Winner | undefined)[];
}): KeyRepair<Read>[] {
  const lackedBy = new Map<string, Lacked<Read>[]>();
  for (const [i, read] of reads.entries()) {
    const { frame, lacking = [] } = winners[i] ?? {};
    if (frame === undefined) continue;
    for (const node of lacking) lackedBy.getOrInsert(node, []).push({ read, frame });
  }
  return [...lackedBy].flatMap(([node, lacked]) =>
    cutRepairs(lacked, ({ frame }) => frame.length).map((part) => keyRepair(node, part)),
  );
}

function keyRepair<Read extends HasQuery>(node: string, lacked: readonly Lacked<Read>[]): KeyRepair<Read> {
  const frames = groupValues(lacked, ({ read, frame }) => [read.question.partition, frame]);
  const groups = [...frames].map(([partition, items]) => packItems(partition, items));
  return { node, reads: lacked.map(({ read }) => read), groups };
}
