// Bundles the node, its store and the client of a built checkout into one file, for tests that run a release beside this build:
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

const merkle = fs.realpathSync(path.join(checkout, 'packages/merkle'));
const modules = ['kernel_simd.wasm', 'search.wasm']
  .filter((name) => fs.existsSync(path.join(merkle, 'wasm', name)))
  .map((name) => [name, fs.readFileSync(path.join(merkle, 'wasm', name), 'base64')]);
const EMBEDDED_FS = '\0embedded-fs';

/** Gives the kernel's loader a `node:fs` that has only its modules. */
const embedWasm = {
  name: 'embed-wasm',
  resolveId: (id, importer) => (id === 'node:fs' && importer.startsWith(merkle) ? EMBEDDED_FS : undefined),
  load: {
    filter: { id: /embedded-fs$/ },
    handler: () => `
      const modules = new Map(${JSON.stringify(modules)});
      const nameOf = (url) => url.pathname.split('/').at(-1);
      export const existsSync = (url) => modules.has(nameOf(url));
      export const readFileSync = (url) => Buffer.from(modules.get(nameOf(url)), 'base64');`,
  },
};

const entry = path.join(path.resolve(checkout), 'packages', '.released.mjs');
fs.writeFileSync(
  entry,
  "export { createClient } from './client/dist/index.js';\nexport { createNode } from './node/dist/index.js';\nexport { LmdbStore } from './node/dist/storage/index.js';\n",
);
try {
  const bundle = await rolldown({
    input: entry,
    platform: 'node',
    external: (id) => /^[a-z@][a-z0-9@/._-]*$/.test(id) && !id.startsWith('@mendlog/'),
    plugins: [embedWasm],
  });
  const { output } = await bundle.generate({ format: 'esm', minify: true, codeSplitting: false });
  fs.writeFileSync(file, gzipSync(output[0].code, { level: 9 }));
} finally {
  fs.rmSync(entry);
}
