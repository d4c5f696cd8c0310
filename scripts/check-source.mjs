// Source rules that our linters cannot express. Each says what it forbids, where, and what to do instead.

import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { allExtensions } from 'dependency-cruiser';
import { INLINED_PACKAGES } from './inlined-packages.mjs';
import { BUNDLED_PACKAGES } from './prepare.cjs';

const root = path.resolve(import.meta.dirname, '..');
const code = /\.([cm]?[jt]s|rs)$/;
const skipped = /(^|\/)(node_modules|dist|target|wasm|\.git|\.types|\.docs-[^/]*)$/;

// Without a compiler that it can load, it would skip all TypeScript and report success.
if (!allExtensions.some(({ extension, available }) => extension === '.ts' && available))
  throw new Error('dependency-cruiser cannot load TypeScript');

const rules = [
  {
    files: code,
    except: /\.test-d\.ts$/,
    forbidden: /biome-ignore|eslint-disable|@ts-(ignore|nocheck|expect-error)/,
    instead: 'repair what the tool complains about (only *.test-d.ts may expect a type error)',
  },
  {
    files: /^packages\/core\/src\//,
    forbidden: /Math\.random/,
    instead: 'take randomness as an argument: the core must replay from a seed',
  },
  {
    files: /^packages\/(client|node|storage|transport)\/src\//,
    except: /\/(system-)?runtime\.ts$/,
    forbidden:
      /(?<![.\w#])((set|clear)(Timeout|Interval|Immediate)|queueMicrotask)\(|(?<!`)performance\.now\(|node:timers/,
    instead: 'use a Runtime: the simulator supplies its own, and the tests of an app may fake the globals',
  },
  {
    files:
      /^packages\/(client\/src|transport\/src|storage\/src\/formats|node\/src\/(common|protocol|ports|peers|repair|quorum|cluster|logs|replica|api\/calls|process\/lifecycle\/node-lifecycle))/,
    except: /\/(system-)?runtime\.ts$/,
    forbidden:
      /^(?!\s*(\/?\*|\/\/))[^']*?(Date\.now\(|new Date\(\)|Math\.random|AbortSignal\.timeout|process\.(hrtime|nextTick)|(?<![.\w])random(Bytes|UUID|Int|FillSync)\()/,
    instead: 'use the Runtime: the simulator runs this code, and a seed must replay exactly',
  },
  {
    files: /^packages\/(node|storage|transport)\/src\//,
    except: /^packages\/transport\/src\/(tasks\/|(system-)?runtime\.ts$)/,
    forbidden: /\bsetInterval\b/,
    instead:
      'use tasksOf(runtime).every(): an error in a bare interval would go unnamed, or end the application',
  },
  {
    files: /^packages\/(node|storage|transport)\/src\//,
    except: /\/(lazy-modules|metrics\/metrics)\.ts$/,
    forbidden: /(?<!lazyModule\(\(\) => )\bimport\('/,
    instead: 'import it statically, or use lazyModule(): Node.js never repeats an import that has failed',
  },
  {
    files: /\.test\.ts$/,
    forbidden: /\b(describe|it|test)\.(only|skip|todo|fails)\b/,
    instead: 'run the test or remove it',
  },
  {
    files: /(^|\/)package\.json$/,
    forbidden: /":\s*"([\^~]|>=?\s*\d[^"]*",?\s*$(?<!"node":.*))/,
    behind: /"devDependencies"/,
    instead: 'pin the exact version: only what an app installs has a range',
  },
  {
    files: /^pnpm-lock\.yaml$/,
    forbidden: /https?:\/\//,
    instead:
      'keep the lock file free of registry addresses: install from a registry that serves packages itself',
  },
  {
    files: /^package-lock\.json$/,
    forbidden: /"resolved"/,
    instead: 'keep the lock file free of registry addresses: .npmrc has npm leave them out',
  },
];

function* walk(folder) {
  for (const entry of fs.readdirSync(path.join(root, folder), { withFileTypes: true })) {
    const file = path.posix.join(folder, entry.name);
    if (entry.isDirectory() && !skipped.test(file)) yield* walk(file);
    else if (entry.isFile()) yield file;
  }
}

const self = path.relative(root, fileURLToPath(import.meta.url));
let violations = 0;
for (const file of walk('.')) {
  const applicable = rules.filter(
    (rule) => file !== self && rule.files.test(file) && !(rule.except?.test(file) ?? false),
  );
  if (applicable.length === 0) continue;
  const lines = fs.readFileSync(path.join(root, file), 'utf8').split('\n');
  for (const { behind, forbidden, instead } of applicable) {
    let applies = behind === undefined;
    for (const [index, line] of lines.entries()) {
      applies ||= behind.test(line);
      const found = applies ? forbidden.exec(line) : null;
      if (found === null) continue;
      violations += 1;
      console.error(`${file}:${index + 1}: ${found[0]}: ${instead}`);
    }
  }
}

// pnpm keeps its own lock file up to date. npm's is for users who install the checkout itself.
const read = (file) => JSON.parse(fs.readFileSync(path.join(root, file), 'utf8'));
const { dependencies, devDependencies } = read('package.json');
if (JSON.stringify(read('package-lock.json').packages[''].dependencies) !== JSON.stringify(dependencies)) {
  violations += 1;
  console.error(
    'package-lock.json lags behind package.json: run npm install --package-lock-only --ignore-scripts',
  );
}

// Apps install the root manifest's dependencies for the code of all bundled packages.
for (const folder of BUNDLED_PACKAGES.map((name) => `packages/${name}`)) {
  for (const [name, range] of Object.entries(read(`${folder}/package.json`).dependencies ?? {})) {
    const listed = INLINED_PACKAGES.includes(name) ? `^${devDependencies[name]}` : dependencies[name];
    if (name.startsWith('@mendlog/') || listed === range) continue;
    violations += 1;
    console.error(`package.json and ${folder}/package.json must list the same version range for ${name}`);
  }
}
process.exitCode = violations === 0 ? 0 : 1;
