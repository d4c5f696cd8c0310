// Packs the built checkout. Each tarball is packed from its own directory, with a manifest for publishing.
import { execSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');

export const NOTICES_FILE = 'THIRD-PARTY-NOTICES.txt';

export function manifestOf(folder) {
  return JSON.parse(fs.readFileSync(path.join(root, folder, 'package.json'), 'utf8'));
}

/** Packs these files and folders with the license and the third-party notices; returns the tarball's path. */
export function packFiles(manifest, files, target) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-pack-'));
  try {
    fs.writeFileSync(path.join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    for (const file of new Set(['LICENSE', NOTICES_FILE, ...files]))
      fs.cpSync(path.resolve(root, file), path.join(folder, path.basename(file)), { recursive: true });
    // npm's output differs between its versions, so look for the file. A shell finds npm.cmd on Windows.
    execSync('npm pack --pack-destination=.', { cwd: folder, stdio: 'pipe' });
    const name = fs.readdirSync(folder).find((file) => file.endsWith('.tgz'));
    fs.mkdirSync(target, { recursive: true });
    fs.copyFileSync(path.join(folder, name), path.join(target, name));
    return path.join(target, name);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Packs `mendlog`, with `more` in its manifest. Each of the `overlays` is a folder whose files are added to the package's
 * folder of that name.
 */
export function packMendlog(target, { overlays = [], ...more } = {}) {
  const { scripts, devDependencies, packageManager, ...manifest } = manifestOf('.');
  return packFiles({ ...manifest, ...more }, ['README.md', ...manifest.files, ...overlays], target);
}
