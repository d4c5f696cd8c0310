// The scripts that make a fresh checkout usable.
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';

interface Lock {
  withLock<T>(file: string, say: (line: string) => void, work: () => T): Promise<T>;
}

const scripts = resolve(import.meta.dirname, '../../scripts');

function runNode(program: string, args: readonly string[] = []) {
  return spawnSync(process.execPath, ['--eval', program, ...args], { encoding: 'utf8' });
}

describe('bootstrap', () => {
  test.each(['0.12.18', '8.17.0', '20.19.0', '24.11.0', '25.19.0', '26.2.0', '26.14.9'])(
    'an unsupported Node.js version gives a one-line error and status 1 (node=%s)',
    (version) => {
      const { status, stdout, stderr } = runNode(`
      Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } });
      require(${JSON.stringify(join(scripts, 'bootstrap.cjs'))});
    `);
      expect(status).toBe(1);
      expect(stdout).toBe('');
      expect(stderr).toMatch(/^Mendlog needs Node\.js 26\.15 or newer, and this is [\d.]+: .*\n$/);
    },
  );

  test('the versions that are accepted are those of the package', () => {
    const { engines } = createRequire(import.meta.url)('../../package.json');
    expect(engines.node, 'update bootstrap.cjs and the README').toBe('>=26.15');
    for (const version of ['26.15.0', '27.0.0']) {
      const { stderr } = runNode(`
        Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } });
        process.argv = ['node', 'bootstrap', 'fly'];
        require(${JSON.stringify(join(scripts, 'bootstrap.cjs'))});
      `);
      expect(stderr, version).toContain('There is no command "fly"');
    }
  });

  test('each npm script that runs Node.js prepares the checkout first, except the version hook', () => {
    const manifest: { scripts: Record<string, string> } = createRequire(import.meta.url)(
      '../../package.json',
    );
    const direct = Object.entries(manifest.scripts).filter(([, line]) =>
      /^node (?!scripts\/bootstrap\.cjs )/.test(line),
    );
    expect(direct.map(([name]) => name)).toEqual(['version']);
  });

  test('a build after npm has installed links every workspace package that a bundled one needs', () => {
    const require = createRequire(import.meta.url);
    const bundled: string[] = require(`${scripts}/prepare.cjs`).BUNDLED_PACKAGES;
    const missing = bundled
      .flatMap((name) => Object.keys(require(`../../packages/${name}/package.json`).dependencies ?? {}))
      .filter((name) => name.startsWith('@mendlog/') && !bundled.includes(name.slice('@mendlog/'.length)));
    expect(missing).toEqual([]);
  });

  test('an unknown command gives a one-line error and status 1', () => {
    const { status, stderr } = spawnSync(process.execPath, [`${scripts}/bootstrap.cjs`, 'fly'], {
      encoding: 'utf8',
    });
    expect(status).toBe(1);
    expect(stderr).toBe(
      'There is no command "fly": use one of start, mendlog, load-test, integration-test, audit-service, job-service, bench, chaos, sim, test, check, build, docs, notices, pack, release:pack, prepare, format.\n',
    );
  });
});

describe('lock', () => {
  const { withLock } = createRequire(import.meta.url)(`${scripts}/lock.cjs`) as Lock;
  let folder: string;
  let file: string;

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'mendlog-lock-'));
    file = join(folder, 'lock');
  });
  afterEach(() => rm(folder, { recursive: true }));

  test('a lock whose owner is dead is taken over', async () => {
    const { pid } = runNode('');
    await writeFile(file, String(pid));
    await expect(
      withLock(
        file,
        () => {},
        () => 'worked',
      ),
    ).resolves.toBe('worked');
  });

  test('concurrent processes hold the lock one at a time (processes=4)', async () => {
    const { pid } = runNode('');
    await writeFile(file, String(pid));
    const events = join(folder, 'events');
    const program = `
      const fs = require('node:fs');
      const pause = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
      require(${JSON.stringify(join(scripts, 'lock.cjs'))}).withLock(${JSON.stringify(file)}, () => {}, () => {
        fs.appendFileSync(${JSON.stringify(events)}, 'in ');
        pause();
        fs.appendFileSync(${JSON.stringify(events)}, 'out ');
      });
    `;
    const { status } = runNode(
      `
      const { spawn } = require('node:child_process');
      for (let i = 0; i < 4; i += 1) {
        spawn(process.execPath, ['--eval', process.argv[1]]).on('exit', (code) => { process.exitCode ||= code; });
      }
    `,
      [program],
    );
    expect(status).toBe(0);
    const { stdout } = runNode(`process.stdout.write(fs.readFileSync(${JSON.stringify(events)}))`);
    expect(stdout.trim()).toBe('in out in out in out in out');
  });
});
