// Makes LMDB's next commit fail with a real write error, by replacing the descriptor of its meta page with a
// read-only one. The environment is then unusable until it is reopened.
import { closeSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

/** Where the system tells of the descriptors of a process. */
const DESCRIPTORS = '/proc/self/fd';
/** Each write through such a descriptor is flushed: O_DSYNC. */
const FLUSHED = 0o10000;

export const canFail = process.platform === 'linux';

/** Fails the next commit to the environment in this folder, which this process has open. */
export function failNextCommit(folder: string): void {
  const path = join(folder, 'data.mdb');
  const descriptor = readdirSync(DESCRIPTORS)
    .map(Number)
    .find((number) => linkOf(number) === path && (flagsOf(number) & FLUSHED) !== 0);
  if (descriptor === undefined) throw new Error(`${path} is not open`);
  closeSync(descriptor);
  const others: number[] = [];
  // The lowest number that is free is given out next: in the end it is this one.
  for (let opened = openSync(path, 'r'); opened !== descriptor; opened = openSync(path, 'r'))
    others.push(opened);
  for (const other of others) closeSync(other);
}

function linkOf(descriptor: number): string | undefined {
  try {
    return readlinkSync(join(DESCRIPTORS, String(descriptor)));
  } catch {
    return undefined;
  }
}

function flagsOf(descriptor: number): number {
  const [, flags = '0'] =
    /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8')) ?? [];
  return Number.parseInt(flags, 8);
}
