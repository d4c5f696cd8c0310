// Creates the files that file systems and other programs leave in a directory, such as .DS_Store and lost+found.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const PATHS = [
  ...['.DS_Store', '._meta.json', 'Thumbs.db', 'desktop.ini', '_SUCCESS'],
  ...[
    'lost+found/#12',
    '.snapshot/1.json',
    '$RECYCLE.BIN/1.json',
    'System Volume Information/id',
    '@eaDir/1.json',
  ],
];

/** Creates the folder too, if it is missing. */
export function addForeignFiles(folder: string): void {
  for (const path of PATHS) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), 'not ours');
  }
}

export function hasAllForeignFiles(folder: string): boolean {
  return PATHS.every((path) => existsSync(join(folder, path)));
}
