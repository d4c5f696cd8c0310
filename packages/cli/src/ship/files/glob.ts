/**
 * Runs the glob library on paths that may contain backslashes. The library drops them or takes them for separators,
 * although outside Windows they are ordinary characters. So it is shown a placeholder instead.
 */
import { type Dirent, readdirSync, realpathSync, statSync } from 'node:fs';
import { parse, resolve, sep } from 'node:path';
import { globSync } from 'tinyglobby';

export type Entry = Pick<Dirent, 'name' | 'isFile' | 'isDirectory' | 'isSymbolicLink'>;

interface GlobOptions {
  readonly list?: (directory: string) => Entry[];
  readonly onlyDirectories?: boolean;
}

/** A Unicode noncharacter, which is reserved for a program's internal use. */
const PLACEHOLDER = '\ufdd0';

const masked = (path: string): string => (sep === '/' ? path.replaceAll('\\', PLACEHOLDER) : path);
const unmasked = (path: string): string => path.replaceAll(PLACEHOLDER, '\\');

/** Returns the absolute paths that match. The pattern's backslashes are tried both as escapes and as parts of names. */
export function glob(
  pattern: string,
  { list = (path) => readdirSync(path, { withFileTypes: true }), onlyDirectories = false }: GlobOptions,
): string[] {
  const fs = {
    readdirSync: onUnmasked(readdirSync, (path) => list(path).map(maskedEntry)),
    realpathSync: onUnmasked(realpathSync, (path) => masked(realpathSync(path))),
    statSync: onUnmasked(statSync, (path) => statSync(path)),
  };
  // Search from the root: from the working directory, the glob would have to list the pattern's ancestors too.
  const cwd = masked(resolve(parse(pattern).root));
  const options = { absolute: true, expandDirectories: false, onlyDirectories, cwd, fs };
  return [...new Set([pattern, masked(pattern)])].flatMap((form) => globSync(form, options)).map(unmasked);
}

/** Returns a function with the type of `original`, which passes its unmasked path to `call`. */
function onUnmasked<Original extends object>(original: Original, call: (path: string) => unknown): Original {
  return new Proxy(original, { apply: (_target, _this, [path]: [string]) => call(unmasked(path)) });
}

function maskedEntry(entry: Entry): Entry {
  const name = masked(entry.name);
  return name === entry.name ? entry : Object.assign(Object.create(entry), { name });
}
