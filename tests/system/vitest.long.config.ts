// Tests that install large frameworks and runtimes. Run by `npm run test:long`.
import { defineConfig } from 'vitest/config';
import usual from './vitest.config.js';

export default defineConfig({
  ...usual,
  test: { ...usual.test, include: ['tests/long/*.test.ts'], exclude: [], testTimeout: 600_000 },
});
