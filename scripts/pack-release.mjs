// Packs a release and prints the tarballs in publishing order: native kernels, then `mendlog`.
//
//   npm run release:pack -- FOLDER [REPOSITORY_URL]
//
// Each addon in packages/merkle/native becomes a package. Only release tarballs list these as optional
// dependencies: other installs would request names that we may not own yet. Provenance needs the repository
// URL.
import fs from 'node:fs';
import path from 'node:path';
import { manifestOf, packFiles, packMendlog } from './tarballs.mjs';

const native = path.resolve(import.meta.dirname, '../packages/merkle/native');
const libcs = { gnu: ['glibc'], musl: ['musl'] };
const { version, license, engines } = manifestOf('.');

/** An addon is named like mendlog-merkle.linux-x64-gnu.node. */
function kernelManifest(addon) {
  const [, platform] = addon.split('.');
  const [os, cpu, abi] = platform.split('-');
  return {
    name: `@mendlog/merkle-${platform}`,
    version,
    description: `The native hashing kernel of Mendlog for ${platform}`,
    license,
    engines,
    main: addon,
    os: [os],
    cpu: [cpu],
    libc: libcs[abi],
  };
}

function packRelease([folder, url]) {
  if (folder === undefined) throw new Error('missing folder; usage: npm run release:pack -- FOLDER');
  const addons = fs.existsSync(native) ? fs.readdirSync(native).filter((name) => name.endsWith('.node')) : [];
  if (addons.length === 0) throw new Error('no native kernel found: run npm run build:native');
  const target = path.resolve(folder);
  const origin = url === undefined ? {} : { repository: { type: 'git', url: `git+${url}` } };
  const kernels = addons.map(kernelManifest);
  for (const kernel of kernels)
    console.log(packFiles({ ...kernel, ...origin }, [path.join(native, kernel.main)], target));
  const optionalDependencies = Object.fromEntries(kernels.map(({ name }) => [name, version]));
  console.log(packMendlog(target, { ...origin, optionalDependencies }));
}

try {
  packRelease(process.argv.slice(2));
} catch (error) {
  console.error(`The release could not be packed: ${error.message}`);
  process.exitCode = 1;
}
