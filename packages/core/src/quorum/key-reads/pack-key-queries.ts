/** The wire format of key queries. */
import { type PackedGroup, packItems } from '../../protocol/packed.ts';
import type { KeyQuery } from './key-read-ports.ts';

/** Packs consecutive queries for the same partition into one group, preserving order. */
export function packKeyQueries(queries: readonly KeyQuery[]): PackedGroup[] {
  const groups: PackedGroup[] = [];
  for (let from = 0; from < queries.length;) {
    const partition = (queries[from] as KeyQuery).partition;
    let to = from + 1;
    while (queries[to]?.partition === partition) to++;
    groups.push(
      packItems(
        partition,
        queries.slice(from, to).map(({ key }) => key),
      ),
    );
    from = to;
  }
  return groups;
}
