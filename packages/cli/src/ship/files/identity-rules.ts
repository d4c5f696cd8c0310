/**
 * Rules that decide whether two files with equal bytes hold the same log lines. Programs print the same banner at each
 * start and the same message each night, so short content also needs a file name or time that explains the match. In
 * doubt, lines are shipped twice rather than lost.
 */
import { basename, dirname } from 'node:path';
import type { Candidate } from './candidate.ts';
import { startsLike } from './fingerprint.ts';
import type { Generation } from './generation.ts';
import type { ListedFile } from './list-files.ts';
import type { LogFile } from './log-file.ts';
import { COMPRESSED, familyOf, firstWord, unpacked } from './rotated-names.ts';

/** The size from which equal content is taken to be the same lines. Less may well be written twice by coincidence. */
const DISTINCT_BYTES = 1024;
/** The tolerance in comparing modification times. Compressors keep the original's time, but some round it. */
export const TIME_SLACK_MS = 2000;
/** The times of concurrent writes to two files can be out of order by this much. */
const CLOCK_TICK_MS = 100;
/** The period after a file has gone in which a new file may be its compressed or decompressed form. */
const REPACK_MS = 5000;

/** The paths at which logs are written. A new file there is the log's next generation. */
export type LivePaths = ReadonlySet<string>;

/** Whether a file that starts with a generation's whole content may replace that generation's main file. */
export function maySucceed(candidate: Candidate, generation: Generation, livePaths: LivePaths): boolean {
  const { main, phase, isRotated } = generation;
  const isDistinct = main.size >= DISTINCT_BYTES;
  if (main.status === 'listed' || main.size === 0) return false;
  // The main file was moved or deleted, but is open and may still be written to. Leave it only for a replacement at its
  // path, such as an editor or rsync creates.
  if (!main.isGone) return candidate.path === main.path && (isDistinct || isReplacement(candidate, main));
  if (phase === 'ended' && !isDistinct) return isNamedAfter(candidate, main) && hasTimeOf(candidate, main);
  if (candidate.path === main.path) return isDistinct || isRotated || isReplacement(candidate, main);
  if (unpacked(candidate.path) === unpacked(main.path)) return true;
  if (livePaths.has(candidate.path)) return false;
  const isUnchanged = candidate.content.size === main.size;
  if (isDistinct)
    return (
      isUnchanged ||
      candidate.isRotation ||
      (phase === 'followed' && !isRotated) ||
      isNamedAfter(candidate, main)
    );
  if (candidate.modifiedMs < main.saved.modifiedMs - TIME_SLACK_MS) return false;
  if (isNamedAfter(candidate, main) || (isUnchanged && hasTimeOf(candidate, main))) return true;
  // The oldest rotated file is deleted just when a new one appears, so another rotated file counts as the successor of
  // a rotated one only if it is the gzipped form of a plain file.
  return isRotationOf(candidate, generation) && (!isRotated || (candidate.file.isGzip && !main.isGzip));
}

/**
 * Whether a file with all or the start of a generation's content may be treated as a copy, for as long as it does not
 * grow.
 */
export function mayBeCopy(candidate: Candidate, generation: Generation, livePaths: LivePaths): boolean {
  const { path, content } = candidate;
  if (content.size === 0) return false;
  if (livePaths.has(path))
    return generation.files.some(
      (file) => file.isGzip && file.goneMs < REPACK_MS && unpacked(file.path) === path,
    );
  return (
    content.size >= DISTINCT_BYTES ||
    isNamedAsCopy(candidate, generation) ||
    isDatedAsCopy(candidate, generation)
  );
}

/**
 * Whether a file's times show that it is a copy. `cp -p`, `rsync -a` and gzip give a new file the modification time of
 * its original, whereas a logger's own file is never modified before it is created.
 */
function isDatedAsCopy(candidate: Candidate, { files }: Generation): boolean {
  const { createdMs, modifiedMs, content } = candidate;
  return (
    createdMs > modifiedMs + CLOCK_TICK_MS &&
    files.some((file) => file.size === content.size && hasTimeOf(candidate, file))
  );
}

export function isNamedAsCopy(candidate: Candidate, generation: Generation): boolean {
  const { main, files, phase, isRotated } = generation;
  // A rotated file that was last written before the live log was created is an earlier generation, not a copy.
  const isEarlier =
    !isRotated && candidate.modifiedMs < (main.saved.createdMs ?? 0) && !hasTimeOf(candidate, main);
  if (phase === 'followed' && !isEarlier) {
    if (isNamedAfter(candidate, main)) return true;
    if (isRotationOf(candidate, generation) && (!isRotated || (main.status !== 'listed' && !main.isGzip)))
      return true;
  }
  return files.some(
    (file) =>
      file !== main &&
      isNamedAfter(candidate, file) &&
      (file.goneMs < REPACK_MS || hasTimeOf(candidate, file)),
  );
}

/**
 * Whether a file is a copy of a log that was made before the log's last lines were written. The original is gone, so
 * only the start of the content is compared.
 */
export function isEarlyCopy(
  candidate: Candidate,
  { main, copies, origin, isSearching, isRotated }: Generation,
): boolean {
  const { content, isRotation, modifiedMs, createdMs } = candidate;
  if (!isSearching || isRotated || !isRotation || candidate.origin !== origin) return false;
  // The log's own inode also existed before, but is no copy: it holds what was written after a truncation.
  if (candidate.id === main.saved.id) return false;
  const existedBefore =
    createdMs < Math.floor(main.saved.modifiedMs) || copies.some((copy) => isNamedAfter(candidate, copy));
  return (
    existedBefore &&
    modifiedMs <= main.saved.modifiedMs + CLOCK_TICK_MS &&
    content.head.length > 0 &&
    content.size < main.size &&
    startsLike(content, main.saved.seen)
  );
}

/** Whether a compressed file that cannot be decompressed was made from a file that is already fully shipped. */
export function isShippedArchive(listed: ListedFile, { main, acknowledged }: Generation): boolean {
  const isShipped = main.status !== 'listed' && acknowledged >= main.size;
  return isShipped && COMPRESSED.test(listed.path) && hasTimeOf(listed, main);
}

/** Whether a short file continues the one that had its path, rather than being the same message written again. */
function isReplacement(candidate: Candidate, former: LogFile): boolean {
  if (former.status === 'truncated' || former.status === 'moved') return false;
  // Device numbers can change with a reboot.
  const isSameInode = candidate.id.split(':')[1] === former.saved.id.split(':')[1];
  return isSameInode || candidate.content.size > former.size || hasTimeOf(candidate, former);
}

/**
 * Whether a file's name derives from another's. app.log.1.gz and app.log.1.bak derive from app.log.1. Compression
 * extensions are ignored, so app.log.1 also derives from app.log.1.gz.
 */
function isNamedAfter({ path }: ListedFile, original: LogFile): boolean {
  const stem = unpacked(original.path);
  return path.startsWith(stem) && /^([._~-]|$)/.test(path.slice(stem.length));
}

function isRotationOf({ path, origin, isRotation }: ListedFile, generation: Generation): boolean {
  if (!isRotation) return false;
  if (origin === path)
    return familyOf(path) === familyOf(generation.origin) || firstWord(path) === generation.name;
  const isMoved = dirname(path) !== dirname(origin);
  return isMoved ? basename(origin) === basename(generation.origin) : origin === generation.origin;
}

function hasTimeOf({ modifiedMs }: ListedFile, { saved }: LogFile): boolean {
  return (
    Math.abs(modifiedMs - saved.modifiedMs) <= 1 || modifiedMs === Math.floor(saved.modifiedMs / 1000) * 1000
  );
}
