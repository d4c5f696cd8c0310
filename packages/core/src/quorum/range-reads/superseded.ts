/**
 * Removes superseded records from a quorum read's page. A replica may lack a record because it never received it, or
 * because it holds a newer record for the key, possibly on another page. Listings cannot distinguish the two, so those
 * keys are looked up and only their current records are kept. A record without a key may have been erased, so it is
 * looked up under the key that its eraser (record/eraser.ts) would have.
 */
import { versionKey } from '../../record/eraser.ts';
import { frameIsEraser, frameKey, frameVersion } from '../../record/record.ts';
import { appendKey, compareClaims, type RecordKey } from '../../record/record-key.ts';
import { compareVersions, formatVersion, type Version } from '../../record/versions-and-ids.ts';

/** Returns the distinct keys to look up for the records that some queried replica lacks. */
export function doubtfulKeys(
  frames: readonly Uint8Array[],
  missing: ReadonlyMap<string, readonly Version[]>,
): RecordKey[] {
  const lacked = new Set([...missing.values()].flatMap((versions) => versions.map(formatVersion)));
  if (lacked.size === 0) return [];
  const keys = new Map<string, RecordKey>();
  for (const frame of frames) {
    if (!lacked.has(formatVersion(frameVersion(frame)))) continue;
    const key = frameKey(frame)?.key ?? eraserKeyOf(frame);
    keys.set(nameOf(key), key);
  }
  return [...keys.values()];
}

/**
 * Returns the page in ascending order (the input may be in either), keeping only the winning record of each
 * key in `found`, and only if `isInside` accepts its version. A key with no current record is dropped: its
 * tombstone was purged after a replica listed the deleted record.
 */
export function withoutSuperseded(
  frames: readonly Uint8Array[],
  found: readonly { readonly key: RecordKey; readonly frame: Uint8Array | undefined }[],
  isInside: (version: Version) => boolean,
): Uint8Array[] {
  const holders = new Map(found.map(({ key, frame }) => [nameOf(key), frame]));
  // Either the looked-up record or the listed one may be newer.
  for (const frame of frames) {
    const name = keyNameOf(frame);
    const holder = name === undefined ? undefined : holders.get(name);
    if (name !== undefined && holder !== undefined && compareFrames(frame, holder) > 0)
      holders.set(name, frame);
  }
  const page = frames.filter((frame) => {
    const name = keyNameOf(frame);
    if (name !== undefined) return !holders.has(name);
    // @mutation keyless-eraser-not-looked-up
    const holder = holders.get(nameOf(eraserKeyOf(frame)));
    return holder === undefined || !frameIsEraser(holder);
  });
  for (const frame of holders.values())
    if (frame !== undefined && isInside(frameVersion(frame))) page.push(frame);
  return page.sort((a, b) => compareVersions(frameVersion(a), frameVersion(b)));
}

function compareFrames(a: Uint8Array, b: Uint8Array): number {
  const claimOf = (frame: Uint8Array) => ({
    attempt: frameKey(frame)?.attempt ?? 0,
    version: frameVersion(frame),
  });
  return compareClaims(claimOf(a), claimOf(b));
}

function eraserKeyOf(frame: Uint8Array): RecordKey {
  return appendKey(versionKey(frameVersion(frame)));
}

function keyNameOf(frame: Uint8Array): string | undefined {
  const key = frameKey(frame)?.key;
  return key === undefined ? undefined : nameOf(key);
}

function nameOf(key: RecordKey): string {
  return String.fromCharCode(...key);
}
