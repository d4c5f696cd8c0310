/**
 * Runs the glob library so that only `*`, `**`, `?`, `[ ]` and `{ }` are special. The library gives a meaning to further
 * characters, such as parentheses and backslashes, so it is shown placeholders instead, in patterns and paths alike.
 * Escapes do not suffice: with them it finds nothing in a directory whose name has a backslash, as systemd makes them. On
 * Windows, it understands only relative patterns and those that begin with a drive and its root, and no network path.
 */
import { type Dirent, existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import nativePath, { type PlatformPath, posix } from 'node:path';
import { globSync } from 'tinyglobby';

export type Entry = Pick<Dirent, 'name' | 'isFile' | 'isDirectory' | 'isSymbolicLink'>;

interface GlobOptions {
  readonly list?: (directory: string) => Entry[];
  readonly onlyDirectories?: boolean;
  /** The rules for paths. Defaults to those of this platform. */
  readonly platform?: PlatformPath;
}

/** How paths are presented to the library. */
interface View {
  masked(path: string): string;
  unmasked(path: string): string;
}

/** The characters to hide. Their placeholders are Unicode noncharacters, which are reserved for internal use. */
const HIDDEN = '\\()|!+@"$';
const FIRST_PLACEHOLDER = 0xfdd0;
const ANY_HIDDEN = /[\\()|!+@"$]/g;
const ANY_PLACEHOLDER = /[\ufdd0-\ufdd8]/g;
/** The noncharacter that marks the root of a Windows path. */
const ROOT = '\ufdef';

const POSIX_VIEW: View = { masked: hide, unmasked: reveal };
/**
 * Shows every path as one on a local drive. A marker shows where the real path begins, and a second one stands for the
 * two slashes of a network path.
 */
const WINDOWS_VIEW: View = {
  masked: (path) => `C:/${ROOT}${hide(path.replaceAll('\\', '/').replace(/^\/\//, ROOT))}`,
  unmasked: (path) => reveal(path.slice(path.indexOf(ROOT) + 1).replace(ROOT, '//')),
};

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
  const { masked, unmasked } = platform.sep === '/' ? POSIX_VIEW : WINDOWS_VIEW;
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
  return formsOf(rest)
    .flatMap((form) => globSync(form, options))
    .map(unmasked);
}

/**
 * Splits a pattern into the directory to search from, and the pattern below it. A name with `*` remains a pattern even
 * if it exists, so that a directory which a script has created by mistake does not hide all others.
 */
function splitAtBase(pattern: string, { parse, resolve }: PlatformPath): { base: string; rest: string } {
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
  const escaped = pattern.replace(/\\(.)|[^\\]+/gs, (text, character?: string) =>
    character === undefined || HIDDEN.includes(character) ? hide(character ?? text) : text,
  );
  // At the start of a bracket expression, `!` negates it.
  return [...new Set([hide(pattern), escaped])].map((form) =>
    form.replace(/(?<!\\)\[(.)(?=[^/\]]+\])/g, (start, first: string) =>
      first === hide('!') ? '[^' : start,
    ),
  );
}

function hide(text: string): string {
  return text.replace(ANY_HIDDEN, (one) => String.fromCharCode(FIRST_PLACEHOLDER + HIDDEN.indexOf(one)));
}

function reveal(text: string): string {
  return text.replace(ANY_PLACEHOLDER, (one) => HIDDEN.charAt(one.charCodeAt(0) - FIRST_PLACEHOLDER));
}

function maskedEntry(entry: Entry): Entry {
  const name = hide(entry.name);
  return name === entry.name ? entry : Object.assign(Object.create(entry), { name });
}
