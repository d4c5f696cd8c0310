/**
 * A kit is a directory of bench/comparison that pins what one package manager installs. It is installed in a cache
 * outside the checkout, keyed by the digest of its files: checkouts share it, and a changed pin triggers a
 * reinstall.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { hasProgram } from '../harness/requirements.ts';

const SOURCES = join(import.meta.dirname, '../../comparison');
const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mendlog-peers');
const COPY_JARS = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies';
const MAVEN = ['mvn', '-q', '-B', COPY_JARS, '-DincludeScope=runtime', '-DoutputDirectory=jars'] as const;
const COMMANDS = {
  npm: ['npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'],
  go: ['go', 'build', '-buildvcs=false', '-o', 'bin/', 'tool', './load'],
  victorialogs: ['go', 'build', '-buildvcs=false', '-o', 'bin/', 'tool'],
  vmalert: ['go', 'build', '-buildvcs=false', '-o', 'bin/', 'tool'],
  kafka: MAVEN,
  cassandra: MAVEN,
} as const;

export type Kit = keyof typeof COMMANDS;

/** The path of a file in an installed kit. */
export function inKit(kit: Kit, file = ''): string {
  const digest = createHash('sha256');
  for (const name of readdirSync(join(SOURCES, kit), { recursive: true, encoding: 'utf8' }).sort()) {
    const source = join(SOURCES, kit, name);
    if (statSync(source).isFile()) digest.update(name).update(readFileSync(source));
  }
  return join(CACHE, `${kit}-${digest.digest('hex').slice(0, 12)}`, file);
}

export function install(kit: Kit): void {
  const [folder, marker] = [inKit(kit), inKit(kit, 'installed')];
  if (existsSync(marker)) return;
  const [command, ...args] = COMMANDS[kit];
  if (!hasProgram(command))
    throw new Error(`installing the ${kit} kit needs ${command} on the PATH: see docs/comparison.md`);
  console.error(`Installing bench/comparison/${kit} in ${folder}`);
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(SOURCES, kit), folder, { recursive: true });
  try {
    execFileSync(command, args, { cwd: folder, stdio: 'inherit' });
  } catch (cause) {
    throw new Error(`${command} failed to install the ${kit} kit: docs/comparison.md says what is needed`, {
      cause,
    });
  }
  writeFileSync(marker, '');
}

/** Loads a package of the npm kit. The caller declares its types, so a checkout compiles without it. */
export function fromNpm<Module>(name: string): Module {
  return createRequire(inKit('npm', 'package.json'))(name);
}

/** The first version after a name in a manifest. */
export function pinned(manifest: string, name: string): string {
  const text = readFileSync(join(SOURCES, manifest), 'utf8');
  const version = /\d+\.\d+\.\d+/.exec(text.split(name)[1] ?? '')?.[0];
  if (version === undefined) throw new TypeError(`${manifest} does not pin ${name}`);
  return version;
}
