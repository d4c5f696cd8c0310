/**
 * File locks that the kernel releases when their holder exits: flock(2), which Node.js does not expose.
 *
 * It is called through koffi, which ships prebuilt binaries for every platform that LMDB does, including
 * Alpine Linux. A lock belongs to the open file, not to the process. It ends with the file descriptor, which
 * Node.js closes when a worker thread is terminated, and it works across threads, containers and users on one
 * machine.
 */
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { MendlogError } from '@mendlog/core';
import koffi from 'koffi';

const LOCK_EX = 2;
const LOCK_NB = 4;

const flock: (file: number, operation: number) => number = koffi
  .load(null)
  .func('int flock(int file, int operation)');

/** Returns false if the lock is held elsewhere. Throws BAD_CONFIG if locks are not supported. */
export function tryFlock(file: number): boolean {
  if (flock(file, LOCK_EX | LOCK_NB) === 0) return true;
  const errno = koffi.errno();
  if (errno === constants.errno.EWOULDBLOCK) return false;
  throw new MendlogError(
    'BAD_CONFIG',
    `the file system does not support locks (${getSystemErrorName(-errno)}); use a directory on a local disk`,
  );
}
