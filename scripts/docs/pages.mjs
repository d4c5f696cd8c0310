// Finds the Markdown pages of the repository, and splits them into prose and code.
import fs from 'node:fs';
import path from 'node:path';

export const root = path.resolve(import.meta.dirname, '../..');
const SKIPPED = new Set(['node_modules', 'dist', 'target', '.git']);
const FENCED = /^( *)```(\w*) *(.*)\n([\s\S]*?)^ *```$/gm;

/** The files below a folder, relative to the root and without those that are installed or built. */
export function* filesIn(folder) {
  for (const entry of fs.readdirSync(path.join(root, folder), { withFileTypes: true })) {
    const file = path.posix.join(folder, entry.name);
    if (entry.isFile()) yield file;
    else if (entry.isDirectory() && !SKIPPED.has(entry.name)) yield* filesIn(file);
  }
}

const read = (page) => fs.readFileSync(path.resolve(root, page), 'utf8');

/** The number of the line that holds this offset, counted from 1. */
export const lineAt = (text, offset) => text.slice(0, offset).split('\n').length;

/** The fenced blocks of a page. `mode` is what follows the language, and `line` is that of the opening fence. */
export function blocksOf(page) {
  return [...read(page).matchAll(FENCED)].map((match) => {
    const [, indent, language, mode, body] = match;
    const text = body.replace(new RegExp(`^${indent}`, 'gm'), '').slice(0, -1);
    return { language, mode: mode.trim(), line: lineAt(match.input, match.index), text };
  });
}

/** A page's text, with empty lines in place of its fenced blocks. */
export function proseOf(page) {
  return read(page).replace(FENCED, (block) => block.replace(/.+/g, ''));
}
