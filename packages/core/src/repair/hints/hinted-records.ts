/** Functions on the records that a hint refers to or carries. */
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { HintBatch } from '../../ports/store.ts';
import { decodePacked, encodePacked, itemsOf, packItems } from '../../protocol/packed.ts';
import { checkPartitionName } from '../../record/partition-name.ts';
import { checkFrame, frameVersion } from '../../record/record.ts';
import { formatVersion, readVersion, VERSION_BYTES, type Version } from '../../record/versions-and-ids.ts';

export function hintedRecords({ groups }: HintBatch): number {
  return groups.reduce((sum, { versions }) => sum + versions.length / VERSION_BYTES, 0);
}

/** The distinct partitions of the hints. */
export function hintedPartitions(hints: readonly HintBatch[]): string[] {
  return [...new Set(hints.flatMap(({ groups }) => groups.map(({ partition }) => partition)))];
}

/** The total size of the hints' payloads: the records that a hint carries itself if its node is not a replica. */
export function carriedBytes(hints: readonly HintBatch[]): number {
  return hints.reduce((sum, { payload }) => sum + (payload?.length ?? 0), 0);
}

/** Decodes concatenated versions. Throws MALFORMED. */
export function hintedVersions(packed: Uint8Array): Version[] {
  const view = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const versions: Version[] = [];
  for (let at = 0; at < packed.length; at += VERSION_BYTES) versions.push(readVersion(view, at));
  return versions;
}

/** Removes records from a hint. `isGone` is called once per record, in order. */
export function hintWithout<Hint extends HintBatch>(hint: Hint, isGone: () => boolean): Hint {
  const groups = hint.groups
    .map(({ partition, versions }) => {
      const kept = new Uint8Array(versions.length);
      let end = 0;
      for (let at = 0; at < versions.length; at += VERSION_BYTES) {
        if (isGone()) continue;
        kept.set(versions.subarray(at, at + VERSION_BYTES), end);
        end += VERSION_BYTES;
      }
      return { partition, versions: kept.slice(0, end) };
    })
    .filter(({ versions }) => versions.length > 0);
  if (hint.payload === undefined || groups.length === 0) return { ...hint, groups, payload: undefined };
  const kept = new Set(namesOf({ groups }));
  const records = decodePacked(hint.payload).map(({ partition, ...items }) => {
    const isKept = (frame: Uint8Array) => kept.has(`${partition} ${formatVersion(frameVersion(frame))}`);
    return packItems(partition, [...itemsOf({ partition, ...items })].filter(isKept));
  });
  return { ...hint, groups, payload: encodePacked(records.filter(({ ends }) => ends.length > 0)) };
}

/** Throws if a hint is corrupt, or its payload does not match its versions. */
export function checkHint(hint: HintBatch): void {
  for (const { partition, versions } of hint.groups) {
    checkPartitionName(partition);
    if (versions.length % VERSION_BYTES !== 0)
      throw new MendlogError('MALFORMED', 'a hint contains a truncated version');
  }
  const named = namesOf(hint);
  if (hint.payload === undefined) return;
  const carried = decodePacked(hint.payload).flatMap((group) =>
    [...itemsOf(group)].map((frame) => {
      checkFrame(new DataView(frame.buffer, frame.byteOffset, frame.length), 0, frame.length);
      return `${group.partition} ${formatVersion(frameVersion(frame))}`;
    }),
  );
  if (carried.join() !== named.join())
    throw new MendlogError('MALFORMED', 'the payload of a hint does not match its versions');
}

function namesOf({ groups }: Pick<HintBatch, 'groups'>): string[] {
  return groups.flatMap(({ partition, versions }) =>
    hintedVersions(versions).map((version) => `${partition} ${formatVersion(version)}`),
  );
}
