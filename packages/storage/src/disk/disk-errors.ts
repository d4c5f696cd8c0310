/**
 * Translates disk write errors. A full disk reports ENOSPC, or EIO if some of a batch's pages still fit; in
 * that case the free space decides.
 */
import { statfsSync } from 'node:fs';
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { codeOf, type ErrorDetails, MendlogError, messageOf } from '@mendlog/core';

/** On Windows, LMDB reports Win32 error codes instead of an errno. */
const WINDOWS_ERRORS: Readonly<Record<number, string>> = {
  39: 'ENOSPC',
  112: 'ENOSPC',
  1117: 'EIO',
  1295: 'EDQUOT',
};
const MDB_MAP_FULL = -30_792;
const MDB_PANIC = -30_795;
/**
 * The free space below which EIO is taken to mean a full disk. This is smaller than any batch that is large enough to
 * be partially written.
 */
const FREE_BYTES_MIN = 1024 * 1024;

/** Whether opening failed because the directory is unusable, rather than because of its contents. */
function isDirectoryError(thrown: unknown): boolean {
  const code = codeOf(thrown);
  // System errors are positive numbers here, and LMDB errors negative.
  const isOfSystem = typeof code === 'number' ? code > 0 : /^E[A-Z]+$/.test(String(code));
  return isOfSystem || /no space left|permission denied|read-only file system/i.test(messageOf(thrown));
}

/** Whether the error may be due to corrupt data, rather than disk space, permissions or a failing disk. */
export function isCorruptionError(thrown: unknown): boolean {
  return !isDirectoryError(thrown) && !isDiskError(thrown);
}

function isDiskError(thrown: unknown): thrown is MendlogError {
  return thrown instanceof MendlogError && (thrown.code === 'DISK_FULL' || thrown.code === 'DISK_FAILED');
}

/** Converts a write error to DISK_FULL, DISK_FAILED, or INTERNAL if the disk is not at fault. */
export function diskError(cause: unknown, folder: string): MendlogError {
  if (cause instanceof MendlogError) return cause;
  const code = codeOf(cause);
  const name = systemErrorName(code);
  // Also compare the errno, because libuv has no name for EDQUOT.
  if (name === 'EDQUOT' || (cause as NodeJS.ErrnoException | undefined)?.errno === -constants.errno.EDQUOT)
    return diskFull('the disk quota is exceeded', { cause, details: { reason: 'quota' } });
  if (name === 'ENOSPC' || code === MDB_MAP_FULL || (name === 'EIO' && isNearlyFull(folder)))
    return diskFull('the disk is full', { cause });
  if (code === MDB_PANIC)
    return new MendlogError('DISK_FAILED', 'the disk refuses writes: nothing was written', { cause });
  if (name === undefined)
    return new MendlogError('INTERNAL', `${messageOf(cause)}: nothing was written`, { cause });
  const why = `the disk refuses writes (${name}): nothing was written`;
  return new MendlogError('DISK_FAILED', why, { cause });
}

function diskFull(what: string, why: { cause: unknown; details?: ErrorDetails }): MendlogError {
  return new MendlogError('DISK_FULL', `${what}: nothing was written`, why);
}

/**
 * Returns the name of a system error code, such as ENOSPC, or undefined for any other code. LMDB's own codes are
 * negative.
 */
function systemErrorName(code: string | number | undefined): string | undefined {
  if (typeof code === 'string') return Object.hasOwn(constants.errno, code) ? code : undefined;
  if (code === undefined || code <= 0) return undefined;
  if (process.platform === 'win32') return WINDOWS_ERRORS[code] ?? `Windows error ${code}`;
  // libuv has no name for EDQUOT.
  return code === constants.errno.EDQUOT ? 'EDQUOT' : getSystemErrorName(-code);
}

function isNearlyFull(folder: string): boolean {
  try {
    return freeBytes(folder) < FREE_BYTES_MIN;
  } catch {
    return false;
  }
}

export function freeBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}

/** Returns the WRITE_TIMEOUT error for a failed write that may still turn out to be stored after a crash. */
export function unknownOutcome(cause: unknown): MendlogError {
  const why = 'the disk failed during the write, which may or may not have been stored';
  return new MendlogError('WRITE_TIMEOUT', why, { cause });
}
