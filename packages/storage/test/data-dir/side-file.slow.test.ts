import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { SideFile } from '../../src/data-dir/side-file.ts';

test('side file: a full disk, a stalled write and corruption are reported, and throw nothing', async () => {
  using folder = temporaryFolder();
  const problems: string[] = [];
  const path = join(folder.path, 'side.json');
  const file = new SideFile(folder.path, {
    name: 'side.json',
    shape: z.object({ word: z.string() }),
    onProblem: (problem) => problems.push(problem),
  });
  expect(file.load()).toBeUndefined();
  symlinkSync('/dev/full', `${path}.new`);
  expect(await file.save({ word: 'full' })).toBe(false);
  expect(await file.save({ word: 'kept' })).toBe(true);
  expect(file.problem).toBeUndefined();

  execFileSync('mkfifo', [`${path}.new`]);
  const other = new SideFile(folder.path, { name: 'other.json', shape: z.object({}), onProblem() {} });
  // The second file waits, instead of occupying another thread.
  expect(await Promise.all([file.save({ word: 'stalled' }), other.save({})])).toEqual([false, false]);
  await other.close();
  await file.close({ word: 'last' });
  expect(file.load()).toEqual({ word: 'kept' });

  writeFileSync(path, readFileSync(path, 'utf8').replace('kept', 'wept'));
  expect(file.load()).toBeUndefined();
  const reported = [...problems];
  await readFile(`${path}.new`);
  expect(reported).toEqual([
    'side.json cannot be saved: ENOSPC',
    'side.json cannot be saved: the disk does not respond',
    'side.json was corrupt or unreadable, and its content is lost',
  ]);
});
