/**
 * Names of files and folders that no shell has read: in a file of settings, in a variable of a container, behind `--data=`.
 * There `~/` is still to become the home folder, and quotes and line ends are still around the name.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { withoutWrapping } from '@mendlog/node/config';

/** `folder` is the one that the name is relative to. */
export function pathAsMeant(name: string, folder = '.'): string {
  // Earlier versions made a folder of exactly that name: what lies there is found again.
  if (existsSync(resolve(folder, name))) return name;
  const path = withoutWrapping(name);
  return /^~(?:[/\\]|$)/.test(path) ? join(homedir(), path.slice(1)) : path;
}
