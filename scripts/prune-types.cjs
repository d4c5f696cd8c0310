// Removes from the assembled package the declarations of the core that no other package's declarations name.
// The core is not an entry point, so an app cannot import them. The other declarations lose their indentation.
'use strict';

const fs = require('node:fs');
const path = require('node:path').posix;

const CORE_INDEX = 'core/index.d.ts';
const namesFromCore = /\{([^}]*)\} from '[./]*core\/index\.js'|import\("[./]*core\/index\.js"\)\.(\w+)/g;
const relativeImport = /(?:\bfrom |\bimport |\bimport\()['"](\.[^'"\n]+)\.js['"]/g;
/** Declarations that public types depend on, but whose members an app never uses. They lose their comments. */
const internal =
  /^(transport\/[^/]+$|core\/(anti-entropy|coordination|recovery)\/|node\/replication\/(?!ports\/|protocol\/(record-service|partition-details)))/;

function pruneTypes(dist) {
  const read = (file) => fs.readFileSync(path.join(dist, file), 'utf8');
  const files = fs
    .readdirSync(dist, { recursive: true })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.d.ts'));
  const kept = new Set(files.filter((file) => !file.startsWith('core/')));
  const mentions = [...kept].flatMap((file) => [...read(file).matchAll(namesFromCore)]);
  const used = new Set(mentions.flatMap(([, list, name]) => (list ?? name).split(/\W+/)));

  const index = read(CORE_INDEX).replace(
    /^(export (?:type )?)\{(.*)\}( from .*\n)/gm,
    (_, start, list, end) => {
      const names = list.split(',').filter((name) => used.has(/(\w+) *$/.exec(name)?.[1]));
      return names.length === 0 ? '' : `${start}{${names} }${end}`;
    },
  );
  fs.writeFileSync(path.join(dist, CORE_INDEX), index);

  // The loop also visits the files that it adds.
  for (const file of kept)
    for (const [, target] of read(file).matchAll(relativeImport))
      kept.add(path.join(path.dirname(file), `${target}.d.ts`));
  for (const file of files)
    if (!kept.has(file)) fs.rmSync(path.join(dist, file));
    else {
      const text = internal.test(file) ? read(file).replace(/^ *\/\*\*[\s\S]*?\*\/\n/gm, '') : read(file);
      // Comments keep their indentation, which may be that of a sample.
      fs.writeFileSync(path.join(dist, file), text.replace(/^ +(?=[^ *])/gm, ''));
    }
}

module.exports = { pruneTypes };
