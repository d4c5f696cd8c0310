// Bundles the node, its store and the client of a built checkout into one file, for tests that run a release beside this build:
//
//   node scripts/bundle-release.mjs CHECKOUT tests/fixtures/released-COMMIT.mjs.gz
//
// The kernel and all other dependencies are external, and are resolved where the bundle is loaded.

import fs from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { rolldown } from 'rolldown';

const [checkout, file] = process.argv.slice(2);
if (checkout === undefined || file === undefined) {
  console.error('usage: node scripts/bundle-release.mjs CHECKOUT FILE.mjs.gz');
  process.exit(2);
}

const entry = path.join(path.resolve(checkout), 'packages', '.released.mjs');
fs.writeFileSync(
  entry,
  "export { createClient } from './client/dist/index.js';\nexport { createNode } from './node/dist/index.js';\nexport { LmdbStore } from './node/dist/storage/index.js';\n",
);
try {
  const bundle = await rolldown({
    input: entry,
    platform: 'node',
    external: (id) =>
      id === '@mendlog/merkle' || (/^[a-z@][a-z0-9@:/._-]*$/.test(id) && !id.startsWith('@mendlog/')),
  });
  const { output } = await bundle.generate({ format: 'esm', minify: true, codeSplitting: false });
  fs.writeFileSync(file, gzipSync(output[0].code, { level: 9 }));
} finally {
  fs.rmSync(entry);
}
