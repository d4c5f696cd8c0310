/**
 * Runs the glob library on paths that it would garble, by showing it a placeholder instead. It drops backslashes or
 * takes them for separators, although outside Windows they are ordinary characters. On Windows, it understands only
 * relative patterns and those that begin with a drive and its root, and no network path.
 */
import { type Dirent, readdirSync, realpathSync, statSync } from 'node:fs';
import nativePath, { type PlatformPath, posix } from 'node:path';
import { globSync } from 'tinyglobby';

export type Entry = Pick<Dirent, 'name' | 'isFile' | 'isDirectory' | 'isSymbolicLink'>;

interface GlobOptions {
  readonly list?: (directory: string) => Entry[];
  readonly onlyDirectories?: boolean;
  /** The rules for paths. Defaults to those of this platform. */
  readonly platform?: PlatformPath;
}

/** How a search is presented to the library. */
interface View {
  /** The directory to search from, not yet masked. */
  readonly base: string;
  readonly patterns: readonly string[];
  masked(path: string): string;
  unmasked(path: string): string;
}

/** A Unicode noncharacter, which is reserved for a program's internal use. */
const PLACEHOLDER = '\ufdd0';

/**
 * Returns the absolute paths that match a pattern with forward slashes. Its backslashes are tried both as escapes and as
 * parts of names.
 */
export function glob(
  pattern: string,
  {
    list = (path) => readdirSync(path, { withFileTypes: true }),
    onlyDirectories = false,
    platform = nativePath,
  }: GlobOptions,
): string[] {
  const { base, patterns, masked, unmasked } = (platform.sep === '/' ? posixView : windowsView)(
    pattern,
    platform,
  );
  /** Returns a function with the type of `original`, which passes its unmasked path to `call`. */
  const onUnmasked = <Original extends object>(
    original: Original,
    call: (path: string) => unknown,
  ): Original => new Proxy(original, { apply: (_target, _this, [path]: [string]) => call(unmasked(path)) });
  const fs = {
    readdirSync: onUnmasked(readdirSync, (path) => list(path).map(maskedEntry)),
    realpathSync: onUnmasked(realpathSync, (path) => masked(realpathSync(path))),
    statSync: onUnmasked(statSync, (path) => statSync(path)),
  };
  const options = { absolute: true, expandDirectories: false, onlyDirectories, cwd: masked(base), fs };
  return patterns.flatMap((form) => globSync(form, options)).map(unmasked);
}

function posixView(pattern: string, { parse, resolve }: PlatformPath): View {
  return {
    // Search from the root: from the working directory, the glob would have to list the pattern's ancestors too.
    base: resolve(parse(pattern).root),
    patterns: [...new Set([pattern, withoutBackslashes(pattern)])],
    masked: withoutBackslashes,
    unmasked: (path) => path.replaceAll(PLACEHOLDER, '\\'),
  };
}

/**
 * Makes the pattern relative to its resolved root, and shows every path as one on a local drive. A placeholder marks
 * where the real path begins, and a second one stands for the two slashes of a network path.
 */
function windowsView(pattern: string, { parse, resolve }: PlatformPath): View {
  const { root } = parse(pattern);
  const relative = posix.normalize(pattern.slice(root.length));
  const [parents = ''] = /^(?:\.\.\/)*/.exec(relative) ?? [];
  return {
    base: resolve(root, parents),
    patterns: [relative.slice(parents.length)],
    masked: (path) => `C:/${PLACEHOLDER}${path.replaceAll('\\', '/').replace(/^\/\//, PLACEHOLDER)}`,
    unmasked: (path) => path.slice(path.indexOf(PLACEHOLDER) + 1).replace(PLACEHOLDER, '//'),
  };
}

function withoutBackslashes(path: string): string {
  return path.replaceAll('\\', PLACEHOLDER);
}

function maskedEntry(entry: Entry): Entry {
  const name = withoutBackslashes(entry.name);
  return name === entry.name ? entry : Object.assign(Object.create(entry), { name });
}
