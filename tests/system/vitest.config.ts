// Tests that need more than Node.js: root, or a tool that .ci/run installs. A missing one fails the test.

import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { COMMON } from '../../vitest.config.js';

export default defineConfig({
  root: join(import.meta.dirname, '../..'),
  test: {
    include: ['tests-ci/**/*.test.ts'],
    exclude: ['tests/long/**', '**/node_modules/**'],
    pool: 'forks',
    // Each file starts a cluster, and some a browser or a JVM too.
    maxWorkers: 2,
    server: { ...COMMON.server },
    testTimeout: 180_000,
    hookTimeout: 60_000,
    allowOnly: false,
  },
});
