/**
 * When equal bytes are the same lines. Programs print the same banner at each start and the same message each night,
 * so short content also needs a name or time that explains it. In doubt, lines are repeated rather than lost.
 */
import { basename, dirname } from 'node:path';
import type { Candidate } from './candidate.js';
import { startsLike } from './fingerprint.js';
import type { Generation } from './generation.js';
import type { ListedFile } from './list-files.js';
import type { LogFile } from './log-file.js';
import { COMPRESSED, familyOf, firstWord, unpacked } from './rotated-names.js';

/** Less content than this may well be written twice. */
const DISTINCT_BYTES = 1024;
/** Compressors keep the modification time, but some round it. */
export const TIME_SLACK_MS = 2000;
/** The times of concurrent writes to two files can be out of order by this much. */
const CLOCK_TICK_MS = 100;
/** A file that appears this soon after another has gone may have been made from it. */
const REPACK_MS = 5000;

/** The paths at which logs are written. A new file there is the log's next generation. */
export type LivePaths = ReadonlySet<string>;

/** Whether a file that starts with all of a generation takes the place of its main file. */
export function maySucceed(candidate: Candidate, generation: Generation, livePaths: LivePaths): boolean {
  const { main, phase, isRotated } = generation;
  const isDistinct = main.size >= DISTINCT_BYTES;
  if (main.status === 'listed' || main.size === 0) return false;
  // An open file may still be written to. It is left only for a replacement, as an editor or rsync creates one.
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
  // The oldest rotation is deleted just when a new one appears.
  return isRotationOf(candidate, generation) && (!isRotated || (candidate.file.isGzip && !main.isGzip));
}

/** Whether a file with all or the start of a generation's content is a copy, for as long as it adds nothing. */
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

/** `cp -p`, `rsync -a` and gzip give a new file the time of its original. A logger's own file is never older than its inode. */
function isDatedAsCopy(candidate: Candidate, { files }: Generation): boolean {
  const { createdMs, modifiedMs, content } = candidate;
  return (
    createdMs > modifiedMs + CLOCK_TICK_MS &&
    files.some((file) => file.size === content.size && hasTimeOf(candidate, file))
  );
}

export function isNamedAsCopy(candidate: Candidate, generation: Generation): boolean {
  const { main, files, phase, isRotated } = generation;
  // A rotation that was complete before the log was created is an earlier generation.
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

/** Whether a file was copied before the last lines were written. The original is gone, so only the start is compared. */
export function isEarlyCopy(
  candidate: Candidate,
  { main, copies, origin, isSearching, isRotated }: Generation,
): boolean {
  const { content, isRotation, modifiedMs, createdMs } = candidate;
  if (!isSearching || isRotated || !isRotation || candidate.origin !== origin) return false;
  // The log's own inode is old too, but holds what was written after a truncation.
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

/** Whether a file that cannot be decompressed was made from one that is shipped. */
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

/** As app.log.1.gz and app.log.1.bak are named after app.log.1, and that after app.log.1.gz. */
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
