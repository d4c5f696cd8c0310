// Runs the checks that need only Node.js and counts the results. By default it runs the quick ones (a few
// minutes). --all runs every one, --rest only the slow ones, --static the static checks, and --ci the tests
// that need more than Node.js.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const tool = (name) => path.join(root, 'node_modules', name);
const script = (name) => path.join(root, 'scripts', name);
const outputBytesMax = 64 * 1024 * 1024;

const staticSteps = [
  {
    name: 'lint and format',
    args: [tool('@biomejs/biome/bin/biome'), 'ci', '--error-on-warnings', '--colors=off', '.'],
  },
  { name: 'rules about sources', args: [script('check-source.mjs')] },
  { name: 'links and files that pages name', args: [script('check-links.mjs')] },
  { name: 'types of the tests', args: [tool('typescript/bin/tsc'), '-p', 'tests/tsconfig.test.json'] },
  { name: 'types of the console', args: [tool('typescript/bin/tsc'), '-p', 'packages/console'] },
  { name: 'the console that nodes serve', args: [script('check-console.mjs')] },
  {
    name: 'import direction and cycles',
    args: [
      tool('dependency-cruiser/bin/dependency-cruise.mjs'),
      ...['--config', script('dependency-cruiser.cjs')],
      ...['packages', 'bench', 'examples', 'tests', 'tests-ci', 'scripts'],
      ...['crates/merkle/vectors', 'crates/merkle/fuzz/make-corpus.mjs'],
    ],
  },
  {
    name: 'unused files, exports and dependencies',
    args: [
      tool('knip/bin/knip.js'),
      '--config',
      script('knip.json'),
      '--no-progress',
      '--treat-config-hints-as-errors',
    ],
  },
];

/**
 * Test files that take four seconds or more, because they search for planted bugs or start many processes.
 * The store, simulator, cluster, access control, ordered append and kill-during-writes tests are slow too,
 * but stay in the default run because they cover the core guarantees.
 */
const longTests = [
  'bench/test/cluster-turns.test.ts',
  'packages/chaos/test/schedule.test.ts',
  'packages/cli/test/help.test.ts',
  'packages/client/test/partition-changes.test.ts',
  'packages/client/test/retried-append.test.ts',
  'packages/core/test/conformance.test.ts',
  'packages/core/test/session-sketch.test.ts',
  'packages/core/test/session.test.ts',
  'packages/node/test/any-level.test.ts',
  'packages/node/test/append-pages.test.ts',
  'packages/node/test/backup-refusals.test.ts',
  'packages/node/test/backup.test.ts',
  'packages/node/test/catalog-cleaner.test.ts',
  'packages/node/test/catalog.test.ts',
  'packages/node/test/certificates.test.ts',
  'packages/node/test/cluster-identity.test.ts',
  'packages/node/test/compression-cluster.test.ts',
  'packages/node/test/compression-model.test.ts',
  'packages/node/test/compression.test.ts',
  'packages/node/test/corruption-sweep.test.ts',
  'packages/node/test/damaged-pages.test.ts',
  'packages/node/test/data-dir-lock.test.ts',
  'packages/node/test/divergence-detector.test.ts',
  'packages/node/test/export-import.test.ts',
  'packages/node/test/fingerprints.test.ts',
  'packages/node/test/garbage-http.test.ts',
  'packages/node/test/garbage-websocket.test.ts',
  'packages/node/test/healing.test.ts',
  'packages/node/test/ingest-memory.test.ts',
  'packages/node/test/keyed-view.test.ts',
  'packages/node/test/layout-changes.test.ts',
  'packages/node/test/membership.test.ts',
  'packages/node/test/metrics.test.ts',
  'packages/node/test/overload.test.ts',
  'packages/node/test/pack-thread.test.ts',
  'packages/node/test/partitions.test.ts',
  'packages/node/test/range-coordinator.test.ts',
  'packages/node/test/recovery.test.ts',
  'packages/node/test/replica-recovery.test.ts',
  'packages/node/test/restore-sweep.test.ts',
  'packages/node/test/rollback.test.ts',
  'packages/node/test/secret-rotation.test.ts',
  'packages/node/test/session-sketch.test.ts',
  'packages/node/test/shutdown.test.ts',
  'packages/node/test/small-heap.test.ts',
  'packages/node/test/store-appends.test.ts',
  'packages/node/test/store-crash.test.ts',
  'packages/node/test/store-failed-disk.test.ts',
  'packages/node/test/store-integrity.test.ts',
  'packages/node/test/store-layout.test.ts',
  'packages/node/test/store-model.test.ts',
  'packages/node/test/store-purge-crash.test.ts',
  'packages/node/test/store-races.test.ts',
  'packages/node/test/store-shares.test.ts',
  'packages/node/test/tail-subscription.test.ts',
  'packages/node/test/tail.test.ts',
  'packages/node/test/tls-psk.test.ts',
  'packages/node/test/token-sync.test.ts',
  'packages/node/test/tombstone-purger.test.ts',
  'packages/sim/test/mutations.test.ts',
  'packages/sim/test/sweeps.test.ts',
  'packages/testing/test/consumers.test.ts',
  'packages/testing/test/tail-failover.test.ts',
  'packages/transfer/test/cluster-backup.test.ts',
  'packages/transfer/test/command-mistakes.test.ts',
  'packages/transfer/test/concurrent-changes.test.ts',
  'packages/transfer/test/mirror-outage.test.ts',
  'packages/transfer/test/restored-consumers.test.ts',
  'packages/transport/test/connection-faults.test.ts',
  'tests/any-level.test.ts',
  'tests/backup-commands.test.ts',
  'tests/chaos.test.ts',
  'tests/clock-jump.test.ts',
  'tests/closed-cluster.test.ts',
  'tests/cluster-bench.test.ts',
  'tests/cluster-commands.test.ts',
  'tests/cluster-workers.test.ts',
  'tests/configuration.test.ts',
  'tests/demo.test.ts',
  'tests/dev.test.ts',
  'tests/earlier-release.test.ts',
  'tests/endings.test.ts',
  'tests/examples.test.ts',
  'tests/forms.test.ts',
  'tests/integration-command.test.ts',
  'tests/load-test.test.ts',
  'tests/log-commands.test.ts',
  'tests/log-senders.test.ts',
  'tests/membership-commands.test.ts',
  'tests/refusals.test.ts',
  'tests/rest-page.test.ts',
  'tests/silent-peer.test.ts',
  'tests/worker-node.test.ts',
];

const missingTests = longTests.filter((file) => !fs.existsSync(path.join(root, file)));
if (missingTests.length > 0) throw new Error(`longTests names missing files: ${missingTests.join(', ')}`);

const samples = { name: 'documentation samples', args: [script('check-docs.mjs')] };
const packed = { name: 'packed packages in an empty project', args: [script('check-packed.mjs')] };
/** This check makes npm rebuild the package, which takes half a minute. */
const packedAndBuilt = { name: `${packed.name}, built by npm from git`, args: [...packed.args, '--git'] };

let passed = 0;
let failed = 0;

function report(ok, name, startMs) {
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(`${ok ? 'ok  ' : 'FAIL'}  ${name} (${seconds} s)`);
}

/** Runs one check; its output is shown only when it fails. */
function runStep({ name, args }) {
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' },
    maxBuffer: outputBytesMax,
  });
  const ok = status === 0;
  if (ok) passed += 1;
  else failed += 1;
  if (!ok) console.log(`${stdout}${stderr}`.trimEnd());
  report(ok, name, startMs);
}

/** Counts the tests in vitest's JSON report. A test file that could not even be loaded counts as one failure. */
function countTests(file) {
  const { numPassedTests, numFailedTests, testResults } = JSON.parse(fs.readFileSync(file, 'utf8'));
  const unloaded = testResults.filter(
    (result) =>
      result.status === 'failed' && !result.assertionResults.some(({ status }) => status === 'failed'),
  ).length;
  return { passed: numPassedTests, failed: numFailedTests + unloaded };
}

function runVitest(config, ...filters) {
  const startMs = performance.now();
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-test-'));
  const json = path.join(folder, 'vitest.json');
  const args = [
    'run',
    '--config',
    config,
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${json}`,
    ...filters,
  ];
  const { status } = spawnSync(process.execPath, [tool('vitest/vitest.mjs'), ...args], {
    cwd: root,
    stdio: 'inherit',
  });
  const counts = fs.existsSync(json) ? countTests(json) : { passed: 0, failed: 0 };
  fs.rmSync(folder, { recursive: true });
  passed += counts.passed;
  // An error outside every test (an unhandled rejection, no test at all) fails the run without failing a test.
  failed += status !== 0 && counts.failed === 0 ? 1 : counts.failed;
  report(status === 0, 'tests', startMs);
}

function runQuick() {
  const withoutLong = longTests.map((file) => `--exclude=${file}`);
  // The core has no I/O, clock or randomness, so its test files can share a process and its loaded modules.
  runVitest('vitest.config.ts', 'packages/core/test/', '--no-isolate', ...withoutLong);
  runVitest('vitest.config.ts', '--exclude=packages/core/test/**', ...withoutLong);
}

function runAll() {
  for (const step of staticSteps) runStep(step);
  runVitest('vitest.config.ts');
  for (const step of [samples, packed]) runStep(step);
  const native = fs.existsSync(path.join(root, 'packages/merkle/native/SOURCES.sha256'));
  console.log(
    native
      ? 'The native addon is built, and was tested beside the WebAssembly.'
      : 'The native addon is not built here (pnpm build:native does it), so it was not tested.',
  );
  console.log(
    'Left to .ci/run, which needs more than Node.js: the Rust crate, what is built from it, and tests-ci ' +
      '(Chromium, a full disk, dashboards and alerts on a real Prometheus, the API against its OpenAPI document).',
  );
}

switch (process.argv[2]) {
  case '--static':
    for (const step of staticSteps) runStep(step);
    break;
  case '--all':
    runAll();
    break;
  case '--rest':
    for (const step of staticSteps) runStep(step);
    runVitest('vitest.config.ts', ...longTests);
    for (const step of [samples, packedAndBuilt]) runStep(step);
    break;
  case '--ci':
    runVitest('tests-ci/vitest.config.ts');
    break;
  default:
    runQuick();
    console.log(
      'Left to npm run test:all: format and types, planted bugs, chaos, every command with its mistakes, and the samples of the docs.',
    );
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
