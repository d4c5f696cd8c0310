// Two containers on one volume, as in a rolling deployment, each in its own PID namespace. Needs root.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expectOneSentence } from '@mendlog/test-support/account';
import { type Command, MAIN, startCommand, untilPrinted } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

/** Runs `mendlog` as a container does: as the first process in its own PID namespace. */
function contained(args: readonly string[]): Command {
  const container = ['--pid', '--fork', '--mount-proc', '--kill-child'];
  return startCommand('unshare', [...container, process.execPath, MAIN, ...args]);
}

test('containers: a second container on the same volume is refused until the first has exited', async () => {
  using folder = temporaryFolder();
  const data = join(folder.path, 'data');
  const serve = ['serve', '--id', 'n1', '--data', data, '--listen', '127.0.0.1:0'];
  const untilServes = async (command: Command) => await untilPrinted(command, ' listens on ');
  {
    await using first = contained(serve);
    await untilServes(first);
    for (const args of [serve, ['check', '--data', data]]) {
      await using second = contained(args);
      expectOneSentence(
        await second.ended,
        /^the data directory .* is in use by process \d+ on .* \(node n1\); stop it first$/,
      );
    }
    first.killGroup('SIGTERM');
    expect(await first.ended).toMatchObject({ status: 0 });
  }
  {
    await using killed = contained(serve);
    await untilServes(killed);
  }
  await using next = contained(serve);
  await untilServes(next);
  expect(existsSync(join(data, 'set-aside'))).toBe(false);
});
