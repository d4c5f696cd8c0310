/** Expands `~/` and strips quotes and line endings in paths that no shell has processed. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { withoutWrapping } from '@mendlog/node/config';

/** Relative paths are resolved against `folder`. */
export function expandPath(name: string, folder = '.'): string {
  // Earlier versions used the name literally, so keep using that path if it exists.
  if (existsSync(resolve(folder, name))) return name;
  const path = withoutWrapping(name);
  return /^~(?:[/\\]|$)/.test(path) ? join(homedir(), path.slice(1)) : path;
}
