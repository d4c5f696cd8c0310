// A node and a gateway whose standard streams take no output.
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync, unlinkSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { MAIN, mendlog, startCommand, untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { pidsWith } from '@mendlog/test-support/processes';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';

/** Repeats a call on a non-blocking pipe until it would block. */
function untilBlocked(call: () => number): void {
  try {
    while (call() > 0);
  } catch (error) {
    expect(error).toMatchObject({ code: 'EAGAIN' });
  }
}

/** Creates a full named pipe. `read()` returns all that it has taken since. */
function fullPipe(path: string) {
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  untilBlocked(() => writeSync(fd, '\n'.repeat(4096)));
  const chunk = Buffer.alloc(65_536);
  let text = '';
  const read = (): string => {
    untilBlocked(() => {
      const length = readSync(fd, chunk);
      text += chunk.toString('utf8', 0, length);
      return length;
    });
    return text.trimStart();
  };
  const dispose = (): void => {
    closeSync(fd);
    // rmSync would read the pipe's status, after which Node.js ignores symbolic links in the next import.
    unlinkSync(path);
  };
  return { read, [Symbol.dispose]: dispose };
}

/** Runs `script`, in which `$SERVER` is the command of a node or of a gateway. Resolves once that is ready. */
async function startServer(cwd: string, kind: string, script: string) {
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const node = kind === 'gateway' ? await createNode({ dataDir: join(cwd, 'data') }) : undefined;
  const args = node === undefined ? 'serve --id node1 --data data' : `gateway --peer node1=${node.url}`;
  const env = { SERVER: `${process.execPath} ${MAIN} ${args} --listen ${listen}`, SHELL: '/bin/bash' };
  const command = startCommand('bash', ['-c', script], { cwd, env });
  const url = `http://${listen}`;
  const dispose = async () => {
    for (const pid of pidsWith(`--listen ${listen}`)) process.kill(pid, 'SIGKILL');
    await command[Symbol.asyncDispose]();
    await node?.close();
  };
  const isReady = async () => (await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(1000) })).ok;
  await eventually('the server', isReady).catch((error) => dispose().then(() => Promise.reject(error)));
  /** Makes a call that is audited. */
  const audit = async () => {
    await using client = createClient({ nodes: [url] });
    await client.createPartition('orders');
  };
  const signal = (name: NodeJS.Signals) =>
    pidsWith(`--listen ${listen}`).map((pid) => process.kill(pid, name));
  return { url, command, audit, signal, [Symbol.asyncDispose]: dispose };
}

describe.runIf(process.platform === 'linux').each(['node', 'gateway'])('log (%s)', (kind) => {
  test.each([
    ['a full pipe', 'exec $SERVER &>pipe'],
    ['a closed pipe', 'exec 3> >(:); wait $!; exec $SERVER >&3 2>&3'],
    ['a full disk', 'exec $SERVER &>/dev/full'],
    // Ctrl-S stops the terminal.
    [
      'a stopped terminal',
      `{ printf '\\023'; sleep 600; } | { script -qec 'sleep 0.3; exec $SERVER' /dev/null; echo "status $?"; }`,
    ],
  ])('log: it serves, and stops on SIGTERM, with output to %s', async (output, script) => {
    using folder = temporaryFolder();
    using _pipe = fullPipe(join(folder.path, 'pipe'));
    await using server = await startServer(folder.path, kind, script);
    await server.audit();
    const metrics = await (await fetch(`${server.url}/metrics`)).text();
    const labels = kind === 'node' ? 'kind="audit",node="node1"' : 'kind="audit"';
    expect(metrics).toContain(
      `mendlog_log_lines_dropped_total{${labels}} ${output === 'a closed pipe' ? 1 : 0}\n`,
    );
    server.signal('SIGTERM');
    if (output === 'a stopped terminal')
      expect(await untilPrinted(server.command, 'status')).toBe('status 0\n');
    else expect(await server.command.ended).toMatchObject({ status: 0 });
  });

  test.each([
    ['SIGHUP', 0, 'stopping on SIGHUP'],
    ['SIGUSR2', 1, 'Error: a crash'],
  ] as const)(
    'log: the last lines reach a pipe that is read only at the exit (%s)',
    async (signal, status, last) => {
      using folder = temporaryFolder();
      using pipe = fullPipe(join(folder.path, 'pipe'));
      writeFileSync(
        join(folder.path, 'hooks.cjs'),
        `process.on('SIGUSR2', () => { throw new Error('a crash'); });
      process.on('exit', () => require('node:fs').writeSync(1, 'exiting'));`,
      );
      await using server = await startServer(
        folder.path,
        kind,
        'NODE_OPTIONS="-r ./hooks.cjs" exec $SERVER 2>pipe',
      );
      await server.audit();
      server.signal(signal);
      await untilPrinted(server.command, 'exiting');
      await eventually('the last line', () => pipe.read().includes(last));
      expect(pipe.read()).toContain('"msg":"audit"');
      expect(await server.command.ended).toMatchObject({ status });
    },
  );
});

test('serve: a signal ends the wait for the data directory', async () => {
  using folder = temporaryFolder();
  await using _owner = await createNode({ dataDir: folder.path });
  await using waiting = mendlog(
    ['serve', '--id', 'node1', '--data', folder.path, '--listen', '127.0.0.1:0'],
    {
      env: { MENDLOG_STARTUP_WAIT_MS: '600000' },
    },
  );
  await untilPrinted(waiting, 'waiting for the data directory');
  waiting.kill('SIGTERM');
  expect(await waiting.ended).toMatchObject({ stdout: '' });
});

test('serve: a signal that arrives while the command loads prevents the wait', async () => {
  using folder = temporaryFolder();
  await using _owner = await createNode({ dataDir: join(folder.path, 'data') });
  const hook = join(folder.path, 'hook.cjs');
  writeFileSync(
    hook,
    `process.on('newListener', (name) => name === 'SIGTERM' && process.nextTick(() => process.emit(name)));`,
  );
  await using waiting = mendlog(
    ['serve', '--id', 'node1', '--data', join(folder.path, 'data'), '--listen', '127.0.0.1:0'],
    { env: { MENDLOG_STARTUP_WAIT_MS: '600000', NODE_OPTIONS: `-r ${hook}` } },
  );
  expect(await waiting.ended).toMatchObject({ status: 0, stdout: '' });
});

test.runIf(process.platform === 'linux').each(['serve --id node1 --data data', 'gateway'])(
  'exit: a DNS lookup that never ends does not keep a drained server alive (%s)',
  async (command) => {
    using folder = temporaryFolder();
    // Opening a pipe that has no writer blocks a thread of the pool, as a lookup does.
    execFileSync('mkfifo', [join(folder.path, 'silent')]);
    writeFileSync(
      join(folder.path, 'hook.cjs'),
      `const dns = require('node:dns');
      const { lookup } = dns;
      dns.lookup = (name, ...rest) =>
        name === 'peer.invalid' ? require('node:fs').open('silent', () => {}) : lookup(name, ...rest);`,
    );
    const listen = `127.0.0.1:${await freeBasePort()}`;
    writeFileSync(join(folder.path, 'secret'), 'a secret that is long enough for a cluster', { mode: 0o600 });
    const own = command === 'gateway' ? '' : ` --peer node1=http://${listen}`;
    const args = `${command} --secret-file secret --listen ${listen}${own} --peer node2=http://peer.invalid:1`;
    await using server = mendlog(args.split(' '), {
      cwd: folder.path,
      env: { NODE_OPTIONS: '-r ./hook.cjs' },
    });
    await untilPrinted(server, ' listens on ');
    server.kill('SIGTERM');
    expect(await server.ended).toMatchObject({ status: 0 });
    unlinkSync(join(folder.path, 'silent'));
  },
);
