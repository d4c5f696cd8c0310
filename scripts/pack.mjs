// Packs the built package `mendlog` as a tarball, and prints its path in the last line:
//
//   npm run pack [-- [--no-native] [FOLDER]]
//
// If Rust is installed, the tarball includes the native kernel for this platform. It is built for each tarball, outside
// packages/merkle/native: so an outdated addon is never packed, and the checkout keeps the kernel that it had.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { packMendlog } from './tarballs.mjs';

/** Also looks where rustup installs, as build-native.sh does. */
function hasRust() {
  const home = process.env.CARGO_HOME || path.join(os.homedir(), '.cargo');
  return ['cargo', path.join(home, 'bin/cargo')].some(
    (cargo) => spawnSync(cargo, ['--version']).error?.code !== 'ENOENT',
  );
}

/** Builds the addon into the folder, and returns its platform, such as linux-x64-gnu. */
function buildAddon(folder) {
  console.error('Building the native kernel with Rust (the first time this takes a few minutes) ...');
  const { status, error, stdout, stderr } = spawnSync('bash', ['build-native.sh'], {
    cwd: import.meta.dirname,
    env: { ...process.env, ADDON_DIR: folder },
    encoding: 'utf8',
  });
  if (status !== 0) {
    console.error(error?.message ?? `${stdout}${stderr}`.trimEnd());
    throw new Error(
      'the native kernel failed to build. Fix the error above, or pack without it: npm run pack -- --no-native',
    );
  }
  for (const name of fs.readdirSync(folder)) if (!name.endsWith('.node')) fs.rmSync(path.join(folder, name));
  return fs.readdirSync(folder)[0].split('.')[1];
}

function pack() {
  const options = { native: { type: 'boolean', default: true } };
  const { values, positionals } = parseArgs({ options, allowNegative: true, allowPositionals: true });
  const target = path.resolve(positionals[0] ?? '.');
  if (!values.native || !hasRust()) {
    const tarball = packMendlog(target);
    const reason = values.native ? 'Rust is not installed' : 'of --no-native';
    console.error(`Packed only the WebAssembly kernel, because ${reason}.`);
    return tarball;
  }
  using scratch = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'mendlog-addon-'));
  // The loader is bundled into dist/merkle, and looks in ../native.
  const dist = path.join(scratch.path, 'dist');
  const platform = buildAddon(path.join(dist, 'native'));
  const tarball = packMendlog(target, { overlays: [dist] });
  console.error(`Packed the native kernel for ${platform}, and WebAssembly for other platforms.`);
  return tarball;
}

try {
  console.log(pack());
} catch (error) {
  console.error(`The package could not be packed: ${error.message}`);
  process.exitCode = 1;
}
