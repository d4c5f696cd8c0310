// An LMDB environment that is closed while it commits.
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../../tests/support/temporary-folder.js';
import { Environment } from '../../../src/storage/lmdb/environment.js';

test('environment: a commit in progress during close is persisted', async () => {
  using folder = temporaryFolder();
  const opened = () => {
    const environment = new Environment(folder.path, {
      touch: () => undefined,
    });
    return { environment, table: environment.table<string, string>({ name: 'colours' }) };
  };
  const { environment, table } = opened();
  const commits: Promise<void>[] = [];
  for (const colour of ['red', 'green', 'blue']) {
    commits.push(environment.commit(() => void table.put(colour, 'x'.repeat(100_000))));
    // It is on its way then, and the next one waits for its end.
    await new Promise(setImmediate);
  }
  const closed = environment.close();
  await Promise.all(commits);
  await closed;

  const again = opened();
  expect([...again.table.getRange()].map(({ key }) => key)).toEqual(['blue', 'green', 'red']);
  await again.environment.close();
});
