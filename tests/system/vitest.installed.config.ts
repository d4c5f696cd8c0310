// Runs the public API and CLI tests against the package installed in INSTALLED_PACKAGE. Used by
// tests/system/installed.test.ts.
import { join } from 'node:path';
import { COMMON } from '../../vitest.config.ts';

const built = `${process.env.INSTALLED_PACKAGE}/dist`;

export default {
  root: join(import.meta.dirname, '../..'),
  resolve: {
    alias: [
      { find: /^@mendlog\/(client|node)$/, replacement: `${built}/index.js` },
      { find: /^@mendlog\/testing$/, replacement: `${built}/testing/index.js` },
    ],
  },
  test: {
    ...COMMON,
    // This run takes the place of one worker of the outer run, whose other workers keep the remaining cores busy.
    maxWorkers: 1,
    include: [
      'tests/commands/cluster-commands.slow.test.ts',
      'tests/embedding/mounted-handler.slow.test.ts',
      'packages/testing/test/cluster.test.ts',
    ],
  },
};
