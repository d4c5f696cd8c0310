// Makes the package `mendlog` of the built packages: copies what `exports` and `bin` of the root's package.json reach into
// dist/, and turns imports between the packages into relative ones.
//
//   packages/client/dist/client.js -> dist/client/client.js
//   packages/merkle/wasm/kernel_simd.wasm -> dist/merkle/wasm/kernel_simd.wasm
'use strict';

const fs = require('node:fs');
// Files are named relative to the root, as git does.
const path = require('node:path').posix;

const root = path.dirname(__dirname.replaceAll('\\', '/'));

/** `import ... from 'mendlog'` gives all that client and node export, with a node that has `client()`. */
const mainPackages = ['client', 'node', 'embedded'];
const mainCode = `export * from './client/index.js';
export * from './node/index.js';
export { createNode } from './embedded/index.js';
`;
const mainTexts = {
  js: mainCode,
  'd.ts': `${mainCode}export type { MendlogNode } from './embedded/index.js';\n`,
};

/** Where a file names another: in an import or export, or as the address of a file beside it. */
const mention = /(\bfrom |\bimport |\bimport\(|\bnew URL\()(['"])([^'"\n]+)\2/g;
const sourceMap = /^\/\/# sourceMappingURL=.*\n?/m;
const docComment = /^ *\/\*\*\s[\s\S]*?\*\//gm;
/** Brings the types of Node.js to an app whose tsconfig.json lists none. */
const nodeTypes = '/// <reference types="node" />\n';

function readManifest(folder) {
  return JSON.parse(fs.readFileSync(path.join(root, folder, 'package.json'), 'utf8'));
}

function write(file, content) {
  fs.mkdirSync(path.join(root, path.dirname(file)), { recursive: true });
  fs.writeFileSync(path.join(root, file), content);
}

/** The new place of a file of a package. A package's own manifest becomes that of the whole. */
function placeOf(file) {
  const [, name, rest] = /^packages\/([^/]+)\/(?:dist\/)?(.*)$/.exec(file);
  return rest === 'package.json' ? rest : `dist/${name}/${rest}`;
}

/** The file that is meant where another one names it. */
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

/** An app installs the dependencies of the root's manifest: they have to be those of the packages. */
function checkDependency(specifier, file, dependencies) {
  const [name] = /^(@[^/]+\/)?[^/]+/.exec(specifier);
  const folder = file.split('/', 2).join('/');
  const range = readManifest(folder).dependencies?.[name];
  if (dependencies[name] === range) return;
  throw new Error(`package.json and ${folder}/package.json have to list the same range of ${name}`);
}

/** Editors read doc comments from the declarations, so compiled code goes without. Its lines keep their numbers. */
function withoutDocComments(file, text) {
  if (!/\/dist\/.*\.js$/.test(file)) return text;
  return text.replace(docComment, (comment) => comment.replace(/[^\n]+/g, ''));
}

/** Copies a file and all that it names. */
function copy(file, dependencies, copied) {
  const place = placeOf(file);
  if (place === 'package.json' || copied.has(place)) return;
  copied.add(place);
  const content = fs.readFileSync(path.join(root, file));
  if (!/\.(js|d\.ts)$/.test(file)) {
    write(place, content);
    return;
  }
  const text = withoutDocComments(file, content.toString().replace(sourceMap, ''));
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
  // npm does so where it installs a package, but not everything that links a checkout does.
  for (const command of Object.values(bin)) fs.chmodSync(path.join(root, command), 0o755);
}

module.exports = { assemble };
