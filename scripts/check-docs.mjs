// Runs the code samples in README.md and docs/. A fenced block is a sample if its info string ends in "run":
//
//   ```ts run         type-checked like application code, then run by Node.js in an empty directory
//   ```js run         run by Node.js in an empty directory
//   ```sh run         run by bash and by an interactive zsh, in an empty directory and with mendlog on the PATH
//   ```js hello.mjs   a file that later `sh` samples on the page can use, along with the packages
//
// A "```text output" block directly after a sample is its expected output, where "…" matches any text.
// Pass pages as arguments, such as docs/quickstart.md, to run only those. check-commands.mjs reads the commands that
// cannot be run here.
import { execFile, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { blocksOf, root } from './docs/pages.mjs';

const timeoutMs = 60_000;

function samplesOf(page) {
  const blocks = blocksOf(page);
  const files = new Map();
  return blocks.flatMap((block, index) => {
    if (/^[\w-]+\.m?js$/.test(block.mode)) files.set(block.mode, block.text);
    if (block.mode !== 'run') return [];
    const next = blocks[index + 1];
    const output = next?.mode === 'output' ? next.text : undefined;
    const sample = { ...block, name: `${page}:${block.line}`, output, files: new Map(files) };
    if (block.language !== 'sh') return [sample];
    return ['bash', 'zsh'].map((shell) => ({ ...sample, shell, name: `${sample.name} (${shell})` }));
  });
}

function matches(actual, expected) {
  const pattern = expected
    .trim()
    .split('…')
    .map((text) => RegExp.escape(text))
    .join('[^]*?');
  return new RegExp(`^${pattern}$`).test(actual.trim());
}

const selected = process.argv.slice(2);
const docs = fs.readdirSync(path.join(root, 'docs'), { recursive: true }).map((name) => `docs/${name}`);
const pages = ['README.md', ...docs].filter(
  (page) => page.endsWith('.md') && (selected.length === 0 || selected.includes(page)),
);
const samples = pages.flatMap(samplesOf);
let failures = 0;

function fail(sample, reason) {
  failures += 1;
  console.error(`${sample.name}: ${reason}`);
}

/** Writes each program to a file named after its page and line, and compiles the TypeScript ones together. */
function compile(folder) {
  const fileOf = (sample) => sample.name.replaceAll('/', '_').replace(':', '-line-');
  for (const sample of samples.filter(({ language }) => language === 'js')) {
    sample.program = path.join(folder, `${fileOf(sample)}.mjs`);
    fs.writeFileSync(sample.program, sample.text);
  }
  const typed = samples.filter(({ language }) => language === 'ts');
  if (typed.length === 0) return true;
  for (const sample of typed) {
    fs.writeFileSync(path.join(folder, `${fileOf(sample)}.ts`), sample.text);
    sample.program = path.join(folder, 'out', `${fileOf(sample)}.js`);
  }
  const config = {
    extends: '../../tsconfig.base.json',
    compilerOptions: {
      outDir: 'out',
      types: ['node'],
    },
    include: ['*.ts'],
  };
  fs.writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify(config));
  const tsc = fileURLToPath(new URL('bin/tsc', import.meta.resolve('@typescript/native/package.json')));
  const { status, stdout } = spawnSync(process.execPath, [tsc, '-p', folder], {
    cwd: folder,
    encoding: 'utf8',
  });
  if (status !== 0) console.error(stdout.trimEnd());
  return status === 0;
}

function commandOf({ shell, text, program }) {
  if (shell === undefined) return { command: process.execPath, args: [program] };
  // Wait for background jobs: a node that is shutting down still writes to the directory.
  const script = `${text}\nwait`;
  if (shell === 'bash') return { command: shell, args: ['-euo', 'pipefail', '-c', script] };
  // Only what zsh reads from its input is treated as typed. The braces have it read all lines first, as in a paste.
  const args = [
    '--no-rcs',
    '--interactive',
    '--no-zle',
    '--no-monitor',
    '--no-prompt-sp',
    '-euo',
    'pipefail',
  ];
  return { command: shell, args, input: `PS1= PS2=\n{\n${script}\n}\n` };
}

async function run(sample, bin) {
  const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-sample-'));
  const { command, args, input } = commandOf(sample);
  if (sample.language === 'sh' && sample.files.size > 0) {
    for (const [name, text] of sample.files) fs.writeFileSync(path.join(cwd, name), text);
    fs.symlinkSync(path.join(root, 'examples/node_modules'), path.join(cwd, 'node_modules'));
  }
  // Keep the sample's temporary files in its own directory, so that they are removed with it.
  const temporary = path.join(cwd, '.tmp');
  fs.mkdirSync(temporary);
  const env = {
    ...process.env,
    NO_COLOR: '1',
    PATH: `${bin}${path.delimiter}${process.env.PATH}`,
    TMPDIR: temporary,
  };
  delete env.FORCE_COLOR;
  delete env.NODE_EXTRA_CA_CERTS;
  const result = await new Promise((resolve) => {
    const options = { cwd, env, timeout: timeoutMs, killSignal: 'SIGKILL' };
    execFile(command, args, options, (error, stdout, stderr) => resolve({ error, stdout, stderr })).stdin.end(
      input,
    );
  });
  fs.rmSync(cwd, { recursive: true, force: true });
  const printed = `${result.stdout}${result.stderr}`.trimEnd();
  if (result.error?.killed) fail(sample, `did not finish within ${timeoutMs / 1000} s:\n${printed}`);
  else if (result.error !== null) fail(sample, `exited with status ${result.error.code}:\n${printed}`);
  else if (sample.output !== undefined && !matches(result.stdout, sample.output)) {
    fail(sample, `printed\n${result.stdout.trimEnd()}\ninstead of\n${sample.output.trimEnd()}`);
  }
}

/** Such samples run one at a time, beside the others. */
function mayUseFixedPorts({ language, text }) {
  return language === 'sh' || /(:|listen\(|port: )\d{4}/.test(text);
}

// Compile inside examples/, so that samples resolve imports the way the examples do.
const folder = fs.mkdtempSync(path.join(root, 'examples/.docs-'));
try {
  const bin = path.join(folder, 'bin');
  fs.mkdirSync(bin);
  const command = path.join(root, 'dist/cli/main.js');
  fs.writeFileSync(path.join(bin, 'mendlog'), `#!/bin/sh\nexec node '${command}' "$@"\n`, { mode: 0o755 });
  for (const sample of samples) {
    if (!['ts', 'js', 'sh'].includes(sample.language))
      fail(sample, `cannot run a "${sample.language}" block`);
  }
  if (!compile(folder)) failures += 1;
  const runAll = async (some) => {
    for (const sample of some) await run(sample, bin);
  };
  if (failures === 0)
    await Promise.all(
      [samples.filter(mayUseFixedPorts), samples.filter((one) => !mayUseFixedPorts(one))].map(runAll),
    );
} finally {
  fs.rmSync(folder, { recursive: true, force: true });
}
console.log(`${samples.length} samples in ${pages.length} pages, ${failures} failures`);
process.exitCode = failures === 0 ? 0 : 1;
