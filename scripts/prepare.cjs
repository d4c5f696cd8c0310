// Makes a fresh checkout usable, then runs the requested command:
//
//   npm start, npm test ... -> bootstrap.cjs -> install (if the lock file or Node.js changed)
//                                            -> bundle  (if a source changed): the code in dist/
//                                            -> the command
//
// Node.js runs the sources as they are. dist/ is the package that users install, and tests start its command. Only the
// commands that need types wait for tsc, which checks the sources and writes the package's declarations.
//
// Each step is skipped if its digest is unchanged, so a second run costs a few milliseconds. All messages go
// to stderr, because stdout belongs to the command.
//
// Package managers run the "prepare" script after they have installed here, or when an application installs this
// repository. A complete `pnpm install` counts as the install step. After any other, only what ships is built.
'use strict';

const { spawnSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { pathToFileURL } = require('node:url');
const { withLock } = require('./lock.cjs');
const { stopIfOrphaned, stopWhenOrphaned } = require('./parent-watch.cjs');
const { pnpm, pnpmVersion } = require('./pnpm.cjs');

const root = path.resolve(__dirname, '..');
const installRecord = path.join(root, 'node_modules/.mendlog-install');
const codeRecord = path.join(root, 'node_modules/.mendlog-code');
const typesRecord = path.join(root, 'node_modules/.mendlog-types');
const npmRecord = path.join(root, 'node_modules/.package-lock.json');
const lockFile = path.join(root, '.bootstrap-lock');
const BUNDLED_PACKAGES = [
  ...['core', 'merkle', 'query', 'transport', 'storage', 'engine', 'node', 'client'],
  ...['browser', 'embedded', 'transfer', 'cli', 'testing'],
];
const outputBytesMax = 64 * 1024 * 1024;

/** A failure that is already explained: its message is all that the user needs to see. */
class Explained extends Error {}

function say(line) {
  process.stderr.write(`${line}\n`);
}

function seconds(startMs) {
  return `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
}

function readOrEmpty(file) {
  try {
    return fs.readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** Every folder that holds a package, relative to the root. */
function packageFolders() {
  const inPackages = fs.readdirSync(path.join(root, 'packages')).map((name) => `packages/${name}`);
  return [...inPackages, 'bench', 'examples', 'scripts', 'tests', 'tests/support'].filter((folder) =>
    fs.existsSync(path.join(root, folder, 'package.json')),
  );
}

/** The projects that tsc checks. The console has its own check, and its bundle is checked in. */
function checkedFolders() {
  const { references } = JSON.parse(fs.readFileSync(path.join(root, 'tsconfig.json'), 'utf8'));
  return references.map((reference) => reference.path);
}

function filesBelow(folder) {
  const absolute = path.join(root, folder);
  if (!fs.existsSync(absolute)) return [];
  return fs
    .readdirSync(absolute, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(root, path.join(entry.parentPath, entry.name)));
}

function digest(files) {
  const hash = createHash('sha256');
  for (const file of files.sort()) {
    hash.update(`${file}\0`);
    hash.update(readOrEmpty(path.join(root, file)));
    hash.update('\0');
  }
  return hash.digest('hex');
}

/** Includes the platform and the Node.js version, by which pnpm chooses the native binaries. */
function installDigest() {
  const manifests = ['.', ...packageFolders()].map((folder) => path.join(folder, 'package.json'));
  return `${digest(['pnpm-lock.yaml', 'pnpm-workspace.yaml', ...manifests])} ${process.platform}-${process.arch} ${process.version}`;
}

function buildDigest() {
  const configs = checkedFolders().flatMap((folder) => [`${folder}/tsconfig.json`, `${folder}/package.json`]);
  const sources = checkedFolders().flatMap((folder) => filesBelow(`${folder}/src`));
  const shared = [
    'pnpm-lock.yaml',
    'package.json',
    'tsconfig.json',
    'tsconfig.base.json',
    'tsconfig.package.json',
    'scripts/rolldown.config.mjs',
    'scripts/inlined-packages.mjs',
    // The kernel and the console are built separately, and copied into the package.
    'packages/merkle/wasm/SOURCES.sha256',
    ...filesBelow('packages/node/page'),
  ];
  return digest([...shared, ...configs, ...sources]);
}

/** Runs a tool quietly; shows what it printed only when it fails. */
function run(what, command) {
  const { status, signal, error, stdout, stderr } = command();
  // No timer fires while a tool runs.
  stopIfOrphaned();
  if (status === 0) return;
  // Without the tool's stack traces: they point into the tool and bury its message.
  const output = `${stdout ?? ''}${stderr ?? ''}`.replace(/^.*\s{4}at .*\n/gm, '').trimEnd();
  if (output !== '') say(output);
  if (signal !== null && signal !== undefined) throw new Explained(`${what} was stopped by ${signal}.`);
  throw new Explained(explain(what, `${output} ${error?.message ?? ''}`));
}

function explain(what, output) {
  if (/ENOSPC|EDQUOT|no space left/i.test(output)) {
    return `${what} failed because the disk is full: free some space and try again.`;
  }
  if (
    /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ENOTCACHED/.test(output)
  ) {
    return `${what} failed because the package registry could not be reached: check the network (or the proxy) and try again.`;
  }
  if (/ERR_PNPM_OUTDATED_LOCKFILE/.test(output)) {
    return `${what} failed because pnpm-lock.yaml lags behind a package.json: run "npx pnpm@${pnpmVersion} install" and keep what it writes.`;
  }
  if (/EACCES|EPERM|EROFS/.test(output)) {
    return `${what} failed because a folder may not be written: check the permissions and try again.`;
  }
  return `${what} failed: the tool's output is above.`;
}

function isInstalled() {
  return readOrEmpty(installRecord) === installDigest() && !fs.existsSync(npmRecord);
}

function install() {
  if (isInstalled()) return;
  say('Installing the dependencies with pnpm (the first time this takes about half a minute) ...');
  const startMs = performance.now();
  fs.rmSync(installRecord, { force: true });
  // pnpm cannot reuse a node_modules that npm installed.
  if (fs.existsSync(npmRecord)) fs.rmSync(path.join(root, 'node_modules'), { recursive: true });
  run('Installing the dependencies', () =>
    pnpm(['install', '--frozen-lockfile', '--config.confirm-modules-purge=false'], {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: outputBytesMax,
    }),
  );
  fs.writeFileSync(installRecord, installDigest());
  say(`Installed the dependencies in ${seconds(startMs)}.`);
}

function buildWith(tool, args) {
  run('Building the package', () =>
    spawnSync(process.execPath, [path.join(root, 'node_modules', tool), ...args], {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: outputBytesMax,
    }),
  );
}

function compile(...args) {
  buildWith('@typescript/native/bin/tsc', ['-b', ...args]);
}

function bundle(withTypes) {
  const environment = withTypes ? ['--environment', 'WITH_TYPES'] : [];
  buildWith('rolldown/bin/cli.mjs', ['--config', 'scripts/rolldown.config.mjs', ...environment]);
}

function isBuilt(needsTypes) {
  const [record, file] = needsTypes ? [typesRecord, 'dist/index.d.ts'] : [codeRecord, 'dist/index.js'];
  return readOrEmpty(record) === buildDigest() && fs.existsSync(path.join(root, file));
}

function build(needsTypes) {
  if (isBuilt(needsTypes)) return;
  say('Building the package ...');
  const [startMs, sources] = [performance.now(), buildDigest()];
  for (const record of [codeRecord, typesRecord]) fs.rmSync(record, { force: true });
  if (needsTypes) compile(...checkedFolders().filter((folder) => folder.startsWith('packages/')));
  bundle(needsTypes);
  fs.writeFileSync(codeRecord, sources);
  if (needsTypes) {
    // The examples import the package, as an application does.
    compile();
    fs.writeFileSync(typesRecord, sources);
  }
  say(`Built the package in ${seconds(startMs)}.`);
}

/** Whether a `pnpm install` is running this script, and has installed all that the lock file lists. */
function followsPnpmInstall() {
  const { npm_config_user_agent: agent = '', npm_command: command } = process.env;
  const [wanted, installed] = ['pnpm-lock.yaml', 'node_modules/.pnpm/lock.yaml'].map((file) =>
    readOrEmpty(path.join(root, file)),
  );
  // The lock file begins with a document for pnpm itself, which the installed copy lacks.
  const packages = wanted.split('\n---\n').at(-1);
  return agent.startsWith('pnpm/') && command === 'install' && installed === packages;
}

/** Whether an external package manager installed the dependencies. If so, only the package is built. */
function isInstalledByOthers() {
  const compilerIsThere = fs.existsSync(path.join(root, 'node_modules/@typescript/native'));
  return compilerIsThere && (fs.existsSync(npmRecord) || !fs.existsSync(installRecord));
}

function buildForOthers() {
  const folders = BUNDLED_PACKAGES.map((name) => `packages/${name}`);
  // npm is unaware of the workspace, so the packages resolve each other from the root.
  const scope = path.join(root, 'node_modules/@mendlog');
  fs.mkdirSync(scope, { recursive: true });
  for (const folder of folders) {
    const link = path.join(scope, path.basename(folder));
    if (!fs.existsSync(link)) fs.symlinkSync(path.join(root, folder), link, 'junction');
  }
  // The types were checked with the versions of the lock file, and newer ones may be here.
  compile('--noCheck', ...folders);
  bundle(true);
}

/** Runs a program of this project in the foreground; its exit status becomes ours. */
function foreground(args) {
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' });
  process.exitCode = status ?? 1;
}

/** Runs a program of this project in this very process, so signals and the exit status need no forwarding. */
async function inProcess(file, args) {
  const entry = path.join(root, file);
  process.argv = [process.execPath, entry, ...args];
  await import(pathToFileURL(entry).href);
}

async function mendlog(args) {
  await inProcess('dist/cli/main.js', args);
}

const commands = {
  start: (args) => mendlog(['demo', ...args]),
  mendlog: (args) => mendlog(args),
  'load-test': (args) => mendlog(['load-test', ...args]),
  'integration-test': (args) => mendlog(['integration-test', ...args]),
  'audit-service': (args) => inProcess('examples/audit-service/src/start.ts', args),
  'job-service': (args) => inProcess('examples/job-service/src/start.ts', args),
  bench: (args) => inProcess('bench/src/main.ts', args),
  chaos: (args) => inProcess('packages/chaos/src/main.ts', args),
  sim: (args) => inProcess('packages/sim/src/main.ts', args),
  test: (args) => foreground([path.join(__dirname, 'test.mjs'), ...args]),
  check: (args) => foreground([path.join(__dirname, 'test.mjs'), '--static', ...args]),
  build: () => {},
  docs: (args) => foreground([path.join(__dirname, 'write-reference.mjs'), ...args]),
  notices: (args) => inProcess('scripts/write-notices.mjs', args),
  pack: (args) => inProcess('scripts/pack.mjs', args),
  'release:pack': (args) => inProcess('scripts/pack-release.mjs', args),
  prepare: () => {},
  format: () => foreground([path.join(root, 'node_modules/@biomejs/biome/bin/biome'), 'check', '--write']),
};

const NEED_TYPES = ['build', 'prepare', 'check', 'docs', 'pack', 'release:pack'];

async function main([name = 'build', ...args]) {
  // Installing the dependencies runs the script "prepare" too.
  if (name === 'prepare' && process.env.MENDLOG_INSTALLING !== undefined) return;
  stopWhenOrphaned();
  const command = commands[name];
  try {
    if (command === undefined) {
      throw new Explained(`There is no command "${name}": use one of ${Object.keys(commands).join(', ')}.`);
    }
    // Formatting must work on a tree that does not compile.
    const needsBuild = name !== 'format';
    const needsTypes = name === 'test' ? ['--all', '--long'].includes(args[0]) : NEED_TYPES.includes(name);
    if (name === 'prepare' && followsPnpmInstall()) fs.writeFileSync(installRecord, installDigest());
    // An application that links a built checkout runs "prepare" too, perhaps with another Node.js. That needs no work.
    if (name === 'prepare' && isBuilt(true)) return;
    if (name === 'prepare' && isInstalledByOthers()) {
      await withLock(lockFile, say, buildForOthers);
    } else if (!isInstalled() || !isBuilt(needsTypes)) {
      await withLock(lockFile, say, () => {
        install();
        if (needsBuild) build(needsTypes);
      });
    }
  } catch (error) {
    say(error.message);
    if (!(error instanceof Explained)) say(explain('Preparing the checkout', error.message));
    process.exitCode = 1;
    return;
  }
  await command(args);
}

module.exports = { BUNDLED_PACKAGES, main, packageFolders };
