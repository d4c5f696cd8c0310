// One round of all features at once, under kills, a full disk, flipped bits and each partial failure.

import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { SEED } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const CHAOS = resolve(import.meta.dirname, '../../packages/chaos/src/main.ts');

test(`combined chaos: every record is scanned, found, consumed and restored (seed=${SEED})`, async () => {
  using folder = temporaryFolder();
  const args = [
    CHAOS,
    '--combined',
    '--seconds',
    '5',
    '--seed',
    `${SEED}`,
    '--clients',
    '1',
    '--schedule',
    'one-of-each',
  ];
  await using command = startCommand(process.execPath, args, { env: { TMPDIR: folder.path } });
  const { status, stdout, stderr } = await command.ended;
  expect(status, stdout + stderr).toBe(0);
  for (const count of [
    'kill',
    'full-disk',
    'flip',
    'membership changes',
    'backups',
    'readings checked',
    'records erased',
    'live markers found in files',
  ])
    expect(stdout).toContain(`${count}: `);
  for (const kind of ['stop', 'split', 'slow', 'throttle', 'no-dial', 'hung-disk', 'slow-disk'])
    expect(stdout).toMatch(new RegExp(`^longest pause in appends under ${kind}: \\d+ ms$`, 'm'));
  expect(readdirSync(folder.path)).toEqual([]);
}, 600_000);
