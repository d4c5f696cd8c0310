// Bundles the sources of the workspace packages into dist/, the `mendlog` package. The code is not minified, and its
// source maps lead to the TypeScript. It is bundled because Node.js loads a few files much faster than 700.
// With WITH_TYPES in the environment, it also bundles the declarations that tsc has written to packages/*/.types.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { defineConfig } from 'rolldown';
import { INLINED_PACKAGES } from './inlined-packages.mjs';

const root = path.resolve(import.meta.dirname, '..');
const withTypes = process.env.WITH_TYPES !== undefined;

/** The `exports` of package.json: the path in dist/, and the module in packages/. */
const EXPORTS = {
  index: 'embedded/src/mendlog',
  'browser/index': 'browser/src/index',
  'client/index': 'client/src/index',
  'client/pino/index': 'client/src/pino/index',
  'transfer/offline/index': 'transfer/src/offline/index',
  'node/engine': 'engine/src/index',
  'testing/index': 'testing/src/index',
  'transfer/index': 'transfer/src/index',
};

/**
 * An entry's code gets a chunk of its own. `index` must only re-export, so that an app's bundler can leave the node
 * out. bundle-check.ts must run before the rest, and wasm-file.ts recognizes an app's bundle by the name of its file.
 */
const SEPARATE = {
  'embedded/index': 'embedded/src/index',
  'embedded/check': 'embedded/src/bundle-check',
  'merkle/locate': 'merkle/src/wasm-file',
};

// The code finds programs and assets by relative URL, so each is placed where that URL leads from its chunk.
// scripts/packed-app/files.js uses them in an installed package.
const PROGRAMS = {
  'cli/main': 'cli/src/main',
  'node/chunks/worker-main': 'node/src/process/worker/worker-main',
  'node/chunks/scan-thread-main': 'node/src/extensions/search/scan-thread-main',
  'storage/compression-thread-main': 'storage/src/store/compression-thread-main',
};
const ASSETS = {
  page: 'node/page',
  'wasm/kernel_simd.wasm': 'merkle/wasm/kernel_simd.wasm',
  'wasm/search.wasm': 'query/wasm/search.wasm',
};

function inputs(modules, fileOf = (source) => source) {
  return Object.fromEntries(
    Object.entries(modules).map(([name, file]) => [name, fileOf(path.join(root, 'packages', `${file}.ts`))]),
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

/** A source names a program beside it by the TypeScript file. The extensions have one length, so no position moves. */
const programUrls = {
  name: 'program-urls',
  transform: {
    filter: { code: ".ts', import.meta.url)" },
    handler: (code) => ({ code: code.replace(/\.ts(?=', import\.meta\.url\))/g, '.js'), map: null }),
  },
};

function declarationsOf(source) {
  return path.join(root, path.relative(root, source).replace(/\bsrc\b(.*)\.ts$/, '.types$1.d.ts'));
}

/** The `exports` of the workspace packages name their sources. */
const workspaceDeclarations = {
  name: 'workspace-declarations',
  resolveId: {
    order: 'pre',
    filter: { id: /^@mendlog\// },
    handler: (id, importer) => declarationsOf(createRequire(importer).resolve(id)),
  },
};

const assets = {
  name: 'assets',
  // Without WITH_TYPES the declarations stay, for an application that links this checkout.
  renderStart() {
    for (const file of fs.globSync(withTypes ? 'dist/*' : 'dist/**/*.{js,map}', { cwd: root }))
      fs.rmSync(path.join(root, file), { recursive: true });
  },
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
  // An import whose names are all marked `type` still loads its module, as in Node.js.
  transform: { typescript: { onlyRemoveTypeImports: true } },
  external: (id) => !id.startsWith('.') && !isBundled(id) && !path.isAbsolute(id),
};

const code = {
  ...common,
  input: inputs({ ...EXPORTS, ...SEPARATE, ...PROGRAMS }),
  plugins: [programUrls, assets],
  // Otherwise each package is split by which of the commands use which of its modules.
  // An unused import of a Node.js module must go: the bundler's own runtime has one, and the browser client loads that.
  treeshake: {
    moduleSideEffects: (id, isExternal) => (isExternal ? !id.startsWith('node:') : isOwn(id) || undefined),
  },
  output: {
    dir: 'dist',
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
};

const types = ({ dts }) => ({
  ...common,
  input: inputs(EXPORTS, declarationsOf),
  plugins: [workspaceDeclarations, dts({ dtsOnly: true, generator: 'oxc', tsconfig: false }), directiveLines],
  output: {
    dir: 'dist',
    chunkFileNames: 'types/[name].js',
    minifyInternalExports: false,
    // For an app whose tsconfig.json lists no types.
    postBanner: ({ imports }) =>
      imports.some((id) => id.startsWith('node:')) ? '/// <reference types="node" />' : '',
  },
});

export default defineConfig(withTypes ? [code, types(await import('rolldown-plugin-dts'))] : code);
