// The npm scripts that run for long stop with npm, although a shell is between the two.
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { awkwardLog } from '@mendlog/test-support/logs';
import { Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

interface Script {
  readonly args: (port: string, folder: string) => readonly string[];
  /** What it prints only if it has run to its end. The others outlast the test unless they are stopped. */
  readonly lastWords?: string;
}

const SCRIPTS: Readonly<Record<string, Script>> = {
  start: { args: (port, folder) => ['--base-port', port, '--input', awkwardLog(folder, 'made.log')] },
  mendlog: { args: (port, folder) => ['dev', '--base-port', port, '--data', join(folder, 'dev')] },
  'load-test': { args: (port) => ['--base-port', port, '--seconds', '600'] },
  'integration-test': { args: () => [], lastWords: 'all ok' },
  bench: { args: () => ['load', '--seconds', '600'] },
  chaos: { args: () => ['--seconds', '600'] },
  'audit-service': { args: () => [] },
  'job-service': { args: () => [] },
};

/** The parent of each process that has not ended. */
function parents(): Map<number, number> {
  const table = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,stat='], { encoding: 'utf8' });
  return new Map(
    [...table.matchAll(/(\d+) +(\d+) +[^Z\s]/g)].map(([, pid, parent]) => [Number(pid), Number(parent)]),
  );
}

function descendantsOf(ancestor: number, all = parents()): number[] {
  return [...all].flatMap(([pid, parent]) => (parent === ancestor ? [pid, ...descendantsOf(pid, all)] : []));
}

test.each(
  Object.entries(SCRIPTS).flatMap(([name, script]) =>
    ['Ctrl-C', 'SIGTERM'].map((how) => ({ name, how, ...script })),
  ),
)('npm scripts: $how stops every process (script=$name)', async ({ name, how, args, lastWords }) => {
  using folder = temporaryFolder();
  const port = await freeBasePort();
  await using nodes = new Nodes(folder.path, port);
  const isClient = name === 'load-test';
  if (isClient) await nodes.start();
  await using npm = startCommand('npm', ['run', '--silent', name, '--', ...args(`${port}`, folder.path)], {
    cwd: resolve(import.meta.dirname, '../..'),
    env: { TMPDIR: folder.path, DATA_DIR: folder.path, PORT: `${port}` },
  });
  const { children } = await eventually(
    'the script to be at work',
    () => ({ children: descendantsOf(npm.pid), stdout: npm.stdout, stderr: npm.stderr }),
    ({ children, stdout }) => (isClient ? stdout !== '' : children.length >= 4),
  );
  if (how === 'Ctrl-C') npm.killGroup('SIGINT');
  else npm.kill('SIGTERM');
  // The script holds npm's output open for as long as it runs.
  const { stdout } = await npm.ended;
  if (lastWords !== undefined) expect(stdout).not.toContain(lastWords);
  await eventually(
    'its children to end',
    () => children.filter((pid) => parents().has(pid)),
    (left) => left.length === 0,
  );
});
