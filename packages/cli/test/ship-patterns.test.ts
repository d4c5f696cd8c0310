// The file patterns of `mendlog ship`, with special characters in names.
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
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
  ['{a/1,b/?}', ['a/1', 'b/1']],
  ['*/?', ['*/1', 'a/1', 'b/1', 'c (d)/1']],
])('ship: the pattern %s matches %j', (pattern, expected) => {
  expect(matchesAmong(['*/1', 'a/1', 'b/1', 'c (d)/1'], [pattern])).toEqual([expected]);
});

test.runIf(process.platform !== 'win32')(
  'ship: ** follows links, also in a cycle, and finds logs that are rotated away',
  () => {
    using folder = temporaryFolder();
    const root = realpathSync(folder.path);
    for (const directory of ['logs/a/b', 'logs/dir.log', 'elsewhere'])
      mkdirSync(join(root, directory), { recursive: true });
    for (const file of ['logs/top.log', 'logs/a/b/old.log.1', 'elsewhere/far.log'])
      writeFileSync(join(root, file), '');
    const links = { 'a/up': '..', 'far.log': '../elsewhere', 'gone.log': 'nothing', loop: 'loop' };
    for (const [path, target] of Object.entries(links)) symlinkSync(target, join(root, 'logs', path));
    const unreadable = new Unreadable();
    const { names, vacant } = matchPatterns([join(root, 'logs/**/*.log')], unreadable);
    expect([names, vacant].map((map) => [...map.keys()].map((path) => relative(root, path)).sort())).toEqual([
      ['elsewhere/far.log', 'logs/top.log'],
      ['logs/a/b/old.log', 'logs/gone.log'],
    ]);
    expect([...unreadable.paths]).toEqual([]);
  },
);
