/** Disks that can really fill up: a tmpfs for each node, mounted where only this process and its children see it. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { statfsSync } from 'node:fs';

const VARIABLE = 'MENDLOG_CHAOS_HAS_MOUNTS';
/** The size of each disk: small enough that a node reserves space, so that trims still work when the disk is full. */
const DISK_BYTES = 1024 ** 3;
const UNSHARE = ['--map-root-user', '--mount'];

export const hasMounts = process.env[VARIABLE] !== undefined;

export function canMount(folder: string): boolean {
  return spawnSync('unshare', [...UNSHARE, 'mount', '-t', 'tmpfs', 'tmpfs', folder]).status === 0;
}

/** Runs this program again in a mount namespace, and resolves to its exit status. */
export async function runWithMounts(args: readonly string[], signal: AbortSignal): Promise<number> {
  const child = spawn('unshare', [...UNSHARE, process.execPath, process.argv[1] ?? '', ...args], {
    stdio: 'inherit',
    env: { ...process.env, [VARIABLE]: '1' },
  });
  signal.addEventListener('abort', () => child.kill());
  await once(child, 'exit');
  signal.throwIfAborted();
  return child.exitCode ?? 2;
}

export function mountDisk(path: string): void {
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES}`, 'tmpfs', path]);
}

export function unmountDisk(path: string): void {
  execFileSync('umount', ['--lazy', path]);
}

/** Fills a disk by shrinking it to the space in use. Returns false if that fails because the files grew meanwhile. */
export function fillDisk(path: string): boolean {
  const { blocks, bfree, bsize } = statfsSync(path);
  return spawnSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize}`, path]).status === 0;
}

export function freeDisk(path: string): void {
  execFileSync('mount', ['-o', `remount,size=${DISK_BYTES}`, path]);
}
