// Runs the checks that need only Node.js and counts the results. By default it runs the quick ones (a few
// minutes). --all runs every one, --rest only the slow ones, --static the static checks, and --ci the tests
// that need more than Node.js.
import { execFile, spawnSync } from 'node:child_process';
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
  { name: 'generated reference pages', args: [script('write-reference.mjs'), '--check'] },
  {
    name: 'types of the tests',
    args: [tool('@typescript/native/bin/tsc'), '-p', 'tests/tsconfig.test.json'],
  },
  { name: 'types of the console', args: [tool('@typescript/native/bin/tsc'), '-p', 'packages/console'] },
  { name: 'the console that nodes serve', args: [script('check-console.mjs')] },
  {
    name: 'import direction and cycles',
    args: [
      tool('dependency-cruiser/bin/dependency-cruise.mjs'),
      ...['--config', script('dependency-cruiser.cjs')],
      ...['packages', 'bench', 'examples', 'tests', 'scripts'],
      ...['crates/merkle/vectors', 'crates/fuzz/make-corpus.mjs'],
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

const samples = { name: 'documentation samples', args: [script('check-docs.mjs')] };
const packed = { name: 'packed packages in an empty project', args: [script('check-packed.mjs')] };
/** This check makes npm rebuild the package. */
const packedAndBuilt = { name: `${packed.name}, built by npm from git`, args: [...packed.args, '--git'] };

let passed = 0;
let failed = 0;

function report(ok, name, startMs) {
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(`${ok ? 'ok  ' : 'FAIL'}  ${name} (${seconds} s)`);
}

/** Runs one check; its output is shown only when it fails. */
async function runStep({ name, args }) {
  const startMs = performance.now();
  const options = {
    cwd: root,
    env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' },
    maxBuffer: outputBytesMax,
  };
  const { ok, output } = await new Promise((resolve) => {
    execFile(process.execPath, args, options, (error, stdout, stderr) =>
      resolve({ ok: error === null, output: stdout + stderr }),
    ).stdin.end();
  });
  if (ok) passed += 1;
  else failed += 1;
  if (!ok) console.log(output.trimEnd());
  report(ok, name, startMs);
}

/** Runs as many checks at a time as there are cores. */
async function runSteps(steps) {
  const left = steps.values();
  const runLeft = async () => {
    for (const step of left) await runStep(step);
  };
  await Promise.all(Array.from({ length: os.availableParallelism() }, runLeft));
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
    env: { ...process.env, VITEST_COMPILED: '1' },
  });
  const counts = fs.existsSync(json) ? countTests(json) : { passed: 0, failed: 0 };
  fs.rmSync(folder, { recursive: true });
  passed += counts.passed;
  // An error outside every test (an unhandled rejection, no test at all) fails the run without failing a test.
  failed += status !== 0 && counts.failed === 0 ? 1 : counts.failed;
  report(status === 0, 'tests', startMs);
}

async function runAll() {
  await runSteps(staticSteps);
  runVitest('vitest.config.ts');
  await runSteps([samples, packed]);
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
    await runSteps(staticSteps);
    break;
  case '--all':
    await runAll();
    break;
  case '--rest':
    await runSteps(staticSteps);
    runVitest('vitest.config.ts', '--project=slow*');
    await runSteps([samples, packedAndBuilt]);
    break;
  case '--ci':
    runVitest('tests/system/vitest.config.ts');
    break;
  default:
    runVitest('vitest.config.ts', '--project=quick*');
    console.log(
      'Left to npm run test:all: format and types, planted bugs, chaos, every command with its mistakes, and the samples of the docs.',
    );
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
