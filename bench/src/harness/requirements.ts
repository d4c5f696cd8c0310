/** Checks for what a suite needs besides Node.js. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export function hasProgram(name: string): boolean {
  return (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, name)));
}

export function requireLinux(): void {
  if (!existsSync('/proc/stat'))
    throw new Error('this suite reads CPU time or memory from /proc, so it needs Linux');
}
