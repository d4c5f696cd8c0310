// The settings in the manual, with the real senders: through a restart of Mendlog, up to a firing alert.
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { type Command, mendlog, runMendlog, startCommand } from '@mendlog/test-support/command';
import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { numbered, portOf, stopCleanly } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startWebhook } from '@mendlog/test-support/webhook';
import { expect, test } from 'vitest';
import { startRsyslog } from './support/rsyslog.js';
import { runTool } from './support/tool.js';

const LINES = 200;
const secret = 'a secret for the tests of senders';
/** The senders are five hours behind UTC. */
const ZONE = { TZ: 'EST5' };

const rsyslog = (cwd: string, settings: string) => startRsyslog(cwd, settings, ZONE);

function syslogNg(cwd: string, settings: string): Command {
  writeFileSync(
    join(cwd, 'conf'),
    `@version: current\nsource s_src { unix-dgram("${cwd}/socket"); };\n${settings}`,
  );
  const files = ['f conf', 'R persist', 'p pid', 'c control'].flatMap((file) => [
    `-${file[0]}`,
    join(cwd, file.slice(2)),
  ]);
  return startCommand('syslog-ng', ['--foreground', '--no-caps', '--stderr', ...files], { env: ZONE });
}

/** Logs a steady stream of errors with the documented Python handler. */
async function logErrors(cwd: string, messages: readonly string[]): Promise<void> {
  await eventually('the socket', () => existsSync(join(cwd, 'socket')), Boolean);
  const script = [
    'import logging, sys, time',
    'from logging.handlers import SysLogHandler',
    `logging.root.addHandler(${docBlocks('details/ingest.md', 'python')[0]?.replace('/dev/log', 'socket')})`,
    'for message in sys.argv[1:]: logging.error("shop: " + message); time.sleep(0.003)',
  ];
  expect(await runTool('python3', ['-c', script.join('\n'), ...messages], { cwd })).toEqual({
    status: 0,
    output: '',
  });
}

test.each([
  { page: 'details/ingest.md', file: 'rsyslog.conf', start: rsyslog, host: 'hostname' },
  { page: 'logs.md', file: 'rsyslog.conf', start: rsyslog, host: 'fromhost' },
  { page: 'logs.md', file: 'syslog-ng.conf', start: syslogNg, host: 'hostname' },
])(
  'documented settings: no message, level, host or time is lost ($file in $page)',
  async ({ page, file, start, host }) => {
    using folder = temporaryFolder();
    const [cwd, port] = [folder.path, await freeBasePort()];
    const listen = `127.0.0.1:${port}`;
    const startNode = () =>
      createNode({ id: 'n1', dataDir: join(cwd, 'data'), listen, secret, access: 'tokens' });
    await using node = await startNode();
    await using client = createClient({ nodes: [node.url], secret });
    const { token } = await client.createToken('sender', { append: ['syslog'], read: ['syslog'] });
    const env = { MENDLOG_CLUSTER: node.url, MENDLOG_TOKEN: token };
    const startShipper = () =>
      page === 'details/ingest.md'
        ? mendlog(['ship', 'syslog', '--syslog', `tcp://:${port + 1}`], { env })
        : undefined;
    const [documented = ''] = docBlocks(page, `text ${file}`);
    const settings = documented
      .replace('5514', `${port + 1}`)
      .replace('localhost:8080', listen)
      .replace('/var/lib/syslog-ng', cwd)
      .replace('TOKEN', token);
    const log = (phase: string) => logErrors(cwd, numbered(phase, LINES));
    const untilStored = (messages: string[], toTimeMs?: number) => {
      const missing = async () => {
        const query = `_level:error ${host}:* | stats by (_message) count()`;
        const { rows } = await client.query('syslog', query, { toTimeMs });
        return messages.filter((message) => !rows.some(({ _message }) => _message === message));
      };
      return eventually('the missing errors', missing, ({ length }) => length === 0);
    };

    await using shipper = startShipper();
    if (shipper !== undefined) await portOf(shipper, 'tcp');
    await using sender = start(cwd, settings);
    const stopReceivers = async () => {
      await untilStored(['stopping 0']);
      if (shipper !== undefined) await stopCleanly(shipper);
      await node.close();
    };
    await Promise.all([log('stopping'), stopReceivers()]);
    await log('down');
    const restartSender = async () => {
      // What the daemon has not read from its socket is lost when it stops, so other messages follow.
      await logErrors(cwd, Array(LINES).fill('down 0'));
      await stopCleanly(sender);
      rmSync(join(cwd, 'socket'), { force: true });
      return start(cwd, settings);
    };
    // As the manual says, rsyslog discards the batch that it is retrying when it is stopped.
    await using _restartedSender = start === syslogNg ? await restartSender() : undefined;
    await log('still down');
    const outageEndMs = Date.now();
    await using _restartedNode = await startNode();
    await using _restartedShipper = startShipper();
    await log('up');
    await untilStored(['stopping', 'down', 'still down', 'up'].flatMap((phase) => numbered(phase, LINES)));
    // They are dated by when they were logged.
    await untilStored(numbered('down', LINES), outageEndMs);

    using webhook = await startWebhook();
    const alert = ['alert', 'syslog', '_level:>=error', '--above', `${4 * LINES - 1}`, '--once'];
    expect(await runMendlog([...alert, '--webhook', webhook.url], { env })).toMatchObject({
      status: 0,
      stderr: '',
    });
    expect(await webhook.until(1)).toEqual([expect.stringContaining('*Firing*')]);
  },
);

/** Runs a sender that writes app.log, and stops it. Resolves to the number of errors that it has logged. */
async function logToFile(cwd: string, block: string, phase: string): Promise<number> {
  const [sample = ''] = docBlocks('logs.md', block);
  if (block.startsWith('js')) {
    writeFileSync(join(cwd, 'app.mjs'), sample);
    expect(await runTool(process.execPath, ['app.mjs'], { cwd })).toEqual({ status: 0, output: '' });
    return 1;
  }
  const file = join(cwd, 'app.log');
  await using sender = rsyslog(cwd, sample.replace('/var/log/all.log', file));
  await logErrors(cwd, numbered(phase, LINES));
  await eventually(
    'the last message',
    () => readFileSync(file, 'utf8').includes(`${phase} ${LINES - 1}`),
    Boolean,
  );
  await stopCleanly(sender);
  rmSync(join(cwd, 'socket'), { force: true });
  return LINES;
}

test.each(['js winston.mjs', 'js otel.mjs', 'text rsyslog-file.conf'])(
  'documented settings: a sender that restarts during an outage loses nothing through a file (%s)',
  async (block) => {
    using folder = temporaryFolder();
    const [cwd, listen] = [folder.path, `127.0.0.1:${await freeBasePort()}`];
    symlinkSync(join(import.meta.dirname, '../node_modules'), join(cwd, 'node_modules'));
    const env = { MENDLOG_CLUSTER: `http://${listen}` };
    await using _shipper = mendlog(['ship', 'app', join(cwd, 'app.log'), '--state', join(cwd, 'state')], {
      env,
    });
    const count = (await logToFile(cwd, block, 'first')) + (await logToFile(cwd, block, 'second'));
    await using _node = await createNode({ id: 'n1', dataDir: join(cwd, 'data'), listen });
    await eventually(
      'the alert',
      () => runMendlog(['alert', 'app', '_level:error', '--once'], { env }),
      ({ stdout }) => stdout.includes(`firing: ${count} matches`),
    );
  },
);
