// Bundles a page with each bundler's default settings. A warning is a failure.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import * as esbuild from 'esbuild';
import * as vite from 'vite';
import webpack from 'webpack';

const root = resolve('page');
const entry = resolve(root, 'main.js');

/** Each resolves to the bundle's code and the bundler's complaints. */
const BUNDLERS = {
  async esbuild() {
    const { outputFiles, warnings } = await esbuild.build({
      entryPoints: [entry],
      bundle: true,
      write: false,
    });
    return { code: outputFiles[0].text, problems: warnings };
  },
  async webpack() {
    const path = resolve(root, 'webpack');
    const stats = await promisify(webpack)({ mode: 'production', entry, output: { path } });
    const { errors, warnings } = stats.toJson('errors-warnings');
    return { code: readFileSync(resolve(path, 'main.js'), 'utf8'), problems: [...errors, ...warnings] };
  },
  async vite() {
    const problems = [];
    const warn = (message) => problems.push(message);
    const customLogger = { ...vite.createLogger('silent'), warn, warnOnce: warn, error: warn };
    const { output } = await vite.build({
      logLevel: 'warn',
      root,
      customLogger,
      build: { write: false, modulePreload: false },
    });
    return { code: output[0].code, problems };
  },
};

mkdirSync(root, { recursive: true });
writeFileSync(resolve(root, 'index.html'), '<script type="module" src="./main.js"></script>');
for (const name of ['mendlog/browser', 'mendlog/client']) {
  writeFileSync(
    entry,
    `import { createClient } from '${name}';
    report(createClient({ url: 'https://logs.example.com' }).partition('orders').name);`,
  );
  for (const [bundler, bundle] of Object.entries(BUNDLERS)) {
    const { code, problems } = await bundle();
    assert.deepEqual(problems, [], `${bundler} with ${name}`);
    const reported = [];
    const page = { URL, TextEncoder, TextDecoder, AbortController, report: (value) => reported.push(value) };
    runInNewContext(code, page);
    assert.deepEqual(reported, ['orders'], `${bundler} with ${name}`);
  }
}
