// The chaos command as a process: one fault of each kind, a history that anyone can check, and nothing left behind.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Command, startCommand, untilPrinted } from '@mendlog/test-support/command';
import { processesWith } from '@mendlog/test-support/processes';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';

const CHAOS = resolve(import.meta.dirname, '../../packages/chaos/src/main.ts');
const CHECK_HISTORY = resolve(import.meta.dirname, '../../packages/sim/src/check-history.ts');
const TIMEOUT_MS = 180_000;
/** All but the disk faults, which take a C compiler. */
const KINDS = [
  'kill',
  'restart',
  'kill-all',
  'wipe',
  'restore',
  'rollback',
  'stop',
  'isolate',
  'refuse',
  'split',
  'one-way',
  'slow',
  'throttle',
  'no-dial',
  'clock',
  'twin',
];

/** Temporary files go to the folder. */
function chaos(args: readonly string[], folder: string): Command {
  return startCommand(process.execPath, [CHAOS, ...args], { env: { TMPDIR: folder } });
}

function lastLine(stdout: string): string {
  return stdout.trimEnd().split('\n').at(-1) ?? '';
}

describe('chaos', () => {
  test(
    'chaos: no call fails in a rolling restart, in an ordinary or a serial partition',
    async () => {
      using folder = temporaryFolder();
      const history = join(folder.path, 'history.jsonl');
      const args = ['--seconds', '10', '--seed', '7', '--schedule', 'rolling', '--history', history];
      await using command = chaos(args, folder.path);
      const { status, stdout, stderr } = await command.ended;
      expect({ status, stderr }, stdout).toEqual({ status: 0, stderr: '' });
      expect(lastLine(stdout)).toMatch(
        / ok, 0 fail, \d+ unknown, \d+ conflict\).* restart [1-9].*; 0 violations$/,
      );
      expect(stdout.match(/I44 +the order of a [a-z ]+: 0 violations, [1-9]/g), stdout).toHaveLength(4);
      const unknown = readFileSync(history, 'utf8').match(/^\{"client".*"outcome":"unknown"\}$/gm) ?? [];
      expect(unknown).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'chaos: all checks pass under one fault of each kind, and calls succeed during the faults (seconds=8, clients=8)',
    async () => {
      using folder = temporaryFolder();
      const history = join(folder.path, 'history.jsonl');
      const args = ['--seconds', '8', '--seed', '7', '--schedule', 'one-of-each', '--history', history];
      await using command = chaos(args, folder.path);
      const { status, stdout, stderr } = await command.ended;
      expect({ status, stderr }, stdout).toEqual({ status: 0, stderr: '' });
      const last = lastLine(stdout);
      expect(last).toMatch(/; 0 violations$/);
      for (const kind of KINDS) expect(last).toMatch(new RegExp(`[ ,]${kind} 1[,;]`));
      // How many is up to the machine.
      expect(Number(/operations \((\d+) ok/.exec(last)?.[1])).toBeGreaterThan(0);
      // The data of the nodes are gone, and nobody uses them any more.
      expect(readdirSync(folder.path)).toEqual(['history.jsonl']);
      expect(processesWith(folder.path)).toEqual([]);

      await using check = startCommand(process.execPath, [CHECK_HISTORY, history]);
      const checked = await check.ended;
      expect(checked.status, checked.stdout).toBe(0);
      expect(checked.stdout).toContain('9 final reads');
      expect(checked.stdout).toMatch(/conditions: 0 violations, [1-9]/);
    },
    TIMEOUT_MS,
  );

  test(
    'chaos: all checks pass while nodes are added and removed',
    async () => {
      using folder = temporaryFolder();
      const args = [
        '--seconds',
        '12',
        '--seed',
        '7',
        '--clients',
        '4',
        '--faults',
        'slow,clock',
        '--members',
      ];
      await using command = chaos(args, folder.path);
      const { status, stdout, stderr } = await command.ended;
      expect({ status, stderr }, stdout).toEqual({ status: 0, stderr: '' });
      expect(stdout).toMatch(/^ +change \{"add":\["node4"\]/m);
      expect(lastLine(stdout)).toMatch(/; 0 violations$/);
      expect(processesWith(folder.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each(['SIGINT', 'SIGTERM'] as const)(
    'chaos: a signal stops all of its processes (%s)',
    async (signal) => {
      using folder = temporaryFolder();
      await using command = chaos(['--seconds', '60', '--seed', '7'], folder.path);
      await untilPrinted(command, ' kill ', 'stdout');
      command.killGroup(signal);
      const { status, stderr } = await command.ended;
      expect({ status, stderr }).toEqual({ status: signal === 'SIGINT' ? 130 : 143, stderr: '' });
      expect(readdirSync(folder.path)).toEqual([]);
      expect(processesWith(folder.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each([
    [['--seconds', 'long'], '--seconds is "long": expected an integer from 5 to 86400'],
    [['--seed', '-1'], /--seed/],
    [['--schedule', 'worst'], '--schedule is "worst": expected one of random, one-of-each, rolling'],
    [['--faults', 'kill,worst'], /^chaos: --faults has "worst": expected some of kill, restart, /],
    [['--clients', '65'], '--clients is "65": expected an integer from 1 to 64'],
    [['--keepers', '17'], '--keepers is "17": expected an integer from 0 to 16'],
  ])('chaos: an invalid option gives a one-line error and the usage text (%s)', async (args, sentence) => {
    using folder = temporaryFolder();
    await using command = chaos(args, folder.path);
    const { status, stdout, stderr } = await command.ended;
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
    expect(stderr).toMatch(/^chaos: [^\n]+; npm run chaos [^\n]+\n$/);
    expect(stderr).toEqual(
      typeof sentence === 'string' ? expect.stringContaining(sentence) : expect.stringMatching(sentence),
    );
    expect(readdirSync(folder.path)).toEqual([]);
  });

  test('chaos: an unwritable history file gives a one-line error before anything starts', async () => {
    using folder = temporaryFolder();
    const args = ['--seconds', '5', '--history', join(folder.path, 'missing', 'history.jsonl')];
    await using command = chaos(args, folder.path);
    const { status, stderr } = await command.ended;
    expect(status).toBe(2);
    expect(stderr).toMatch(/^chaos: [^\n]*ENOENT[^\n]*\n$/);
    expect(readdirSync(folder.path)).toEqual([]);
  });
});
