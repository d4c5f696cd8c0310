// A node in an application that fills libuv's thread pool, or allows no threads.
import { join } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const APP = join(import.meta.dirname, '../support/thread-pool-app.mjs');

test.skipIf(process.platform === 'win32').each(['main', 'worker'])(
  'full thread pool: writes are acknowledged until the journal is full, and no disk is blamed (thread=%s)',
  async (mode) => {
    using folder = temporaryFolder();
    await using app = startCommand(process.execPath, [APP, 'full', folder.path, mode], {
      env: { UV_THREADPOOL_SIZE: '4' },
    });
    expect(await app.ended).toMatchObject({ status: 0, stderr: '' });
  },
);

test.each(['forbidden', 'failing'])(
  '%s threads: writes use the shared pool after one warning',
  async (scenario) => {
    using folder = temporaryFolder();
    await using app = startCommand(process.execPath, [APP, scenario, folder.path]);
    const { status, stderr } = await app.ended;
    expect(status, stderr).toBe(0);
    expect(stderr.match(/MENDLOG_FILE_THREAD/g)).toHaveLength(1);
  },
);
