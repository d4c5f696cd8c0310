// Runs every release step except publishing. Needs the native addon and actionlint.
import { expect, test } from 'vitest';
import { Project, ROOT } from './support/project.ts';

const LOADED_ADDONS = `node --eval "
  require('mendlog').createNode({ dataDir: 'data' }).then((node) => node.close()).then(() =>
  console.log(Object.keys(require.cache).filter((file) => file.endsWith('.node')).join()))"`;

test('release: npm version gives one new version to everything', async () => {
  using project = new Project();
  await project.copySources();
  const next = `${Number.parseInt(JSON.parse(project.read('package.json')).version, 10) + 1}.0.0`;
  await project.run('npm version major');
  for (const file of (await project.run('ls package*.json */package.json packages/*/package.json')).split(
    '\n',
  ))
    expect(JSON.parse(project.read(file)).version, file).toBe(next);
  expect(project.read('packages/core/src/common/release-version.ts')).toContain(`'${next}'`);
  expect(project.read('CHANGELOG.md')).toContain(`## Unreleased\n\n## ${next} - `);
});

test('release: the installed package loads the kernel of its platform, and works without it', async () => {
  using project = new Project();
  const url = `file://${ROOT}`;
  const tarballs = (await project.run(`node '${ROOT}/scripts/pack-release.mjs' release '${url}'`)).split(
    '\n',
  );
  const files: Record<string, string> = {};
  for (const tarball of tarballs) {
    const { name, repository } = JSON.parse(await project.run(`tar -xzOf '${tarball}' package/package.json`));
    expect(repository.url, name).toBe(`git+${url}`);
    files[name] = `file:${tarball}`;
  }
  // Overrides replace the registry. They install only packages that something depends on.
  const { mendlog, ...overrides } = files;
  project.write('package.json', JSON.stringify({ dependencies: { mendlog }, overrides }));
  await project.run('npm install --prefer-offline');
  const kernel = `${project.path}/node_modules/@mendlog/merkle-linux-${process.arch}-gnu`;
  expect(await project.run(LOADED_ADDONS)).toContain(kernel);
  expect(await project.run(`rm -r '${kernel}'; ${LOADED_ADDONS}`)).not.toContain('merkle');
});

test('release: the workflows are valid, and one builds a kernel for each platform', async () => {
  using project = new Project();
  const workflow = `${ROOT}/.github/workflows/release.yml`;
  await project.run(`actionlint '${ROOT}'/.github/workflows/*.yml`);
  const { napi } = JSON.parse(project.read(`${ROOT}/packages/merkle/package.json`));
  expect(project.read(workflow).match(/(?<=\{ target: )[\w-]+/g)).toEqual(napi.targets);
});

test('release: the glibc kernels are built with glibc 2.35, whatever the runner has', () => {
  using project = new Project();
  const builds = project
    .read(`${ROOT}/.github/workflows/release.yml`)
    .match(/target: \w+-unknown-linux-gnu.*/g);
  expect(builds).toEqual(Array(2).fill(expect.stringContaining('container: "buildpack-deps:jammy"')));
});

test('release: the image has the versions of the S3 and Kafka clients that are tested', () => {
  using project = new Project();
  const { peerDependencies, devDependencies } = JSON.parse(
    project.read(`${ROOT}/packages/transfer/package.json`),
  );
  const words = project.read(`${ROOT}/ops/Dockerfile`).split(/\s+/);
  for (const name of Object.keys(peerDependencies))
    expect(words).toContain(`${name}@${devDependencies[name]}`);
});
