// File patterns in directories whose names have backslashes, which Windows does not allow.
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { matchPatterns } from '../src/ship/files/match-patterns.js';
import { Unreadable } from '../src/ship/files/unreadable.js';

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
