// Which kernel `npm run pack` includes. Needs Rust, and the native addon in the checkout.
import { expect, test } from 'vitest';
import { Project, ROOT } from './support/project.ts';

const PACK = `node '${ROOT}/scripts/pack.mjs'`;
const PLATFORM = `linux-${process.arch}-gnu`;
const KERNEL_OF_NODE = `node --eval "require('mendlog').createNode({ dataDir: 'data' }).then(async (node) => {
  console.log((await node.service.health()).nodes[0].kernel);
  await node.close();
})"`;

/** A Rust build takes minutes, so this replaces the `npx` that starts it. */
function packWithBuild(project: Project, build: string): string {
  project.write('npx', `#!/bin/sh\n${build}`);
  return `chmod +x npx; PATH="$PWD:$PATH" ${PACK}`;
}

test('pack: the installed package runs the native kernel, or WebAssembly where that does not load', async () => {
  using project = new Project();
  const pack = packWithBuild(project, `cp '${ROOT}'/packages/merkle/native/* "$ADDON_DIR"`);
  await project.run(`npm install --prefer-offline "$(${pack} 2>messages)"`);
  expect(project.read('messages')).toContain(`Packed the native kernel for ${PLATFORM}`);
  const folder = 'node_modules/mendlog/dist/native';
  const addon = `mendlog-merkle.${PLATFORM}.node`;
  expect(await project.run(`ls ${folder}`)).toBe(addon);
  expect(await project.run(KERNEL_OF_NODE)).toBe('native');

  await project.run(`cd ${folder}; mv ${addon} mendlog-merkle.darwin-arm64.node`);
  expect(await project.run(KERNEL_OF_NODE), 'packed on another platform').toBe('wasm');
  project.write(`${folder}/${addon}`, 'not a library');
  expect(await project.run(KERNEL_OF_NODE), 'refused by the dynamic linker').toBe('wasm');
});

test.each([
  ['Rust is not installed', `ln -s $(which node npm) .; PATH="$PWD" CARGO_HOME="$PWD" ${PACK}`],
  ['of --no-native', `${PACK} --no-native`],
])("pack: no addon is included, not even the checkout's (because %s)", async (reason, pack) => {
  using project = new Project();
  await project.run(`ls '${ROOT}'/packages/merkle/native/*.node`);
  expect(await project.run(`tar -tzf "$(${pack} 2>messages)"`)).not.toMatch(/\.node$/m);
  expect(project.read('messages')).toBe(`Packed only the WebAssembly kernel, because ${reason}.\n`);
});

test('pack: a failed Rust build shows its error and the remedy, and leaves no tarball', async () => {
  using project = new Project();
  await using pack = project.start(packWithBuild(project, 'echo linker not found >&2; exit 1'));
  expect(await pack.ended).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringMatching(/linker not found\n.*failed to build.*--no-native/),
  });
  expect(await project.run('ls')).not.toMatch(/\.tgz|mendlog-addon/);
});
