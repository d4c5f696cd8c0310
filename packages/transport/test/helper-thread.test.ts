import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { HelperThread } from '@mendlog/transport/threads';
import { expect, test, vi } from 'vitest';

test('helper thread: one that could not load is started again after 10 s, although jobs keep coming', async () => {
  using folder = temporaryFolder();
  using now = vi.spyOn(systemRuntime, 'now').mockReturnValue(0);
  // CommonJS, because Node.js refuses an ES module whose path has a backslash.
  const main = pathToFileURL(join(folder.path, 'main.cjs'));
  const thread = new HelperThread<{ double(value: number): number }>(main, 'test');
  const double = () => thread.send((calls) => calls.call('double', 2));
  await expect(double()).rejects.toMatchObject({ code: 'CLOSED' });
  writeFileSync(
    main,
    `const { parentPort } = require('node:worker_threads');
    import('${new URL('../src/threads/index.ts', import.meta.url)}').then(
      ({ ThreadCalls }) => new ThreadCalls(parentPort, { double: (value) => 2 * value }),
    );`,
  );
  now.mockReturnValue(9999);
  await expect(double()).rejects.toMatchObject({ code: 'CLOSED' });
  now.mockReturnValue(10_000);
  expect(await double()).toBe(4);
});
