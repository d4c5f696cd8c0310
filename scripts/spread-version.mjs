// Run by `npm version`: copies the root's new version to the other packages and the code, and dates the changelog.
import fs from 'node:fs';
import path from 'node:path';
import { packageFolders } from './prepare.cjs';

const root = path.resolve(import.meta.dirname, '..');
const read = (file) => fs.readFileSync(path.join(root, file), 'utf8');
const { version } = JSON.parse(read('package.json'));

function replace(file, pattern, text) {
  if (!pattern.test(read(file))) throw new Error(`${file} does not match ${pattern}`);
  fs.writeFileSync(path.join(root, file), read(file).replace(pattern, text));
}

const today = new Date().toISOString().slice(0, 10);
replace('CHANGELOG.md', /^## Unreleased$/m, `## Unreleased\n\n## ${version} - ${today}`);
replace('packages/core/src/common/release-version.ts', /(?<=VERSION = ')[^']+/, version);
for (const folder of packageFolders()) replace(`${folder}/package.json`, /(?<="version": ")[^"]+/, version);
