import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { FileThreads, THREADS_MAX, WRITE_BYTES_MAX } from '../src/disk/file-threads.ts';
import { SystemFiles } from '../src/store/system-files.ts';

const PATIENT = { timeout: 30_000 };

test('file threads: a write larger than the shared buffer arrives whole', async () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'journal');
  writeFileSync(path, 'head');
  const chunks = [5, WRITE_BYTES_MAX, 0, WRITE_BYTES_MAX - 5, 7].map((size) => randomBytes(size));
  const files = new SystemFiles(folder.path);
  await files.write('journal', 4, chunks);
  files.close();
  expect(readFileSync(path).equals(Buffer.concat([Buffer.from('head'), ...chunks]))).toBe(true);
});

test('file threads: an error keeps its code and number', async () => {
  using folder = temporaryFolder();
  const opening = new FileThreads(20).callerFor(folder.path)('open', join(folder.path, 'missing'), 'r');
  await expect(opening).rejects.toMatchObject({ code: 'ENOENT', errno: expect.any(Number) });
});

test.skipIf(process.platform === 'win32')(
  'file threads: a hung disk takes one, their number is bounded, and unused ones end',
  async () => {
    using folder = temporaryFolder();
    const fifo = join(folder.path, 'fifo');
    execFileSync('mkfifo', [fifo]);
    const threads = new FileThreads(20);
    threads.hold(folder);
    const hang = (disk: number) => threads.callerFor(`disk${disk}`)('open', fifo, 'r').then(closeSync);
    const hung = Array.from({ length: THREADS_MAX }, () => hang(0));
    try {
      await threads.callerFor(folder.path)('writeFile', join(folder.path, 'other'), 'written', {
        mode: 0o600,
      });
      expect(threads.size).toBe(2);
      for (let disk = 1; disk <= THREADS_MAX; disk++) hung.push(hang(disk));
      await expect.poll(() => threads.isBusyWith(`disk${THREADS_MAX - 1}`), PATIENT).toBe(true);
      expect(threads.size).toBe(THREADS_MAX);
    } finally {
      const writer = openSync(fifo, 'r+');
      await Promise.all(hung);
      closeSync(writer);
    }
    await expect.poll(() => threads.size, PATIENT).toBe(1);
    threads.release(folder);
    await expect.poll(() => threads.size, PATIENT).toBe(0);
  },
);
