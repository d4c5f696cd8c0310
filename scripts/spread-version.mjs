// Copies the version that changesets assigned to the packages into the files that changesets does not update.
import fs from 'node:fs';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const read = (file) => fs.readFileSync(path.join(root, file), 'utf8');
const { version } = JSON.parse(read('package.json'));

function replace(file, pattern, text) {
  if (!pattern.test(read(file))) throw new Error(`${file} does not match ${pattern}`);
  fs.writeFileSync(path.join(root, file), read(file).replace(pattern, text));
}

if (JSON.parse(read('package-lock.json')).version === version) {
  console.error(`The version is still ${version}: add a changeset with npm run changeset.`);
  process.exitCode = 1;
} else {
  const today = new Date().toISOString().slice(0, 10);
  replace('CHANGELOG.md', /^## Unreleased$/m, `## Unreleased\n\n## ${version} - ${today}`);
  replace('packages/core/src/common/release-version.ts', /(?<=VERSION = ')[^']+/, version);
  replace('package-lock.json', /(?<="name": "mendlog",\s+"version": ")[^"]+/g, version);
}
