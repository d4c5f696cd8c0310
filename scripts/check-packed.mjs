// Packs `mendlog` and installs the tarball with npm into an empty project
// outside this workspace. Then compiles and runs small apps, the CLI and a Jest test there, and bundles a page.
//
//   node scripts/check-packed.mjs [--git | --examples]
//
// With --git it installs `mendlog` from a git URL of this working tree, which npm has to build. With
// --examples it runs the examples instead, in a project that has only `mendlog` and their own dependencies.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { manifestOf, NOTICES_FILE } from './tarballs.mjs';

const root = path.resolve(import.meta.dirname, '..');
const tool = (name) => path.join(root, 'node_modules', name);
const apps = path.join(root, 'scripts/packed-app');
const runTimeoutMs = 60_000;
const npmOptions = ['--prefer-offline', '--no-audit', '--no-fund'];
const compiler = 'typescript@7.1.2';
const tools = [
  compiler,
  'jest@30.5.2',
  'esbuild@0.28.2',
  'webpack@5.114.6',
  'webpack-cli@8.1.2',
  'vite@8.4.6',
];

function run(what, command, args, options) {
  const { status, error, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8', ...options });
  if (status === 0) return stdout;
  throw new Error(`${what} failed:\n${stdout ?? ''}${stderr ?? ''}${error?.message ?? ''}`.trimEnd());
}

function node(what, args, options) {
  return run(what, process.execPath, args, options);
}

/** Checks a tarball for mistakes that compiling and running would not reveal. */
function inspect(tarball) {
  const names = run('listing a tarball', 'tar', ['-tzf', tarball]).trim().split('\n');
  const unwanted = names.filter((name) => /\/test\/|\.tsbuildinfo$|\.log$|node_modules/.test(name));
  const missing = ['LICENSE', NOTICES_FILE, 'README.md', 'package.json'].filter(
    (name) => !names.includes(`package/${name}`),
  );
  const faults = [...unwanted.map((name) => `holds ${name}`), ...missing.map((name) => `lacks ${name}`)];
  if (faults.length > 0) throw new Error(`${path.basename(tarball)} ${faults.join(', ')}`);
  node('publint', [tool('publint/src/cli.js'), 'run', tarball, '--strict']);
}

/** Creates a repository with the working tree as its only commit. */
function gitUrl(repository) {
  const git = (...args) =>
    run('git', 'git', [`--git-dir=${repository}/.git`, `--work-tree=${root}`, ...args], { cwd: root });
  run('git', 'git', ['init', '--quiet', repository]);
  git('add', '--all');
  git('-c', 'user.name=check', '-c', 'user.email=', 'commit', '--quiet', '--message=check');
  return `git+file://${repository}`;
}

/** Compiles in strict mode, including the declarations of dependencies. */
function compile(project, config, files) {
  const compilerOptions = {
    target: 'ESNext',
    strict: true,
    exactOptionalPropertyTypes: true,
    noUncheckedIndexedAccess: true,
    skipLibCheck: false,
    outDir: '.',
    rewriteRelativeImportExtensions: true,
    ...config,
  };
  fs.writeFileSync(path.join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  node(`compiling ${files} (${config.module})`, ['node_modules/typescript/bin/tsc'], { cwd: project });
}

function checkExamples(project, mendlog) {
  const options = { cwd: project, timeout: runTimeoutMs, killSignal: 'SIGTERM' };
  const install = (...names) =>
    run('npm install', 'npm', ['install', ...npmOptions, ...names], {
      cwd: project,
      shell: process.platform === 'win32',
    });
  fs.cpSync(path.join(apps, 'app.ts'), path.join(project, 'app.ts'));
  fs.writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');
  install(mendlog);
  if (fs.existsSync(path.join(project, 'node_modules/typescript')))
    throw new Error('installing mendlog installs the TypeScript compiler');
  // The declarations must not need the inlined packages.
  install(compiler);
  compile(project, { module: 'NodeNext', types: [] }, ['app.ts']);

  const { dependencies, devDependencies } = manifestOf('examples');
  const { mendlog: _, ...libraries } = { ...dependencies, ...devDependencies };
  install(...Object.entries(libraries).map((entry) => entry.join('@')));
  const [programs, ...services] = ['src', 'audit-service/src', 'job-service/src'].map((sources) => {
    fs.cpSync(path.join(root, 'examples', sources), path.join(project, sources), { recursive: true });
    return fs.readdirSync(path.join(project, sources)).map((name) => `${sources}/${name}`);
  });
  compile(project, { module: 'NodeNext', types: ['node'], skipLibCheck: true }, [
    ...programs,
    ...services.flat(),
  ]);
  // With `declaration`, which `tsc --init` turns on, an exported value's type must have a public name.
  fs.writeFileSync(
    path.join(project, 'exported.ts'),
    `import { createTRPCClient } from '@trpc/client';
    import type { AppRouter } from 'mendlog';
    export const api = createTRPCClient<AppRouter>({ links: [] });
    export const scan = () => api.records.scan.query({ partitionId: 'orders' });`,
  );
  compile(project, { module: 'NodeNext', declaration: true, skipLibCheck: true }, ['exported.ts']);
  for (const program of programs) node(program, [program], options);
  node(
    'the audit service',
    [tool('vitest/vitest.mjs'), 'run', 'tests/embedding/audit-service.slow.test.ts'],
    {
      cwd: root,
      env: { ...process.env, AUDIT_SERVICE: path.join(project, 'audit-service/src') },
    },
  );
}

function checkPackage(folder, whole) {
  const project = path.join(folder, 'app');
  const options = { cwd: project, timeout: runTimeoutMs, killSignal: 'SIGKILL' };
  fs.cpSync(apps, project, { recursive: true });
  fs.writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');

  inspect(whole);
  // A CommonJS program can require() the ES modules without a separate build.
  node('attw', [tool('@arethetypeswrong/cli/dist/index.js'), whole, '--profile', 'esm-only']);

  const mendlog = process.argv.includes('--git') ? gitUrl(path.join(folder, 'repository')) : whole;
  run('npm install', 'npm', ['install', ...npmOptions, mendlog, ...tools], {
    cwd: project,
    shell: process.platform === 'win32',
  });
  // The app lists no types, as with `tsc --init`.
  compile(project, { module: 'NodeNext', types: [] }, ['app.ts', 'light.ts']);
  compile(project, { module: 'ESNext', moduleResolution: 'Bundler' }, ['app.ts']);
  for (const program of ['app.js', 'light.js', 'common.cjs', 'bundlers.js'])
    node(program, [program], options);
  node('files.js', ['--enable-source-maps', 'files.js'], options);
  run('mendlog --version', 'npx', ['--no', '--', 'mendlog', '--version'], options);
  node('Jest', ['--experimental-vm-modules', 'node_modules/jest/bin/jest.js'], options);
  console.log('mendlog packed, installed, compiled against and run');
}

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-packed-'));
try {
  const pack = [path.join(root, 'scripts/pack.mjs'), '--no-native', path.join(folder, 'whole')];
  const whole = node('packing', pack).trim();
  if (process.argv.includes('--examples')) checkExamples(path.join(folder, 'examples'), whole);
  else checkPackage(folder, whole);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
} finally {
  fs.rmSync(folder, { recursive: true, force: true });
}
