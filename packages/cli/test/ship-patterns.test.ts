// The file patterns of `mendlog ship`, with special characters in names and with Windows root paths.
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative, win32 } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { type Entry, glob } from '../src/ship/files/glob.ts';
import { matchPatterns } from '../src/ship/files/match-patterns.ts';
import { Unreadable } from '../src/ship/files/unreadable.ts';

const LOGS = ['a\\x2db/in\\ner/app.log', 'a\\x2db/o\\ne.log', 'other/app.log'];

test.runIf(process.platform !== 'win32').each([
  ['a\\x2db/*.log', [LOGS[1]]],
  ['a\\x2db/*/app.log', [LOGS[0]]],
  ['a*/**/*.log', [LOGS[0], LOGS[1]]],
  ['a*/o\\ne.*', [LOGS[1]]],
  ['l*/*.log', [LOGS[1]]],
])('ship: a backslash is an ordinary character of a name (%s)', (pattern, expected) => {
  using folder = temporaryFolder();
  const root = realpathSync(folder.path);
  for (const log of LOGS) {
    mkdirSync(join(root, log, '..'), { recursive: true });
    writeFileSync(join(root, log), '');
  }
  symlinkSync('a\\x2db', join(root, 'link'));
  const { names } = matchPatterns([join(root, pattern)], new Unreadable());
  expect([...names.keys()].map((path) => relative(root, path)).sort()).toEqual(expected);
});

/** Creates the files, and returns those that each pattern matches. */
function matchesAmong(files: readonly string[], patterns: readonly string[]): string[][] {
  using folder = temporaryFolder();
  const root = realpathSync(folder.path);
  for (const file of files) {
    mkdirSync(join(root, file, '..'), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  return patterns.map((pattern) => {
    const { names } = matchPatterns([join(root, pattern)], new Unreadable());
    return [...names.keys()].map((path) => relative(root, path)).sort();
  });
}

const ORDINARY = [...'!"#$%&\'()+,-.:;<=>@^_`|~ '].flatMap((one) => [
  `a${one}b`,
  `${one}(a)`,
  `a${one}${one}`,
]);
const DECOYS = ['a', 'b', 'ab', 'aab'];

test.runIf(process.platform !== 'win32')(
  'ship: only the documented characters are special in a pattern',
  () => {
    const names = [...ORDINARY.filter((name) => !name.startsWith('.')), 'Shop (prod)', '(a|b)', '"a"'];
    const files = [...names, ...DECOYS].map((name) => `x/${name}/${name}.log`);
    for (const form of ['x/NAME/*.log', '*/NAME/*.log', '**/NAME.l?g', '{x,y}/*/NAME.[k-m]og']) {
      const patterns = names.map((name) => form.replace('NAME', () => name));
      expect(matchesAmong(files, patterns), form).toEqual(names.map((name) => [`x/${name}/${name}.log`]));
    }
  },
);

test.runIf(process.platform !== 'win32')('ship: a file or directory that exists is taken literally', () => {
  const names = ['[ab]', '[a-c]', '[!a]', '{a,b}', 'a{1..3}', 'a[', 'a}', '!(a) [1] {2,3} +@'];
  const files = [...names, ...DECOYS].map((name) => `${name}/${name}/${name}`);
  for (const form of ['NAME/NAME/NAME', 'NAME/NAME/*', 'NAME/**', 'a/../NAME/*/*']) {
    const patterns = names.map((name) => form.replaceAll('NAME', name));
    expect(matchesAmong(files, patterns), form).toEqual(names.map((name) => [`${name}/${name}/${name}`]));
  }
});

test.runIf(process.platform !== 'win32').each([
  ['[ab]/*', ['a/1', 'b/1']],
  ['[!a(*]/*', ['b/1']],
  ['{a,c (d)}/?', ['a/1', 'c (d)/1']],
  ['c \\(d\\)/*', ['c (d)/1']],
  ['*/?', ['*/1', 'a/1', 'b/1', 'c (d)/1']],
])('ship: the pattern %s matches %j', (pattern, expected) => {
  expect(matchesAmong(['*/1', 'a/1', 'b/1', 'c (d)/1'], [pattern])).toEqual([expected]);
});

const WINDOWS_FILES = ['C:\\', 'D:\\', '\\\\server\\share\\', '\\\\?\\C:\\'].flatMap((root) =>
  ['a.log', 'logs\\a.log', 'logs\\a.txt', 'app (x86)\\a.log', 'app (x86)\\logs\\a.log'].map(
    (path) => root + path,
  ),
);

function listWindowsFiles(directory: string): Entry[] {
  const prefix = win32.join(directory, '\\').toLowerCase();
  const below = WINDOWS_FILES.filter((file) => file.toLowerCase().startsWith(prefix));
  return [...new Set(below.map((file) => file.slice(prefix.length).split('\\')[0] ?? ''))].map((name) => ({
    name,
    isFile: () => name.includes('.'),
    isDirectory: () => !name.includes('.'),
    isSymbolicLink: () => false,
  }));
}

test.each(['D:\\app (x86)', '\\\\server\\share\\app (x86)'])(
  'ship: a Windows pattern matches the file that its path resolves to (in %s)',
  (cwd) => {
    const platform = { ...win32, resolve: (...paths: string[]) => win32.resolve(cwd, ...paths) };
    const roots = ['', './', '../', '../../', '/', 'C:/', 'c:/', '//server/share/', '//?/C:/'];
    for (const root of cwd.startsWith('D:') ? [...roots, 'D:', 'D:../'] : roots)
      for (const [pattern, file] of [
        ['*.log', 'a.log'],
        ['logs/*.log', 'logs/a.log'],
        ['l*/**/*.log', 'logs/a.log'],
      ]) {
        const found = glob(root + pattern, { list: listWindowsFiles, platform });
        expect(found.map(win32.normalize), root + pattern).toEqual([platform.resolve(root + file)]);
      }
  },
);
