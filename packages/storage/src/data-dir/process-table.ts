/** Queries the process table, as far as it is visible: a container has its own. */
import { readFileSync } from 'node:fs';
import { codeOf } from '@mendlog/core';

/** Whether this exact process is running, rather than a later one that reused its PID. */
export function isRunning(pid: number, startTime: string | undefined): boolean {
  if (!Number.isSafeInteger(pid) || pid <= 0 || startTimeOf(pid) !== startTime) return false;
  // A zombie has exited and holds nothing, even before it is reaped.
  if (/^[ZX]$/.test(statOf(pid)?.[0] ?? '')) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return codeOf(error) === 'EPERM';
  }
}

/** The start time of the process in ticks since boot, or a constant if /proc is unavailable. */
export function startTimeOf(pid: number): string {
  return statOf(pid)?.[19] ?? 'unknown';
}

/** The fields of /proc/PID/stat, starting at the state; undefined if it cannot be read. */
function statOf(pid: number): string[] | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name in parentheses may hold spaces: fields are counted from the last parenthesis.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return undefined;
  }
}
