/** Builds read repairs for replicas that lack records, split to fit the message size limit. */
import { groupValues } from '../../common/collections.ts';
import { LIMITS } from '../../common/limits.ts';
import { type PackedGroup, packItems } from '../../protocol/packed.ts';
import type { KeyQuery } from '../key-reads/key-read-ports.ts';
import type { Winner } from '../key-reads/key-winner.ts';
import { PAGE_BYTES_MAX } from '../range-reads/serve-range-request.ts';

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

/** Builds the read repair messages for one partition. */
export function recordRepairs(
  partition: string,
  lacking: ReadonlyMap<string, readonly Uint8Array[]>,
): { readonly node: string; readonly groups: readonly PackedGroup[] }[] {
  return [...lacking].flatMap(([node, frames]) =>
    cutRepairs(frames, ({ length }) => length).map((part) => ({
      node,
      groups: [packItems(partition, part)],
    })),
  );
}

/** Splits records into messages of bounded size. The last record of a message may exceed the target. */
function cutRepairs<Item>(items: readonly Item[], bytesOf: (item: Item) => number): Item[][] {
  const messages: Item[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const item of items) {
    if (bytes >= PAGE_BYTES_MAX || (messages.at(-1)?.length ?? 0) >= LIMITS.batchRecordsMax) {
      messages.push([]);
      bytes = 0;
    }
    messages.at(-1)?.push(item);
    bytes += bytesOf(item);
  }
  return messages;
}
