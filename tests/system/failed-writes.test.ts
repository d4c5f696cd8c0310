// After a transient disk failure, a node reports it, recovers, loses nothing and shuts down cleanly.
import { join } from 'node:path';
import { createClient, MendlogError } from '@mendlog/client';
import { mendlog, untilPrinted } from '@mendlog/test-support/command';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { buildFailingDisk, type DiskRefusal, FailingDisk } from '@mendlog/testing/failing-disk';
import { assert, expect, test } from 'vitest';

test.each<Pick<DiskRefusal, 'file' | 'error' | 'isKept'> & { outcomes: string[] }>([
  { file: 'log', error: 'EIO', outcomes: ['WRITE_TIMEOUT', 'DISK_FAILED'] },
  { file: 'log', error: 'ENOSPC', outcomes: ['WRITE_TIMEOUT', 'DISK_FULL'] },
  { file: 'log', error: 'EDQUOT', outcomes: ['WRITE_TIMEOUT', 'DISK_FULL'] },
  // The failed write is visible in the page cache, and may or may not be on disk.
  { file: 'log', error: 'EIO', outcomes: ['WRITE_TIMEOUT', 'DISK_FAILED'], isKept: true },
  { file: 'data.mdb', error: 'EIO', outcomes: ['ok', 'ok'] },
])(
  'failed writes: a node recovers when its disk does ($file, error=$error, kept=$isKept)',
  async (failing) => {
    const { file, error, outcomes, isKept = false } = failing;
    using folder = temporaryFolder();
    const library = await buildFailingDisk(folder.path);
    assert(library, 'this test needs Linux and cc');
    const disk = new FailingDisk(library, join(folder.path, 'failing'));
    const url = `http://127.0.0.1:${await freeBasePort()}`;
    const args = [
      'serve',
      '--id',
      'node1',
      '--listen',
      new URL(url).host,
      '--data',
      join(folder.path, 'data'),
    ];
    await using node = mendlog(args, { env: disk.environment });
    await untilPrinted(node, 'listens on', 'stdout');
    await using client = createClient({ nodes: [url] });
    const partition = client.partition('orders');
    const put = async (key: string) =>
      await partition.put(key, key).then(
        () => 'ok',
        (error: unknown) => (error instanceof MendlogError ? error.code : String(error)),
      );
    expect(await put('before')).toBe('ok');
    disk.refuse({ file, error, what: 'head', isOnce: false, isKept });
    expect([await put('first'), await put('second')]).toEqual(outcomes);
    // The write in the page cache is rolled back before any read.
    if (!isKept) expect((await partition.get('before'))?.value).toBe('before');
    disk.work();
    expect(await put('after')).toBe('ok');
    const isThere = outcomes.map((outcome) => outcome === 'ok');
    const found = await Promise.all(
      ['first', 'second'].map(async (key) => (await partition.get(key)) !== undefined),
    );
    expect(found).toEqual(isThere);
    node.kill('SIGTERM');
    expect(await node.ended).toMatchObject({ status: 0 });
  },
);
