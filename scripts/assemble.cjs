// Assembles the `mendlog` package: copies the files reachable from `exports` and `bin` in the root
// package.json into dist/, and rewrites imports between packages as relative imports.
// compact.mjs then bundles and shortens the code.
//
//   packages/client/dist/client.js -> dist/client/client.js
//   packages/merkle/wasm/kernel_simd.wasm -> dist/merkle/wasm/kernel_simd.wasm
'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
// Paths are relative to the repository root.
const path = require('node:path').posix;
const { pruneTypes } = require('./prune-types.cjs');

const root = path.dirname(__dirname.replaceAll('\\', '/'));

/** `import ... from 'mendlog'` gives all that client and node export, with a node that has `client()`. */
const mainPackages = ['client', 'node', 'embedded'];
const mainCode = `export * from './client/index.js';
export * from './node/index.js';
export { createNode } from './embedded/index.js';
`;
const mainTexts = {
  // First, so that a bundle which contains the node fails with that file's advice.
  js: `import './merkle/wasm-file.js';\n${mainCode}`,
  'd.ts': `${mainCode}export type { MendlogNode } from './embedded/index.js';\n`,
};

/** Matches a reference to another file: an import, an export or a relative URL. */
const mention = /(\bfrom |\bimport |\bimport\(|\bnew URL\()(['"])([^'"\n]+)\2/g;
const sourceMap = /^\/\/# sourceMappingURL=.*\n?/m;
/** Samples in comments could be mistaken for imports. */
const comment = /^ *(\/\*\*\s[\s\S]*?\*\/|\/\/[ #].*)/gm;
/** Provides the Node.js types to an app whose tsconfig.json lists none. */
const nodeTypes = '/// <reference types="node" />\n';

function readManifest(folder) {
  return JSON.parse(fs.readFileSync(path.join(root, folder, 'package.json'), 'utf8'));
}

function write(file, content) {
  fs.mkdirSync(path.join(root, path.dirname(file)), { recursive: true });
  fs.writeFileSync(path.join(root, file), content);
}

/** Returns a package file's destination. Each package's manifest maps to the root manifest. */
function placeOf(file) {
  const [, name, rest] = /^packages\/([^/]+)\/(?:dist\/)?(.*)$/.exec(file);
  return rest === 'package.json' ? rest : `dist/${name}/${rest}`;
}

/** Resolves a reference from one file to another. */
function fileOf(specifier, from) {
  const isTypes = from.endsWith('.d.ts');
  if (specifier.startsWith('.')) {
    const file = path.join(path.dirname(from), specifier);
    return isTypes ? file.replace(/\.js$/, '.d.ts') : file;
  }
  const [, name, subpath] = /^@mendlog\/([^/]+)(.*)$/.exec(specifier);
  const { exports } = readManifest(`packages/${name}`);
  return path.join('packages', name, exports[`.${subpath}`][isTypes ? 'types' : 'default']);
}

/** Apps install the root manifest's dependencies, so these must match the packages' dependencies. */
function checkDependency(specifier, file, dependencies) {
  const [name] = /^(@[^/]+\/)?[^/]+/.exec(specifier);
  const folder = file.split('/', 2).join('/');
  const range = readManifest(folder).dependencies?.[name];
  if (dependencies[name] === range) return;
  throw new Error(`package.json and ${folder}/package.json must list the same version range for ${name}`);
}

/** Copies a file and everything it references. */
function copy(file, dependencies, copied) {
  const place = placeOf(file);
  if (place === 'package.json' || copied.has(place)) return;
  copied.add(place);
  const content = fs.readFileSync(path.join(root, file));
  if (!/\.(js|d\.ts)$/.test(file)) {
    write(place, content);
    return;
  }
  const text = file.endsWith('.js')
    ? content.toString().replace(comment, '')
    : content.toString().replace(sourceMap, '');
  const rewritten = text.replace(mention, (whole, before, quote, specifier) => {
    if (specifier.startsWith('node:')) return whole;
    if (!/^(\.|@mendlog\/)/.test(specifier)) {
      checkDependency(specifier, file, dependencies);
      return whole;
    }
    const named = fileOf(specifier, file);
    copy(named, dependencies, copied);
    const relative = path.relative(path.dirname(place), placeOf(named)).replace(/\.d\.ts$/, '.js');
    return `${before}${quote}${relative.startsWith('.') ? relative : `./${relative}`}${quote}`;
  });
  const needsNodeTypes = file.endsWith('.d.ts') && text.includes("from 'node:");
  write(place, needsNodeTypes ? nodeTypes + rewritten : rewritten);
}

function assemble() {
  const { exports, bin, dependencies } = readManifest('.');
  const copied = new Set();
  fs.rmSync(path.join(root, 'dist'), { recursive: true, force: true });
  for (const [type, text] of Object.entries(mainTexts)) {
    write(`dist/index.${type}`, text);
    for (const name of mainPackages) copy(`packages/${name}/dist/index.${type}`, dependencies, copied);
  }
  for (const [, name, file] of JSON.stringify([exports, bin]).matchAll(/dist\/([^/"]+)\/([^"]+)/g)) {
    copy(`packages/${name}/dist/${file}`, dependencies, copied);
  }
  pruneTypes(`${root}/dist`);
  execFileSync(process.execPath, [`${root}/scripts/compact.mjs`], { stdio: 'inherit' });
  // npm does this on install, but some tools that link a checkout do not.
  for (const command of Object.values(bin)) fs.chmodSync(path.join(root, command), 0o755);
}

module.exports = { assemble };
