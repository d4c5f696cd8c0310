/** The names that logrotate and logging libraries give to rotated files. */
import { basename } from 'node:path';

export const COMPRESSED = /\.(gz|xz|zst|bz2|zip|lz4)$/;
/** Matches a rotation suffix, as in app.log.1, app.log-20260131 and app.log.old. A name can have two: app.log.1.old. */
const SUFFIX = /[._-](\d[\d._:TZ-]*|old|bak)$/;
/**
 * Matches a rotation number or date before the extension, as in app.1.log and app-2026-01-31.log. It does not match
 * app-2.log, which is usually another log.
 */
const INFIX = /(\.\d{1,3}|[._-]\d{4}-?\d\d-?\d\d[\d._:TZ-]*)(?=\.[a-z]+$)/;

/** Returns the names that a file may have had before it was rotated, shortest first. */
export function formerNames(name: string): string[] {
  const plain = name.replace(COMPRESSED, '');
  const shorter = plain.replace(SUFFIX, '');
  const bare = shorter.replace(SUFFIX, '');
  const names = [bare.replace(INFIX, ''), bare, shorter, plain.replace(/[._-]\d+$/, ''), plain];
  return names.filter((former) => former !== name);
}

/** A name that a log shares with all its rotations. */
export function familyOf(path: string): string {
  return formerNames(basename(path))[0] ?? basename(path);
}

/** The name or path without the extension of a compressor. */
export function unpacked(path: string): string {
  return path.replace(COMPRESSED, '');
}

/** Strips a compression extension and a number before the file extension: app-2.log.gz becomes app.log. */
export function unnumberedName(name: string): string {
  return unpacked(name).replace(/[_-]\d+(?=\.[a-z]+$)/, '');
}

/** Returns a file name up to its first separator, such as app for app.log.Mon and app-old.log. */
export function firstWord(path: string): string {
  return basename(path).replace(/(?<=.)[._~-].*/s, '');
}
