/** Keeps a node's files off network file systems, where memory maps and locks are unreliable. */
import { statfsSync } from 'node:fs';
import { MendlogError } from '@mendlog/core';

/** By Linux's magic number. 9p and FUSE are left out, because sandboxes report local disks as those too. */
const SHARED_FILE_SYSTEMS: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x517b, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0xff534d42, 'SMB'],
  [0x00c36400, 'CephFS'],
  [0x786f4256, 'a VirtualBox shared folder'],
]);

/** Throws BAD_CONFIG if the directory is on a file system that is known to be shared. */
export function expectLocalDisk(dataDir: string): void {
  const name = SHARED_FILE_SYSTEMS.get(statfsSync(dataDir).type);
  if (name === undefined) return;
  throw new MendlogError(
    'BAD_CONFIG',
    `the data directory ${dataDir} is on ${name}, which can corrupt its memory-mapped files: move it to a local disk or a block device`,
  );
}
