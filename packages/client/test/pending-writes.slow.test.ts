// A program that awaits only flush() or close(), and then exits, must not hide a write that has failed.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startCommand } from '@mendlog/test-support/command';
import { freeBasePort } from '@mendlog/test-support/ports';
import { expect, test } from 'vitest';

const CLIENT = pathToFileURL(resolve(import.meta.dirname, '../src/index.ts'));

test.each([
  'append(1)',
  'append(new Map())',
  "append(1, { idempotencyKey: 'k' })",
  'appendAll([1, 2])',
  "put('k', 1)",
])('pending writes: a failure of %s ends the process before flush() or close() resolves', async (write) => {
  for (const end of ['flush', 'close']) {
    const program = `import { createClient } from '${CLIENT}';
      const client = createClient({ nodes: ['http://127.0.0.1:${await freeBasePort()}'], timeoutMs: 50 });
      client.partition('log').${write};
      await client.${end}();
      process.exit(0);`;
    await using app = startCommand(process.execPath, ['--input-type=module', '-e', program]);
    expect(await app.ended, end).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/code: '[A-Z_]+'/),
    });
  }
});
