// `mendlog ship` against real nodes: stops, kills, outages, tokens and mistakes.
import { randomUUID } from 'node:crypto';
import {
  appendFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { type Client, createClient } from '@mendlog/client';
import { createNode, type MendlogNode } from '@mendlog/node';
import { expectOneSentence } from '@mendlog/test-support/account';
import { type Command, mendlog, runBash, runMendlog } from '@mendlog/test-support/command';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import {
  certificateFile,
  numbered,
  portOf,
  stopCleanly,
  storedLines,
  TLS_FLAGS,
  untilReported,
  untilStored,
} from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';

const secret = 'a secret for the tests of the shipper';
const folder = temporaryFolder();
const at = (name: string): string => join(folder.path, name);
const log = (name: string, lines: string[]): void =>
  appendFileSync(at(`${name}.log`), `${lines.join('\n')}\n`);
const filesOf = (name: string): string[] => [name, `${name}.log`, '--state', `${name}.state`];
let node: MendlogNode;
let client: Client;
let token: string;

function ship(...args: string[]): Command {
  return mendlog(['ship', ...args], {
    cwd: folder.path,
    env: { MENDLOG_CLUSTER: node.url, MENDLOG_TOKEN: token },
  });
}

beforeAll(async () => {
  node = await createNode({ dataDir: at('data'), listen: '127.0.0.1:0', access: 'tokens', secret });
  client = createClient({ nodes: [node.url], secret });
  const env = { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret };
  token = (
    await runMendlog(['token', 'create', '--name', 'ship', '--append', 'app*'], { env })
  ).stdout.trim();
});

afterAll(async () => {
  await client.close();
  await node.close();
  folder[Symbol.dispose]();
});

test.each([
  ['SIGTERM', 0],
  ['SIGKILL', 4000],
] as const)(
  'ship: after %s during a backlog, at most %i lines are duplicated',
  async (signal, repeatsMax) => {
    const [name, lines] = [`app-${signal}`, numbered('line', 150_000)];
    log(name, lines);
    await using first = ship(...filesOf(name));
    await untilStored(client, name, 10_000);
    first.kill(signal);
    await first.ended;
    const { status, stdout } = await ship(...filesOf(name), '--once', '--json').ended;
    expect([status, JSON.parse(stdout).written > 0]).toEqual([0, true]);
    const stored = await storedLines(client, name);
    expect([...new Set(stored)].join() === lines.join()).toBe(true);
    expect(stored.length - lines.length).toBeLessThanOrEqual(repeatsMax);
  },
);

test('ship: lines are stored once and in order, although all nodes die during a write', async () => {
  await using nodes = new Nodes(folder.path, await freeBasePort());
  const urls = Object.values(nodes.urls);
  const lines = numbered('line', 100_000);
  log('outage', lines);
  const start = (): Command =>
    mendlog(['ship', ...filesOf('outage'), '--cluster', urls.join()], { cwd: folder.path });
  await using early = start();
  await untilReported(early, /waiting for the cluster/);
  await stopCleanly(early);
  await using shipper = start();
  await untilReported(shipper, /waiting for the cluster/);
  await nodes.start();
  await using reader = createClient({ nodes: urls });
  await untilStored(reader, 'outage', 1);
  await nodes.kill(NODE_IDS);
  renameSync(at('outage.log'), at('outage.log.1'));
  log('outage', ['last']);
  await untilReported(shipper, /available again\nwaiting for the cluster[^\n]*\n$/);
  await nodes.start();
  await untilStored(reader, 'outage', lines.length + 1);
  await stopCleanly(shipper);
  await using later = createClient({ nodes: urls });
  const stored = await storedLines(later, 'outage');
  expect([stored.length, stored.join() === `${lines},last`]).toEqual([lines.length + 1, true]);
});

test('ship: stopping during an outage reports the unacknowledged records', async () => {
  const listen = `127.0.0.1:${await freeBasePort()}`;
  await using shipper = ship('app', '--syslog', 'tls://:0', ...TLS_FLAGS, '--json', '--cluster', listen);
  await sendOverTls(await portOf(shipper, 'tls'), 'client');
  shipper.kill('SIGTERM');
  const { status, stdout, stderr } = await shipper.ended;
  expect([status, JSON.parse(stdout)]).toEqual([3, { written: 0, droppedDatagrams: 0, unacknowledged: 1 }]);
  expect(stderr).toContain('possible loss: stopped before 1 message could be acknowledged');
});

test('ship: a state directory is rejected if it is in use, belongs to another partition, or is corrupt', async () => {
  log('app', ['one']);
  await using first = ship(...filesOf('app'));
  await untilStored(client, 'app', 1);
  expectOneSentence(await ship(...filesOf('app')).ended, /another shipper is using app.state/);
  await stopCleanly(first);
  expectOneSentence(await ship('app2', ...filesOf('app').slice(1)).ended, /belongs to partition app;/);
  const file = at('app.state/ship.positions');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"acknowledged":4', '"acknowledged":2'));
  expectOneSentence(await ship(...filesOf('app')).ended, /ship.positions is corrupt; delete it/);
  rmSync(file);
  log('app', ['two']);
  expect((await ship(...filesOf('app'), '--once').ended).status).toBe(0);
  expect([...new Set(await storedLines(client, 'app'))]).toEqual(['one', 'two']);
});

test('ship: {name} gives each log a partition, and one that is refused repeats nothing in the others', async () => {
  const args = ['{name}', '*-named.log', '--state', 'named.state', '--once'];
  for (const name of ['app-named', 'closed-named']) log(name, [name]);
  expect((await ship(...args).ended).status).toBe(1);
  log('app-named', ['rotated']);
  renameSync(at('app-named.log'), at('app-old-named.log'));
  const env = { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret };
  expect((await runMendlog(['ship', ...args], { cwd: folder.path, env })).status).toBe(0);
  expect(await storedLines(client, 'app-named')).toEqual(['app-named', 'rotated']);
  expect(await storedLines(client, 'closed-named')).toEqual(['closed-named']);
});

test('ship: --once ships the rest and fails if a directory cannot be listed', async () => {
  log('app-rest', ['one']);
  // Unlike a missing permission, this also stops root.
  symlinkSync('loop', at('loop'));
  const { status, stderr } = await ship(...filesOf('app-rest'), 'loop/*.log', '--once').ended;
  expect([status, await storedLines(client, 'app-rest')]).toEqual([3, ['one']]);
  expect(stderr).toMatch(/cannot read .*loop:/);
});

test('ship: {dir2} keeps pods apart, and without it their shared partition is reported', async () => {
  for (const pod of ['shop', 'billing']) {
    mkdirSync(at(`pods/${pod}/main`), { recursive: true });
    log(`pods/${pod}/main/0`, [pod]);
  }
  const shipTo = async (partition: string) =>
    (await ship(partition, 'pods/*/*/*.log', '--state', `${partition}.state`, '--once').ended).stderr;
  expect(await shipTo('app.{name}')).toContain('share the partition app.0');
  expect(await shipTo('app.{dir2}.{dir}.{name}')).not.toContain('share');
  expect(await storedLines(client, 'app.shop.main.0')).toEqual(['shop']);
});

test.each([
  ['app-link.log', 'app-link.log.DATE'],
  ['app-current', 'shop-DATE.log'],
])('ship: no day is skipped behind the link %s', async (link, target) => {
  const begin = (date: string) => {
    writeFileSync(at(target.replace('DATE', date)), `${date}\n`);
    rmSync(at(link), { force: true });
    symlinkSync(target.replace('DATE', date), at(link));
  };
  const days = [['20260129'], ['20260130', '20260131'], ['20260201']];
  for (const dates of days) {
    dates.forEach(begin);
    expect(await ship('{name}', link, '--state', `${link}.state`, '--once').ended).toMatchObject({
      status: 0,
    });
  }
  expect((await storedLines(client, link.replace('.log', ''))).sort()).toEqual(days.flat());
});

test.runIf(process.platform === 'linux')('ship: a name that is not UTF-8 is reported', async () => {
  writeFileSync(Buffer.from(at('café.latin'), 'latin1'), 'one\n');
  expect(await ship('app', '*.latin', '--state', 'latin.state', '--once').ended).toMatchObject({
    status: 3,
    stderr: expect.stringContaining('not UTF-8'),
  });
});

test('ship: a rejected write stops the shipper without saving its position', async () => {
  log('closed', ['one']);
  expect(await ship(...filesOf('closed')).ended).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/mendlog: .*token/),
  });
  const env = { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret };
  await runMendlog(['ship', ...filesOf('closed'), '--once'], { cwd: folder.path, env });
  expect(await storedLines(client, 'closed')).toEqual(['one']);
});

async function sendOverTls(port: number, name?: string, trusted = 'first.pem'): Promise<void> {
  const read = (file: string): Buffer => readFileSync(certificateFile(file));
  const own = name === undefined ? {} : { cert: read(`${name}.pem`), key: read(`${name}.key`) };
  const socket = connect({ host: '127.0.0.1', port, ca: read(trusted), ...own });
  await new Promise((resolve) =>
    socket.on('error', resolve).on('close', resolve).resume().end(`<14>${name}\n`),
  );
}

test('ship: the TLS listener accepts only senders with a certificate from the configured CA', async () => {
  await using shipper = ship('app-tls', '--syslog', 'tcp://:0,tls://:0', ...TLS_FLAGS);
  for (const name of [undefined, 'second', 'client']) await sendOverTls(await portOf(shipper, 'tls'), name);
  await sendOverTls(await portOf(shipper, 'tcp'), 'client');
  await stopCleanly(shipper);
  expect(await storedLines(client, 'app-tls')).toEqual(['<14>client']);
  expect(shipper.stderr).toMatch(/TLS handshake failed.*needs a tls:\/\/ listener/s);
});

test('ship: the TLS listener takes renewed certificates, and keeps its own while the new ones are invalid', async () => {
  const install = (from: string, to: string): void =>
    writeFileSync(at(to), readFileSync(certificateFile(from)));
  install('first.pem', 'own.pem');
  install('first.key', 'own.key');
  install('issuer.pem', 'senders.pem');
  const flags = ['--tls-cert', 'own.pem', '--tls-key', 'own.key', '--tls-client-ca', 'senders.pem'];
  await using shipper = ship('app-renewed', '--syslog', 'tls://:0', ...flags);
  const port = await portOf(shipper, 'tls');
  install('second.pem', 'own.pem');
  await untilReported(shipper, /keeping the current TLS certificates: own.key is not/);
  await sendOverTls(port, 'client');
  install('second.pem', 'senders.pem');
  install('second.key', 'own.key');
  await untilReported(shipper, /reloaded the TLS certificates/);
  for (const name of [undefined, 'client', 'second']) await sendOverTls(port, name, 'second.pem');
  await stopCleanly(shipper);
  expect(await storedLines(client, 'app-renewed')).toEqual(['<14>client', '<14>second']);
});

test('ship: invalid options are reported', async () => {
  writeFileSync(at('empty'), '');
  const mistakes: [string[], RegExp][] = [
    [[], /expected files such as/],
    [['a.log'], /--state is missing/],
    [['a.log', '--syslog', 'tcp://:0'], /cannot be combined/],
    [['--syslog', '5514'], /expected udp:/],
    [['--syslog', 'tls://:0'], /needs --tls-cert and --tls-key/],
    [['--syslog', 'tcp://:0', ...TLS_FLAGS], /need a listener such as/],
    [['--syslog', 'tls://:0', ...TLS_FLAGS, '--tls-client-ca', 'empty'], /empty: it is not in PEM format/],
    [['--syslog', node.url.replace('http', 'tcp')], /cannot listen on .* in use/],
  ];
  for (const [args, message] of mistakes) expectOneSentence(await ship('app', ...args).ended, message);
});

test('ship: --once fails if there is no file', async () => {
  expect(await ship(...filesOf('mistyped'), '--once').ended).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('no file to ship'),
  });
});

test("ship: times without a zone are the shipper's, and a partition with another zone gets none", async () => {
  const shipIn = (TZ: string, line: string) => {
    log('app-zones', [line]);
    const env = { MENDLOG_CLUSTER: node.url, MENDLOG_TOKEN: token, TZ };
    return runMendlog(['ship', ...filesOf('app-zones'), '--once'], { cwd: folder.path, env });
  };
  const zone = async () => (await client.partition('app-zones').details())?.timeZone;
  expect(await shipIn('Asia/Tokyo', '2026-01-01T12:00:00Z zoned')).toMatchObject({ status: 0 });
  expect(await zone()).toBeUndefined();
  expect(await shipIn('America/New_York', '2026-07-01 12:00:00 local')).toMatchObject({ status: 0 });
  expect(await zone()).toBe('America/New_York');
  expect(await shipIn('Asia/Tokyo', '2026-08-01T12:00:00Z zoned')).toMatchObject({ status: 0 });
  expect(await shipIn('Asia/Tokyo', '2026-12-01 12:00:00 local')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('set TZ=America/New_York'),
  });
  expect(await shipIn('America/Toronto', '2026-12-02 12:00:00 local')).toMatchObject({ status: 0 });
  const { rows } = await client.query('app-zones', 'local | sort by (_time)');
  expect(rows.map(({ _time }) => _time)).toEqual([
    '2026-07-01T16:00:00.000Z',
    '2026-12-01T17:00:00.000Z',
    '2026-12-02T17:00:00.000Z',
  ]);
});

const [NEW_YORK, TOKYO] = ['America/New_York', 'Asia/Tokyo'];

const ZONE_CASES = [
  { stored: ['UTC'], TZ: NEW_YORK, status: 1 },
  { stored: ['UTC'], TZ: TOKYO, status: 1 },
  { stored: [TOKYO], TZ: NEW_YORK, status: 1 },
  { stored: [NEW_YORK, 'UTC'], TZ: NEW_YORK, status: 1 },
  { stored: [NEW_YORK], TZ: NEW_YORK, status: 0, after: NEW_YORK },
  // The first line looks like one of nine hours ago.
  { stored: ['UTC', TOKYO], TZ: TOKYO, status: 0, after: TOKYO },
  // Nothing shows the zone of a line that was stored late.
  { stored: [NEW_YORK], TZ: TOKYO, status: 1 },
  { line: 'UTC', TZ: NEW_YORK, status: 1 },
  { before: NEW_YORK, TZ: 'UTC', status: 1 },
  { before: TOKYO, TZ: 'UTC', status: 1 },
  { before: NEW_YORK, line: NEW_YORK, TZ: 'UTC', status: 0 },
  { line: TOKYO, TZ: 'JST-9', status: 0, after: '+09:00' },
  { line: NEW_YORK, TZ: 'EST5EDT,M3.2.0,M11.1.0', status: 1 },
];

test.each(ZONE_CASES.flatMap((one) => ['ship', 'append'].map((command) => ({ command, ...one }))))(
  '$command: a local time is read right, or is refused (%j)',
  async (one) => {
    const { command, stored = [], before, TZ, line = TZ, status, after = before } = one;
    const name = `app-${randomUUID()}`;
    const nowIn = (timeZone: string) => `${new Date().toLocaleString('sv-SE', { timeZone })} ERROR failed`;
    const partition = client.partition(name);
    const admin = { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret };
    if (before) await runMendlog(['partitions', 'create', name, '--time-zone', before], { env: admin });
    for (const zone of stored) await partition.append(nowIn(zone));
    log(name, [`${nowIn(line)} last`]);
    const env = { MENDLOG_CLUSTER: node.url, MENDLOG_TOKEN: token, TZ };
    const args = command === 'ship' ? `${filesOf(name).join(' ')} --once` : `${name} <${name}.log`;
    expect(await runBash(`mendlog ${command} ${args}`, { cwd: folder.path, env })).toMatchObject({
      status,
      stderr: expect.stringMatching(
        status === 0 ? /1 record (shipped|appended)/ : /reads times without a zone as \S+, but/,
      ),
    });
    const { timeZone, records = 0 } = (await partition.details()) ?? {};
    expect([timeZone, records]).toEqual([after, stored.length + 1 - status]);
    if (status === 0) expect((await client.query(name, '_time:15m last')).rows).toHaveLength(1);
  },
);

test('ship: a state whose partition the cluster lacks is refused, with two ways on', async () => {
  const once = (state: string) => ship('app.gone', 'gone.log', '--state', state, '--once', '--json').ended;
  const env = { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret };
  log('gone', ['']);
  for (let run = 0; run < 2; run++) expect(await once('gone.state')).toMatchObject({ status: 0 });
  log('gone', ['first']);
  await once('gone.state');
  await client.partition('app.gone').drop();
  log('gone', ['second']);
  const refusal = expect.stringContaining('which this cluster does not have');
  expect(await once('gone.state')).toMatchObject({ status: 1, stderr: refusal });
  expect(await runMendlog(['partitions', 'create', 'app.gone'], { env })).toMatchObject({ status: 0 });
  expect(JSON.parse((await once('gone.state')).stdout)).toMatchObject({ written: 1 });
  expect(JSON.parse((await once('gone.other')).stdout)).toMatchObject({ written: 2 });
}, 60_000);
