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
import { documentedRsyslog, startRsyslog } from './support/rsyslog.ts';
import { runTool } from './support/tool.ts';

const LINES = 200;
const secret = 'a secret for the tests of senders';
/** The senders are five hours behind UTC. */
const ZONE = { TZ: 'EST5' };

const rsyslog = (cwd: string, settings: string) => startRsyslog(cwd, settings, ZONE);

function syslogNg(cwd: string, settings: string, sources = ''): Command {
  writeFileSync(
    join(cwd, 'conf'),
    `@version: current\nsource s_src { unix-dgram("${cwd}/socket"); ${sources} };\n${settings}`,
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
    docBlocks('details/ingest.md', 'python')[0]?.replace('/dev/log', 'socket'),
    'logging.root.addHandler(handler)',
    'for message in sys.argv[1:]: logging.error(message); time.sleep(0.003)',
  ];
  expect(await runTool('python3', ['-c', script.join('\n'), ...messages], { cwd })).toEqual({
    status: 0,
    output: '',
  });
}

const documentedSettings = (page: string, file: string): string =>
  file.startsWith('rsyslog') ? documentedRsyslog(page, file) : docBlocks(page, `text ${file}`).join('\n');

const NETWORK_RECIPES = [
  { page: 'details/ingest.md', file: 'rsyslog.conf', start: rsyslog },
  { page: 'logs.md', file: 'rsyslog.conf', start: rsyslog },
  { page: 'logs.md', file: 'syslog-ng.conf', start: syslogNg },
];

test.each(NETWORK_RECIPES)(
  'documented settings: no message, level, host or time is lost ($file in $page)',
  async ({ page, file, start }) => {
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
    const settings = documentedSettings(page, file)
      .replace('5514', `${port + 1}`)
      .replace('localhost:8080', listen)
      .replace('/var/lib/syslog-ng', cwd)
      .replace('TOKEN', token);
    const log = (phase: string) => logErrors(cwd, numbered(phase, LINES));
    const untilStored = (messages: string[], toTimeMs?: number) => {
      const missing = async () => {
        const query = '_level:error hostname:* app:=shop | stats by (_message) count()';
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

/** What Python's handler sends with various formatters, and what a query must find in it. */
const MESSAGES = [
  { text: 'ERROR:shop:Timeout talking to bank', filter: '_level:error -app:ERROR' },
  { text: 'payment failed', filter: '_level:error -app:payment -hostname:payment' },
  { text: 'refund failed: no card', filter: '-app:failed -hostname:refund' },
  { text: '1 item is missing from the cart today', filter: '_level:error' },
  { text: 'cart[0] is empty', filter: '-pid:0' },
  {
    text: '{"level":"WARNING","order":17,"message":"bank is slow"}',
    words: 'bank is slow',
    filter: '_level:warn order:=17',
  },
  {
    text: '{"level": "WARNING", "order": 18, "message": "bank is busy"}',
    words: 'bank is busy',
    filter: '_level:warn order:=18',
  },
  { text: '2026-12-28 14:01:02,250 WARNING stock is low', filter: '_level:warn' },
  { text: '2026-12-28T14:01:02.250000+01:00 WARNING disk is full', filter: '*' },
  {
    text: 'INFO:werkzeug:127.0.0.1 - - [28/Dec/2026 14:01:02] "GET /cart HTTP/1.1" 200 -',
    words: 'INFO:werkzeug:127.0.0.1',
    filter: '_level:info client:=127.0.0.1 path:="/cart" status:=200',
  },
  {
    text: 'ERROR:shop:no sku\nTraceback (most recent call last):\nKeyError: 17',
    words: 'ERROR:shop:no sku',
    filter: 'KeyError',
  },
  { text: 'shop: card "declined"', words: 'declined', filter: '_level:error app:=shop' },
  { text: 'shop[42]: order lost', words: 'order lost', filter: '_level:error app:=shop pid:=42' },
  { text: 'postfix/smtpd[43]: mail lost', words: 'mail lost', filter: 'app:="postfix/smtpd" pid:=43' },
];
/** Messages with a header, as another machine sends them. */
const RELAYED = [
  {
    text: 'Jan  5 08:00:00 web1 shop[44]: old header',
    words: 'old header',
    filter: 'hostname:=web1 app:=shop pid:=44',
  },
  {
    text: '1 2026-12-28T14:01:02.250Z web1 shop 45 - - new header',
    words: 'new header',
    filter: '_level:error hostname:=web1 app:=shop pid:=45',
  },
];

test.each([...NETWORK_RECIPES, { page: 'logs.md', file: 'rsyslog-file.conf', start: rsyslog }])(
  'documented settings: a message keeps its text and fields, with or without a tag ($file in $page)',
  async ({ page, file, start }) => {
    using folder = temporaryFolder();
    const [cwd, port] = [folder.path, await freeBasePort()];
    const [listen, udpPort, path] = [`127.0.0.1:${port}`, port + 2, join(cwd, 'all.log')];
    await using node = await createNode({
      id: 'n1',
      dataDir: join(cwd, 'data'),
      listen,
      secret,
      access: 'tokens',
    });
    await using client = createClient({ nodes: [node.url], secret });
    const { token } = await client.createToken('sender', { append: ['syslog'] });
    const env = { MENDLOG_CLUSTER: node.url, MENDLOG_TOKEN: token };
    const input = ['--syslog', `tcp://127.0.0.1:${port + 1}`];
    await using shipper = mendlog(
      ['ship', 'syslog', ...(file === 'rsyslog-file.conf' ? [path, '--state', join(cwd, 'state')] : input)],
      { env },
    );
    if (file !== 'rsyslog-file.conf') await portOf(shipper, 'tcp');
    const settings = documentedSettings(page, file)
      .replace('5514', `${port + 1}`)
      .replace('localhost:8080', listen)
      .replace('/var/lib/syslog-ng', cwd)
      .replace('/var/log/all.log', path)
      .replace('TOKEN', token);
    await using _sender =
      start === syslogNg
        ? syslogNg(cwd, settings, `udp(ip("127.0.0.1") port(${udpPort}) keep-hostname(yes));`)
        : rsyslog(
            cwd,
            `module(load="imudp")\ninput(type="imudp" address="127.0.0.1" port="${udpPort}")\n${settings}`,
          );
    await eventually('the socket', () => existsSync(join(cwd, 'socket')));

    const send = async (address: string, messages: readonly { text: string }[]) => {
      const script = [
        'import logging, sys',
        'from logging.handlers import SysLogHandler',
        `logging.root.addHandler(SysLogHandler(${address}))`,
        'for message in sys.argv[1:]: logging.error(message)',
      ];
      const args = ['-c', script.join('\n'), ...messages.map(({ text }) => text)];
      expect(await runTool('python3', args, { cwd })).toEqual({ status: 0, output: '' });
    };
    const count = async (filter: string) => (await client.query('syslog', filter)).rows.length;
    // syslog-ng takes any time at the start for a header, and reads the new header only from a source set up for it.
    const local = MESSAGES.filter(({ text }) => start !== syslogNg || !text.startsWith('2026'));
    const relayed = start === syslogNg ? RELAYED.slice(0, 1) : RELAYED;
    await send('"socket"', local);
    await eventually(
      'the local messages',
      () => count('*'),
      (n) => n === local.length,
    );
    await send(`("127.0.0.1", ${udpPort})`, [...local, ...relayed]);
    await eventually(
      'all messages',
      () => count('*'),
      (n) => n === 2 * local.length + relayed.length,
    );
    for (const message of [...local, ...relayed]) {
      const query = `${JSON.stringify(message.words ?? message.text)} hostname:* ${message.filter}`;
      expect.soft(await count(query), query).toBe(local.includes(message) ? 2 : 1);
    }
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
  await using sender = rsyslog(
    cwd,
    documentedSettings('logs.md', 'rsyslog-file.conf').replace('/var/log/all.log', file),
  );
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
