/**
 * Runs the glob library so that only `*`, `**`, `?`, `[ ]` and `{ }` are special. The library finds nothing from a
 * directory whose path has a backslash, as systemd makes them, or from a network path on Windows. So it is shown a
 * placeholder for the directory that it starts from.
 */
import { type Dirent, existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import nativePath, { posix } from 'node:path';
import { globSync } from 'tinyglobby';

export type Entry = Pick<Dirent, 'name' | 'isFile' | 'isDirectory' | 'isSymbolicLink'>;

interface GlobOptions {
  readonly list?: (directory: string) => Entry[];
  readonly onlyDirectories?: boolean;
  /** The rules for paths. Defaults to those of this platform. */
  readonly platform?: typeof posix;
}

/** The placeholder is a Unicode noncharacter, which is reserved for internal use. */
const BASE = '\ufdef';
/** Stands for a backslash in the target of a link. */
const BACKSLASH = '\ufdd0';

/**
 * Returns the absolute paths that match a pattern with forward slashes. The directories at its start that exist are
 * taken literally. Its backslashes are tried both as escapes and as parts of names.
 */
export function glob(
  pattern: string,
  {
    list = (path) => readdirSync(path, { withFileTypes: true }),
    onlyDirectories = false,
    platform = nativePath,
  }: GlobOptions,
): string[] {
  const { base, rest } = splitAtBase(pattern, platform);
  const real = (path: string): string =>
    path.includes(BASE)
      ? platform.join(base, path.slice(path.indexOf(BASE) + 1))
      : path.replaceAll(BACKSLASH, '\\');
  /** Returns a function with the type of `original`, which passes its real path to `call`. */
  const onReal = <Original extends object>(original: Original, call: (path: string) => unknown): Original =>
    new Proxy(original, { apply: (_target, _this, [path]: [string]) => call(real(path)) });
  const fs = {
    readdirSync: onReal(readdirSync, list),
    realpathSync: onReal(realpathSync, (path) =>
      realpathSync(path).replaceAll(platform.sep, '/').replaceAll('\\', BACKSLASH),
    ),
    statSync: onReal(statSync, statSync),
  };
  const cwd = platform.sep === '/' ? `/${BASE}` : `C:/${BASE}`;
  const options = { absolute: true, expandDirectories: false, onlyDirectories, cwd, fs };
  return formsOf(rest)
    .flatMap((form) => globSync(form, options))
    .map(real);
}

/**
 * Splits a pattern into the directory to search from, and the pattern below it. A name with `*` remains a pattern even
 * if it exists, so that a directory which a script has created by mistake does not hide all others.
 */
function splitAtBase(pattern: string, { parse, resolve }: typeof posix): { base: string; rest: string } {
  const { root } = parse(pattern);
  const names = posix.normalize(pattern.slice(root.length)).split('/');
  let base = resolve(root);
  for (const name of names.slice(0, -1)) {
    if (name !== '..' && (name.includes('*') || !existsSync(resolve(base, name)))) break;
    base = resolve(base, name);
    names.shift();
  }
  return { base, rest: names.join('/') };
}

/** Returns the pattern for the library, with backslashes as parts of names and, if it has any, as escapes. */
function formsOf(pattern: string): string[] {
  const forms = [pattern.replaceAll('\\', '[\\\\]'), pattern];
  // Escape what the library would take for more syntax. At the start of a bracket expression, `!` negates it.
  return [...new Set(forms)].map((form) =>
    form.replace(/\\.|\[!(?=[^/\]]+\])|[()|!+@"$]/gs, (text) =>
      text === '[!' ? '[^' : text.length > 1 ? text : `\\${text}`,
    ),
  );
}
