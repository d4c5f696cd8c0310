/** Expands `~/` and strips quotes and line endings in paths that no shell has processed. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { withoutWrapping } from '@mendlog/node/config';

/**
 * Returns a path with `~` expanded, and without surrounding quotes or whitespace. A name that exists as given, relative
 * to `folder`, is returned unchanged.
 */
export function expandPath(name: string, folder = '.'): string {
  // Prefer the literal name if it exists: a release that does not expand paths may have stored data there.
  if (existsSync(resolve(folder, name))) return name;
  const path = withoutWrapping(name);
  return /^~(?:[/\\]|$)/.test(path) ? join(homedir(), path.slice(1)) : path;
}
