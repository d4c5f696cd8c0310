// Unit tests import a package's sources ('../src/x.js'); imports of another package resolve to its built dist.
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['packages/*/test/**/*.test.ts', 'bench/test/**/*.test.ts', 'tests/**/*.test.ts'],
    pool: 'forks',
    // Most tests wait for processes and disks: two files share even a single core.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    // Generous, because a test that starts nodes shares a small machine with the others.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    // A test that is focused by mistake hides all others.
    allowOnly: false,
    // Node.js loads built packages faster than Vite transforms them. vi.mock() does not reach into them.
    server: { deps: { external: [/\/packages\/[^/]+\/dist\//] } },
  },
});
