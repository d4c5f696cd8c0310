// Backups and restores of a node among files that are not Mendlog's.
import { writeFileSync } from 'node:fs';
import { addForeignFiles, hasAllForeignFiles } from '@mendlog/test-support/foreign-files';
import { kernel, openStore, secret } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { restoreBackup, verifyBackup } from '../../src/offline/index.ts';
import { BackedUp } from './backed-up.ts';

test('foreign files: a backup is made, verified, restored and opened among them, and they stay', async () => {
  await using made = await BackedUp.make();
  const [from, to] = [made.at('stick'), made.at('disk')];
  const folders = [made.at('data'), made.at('data/log'), from, to];
  folders.forEach(addForeignFiles);
  await made.store.backup(from);
  addForeignFiles(made.at('stick/log'));
  await verifyBackup(from, { kernel, secret });
  await restoreBackup({ from, to });
  addForeignFiles(made.at('disk/log'));
  const restored = openStore(to);
  const head = restored.head('a');
  await restored.close();
  expect(head).toBe(made.store.head('a'));
  expect(folders.filter(hasAllForeignFiles)).toEqual(folders);
});

test('foreign files: a failed restore leaves them, and they hide no other file', async () => {
  await using made = await BackedUp.make();
  const to = made.at('disk');
  addForeignFiles(to);
  await expect(restoreBackup({ from: made.at('missing'), to })).rejects.toThrow('is not a backup');
  expect(hasAllForeignFiles(to)).toBe(true);
  writeFileSync(made.at('disk/_salvaged.jsonl'), '');
  await expect(restoreBackup({ from: made.at('backup'), to })).rejects.toThrow('is not empty');
});
