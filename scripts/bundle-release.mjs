// Bundles the node, gateway, store and client of a built checkout, for tests that run a release beside this build:
//
//   node scripts/bundle-release.mjs CHECKOUT tests/fixtures/released-COMMIT.mjs.gz
//
// It includes the release's WebAssembly, which decides how that stores and finds records. Other dependencies are
// external, and are resolved where the bundle is loaded.

import fs from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { rolldown } from 'rolldown';

const [checkout, file] = process.argv.slice(2);
if (checkout === undefined || file === undefined) {
  console.error('usage: node scripts/bundle-release.mjs CHECKOUT FILE.mjs.gz');
  process.exit(2);
}

const packages = fs.realpathSync(path.join(checkout, 'packages'));
const loaders = ['merkle', 'query'].map((name) => path.join(packages, name));
const modules = loaders
  .flatMap((loader) => ['kernel_simd.wasm', 'search.wasm'].map((name) => path.join(loader, 'wasm', name)))
  .filter((module) => fs.existsSync(module))
  .map((module) => [path.basename(module), fs.readFileSync(module, 'base64')]);
const EMBEDDED_FS = '\0embedded-fs';

/** Gives the loaders of the WebAssembly a `node:fs` that has only their modules. */
const embedWasm = {
  name: 'embed-wasm',
  resolveId: (id, importer) =>
    id === 'node:fs' && loaders.some((loader) => importer.startsWith(loader)) ? EMBEDDED_FS : undefined,
  load: {
    filter: { id: /embedded-fs$/ },
    handler: () => `
      const modules = new Map(${JSON.stringify(modules)});
      const nameOf = (url) => url.pathname.split('/').at(-1);
      export const existsSync = (url) => modules.has(nameOf(url));
      export const readFileSync = (url) => Buffer.from(modules.get(nameOf(url)), 'base64');`,
  },
};

const ENTRY = path.join(packages, 'released.mjs');

/** Supplies the entry from memory, so that the checkout is only read. */
const entry = {
  name: 'entry',
  resolveId: (id) => (id === ENTRY ? id : undefined),
  load: {
    filter: { id: /released\.mjs$/ },
    handler: () => `
      export { createClient } from './client/src/index.ts';
      export { createGateway, createNode } from './node/src/index.ts';
      export { LmdbStore } from './storage/src/index.ts';`,
  },
};

const bundle = await rolldown({
  input: ENTRY,
  platform: 'node',
  external: (id) => /^[a-z@][a-z0-9@/._-]*$/.test(id) && !id.startsWith('@mendlog/'),
  plugins: [entry, embedWasm],
});
const { output } = await bundle.generate({ format: 'esm', minify: true, codeSplitting: false });
fs.writeFileSync(file, gzipSync(output[0].code, { level: 9 }));
