// Generates docs/reference from a built checkout. With --check it changes nothing, and fails if a page is outdated.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { apiPages } from './reference/api-pages.mjs';
import { cliPage } from './reference/cli-page.mjs';
import { trpcPage } from './reference/trpc-page.mjs';

const root = path.resolve(import.meta.dirname, '..');
const folder = path.join(root, 'docs/reference');
const NOTICE = '<!-- Generated from the source by `npm run docs`. Do not edit. -->';

/** Formats the pages as `npm run format` would, so that neither undoes the other. One process formats them all. */
function formatted(pages) {
  const args = [
    path.join(root, 'node_modules/@biomejs/biome/bin/biome'),
    'format',
    '--stdin-file-path=pages.md',
  ];
  const input = pages.map(([, text]) => `${NOTICE}\n\n${text}\n\n`).join('');
  const [, ...texts] = execFileSync(process.execPath, args, { cwd: root, input, encoding: 'utf8' }).split(
    NOTICE,
  );
  return new Map(pages.map(([name], index) => [name, `${NOTICE}${texts[index].trimEnd()}\n`]));
}

const pages = formatted([['cli.md', cliPage()], ['trpc.md', trpcPage()], ...apiPages()]);
const existing = fs.existsSync(folder) ? fs.readdirSync(folder).filter((name) => name.endsWith('.md')) : [];

for (const name of new Set([...pages.keys(), ...existing])) {
  const file = path.join(folder, name);
  const wanted = pages.get(name);
  if (existing.includes(name) && fs.readFileSync(file, 'utf8') === wanted) continue;
  if (process.argv.includes('--check')) {
    console.error(`docs/reference/${name} is out of date with the source: run npm run docs`);
    process.exitCode = 1;
  } else if (wanted === undefined) {
    fs.rmSync(file);
    console.log(`Removed docs/reference/${name}`);
  } else {
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(file, wanted);
    console.log(`Wrote docs/reference/${name}`);
  }
}
