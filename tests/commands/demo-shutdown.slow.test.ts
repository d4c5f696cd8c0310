// Early termination of the demo: by a signal, by a closed pipe, or by being killed.
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expectNothingRuns } from '@mendlog/test-support/account';
import { MAIN, mendlog, startCommand, untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { awkwardLog } from '@mendlog/test-support/logs';
import { areFree, freeBasePort } from '@mendlog/test-support/ports';
import { processesWith } from '@mendlog/test-support/processes';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';

const TIMEOUT_MS = 90_000;

/** What the demo has said at each moment of its story at which it is interrupted. */
const MOMENTS = {
  starting: 'Mendlog: ',
  writing: 'Input: ',
  'node3 dead': '2. node3 killed',
  healing: '4. node3 is back',
  'still serving': 'keeps serving until Ctrl-C',
};

describe('shutdown', () => {
  test.each(Object.entries(MOMENTS))(
    'shutdown: Ctrl-C stops all processes and cleans up (moment=%s)',
    async (_moment, said) => {
      using folder = temporaryFolder();
      using temporary = temporaryFolder();
      const basePort = await freeBasePort();
      const args = ['demo', '--base-port', String(basePort), '--input', awkwardLog(folder.path, 'made.log')];
      await using command = mendlog(args, { env: { TMPDIR: temporary.path } });
      await untilPrinted(command, said);
      command.killGroup('SIGINT');
      const { status, signal, stderr } = await command.ended;
      expect({ status, signal, stderr }).toEqual({ status: 130, signal: null, stderr: '' });
      await expectNothingRuns(basePort);
      expect(readdirSync(temporary.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'shutdown: repeated Ctrl-C does not interrupt the cleanup (signals=3)',
    async () => {
      using folder = temporaryFolder();
      using temporary = temporaryFolder();
      const basePort = await freeBasePort();
      const args = ['demo', '--base-port', String(basePort), '--input', awkwardLog(folder.path, 'made.log')];
      await using command = mendlog(args, { env: { TMPDIR: temporary.path } });
      await untilPrinted(command, MOMENTS.writing);
      for (let i = 0; i < 3; i++) command.killGroup('SIGINT');
      const { status, stderr } = await command.ended;
      expect({ status, stderr }).toEqual({ status: 130, stderr: '' });
      await expectNothingRuns(basePort);
      expect(readdirSync(temporary.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each([
    ['starting', MOMENTS.starting],
    ['node3 dead', MOMENTS['node3 dead']],
    ['still serving', MOMENTS['still serving']],
  ])(
    'shutdown: Ctrl-C stops the demo under npm start (moment=%s)',
    async (_moment, said) => {
      using folder = temporaryFolder();
      using temporary = temporaryFolder();
      const basePort = await freeBasePort();
      const args = ['--base-port', String(basePort), '--input', awkwardLog(folder.path, 'made.log')];
      await using command = startCommand('npm', ['start', '--silent', '--', ...args], {
        cwd: resolve(import.meta.dirname, '../..'),
        // npm would put its compile cache into the temporary directory.
        env: { TMPDIR: temporary.path, NODE_COMPILE_CACHE: folder.path },
      });
      await untilPrinted(command, said);
      command.killGroup('SIGINT');
      const { status, signal, stderr } = await command.ended;
      // npm ends as the script's shell does: with the demo's status, or by SIGINT, which a terminal also shows as 130.
      expect({ status: signal === 'SIGINT' ? 130 : status, stderr }).toEqual({ status: 130, stderr: '' });
      await expectNothingRuns(basePort);
      expect(readdirSync(temporary.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each(['SIGTERM', 'SIGHUP'] as const)(
    'shutdown: a signal sent only to the demo also stops its child processes (signal=%s)',
    async (signal) => {
      using folder = temporaryFolder();
      using temporary = temporaryFolder();
      const basePort = await freeBasePort();
      const args = ['demo', '--base-port', String(basePort), '--input', awkwardLog(folder.path, 'made.log')];
      await using command = mendlog(args, { env: { TMPDIR: temporary.path } });
      await untilPrinted(command, MOMENTS['node3 dead']);
      command.kill(signal);
      const { status, stderr } = await command.ended;
      expect({ status, stderr }).toEqual({ status: signal === 'SIGTERM' ? 143 : 129, stderr: '' });
      await expectNothingRuns(basePort);
      expect(readdirSync(temporary.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each(Object.entries(MOMENTS))(
    'shutdown: SIGKILL of the demo ends every process that it started (moment=%s)',
    async (_moment, said) => {
      using folder = temporaryFolder();
      const basePort = await freeBasePort();
      const data = join(folder.path, 'data');
      const input = awkwardLog(folder.path, 'made.log');
      const args = ['demo', '--base-port', String(basePort), '--input', input, '--data', data];
      await using command = mendlog(args);
      await untilPrinted(command, said);
      command.kill('SIGKILL');
      await command.ended;
      await eventually(
        'all processes to end',
        () => processesWith(`http://127.0.0.1:${basePort + 1}`),
        (left) => left.length === 0,
      );
      // A process that is exiting loses its command line before its sockets.
      await eventually('their ports to be released', () => areFree(basePort), Boolean);
      await expectNothingRuns(basePort);
    },
    TIMEOUT_MS,
  );

  test.each(['SIGINT', 'SIGTERM'] as const)(
    'shutdown: a node and a gateway shut down gracefully on a signal (signal=%s)',
    async (signal) => {
      using folder = temporaryFolder();
      const basePort = await freeBasePort();
      const peer = `node1=http://127.0.0.1:${basePort + 1}`;
      const listen = ['--listen', `127.0.0.1:${basePort + 1}`, '--peer', peer];
      await using node = mendlog(['serve', '--id', 'node1', '--data', join(folder.path, 'data'), ...listen]);
      await using gateway = mendlog(['gateway', '--listen', `127.0.0.1:${basePort}`, '--peer', peer]);
      for (const command of [node, gateway]) {
        await untilPrinted(command, ' listens on ');
        command.killGroup(signal);
        expect(await command.ended).toMatchObject({ status: 0, signal: null });
      }
      await expectNothingRuns(basePort);
      // The lock goes with the node that held it.
      expect(readdirSync(join(folder.path, 'data'))).not.toContain('LOCK');
    },
    TIMEOUT_MS,
  );

  test(
    'shutdown: the demo exits silently when its output pipe is closed',
    async () => {
      using folder = temporaryFolder();
      using temporary = temporaryFolder();
      const basePort = await freeBasePort();
      const demo = `'${process.execPath}' '${MAIN}' demo --base-port ${basePort} --input '${awkwardLog(folder.path, 'made.log')}'`;
      await using command = startCommand('bash', ['-c', `${demo} | head -n 1`], {
        env: { TMPDIR: temporary.path },
      });
      const { stdout, stderr } = await command.ended;
      expect({ stdout, stderr }).toEqual({
        stdout: 'Mendlog: three nodes, one of them about to die.\n',
        stderr: '',
      });
      await eventually(
        'the demo to remove its folder',
        () => readdirSync(temporary.path),
        (left) => left.length === 0,
      );
      await expectNothingRuns(basePort);
    },
    TIMEOUT_MS,
  );
});
