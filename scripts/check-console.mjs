// Rebuilds the console and compares it with packages/node/page, which is checked in for installs from git.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const source = path.join(root, 'packages/console');
const built = path.join(root, 'packages/node/page');

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-console-'));
try {
  const args = [path.join(source, 'node_modules/vite/bin/vite.js'), 'build', '--outDir', folder];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: source, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${stdout}${stderr}`);
  const filesIn = (place) =>
    fs
      .readdirSync(place, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => path.relative(place, path.join(entry.parentPath, entry.name)))
      .sort();
  const contentOf = (place) =>
    filesIn(place).map((file) => [file, fs.readFileSync(path.join(place, file), 'utf8')]);
  if (JSON.stringify(contentOf(folder)) !== JSON.stringify(contentOf(built)))
    throw new Error('packages/node/page is out of date with packages/console: run npm run build:console');
} catch (thrown) {
  console.error(thrown.message);
  process.exitCode = 1;
} finally {
  fs.rmSync(folder, { recursive: true });
}
