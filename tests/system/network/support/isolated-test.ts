// Runs a test again in network, mount and PID namespaces of its own, where it has no route to anywhere and its own
// resolver files. When it ends in any way, the kernel removes every process and namespace that it made. Needs root.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { ROOT } from '../../../tiers.ts';

const ETC_FILES = {
  hosts: '127.0.0.1 localhost\n',
  'nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
  'resolv.conf': '',
};
const UNSHARE = '--pdeathsig KILL unshare --net --mount --pid --fork --kill-child --mount-proc'.split(' ');
const SETUP = [
  // `ip netns` keeps its namespaces under /run. /etc/resolv.conf may be a link into it, so it cannot be replaced whole.
  'mkdir -p /run/netns',
  'mount -t tmpfs tmpfs /run/netns',
  ...Object.keys(ETC_FILES).map((file) => `mount --bind "$ISOLATED_FOLDER/${file}" /etc/${file}`),
  'ip link set lo up',
  'exec "$@"',
].join('\n');
/** Below the timeout of the outer test, so that the inner one reports where it was. */
const INNER_TIMEOUT_MS = 150_000;

/** The body gets a temporary folder, whose `resolv.conf` is /etc/resolv.conf. */
export function isolatedTest(name: string, body: (folder: string) => Promise<void>): void {
  const { ISOLATED_TEST, ISOLATED_FOLDER } = process.env;
  if (ISOLATED_FOLDER === undefined) test(name, ({ task }) => runIsolated(task.file.filepath, name));
  else if (ISOLATED_TEST === name) test(name, () => body(ISOLATED_FOLDER), INNER_TIMEOUT_MS);
}

async function runIsolated(file: string, name: string): Promise<void> {
  using folder = temporaryFolder();
  for (const [etcFile, text] of Object.entries(ETC_FILES)) writeFileSync(join(folder.path, etcFile), text);
  const vitest = [process.execPath, join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', file];
  await using command = startCommand('setpriv', [...UNSHARE, 'sh', '-ec', SETUP, 'sh', ...vitest], {
    cwd: ROOT,
    env: { ISOLATED_TEST: name, ISOLATED_FOLDER: folder.path, NO_COLOR: '1', NODE_EXTRA_CA_CERTS: '' },
  });
  const { status, stdout, stderr } = await command.ended;
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/Tests +1 passed/);
}
