// The preloaded library delays every way to flush, and nothing else. It needs a C compiler.
import { join } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { assert, expect, test } from 'vitest';
import { buildFailingDisk, FailingDisk } from '../src/failing-disk.ts';

/** Starts a flush, and reports when it ends and when a later write without a flush does. */
const programWith = (flush: string) => `
  const plain = fs.openSync(process.argv[1], 'w');
  const synced = fs.openSync(process.argv[1], fs.constants.O_WRONLY | fs.constants.O_DSYNC);
  const byte = Buffer.alloc(1), startedMs = performance.now();
  const done = (error) => console.log(error ?? 'flushed in ' + (performance.now() - startedMs));
  ${flush};
  setTimeout(() => fs.write(plain, byte, 0, 1, 0, () => console.log('written')), 200);
`;

test
  .runIf(process.platform === 'linux')
  .each([
    'fs.fsync(plain, done)',
    'fs.fdatasync(plain, done)',
    'fs.write(synced, byte, 0, 1, 0, done)',
    'fs.writev(synced, [byte, byte], 0, done)',
  ])(
  'failing disk: a flush hangs until the disk works, and takes longer on a slow one (%s)',
  async (flush) => {
    using folder = temporaryFolder();
    const library = await buildFailingDisk(folder.path);
    assert(library, 'this test needs cc');
    const disk = new FailingDisk(library, join(folder.path, 'fault'));
    const args = ['-e', programWith(flush), join(folder.path, 'file')];

    disk.hang();
    await using hung = startCommand(process.execPath, args, { env: disk.environment });
    await expect.poll(() => hung.stdout, { timeout: 20_000 }).toBe('written\n');
    disk.work();
    expect((await hung.ended).stdout).toMatch(/^written\nflushed/);

    disk.slowDown(100);
    await using slow = startCommand(process.execPath, args, { env: disk.environment });
    expect(Number(/flushed in (.*)/.exec((await slow.ended).stdout)?.[1])).toBeGreaterThanOrEqual(100);
  },
);
