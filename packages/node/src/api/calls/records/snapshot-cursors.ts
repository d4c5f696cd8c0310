/** In a serial partition, the pages of a listing or a whole scan are one snapshot, which their cursors carry. */

import { decodeItems, isSerialPartition } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import type { RecordService } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import { type Snapshot, type SnapshotRequest, snapshotLevelOf } from '../../../protocol/snapshot-pages.ts';
import { type RecordJson, recordJson } from './message.ts';

/** The most characters that a snapshot adds to a position. */
export const SNAPSHOT_TEXT_MAX = 40;
/** What follows a position. The mark after a key sorts below all text, so that cursor also works as a plain key. */
const MARKS = { versions: '~', keys: '\u0001' };

/** Separates a cursor's position, which is a version or a key, from its snapshot. */
export function parseCursor(
  kind: keyof typeof MARKS,
  partition: string,
  text: string | undefined,
): { position: string | undefined; snapshot?: Snapshot } {
  const [, position, head, floor] =
    new RegExp(`^(.+)${MARKS[kind]}(\\d{1,16})\\.(\\d{1,16})$`, 's').exec(text ?? '') ?? [];
  if (position === undefined) return { position: text };
  // Other partitions have no snapshots. Their keys may contain the mark, but no version does.
  if (!isSerialPartition(partition)) return { position: kind === 'keys' ? text : position };
  return { position, snapshot: { head: Number(head), floor: Number(floor) } };
}

/** Reads a page of a snapshot. Resolves to undefined if the partition or the level has none. */
export async function snapshotPageJson(
  service: RecordService,
  { consistency, ...request }: Omit<SnapshotRequest, 'level'> & { readonly consistency: Level | undefined },
  caller: RequestCaller,
): Promise<
  { partitionId: string; head: number; records: RecordJson[]; next: string | undefined } | undefined
> {
  const level = snapshotLevelOf(consistency);
  if (level === undefined || !isSerialPartition(request.partition)) return undefined;
  const page = await service.snapshotPage({ ...request, level }, caller);
  if (page === undefined) return undefined;
  const { head, floor } = page.snapshot;
  const next = page.next && `${page.next}${request.keys ? MARKS.keys : MARKS.versions}${head}.${floor}`;
  return { partitionId: request.partition, head, records: decodeItems(page.packed).map(recordJson), next };
}
