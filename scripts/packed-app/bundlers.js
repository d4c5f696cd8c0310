// Bundles a page with each bundler's default settings, and runs the bundle. A warning is a failure.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';

/** At these log levels, each prints only warnings and errors, and webpack its success. */
const COMMANDS = [
  'esbuild page/main.js --bundle --outdir=page/dist --log-level=warning',
  'webpack ./page/main.js --mode production --output-path page/dist --stats errors-warnings',
  'vite build page --logLevel warn',
];

mkdirSync('page', { recursive: true });
writeFileSync('page/index.html', '<script type="module" src="./main.js"></script>');
for (const name of ['mendlog/browser', 'mendlog/client']) {
  writeFileSync(
    'page/main.js',
    `import { createClient } from '${name}';
    report(createClient({ url: 'https://logs.example.com' }).partition('orders').name);`,
  );
  for (const command of COMMANDS) {
    rmSync('page/dist', { recursive: true, force: true });
    const { status, stdout, stderr } = spawnSync(`npx --no -- ${command}`, { shell: true, encoding: 'utf8' });
    assert.deepEqual(
      [status, (stdout + stderr).replace('webpack compiled successfully', '').trim()],
      [0, ''],
      `${command} with ${name}: ${stdout}${stderr}`,
    );
    const reported = [];
    // Vite asks the document whether it preloads modules.
    const document = { createElement: () => ({ relList: { supports: () => true } }) };
    const page = { URL, TextEncoder, TextDecoder, AbortController, document };
    const [bundle] = globSync('page/dist/**/*.js');
    runInNewContext(readFileSync(bundle, 'utf8'), { ...page, report: (value) => reported.push(value) });
    assert.deepEqual(reported, ['orders'], `${command} with ${name}`);
  }
}
