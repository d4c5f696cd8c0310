/**
 * Expands the shipper's file patterns. A glob library alone would silently skip unreadable directories, and logs of
 * which only rotated files are left.
 */
import { accessSync, constants, existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, posix, resolve, sep } from 'node:path';
import { type Entry, glob } from './glob.ts';
import { formerNames } from './rotated-names.ts';
import type { Unreadable } from './unreadable.ts';

/**
 * The paths that match the patterns. Symbolic links are resolved, because a file is rotated in the directory where it
 * is stored.
 */
export interface Matches {
  /** For each resolved path, the file name that matched the pattern, which may be that of a link. */
  readonly names: Map<string, string>;
  /**
   * The file names of logs that would match but of which only rotated files exist, by path. A matching link may lead to
   * the current one of these files.
   */
  readonly vacant: Map<string, string>;
}

const STATE_FILE = /^ship\.(lock|positions(\.new)?)$/;
const DATED = /20\d\d-?[01]\d-?[0-3]\d/;

export function matchPatterns(patterns: readonly string[], unreadable: Unreadable): Matches {
  const matches: Matches = { names: new Map(), vacant: new Map() };
  const realPath = (path: string) => unreadable.attempt(path, () => realpathSync.native(path));
  for (const pattern of patterns)
    for (const path of existsSync(pattern) ? [pattern] : expand(pattern.replaceAll(sep, '/'), unreadable)) {
      const [name, real] = [basename(path), realPath(path)];
      if (STATE_FILE.test(name)) continue;
      if (real === undefined) matches.vacant.set(join(realPath(dirname(path)) ?? dirname(path), name), name);
      else if (!matches.names.has(real) || name === basename(real)) matches.names.set(real, name);
      const log = real && linkedLog(name, real);
      if (log) matches.vacant.set(log, name);
    }
  return matches;
}

/**
 * If a link leads to a dated or numbered file, returns that file's path without the date or number. The file and its
 * predecessors are treated as rotations of that path.
 */
function linkedLog(link: string, target: string): string | undefined {
  const name = basename(target);
  if (name === link) return undefined;
  const former = formerNames(name).find((one) => one === link || (DATED.test(name) && !DATED.test(one)));
  return former && join(dirname(target), former);
}

function expand(pattern: string, unreadable: Unreadable): string[] {
  let hasFailed = false;
  const paths = glob(pattern, {
    list(directory) {
      try {
        return entriesOf(directory);
      } catch {
        hasFailed = true;
        return [];
      }
    },
  });
  // Report only unreadable directories that the pattern leads through. The glob library also enters directories in
  // which nothing can match.
  if (hasFailed)
    for (const directory of directoriesOf(pattern.endsWith('**') ? `${pattern}/*` : pattern))
      unreadable.attempt(resolve(directory), () => accessSync(directory, constants.R_OK | constants.X_OK));
  return paths;
}

/**
 * Lists a directory for the glob library. Adds file entries for the names that rotated files had before their rotation,
 * and for links that cannot be followed, so that patterns match those too.
 */
function entriesOf(directory: string): Entry[] {
  const entries = readdirSync(directory, { withFileTypes: true });
  const names = new Set(entries.flatMap((entry) => (entry.isFile() ? formerNames(entry.name) : [])));
  for (const entry of entries)
    if (entry.isSymbolicLink() && !existsSync(join(directory, entry.name))) names.add(entry.name);
    else names.delete(entry.name);
  names.delete('');
  const kind = { isFile: () => true, isDirectory: () => false, isSymbolicLink: () => false };
  return [...entries, ...[...names].map((name) => ({ name, ...kind }))];
}

/** The directories that a pattern leads through. */
function directoriesOf(pattern: string): string[] {
  const parent = posix.dirname(pattern);
  if (!/[*?[{]/.test(parent) || (!parent.includes('*') && existsSync(parent))) return [parent];
  return [...directoriesOf(parent), ...glob(parent, { onlyDirectories: true })];
}
