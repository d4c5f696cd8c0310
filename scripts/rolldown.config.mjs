// Bundles the compiled workspace packages into dist/, the `mendlog` package. The code is not minified, and its
// source maps lead to the TypeScript. It is bundled because Node.js loads a few files much faster than 700.
import fs from 'node:fs';
import path from 'node:path';
import { defineConfig } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';
import { INLINED_PACKAGES } from './inlined-packages.mjs';

const root = path.resolve(import.meta.dirname, '..');

/** The `exports` of package.json: the path in dist/, and the module in packages/. */
const EXPORTS = {
  index: 'embedded/dist/mendlog',
  'browser/index': 'browser/dist/index',
  'client/index': 'client/dist/index',
  'client/pino/index': 'client/dist/pino/index',
  'transfer/offline/index': 'transfer/dist/offline/index',
  'node/engine': 'node/dist/engine',
  'testing/index': 'testing/dist/index',
  'transfer/index': 'transfer/dist/index',
};

/**
 * An entry's code gets a chunk of its own. `index` must only re-export, so that an app's bundler can leave the node
 * out. bundle-check.ts must run before the rest, and wasm-file.ts recognizes an app's bundle by the name of its file.
 */
const SEPARATE = {
  'embedded/index': 'embedded/dist/index',
  'embedded/check': 'embedded/dist/bundle-check',
  'merkle/locate': 'merkle/dist/wasm-file',
};

// The code finds programs and assets by relative URL, so each is placed where that URL leads from its chunk.
// scripts/packed-app/files.js uses them in an installed package.
const PROGRAMS = {
  'cli/main': 'cli/dist/main',
  'node/chunks/worker-main': 'node/dist/process/worker/worker-main',
  'extensions/search/scan-thread-main': 'node/dist/extensions/search/scan-thread-main',
  'compression/thread-main': 'storage/dist/compression/thread-main',
};
const ASSETS = {
  page: 'node/page',
  'wasm/kernel_simd.wasm': 'merkle/wasm/kernel_simd.wasm',
  'wasm/search.wasm': 'query/wasm/search.wasm',
};

function inputs(modules, extension) {
  return Object.fromEntries(
    Object.entries(modules).map(([name, file]) => [name, path.join(root, 'packages', file + extension)]),
  );
}

/** Puts a chunk in its package's folder. One of many modules is named after their main folder, or the package. */
function chunkFileNames({ moduleIds, facadeModuleId }) {
  const partsOf = (id) => path.relative(root, id).split(path.sep);
  const [top, name] = partsOf(moduleIds.at(-1) ?? facadeModuleId);
  if (top !== 'packages') return '[name].js';
  const folders = moduleIds.map((id) => partsOf(id)[3]);
  const main = folders.find((one) => folders.filter((other) => other === one).length > 0.75 * folders.length);
  return `${name === 'node' ? 'node/chunks' : name}/${moduleIds.length < 8 ? '[name]' : (main ?? name)}.js`;
}

const isOwn = (file) => file.startsWith(path.join(root, 'packages'));
const isBundled = (id) => ['@mendlog', ...INLINED_PACKAGES].some((name) => `${id}/`.startsWith(`${name}/`));

const compilerSourceMaps = {
  name: 'compiler-source-maps',
  load(file) {
    if (!isOwn(file) || !fs.existsSync(`${file}.map`)) return undefined;
    const map = JSON.parse(fs.readFileSync(`${file}.map`, 'utf8'));
    const sources = map.sources.map((source) => path.resolve(file, '..', source));
    const sourcesContent = sources.map((source) => fs.readFileSync(source, 'utf8'));
    return { code: fs.readFileSync(file, 'utf8'), map: { ...map, sources, sourcesContent } };
  },
};

const assets = {
  name: 'assets',
  writeBundle() {
    for (const [to, from] of Object.entries(ASSETS))
      fs.cpSync(path.join(root, 'packages', from), path.join(root, 'dist', to), { recursive: true });
    // npm does this on install, but some tools that link a checkout do not.
    fs.chmodSync(path.join(root, 'dist/cli/main.js'), 0o755);
  },
};

/** The compiler directives in zod's declarations apply to the next line, and the bundler drops that line break. */
const directiveLines = {
  name: 'directive-lines',
  generateBundle(_, files) {
    for (const file of Object.values(files))
      if (file.type === 'chunk') file.code = file.code.replace(/\/\*\* @ts-[^*]*\*\/(?!\n)/g, '\n$&\n');
  },
};

const common = {
  cwd: root,
  platform: 'node',
  tsconfig: false,
  external: (id) => !id.startsWith('.') && !isBundled(id) && !path.isAbsolute(id),
};

export default defineConfig([
  {
    ...common,
    input: inputs({ ...EXPORTS, ...SEPARATE, ...PROGRAMS }, '.js'),
    plugins: [compilerSourceMaps, assets],
    // Otherwise each package is split by which of the commands use which of its modules.
    treeshake: { moduleSideEffects: (id, isExternal) => isExternal || isOwn(id) || undefined },
    output: {
      dir: 'dist',
      cleanDir: true,
      chunkFileNames,
      codeSplitting: {
        groups: INLINED_PACKAGES.map((name) => ({
          name: `vendor/${name}/index`,
          test: (id) => id.includes(path.join('node_modules', name, path.sep)),
        })),
      },
      sourcemap: true,
      keepNames: true,
      minify: false,
      minifyInternalExports: false,
    },
  },
  {
    ...common,
    input: inputs(EXPORTS, '.d.ts'),
    plugins: [dts({ dtsOnly: true, generator: 'oxc', tsconfig: false }), directiveLines],
    output: {
      dir: 'dist',
      chunkFileNames: 'types/[name].js',
      minifyInternalExports: false,
      // For an app whose tsconfig.json lists no types.
      postBanner: ({ imports }) =>
        imports.some((id) => id.startsWith('node:')) ? '/// <reference types="node" />' : '',
    },
  },
]);
