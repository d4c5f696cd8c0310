/**
 * File locks that the kernel releases when their holder exits: flock(2), or LockFile on Windows. Node.js
 * exposes neither.
 *
 * They are called through koffi, which ships prebuilt binaries for every platform that LMDB does, including
 * Alpine Linux. (fs-native-extensions does not, and its locks on Linux do not exclude the flock(2) of earlier
 * releases.) A lock belongs to the open file, not to the process. It ends with the file descriptor, which
 * Node.js closes when a worker thread is terminated, and it works across threads, containers and users on one
 * machine.
 */
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { MendlogError } from '@mendlog/core';
import { koffi } from '../disk/koffi.ts';

const LOCK_EX = 2;
const LOCK_NB = 4;
const ERROR_LOCK_VIOLATION = 33;
/** A lock on Windows blocks readers, so it covers one byte far beyond the file's content. */
const LOCKED_OFFSET = 2 ** 30;

type TryLock = (file: number) => boolean;

/** Returns false if the lock is held elsewhere. Throws BAD_CONFIG if locks are not supported. */
export const tryLockFile: TryLock = process.platform === 'win32' ? loadLockFile() : loadFlock();

function loadFlock(): TryLock {
  const flock = koffi.load(null).func('int flock(int file, int operation)');
  return (file) => {
    if (flock(file, LOCK_EX | LOCK_NB) === 0) return true;
    const errno = koffi.errno();
    if (errno === constants.errno.EWOULDBLOCK) return false;
    throw unsupported(getSystemErrorName(-errno));
  };
}

function loadLockFile(): TryLock {
  const handleOf = koffi.load(null).func('intptr_t uv_get_osfhandle(int file)');
  const kernel = koffi.load('kernel32.dll');
  // The offset and the length are each passed as a low and a high half.
  const lockFile = kernel.func('int __stdcall LockFile(intptr_t, uint32_t, uint32_t, uint32_t, uint32_t)');
  const lastError = kernel.func('uint32_t __stdcall GetLastError()');
  return (file) => {
    if (lockFile(handleOf(file), LOCKED_OFFSET, 0, 1, 0) !== 0) return true;
    const error = lastError();
    if (error === ERROR_LOCK_VIOLATION) return false;
    throw unsupported(`Windows error ${error}`);
  };
}

function unsupported(why: string): MendlogError {
  return new MendlogError(
    'BAD_CONFIG',
    `the file system does not support locks (${why}); use a directory on a local disk`,
  );
}
