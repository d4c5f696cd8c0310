// Runs checks and test files, and counts their results. A failure does not stop the run.
import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

export const root = path.resolve(import.meta.dirname, '../..');
export const tool = (name) => path.join(root, 'node_modules', name);
export const script = (name) => path.join(root, 'scripts', name);

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
/** Leaves room below 2^31 for the seeds that follow the first. */
const SEED_MAX = 2 ** 30;
/** Where install-tools.sh puts what Debian lacks. */
const cache = path.join(process.env.XDG_CACHE_HOME || path.join(os.homedir(), '.cache'), 'mendlog');
const TOOLS_ENV = {
  PATH: [
    ...['python', 'conda', 'rsyslog', 'collector'].map((name) => path.join(cache, name, 'bin')),
    process.env.PATH,
  ].join(path.delimiter),
  NODE_VERSIONS: path.join(cache, 'node'),
};

export class UsageError extends Error {}

/** MENDLOG_TEST_SEED, or else a new seed. */
export function seedOfRun() {
  const given = process.env.MENDLOG_TEST_SEED;
  if (!given) return randomInt(1, SEED_MAX);
  if (/^[1-9]\d*$/.test(given) && Number(given) < 2 ** 31) return Number(given);
  throw new UsageError(`MENDLOG_TEST_SEED is ${given}: expected a whole number from 1 to 2^31 - 1.`);
}

export class Run {
  passed = 0;
  failed = 0;
  #toolsEnv = {};

  /** Runs as many Node.js programs at a time as there are cores. Only the output of a failure is shown. */
  async sideBySide(checks) {
    const left = checks.values();
    const runLeft = async () => {
      for (const check of left) await this.#quietly(check);
    };
    await Promise.all(Array.from({ length: os.availableParallelism() }, runLeft));
  }

  /** Runs a command that counts as one check. Returns whether it passed. */
  async command(name, commandLine) {
    const startMs = performance.now();
    return this.#count(await this.#foreground(commandLine), name, startMs);
  }

  /** Installs tools by their names in install-tools.sh, and puts them on the PATH of later steps. */
  async install(tools) {
    if (tools.length === 0) return true;
    this.#toolsEnv = TOOLS_ENV;
    return await this.command(`tools: ${tools.join(', ')}`, ['bash', script('install-tools.sh'), ...tools]);
  }

  /** Runs the files of a tier of tests/tiers.ts, or those that `args` select. Returns whether they passed. */
  async tests({ tier, seed, env = {}, args = [] }) {
    const startMs = performance.now();
    // Not in the temporary directory, whose path may have backslashes: vitest would take them for separators.
    const folder = fs.mkdtempSync(tool('.test-report-'));
    const json = path.join(folder, 'vitest.json');
    const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${json}`];
    const ok = await this.#foreground(
      [process.execPath, tool('vitest/vitest.mjs'), 'run', ...reporters, ...args],
      {
        VITEST_TIER: tier,
        ...(seed && { MENDLOG_TEST_SEED: `${seed}` }),
        ...env,
      },
    );
    const counts = fs.existsSync(json) ? countTests(json) : { passed: 0, failed: 1 };
    fs.rmSync(folder, { recursive: true });
    this.passed += counts.passed;
    // An error outside every test (an unhandled rejection, no test at all) fails the run without failing a test.
    this.failed += !ok && counts.failed === 0 ? 1 : counts.failed;
    return report(ok, `tests: ${tier ?? args.join(' ')}`, startMs);
  }

  #foreground([program, ...args], env = {}) {
    const options = { cwd: root, stdio: 'inherit', env: { ...process.env, ...this.#toolsEnv, ...env } };
    return new Promise((resolve) => {
      spawn(program, args, options)
        .on('error', (error) => console.error(error.message))
        .on('close', (status) => resolve(status === 0));
    });
  }

  async #quietly({ name, args }) {
    const startMs = performance.now();
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' };
    const { ok, output } = await new Promise((resolve) => {
      execFile(
        process.execPath,
        args,
        { cwd: root, env, maxBuffer: OUTPUT_BYTES_MAX },
        (error, stdout, stderr) => resolve({ ok: error === null, output: stdout + stderr }),
      ).stdin.end();
    });
    if (!ok) console.log(output.trimEnd());
    this.#count(ok, name, startMs);
  }

  #count(ok, name, startMs) {
    if (ok) this.passed += 1;
    else this.failed += 1;
    return report(ok, name, startMs);
  }
}

function report(ok, name, startMs) {
  console.log(`${ok ? 'ok  ' : 'FAIL'}  ${name} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
  return ok;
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
