// Makes the assembled package smaller and quicker to load, in place: bundles the modules of each larger package,
// and drops indentation and shortens names everywhere. Functions, classes and public methods keep their
// names, and the code keeps one statement per line, for stack traces.
import fs from 'node:fs';
import { posix as path } from 'node:path';
import { rolldown } from 'rolldown';
import { minifySync } from 'rolldown/utils';

const root = path.dirname(import.meta.dirname.replaceAll('\\', '/'));
const dist = `${root}/dist`;
const bundled = ['node', 'cli', 'transfer', 'client', 'transport', 'testing', 'core'];
const minify = {
  compress: { target: 'node20', keepNames: { function: true, class: true }, sequences: false },
  mangle: { toplevel: true, keepNames: true },
  codegen: { removeWhitespace: false },
};

const relativeImport = /(?:\bfrom |\bimport |\bimport\()['"](\.[^'"\n]+)['"]/g;
const relativeUrl = /\bnew URL\(['"](\.[^'"\n]+)['"], import\.meta\.url\)/g;
/** Marks a path from dist/ until it is known which file will contain it. */
const mark = 'mendlog-dist:';
const marked = new RegExp(`${mark}([^'"]+)`, 'g');

const read = (file) => fs.readFileSync(`${dist}/${file}`, 'utf8');
const packageOf = (file) => file.split('/', 1)[0];
const resolved = (specifier, from) => path.join(path.dirname(from), specifier);
const inDist = (id) => path.relative(dist, id.replaceAll('\\', '/'));

/** Paths from dist/. The console is already bundled. */
const modules = fs
  .readdirSync(dist, { recursive: true })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => file.endsWith('.js') && !file.startsWith('node/page/'));

/** The modules that must keep their paths: those named by the manifest, by a URL, or by another package. */
function entryPoints() {
  const { exports, bin } = JSON.parse(fs.readFileSync(`${root}/package.json`, 'utf8'));
  const named = [...JSON.stringify([exports, bin]).matchAll(/dist\/([^"]+)/g)].map(([, file]) => file);
  for (const file of modules) {
    const targets = (pattern) => [...read(file).matchAll(pattern)].map(([, one]) => resolved(one, file));
    named.push(...targets(relativeUrl));
    named.push(...targets(relativeImport).filter((target) => packageOf(target) !== packageOf(file)));
  }
  return modules.filter((file) => named.includes(file));
}

function relativeTo(file, target) {
  const relative = path.relative(path.dirname(`${dist}/${file}`), path.join(dist, target));
  return relative.startsWith('.') ? relative : `./${relative}`;
}

/** Returns the package's new files, as pairs of path and code. */
async function bundle(name, entries) {
  const keepPaths = {
    name: 'keep-paths',
    resolveId(specifier, importer) {
      if (importer === undefined) return undefined;
      if (!specifier.startsWith('.')) return { id: specifier, external: true };
      const target = resolved(specifier, inDist(importer));
      return packageOf(target) === name ? undefined : { id: mark + target, external: true };
    },
    transform: (code, id) =>
      code.replace(
        relativeUrl,
        (_, url) => `new URL('${mark}${resolved(url, inDist(id))}', import.meta.url)`,
      ),
  };
  const build = await rolldown({
    input: Object.fromEntries(entries.map((file) => [file.replace(/\.js$/, ''), `${dist}/${file}`])),
    platform: 'node',
    plugins: [keepPaths],
    // The manifest's `sideEffects` is for apps.
    treeshake: { moduleSideEffects: true },
    experimental: { attachDebugInfo: 'none' },
  });
  const { output } = await build.generate({
    chunkFileNames: `${name}/chunks/[name].js`,
    keepNames: true,
    minifyInternalExports: false,
  });
  return output.map(({ fileName, code }) => [
    fileName,
    code.replace(marked, (_, target) => relativeTo(fileName, target)),
  ]);
}

const entries = entryPoints();
const files = modules.filter((file) => !bundled.includes(packageOf(file))).map((file) => [file, read(file)]);
for (const name of bundled) {
  const own = entries.filter((file) => packageOf(file) === name);
  files.push(...(await bundle(name, own)));
}
for (const file of modules) fs.rmSync(`${dist}/${file}`);
for (const [file, code] of files) {
  const { code: short, errors } = minifySync(file, code, minify);
  if (errors.length > 0) throw new Error(`${file}: ${errors[0].message}`);
  fs.mkdirSync(path.dirname(`${dist}/${file}`), { recursive: true });
  // The sources are indented with spaces, so no tab is part of a template.
  fs.writeFileSync(`${dist}/${file}`, short.replace(/^\t+/gm, ''));
}
