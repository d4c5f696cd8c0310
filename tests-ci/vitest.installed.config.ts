// The tests of what apps and shells use, on the package that is installed in the folder INSTALLED_PACKAGE.
// tests-ci/installed.test.ts runs them.
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import usual from '../vitest.config.js';

const built = `${process.env.INSTALLED_PACKAGE}/dist`;

export default defineConfig({
  root: join(import.meta.dirname, '..'),
  resolve: {
    alias: [
      { find: /^@mendlog\/(client|node)$/, replacement: `${built}/index.js` },
      { find: /^@mendlog\/testing$/, replacement: `${built}/testing/index.js` },
    ],
  },
  test: {
    ...usual.test,
    include: [
      'tests/cluster-commands.test.ts',
      'tests/in-a-server.test.ts',
      'packages/testing/test/cluster.test.ts',
    ],
  },
});
