// Finds broken references in Markdown pages: links to files and headings, and source files named by a path
// suffix, such as `api/server.ts`. External links are not checked.
import fs from 'node:fs';
import path from 'node:path';
import { filesIn, proseOf, root } from './docs/pages.mjs';

/** Returns the anchors that GitHub generates for a page's headings. */
function anchorsOf(page) {
  const titles = [...proseOf(page).matchAll(/^#+ (.*)$/gm)].map(([, title]) => title.toLowerCase());
  return new Set(titles.map((title) => title.replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-')));
}

function isValidLink(page, link) {
  if (/^[a-z]+:/.test(link)) return true;
  const [name, anchor] = link.split('#');
  const file = name === '' ? page : path.posix.join(path.posix.dirname(page), name);
  return fs.existsSync(path.join(root, file)) && (anchor === undefined || anchorsOf(file).has(anchor));
}

const files = [...filesIn('.')];
const sources = files.map((file) => `/${file}`).filter((file) => /\.(ts|rs)$/.test(file));
let failures = 0;
for (const page of files.filter((file) => file.endsWith('.md'))) {
  const text = proseOf(page);
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link]) => link);
  const named = [...text.matchAll(/`([\w./-]+\.(?:ts|rs))`/g)].map(([, name]) => name);
  const broken = [
    ...links.filter((link) => !isValidLink(page, link)),
    ...named.filter((name) => !sources.some((source) => source.endsWith(`/${name}`))),
  ];
  for (const name of broken) console.error(`${page}: ${name} not found`);
  failures += broken.length;
}
process.exitCode = failures === 0 ? 0 : 1;
