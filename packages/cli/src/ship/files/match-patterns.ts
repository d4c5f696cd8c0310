/**
 * Expands the shipper's file patterns, in which only `*`, `**`, `?`, `[ ]` and `{ }` are special. `fs.globSync` alone
 * would silently skip unreadable directories, and logs of which only rotated files are left.
 */
import { accessSync, constants, type Dirent, existsSync, globSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, matchesGlob, resolve, sep } from 'node:path';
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
const BRACES_WITH_SLASH = /\{(?=[^{}]*\/)([^{}]*,[^{}]*)\}/;
/** A bracket expression that excludes all characters but the backslash. */
const BACKSLASH = '[!]\u0001-[^-\uffff]';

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

/** Returns the absolute paths that match a pattern with forward slashes, apart from directories. */
function expand(pattern: string, unreadable: Unreadable): string[] {
  const [braces, choices = ''] = BRACES_WITH_SLASH.exec(pattern) ?? [];
  if (braces !== undefined && !existsSync(dirname(pattern)))
    return choices.split(',').flatMap((one) =>
      expand(
        pattern.replace(braces, () => one),
        unreadable,
      ),
    );
  const full = basename(pattern) === '**' ? `${pattern}/*` : pattern;
  const forms = formsOf(basename(full));
  return directoriesOf(dirname(full), unreadable).flatMap((cwd) => {
    const entries = unreadable.attempt(cwd, () => readdirSync(cwd, { withFileTypes: true })) ?? [];
    const matching = new Set(globSync(forms, { cwd }));
    const present = entries.filter((entry) => matching.has(entry.name) && !isDirectory(cwd, entry));
    const vacant = new Set(entries.flatMap((entry) => (entry.isFile() ? formerNames(entry.name) : [])));
    for (const { name } of [...entries, { name: '' }]) vacant.delete(name);
    return [
      ...present.map(({ name }) => name),
      ...vacant.values().filter((name) => forms.some((form) => matchesGlob(name, form))),
    ].map((name) => join(cwd, name));
  });
}

/**
 * The directories that a pattern matches, one level at a time. Those at its start that exist are taken literally, unless
 * they have a `*`: a directory that a script has created by mistake must not hide all others.
 */
function directoriesOf(pattern: string, unreadable: Unreadable): string[] {
  if (pattern === dirname(pattern) || (!pattern.includes('*') && existsSync(pattern)))
    return [resolve(pattern)];
  const name = basename(pattern);
  return directoriesOf(dirname(pattern), unreadable).flatMap((cwd) => {
    if (!/[*?[{\\]/.test(name)) return [join(cwd, name)];
    unreadable.attempt(cwd, () => accessSync(cwd, constants.R_OK | constants.X_OK));
    const forms = formsOf(name).map((form) => `${form}/`);
    return globSync(forms, { cwd, followSymlinks: true }).map((path) => join(cwd, path));
  });
}

function isDirectory(parent: string, entry: Dirent): boolean {
  const path = join(parent, entry.name);
  return entry.isSymbolicLink() ? existsSync(`${path}${sep}.`) : entry.isDirectory();
}

/**
 * Translates a name for `fs.globSync`, which has no escapes, and takes parentheses for syntax and a backslash for a
 * separator. Backslashes are tried both as parts of names, as systemd makes them, and as escapes.
 */
function formsOf(name: string): string[] {
  const literal = (text: string) => (text === '\\' ? BACKSLASH : /[*?[(]/.test(text) ? `[${text}]` : text);
  const translate = (token: string) => (token.startsWith('[') ? token : literal(token.slice(-1)));
  const tokens = [/\[[^\]\\]+\]|[(\\]/g, /\[[^\]\\]+\]|\(|\\.?/gs];
  return [...new Set(tokens.map((token) => name.replace(token, translate)))];
}
