// Which test files run when. tiers.test.ts fails if a file is in no tier.
//
//   quick     `npm test`: every file that is not named *.slow.test.ts and needs only Node.js
//   gate      `.ci/run` adds the slow files that hold the main guarantees
//   a shard   `npm run test:all -- SHARD`: the remaining files, and the random tests of the gate with a new seed
//   long      `npm run test:long`
//
// scripts/test/shards.mjs has the tools of each shard, and its steps that are not test files.
import { globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

export const ROOT = join(import.meta.dirname, '..');

const withSlashes = (path: string) => path.replaceAll(sep, '/');
const slow = (...names: string[]) => names.map((name) => `${name}.slow.test.ts`);
const system = (...names: string[]) => names.map((name) => `tests/system/${name}.test.ts`);

export const GATE = slow(
  // Replicas converge, and deleted records stay deleted.
  'packages/core/test/repair/session',
  'packages/node/test/repair/anti-entropy/healing',
  'packages/node/test/repair/anti-entropy/divergence-detector',
  'packages/node/test/repair/anti-entropy/tombstone-purger',
  'packages/node/test/repair/recovery/recovery',
  'tests/commands/demo',
  // Calls are linearizable and appends are stored once, also while partitions and members change.
  'packages/sim/test/simulator',
  'packages/sim/test/mutations',
  'packages/client/test/pino-transport',
  'packages/node/test/quorum/keyed-view',
  'packages/node/test/cluster/catalog/partitions',
  'packages/node/test/cluster/moves/membership',
  'packages/node/test/extensions/search/query',
  // Acknowledged records survive crashes, upgrades and restores.
  'tests/cluster/kill-during-writes',
  'packages/storage/test/store',
  'packages/storage/test/store-model',
  'packages/storage/test/store-crash',
  'packages/storage/test/old-formats/migration',
  'tests/cluster/earlier-release',
  'packages/transfer/test/cluster-backup',
  // A caller gets only what its token allows.
  'packages/node/test/api/access/access',
);

/** A file belongs to the first shard that matches it. */
export const SHARDS: Record<string, string[]> = {
  simulation: ['packages/{sim,core,engine}/test/**'],
  storage: [
    'packages/{storage,merkle,query}/test/**',
    'packages/transfer/test/offline/**',
    ...system('power-cut', 'full-disk', 'full-disk-compression', 'failed-writes'),
    ...system('data-dir-owner', 'containers', 'full-disk-keys', 'main-thread-flushes'),
  ],
  cluster: [
    'packages/{node,client,transport,testing,transfer,chaos,embedded}/test/**',
    'tests/cluster/**',
    ...system('combined-chaos'),
  ],
  network: system('network/*'),
  commands: ['packages/cli/test/**', 'tests/{commands,embedding}/**'],
  checkout: system('fresh-checkout'),
  packaging: [
    'bench/test/**',
    ...system('installed', 'pack', 'release', 'helm-chart', 'production-guide', 'supervisors'),
  ],
  integrations: [
    'packages/console/test/**',
    ...system('browser-client', 'chromium-*', 'console*', 'dashboards', 'log-alerts', 'openapi'),
    ...system(
      'job-service',
      'http-clients',
      'mirror',
      'backups-s3',
      'ship',
      'syslog-ng',
      'elasticsearch-senders',
      'zstd',
    ),
    ...system(
      'victorialogs*',
      'documented-senders',
      'real-loggers',
      'collector',
      'client-issuers',
      'client-routes',
    ),
  ],
};

export function testFiles(): string[] {
  return globSync('**/*.{test,spec}.?([cm])[jt]s?(x)', {
    cwd: ROOT,
    // The files in packed-app are the tests of an application, which check-packed.mjs runs.
    exclude: ['**/{node_modules,dist,target}', 'scripts/packed-app'],
  })
    .map(withSlashes)
    .sort();
}

export function sourceOf(file: string): string {
  return readFileSync(join(ROOT, file), 'utf8');
}

export function matching(patterns: string[]): string[] {
  return globSync(patterns, { cwd: ROOT, exclude: ['**/node_modules'] }).map(withSlashes);
}

const members = new Map(
  Object.entries(SHARDS).map(([name, patterns]) => [name, new Set(matching(patterns))]),
);

export function tiersOf(file: string): string[] {
  if (!/^(packages\/[^/]+\/test|bench\/test|tests)\/.*\.test\.ts$/.test(file)) return [];
  if (file.startsWith('tests/long/')) return ['long'];
  const shard = [...members]
    .filter(([, files]) => files.has(file))
    .slice(0, 1)
    .map(([name]) => name);
  const isQuick = !file.endsWith('.slow.test.ts') && !file.startsWith('tests/system/');
  if (!isQuick && !GATE.includes(file)) return shard;
  const isRandom = /from '(fast-check|@mendlog\/test-support\/seed)'/.test(sourceOf(file));
  return [isQuick ? 'quick' : 'gate', ...(isRandom ? shard : [])];
}
