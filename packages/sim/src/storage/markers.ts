/** Markers are unique texts in values, by which a check finds what a wipe has left on a drive. */
import { findBlocks } from '@mendlog/storage/engine';
import type { BlockVolume } from './block-volume.ts';

export const markerOf = (number: number): string => `MARK${number}END`;

/** Returns the markers in a file's raw bytes and, for a segment file, in its decoded blocks, whether live or dead. */
export function markersIn(bytes: Uint8Array, name = ''): string[] {
  const blocks = name.endsWith('.segment')
    ? Array.from(findBlocks(Buffer.from(bytes)), ({ frames }) => frames.bytes)
    : [];
  return [bytes, ...blocks].flatMap(
    (part) =>
      Buffer.from(part)
        .toString('latin1')
        .match(/MARK\d+END/g) ?? [],
  );
}

/** Describes where one of `markers` remains on the drive, or returns undefined if none does. */
export function residueOn(
  { files, database }: BlockVolume,
  markers: ReadonlySet<string>,
): string | undefined {
  const rows = [...database.tables.values()].flat().map(({ value }) => value);
  for (const [name, bytes] of [
    ...files.allContents(),
    ['the database', Buffer.concat([...rows, ...database.freed])] as const,
  ]) {
    const marker = markersIn(bytes, name).find((one) => markers.has(one));
    if (marker !== undefined) return `after a wipe, ${name} has ${marker}`;
  }
  return undefined;
}
