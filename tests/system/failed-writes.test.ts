// After a transient disk failure, a node reports it, recovers, loses nothing and shuts down cleanly.
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createClient, MendlogError } from '@mendlog/client';
import { expect, test } from 'vitest';
import { mendlog } from '../support/command.js';
import { eventually } from '../support/eventually.js';
import { freeBasePort } from '../support/ports.js';
import { temporaryFolder } from '../support/temporary-folder.js';

const COMPILER = 'cc';
const SOURCE = fileURLToPath(new URL('./support/failing-writes.c', import.meta.url));
const { EDQUOT, EIO, ENOSPC } = { EDQUOT: 122, EIO: 5, ENOSPC: 28 };

test.each([
  { what: 'log', errno: EIO, outcomes: ['WRITE_TIMEOUT', 'DISK_FAILED'] },
  { what: 'log', errno: ENOSPC, outcomes: ['WRITE_TIMEOUT', 'DISK_FULL'] },
  { what: 'log', errno: EDQUOT, outcomes: ['WRITE_TIMEOUT', 'DISK_FULL'] },
  // The failed write is visible in the page cache, and may or may not be on disk.
  { what: 'log', errno: EIO, outcomes: ['WRITE_TIMEOUT', 'DISK_FAILED'], isKept: true },
  { what: 'log/data.mdb', errno: EIO, outcomes: ['ok', 'ok'] },
])(
  'failed writes: a node recovers when its disk does ($what, errno=$errno, kept=$isKept)',
  async (failing) => {
    const { what, errno, outcomes, isKept = false } = failing;
    using folder = temporaryFolder();
    const library = join(folder.path, 'failing.so');
    const { status, stderr } = spawnSync(COMPILER, ['-shared', '-fPIC', '-o', library, SOURCE, '-ldl'], {
      encoding: 'utf8',
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    const order = join(folder.path, 'failing');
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
    await using node = mendlog(args, { env: { LD_PRELOAD: library, FAILING_WRITES: order } });
    await eventually(
      'the node to listen',
      () => node.stdout,
      (said) => said.includes('listens on'),
    );
    await using client = createClient({ nodes: [url] });
    const partition = client.partition('orders');
    const put = async (key: string) =>
      await partition.put(key, key).then(
        () => 'ok',
        (error: unknown) => (error instanceof MendlogError ? error.code : String(error)),
      );
    expect(await put('before')).toBe('ok');
    writeFileSync(order, `/${what} ${errno} ${isKept ? 'kept' : ''}`);
    expect([await put('first'), await put('second')]).toEqual(outcomes);
    // The write in the page cache is rolled back before any read.
    if (!isKept) expect((await partition.get('before'))?.value).toBe('before');
    rmSync(order);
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
