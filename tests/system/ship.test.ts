// `mendlog ship` with real logrotate, rsyslog and Python, while the partition's coordinator is killed.
import { createSocket } from 'node:dgram';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { type Command, mendlog, startCommand } from '@mendlog/test-support/command';
import { type NodeId, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import {
  certificateFile,
  numbered,
  portOf,
  stopCleanly,
  storedLines,
  TLS_FLAGS,
  untilStored,
} from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTool } from './support/tool.ts';

const folder = temporaryFolder();
const cwd = folder.path;
const at = (name: string): string => join(cwd, name);
let nodes: Nodes;
let client: Client;

beforeAll(async () => {
  nodes = new Nodes(cwd, await freeBasePort());
  await nodes.start();
  client = createClient({ nodes: Object.values(nodes.urls) });
});

afterAll(async () => {
  await client.close();
  await nodes.kill();
  folder[Symbol.dispose]();
});

function ship(...args: string[]): Command {
  return mendlog(['ship', ...args, '--cluster', Object.values(nodes.urls).join()], { cwd });
}

async function coordinatorOf(partition: string): Promise<NodeId> {
  return (await nodes.get<{ primaries: [NodeId] }>('node1', `/api/partitions/${partition}`)).primaries[0];
}

test('ship: no line is lost or duplicated when logrotate runs, whether the shipper is running or stopped', async () => {
  const modes = ['create', 'nocreate', 'copytruncate'].flatMap((mode) => [
    mode,
    `${mode}-compress`,
    `${mode}-compress-delaycompress`,
  ]);
  const logs = ['exact', 'wide', 'moved'].flatMap((directory) => {
    mkdirSync(at(`${directory}/old`), { recursive: true });
    const more = directory === 'moved' ? 'olddir old\n' : '';
    return modes.map((mode) => ({
      name: `${directory}/${mode}.log`,
      directives: more + mode.replaceAll('-', '\n'),
    }));
  });
  writeFileSync(
    at('logrotate.conf'),
    logs.map(({ name, directives }) => `${at(name)} {\nrotate 9\n${directives}\n}\n`).join(''),
    { mode: 0o644 },
  );
  const written: string[] = [];
  const write = (): void => {
    for (const { name } of logs) {
      const lines = numbered(`${name} ${written.length}`, 100);
      appendFileSync(at(name), `${lines.join('\n')}\n`);
      written.push(...lines);
    }
  };
  const rotate = async (): Promise<void> => {
    write();
    const args = ['--force', '--state', 'logrotate.state', 'logrotate.conf'];
    expect(await runTool('/usr/sbin/logrotate', args, { cwd })).toEqual({ status: 0, output: '' });
    write();
  };
  const args = ['files', 'exact/*.log', 'wide/*', 'moved/*.log', 'moved/old/*', '--state', 'state'];

  write();
  await using first = ship(...args);
  await untilStored(client, 'files', written.length);
  const coordinator = await coordinatorOf('files');
  await rotate();
  await Promise.all([rotate(), nodes.kill([coordinator])]);
  await rotate();
  await untilStored(client, 'files', written.length);
  await stopCleanly(first);
  await rotate();
  await rotate();
  await using second = ship(...args, '--once');
  expect((await second.ended).status, second.stderr).toBe(0);
  const stored = await storedLines(client, 'files');
  await nodes.start([coordinator]);

  expect(first.stderr + second.stderr).not.toMatch(/possible loss|cannot read/);
  for (const { name } of logs) {
    const own = (lines: string[]): string[] => lines.filter((line) => line.startsWith(name)).sort();
    expect(own(stored), name).toEqual(own(written));
  }
});

test('ship: no message from rsyslog or Python is lost or duplicated, with any transport and framing', async () => {
  await using shipper = ship('syslog', '--syslog', 'udp://:0,tcp://:0,tls://:0', ...TLS_FLAGS);
  const [udp, tcp, tls] = await Promise.all(['udp', 'tcp', 'tls'].map((name) => portOf(shipper, name)));
  const secured = `protocol="tcp" port="${tls}" StreamDriver="ossl" StreamDriverMode="1" StreamDriverAuthMode="x509/certvalid"`;
  const counted = 'TCP_Framing="octet-counted" template="RSYSLOG_SyslogProtocol23Format"';
  const actions = [
    `protocol="udp" port="${udp}"`,
    `protocol="tcp" port="${tcp}"`,
    `protocol="tcp" port="${tcp}" ${counted}`,
    secured,
    `${secured} ${counted}`,
  ];
  writeFileSync(at('input'), '');
  writeFileSync(
    at('rsyslog.conf'),
    `global(workDirectory="${cwd}" DefaultNetstreamDriverCAFile="${certificateFile('first.pem')}"
      DefaultNetstreamDriverCertFile="${certificateFile('client.pem')}"
      DefaultNetstreamDriverKeyFile="${certificateFile('client.key')}")
    module(load="imfile")
    input(type="imfile" file="${at('input')}" tag="shop:" ruleset="forward")
    ruleset(name="forward") { ${actions.map((action) => `action(type="omfwd" target="127.0.0.1" ${action})`).join('\n')} }`,
  );
  await using _rsyslog = startCommand('rsyslogd', ['-n', '-f', at('rsyslog.conf'), '-i', at('pid')]);
  const expected: string[] = [];
  const send = async (): Promise<void> => {
    const lines = numbered(`rsyslog ${expected.length}`, 100);
    appendFileSync(at('input'), `${lines.join('\n')}\n`);
    expected.push(...actions.flatMap(() => lines));
    for (const [protocol, port] of Object.entries({ udp, tcp })) {
      const args = [join(import.meta.dirname, 'support/syslog_sender.py'), protocol, `${port}`, '100'];
      expect(await runTool('python3', args, { cwd })).toEqual({ status: 0, output: '' });
      expected.push(...numbered(`<12>python-${protocol}`, 100), '<11>Traceback über\n  File shop.py');
    }
  };
  await send();
  await untilStored(client, 'syslog', expected.length);
  const coordinator = await coordinatorOf('syslog');
  // A batch is then in flight when the node dies.
  nodes.signal(coordinator, 'SIGSTOP');
  await send();
  await nodes.kill([coordinator]);
  await untilStored(client, 'syslog', expected.length);
  await stopCleanly(shipper);
  const stored = await storedLines(client, 'syslog');
  await nodes.start([coordinator]);
  expect(stored.map((line) => line.replace(/^<133>.* shop.* (?=rsyslog)/, '')).sort()).toEqual(
    expected.sort(),
  );
});

test('ship: each datagram is stored or counted as dropped, including those that the kernel drops', async () => {
  await using shipper = ship('datagrams', '--syslog', 'udp://:0', '--json');
  const port = await portOf(shipper, 'udp');
  shipper.kill('SIGSTOP');
  await using socket = createSocket('udp4');
  for (let i = 0; i < 2000; i++)
    await new Promise((sent) => socket.send('x'.repeat(8000), port, '127.0.0.1', sent));
  shipper.kill('SIGCONT');
  await stopCleanly(shipper);
  const { written, droppedDatagrams } = JSON.parse(shipper.stdout);
  expect(written + droppedDatagrams).toBe(2000);
  expect(shipper.stderr).toContain(`${droppedDatagrams} by the kernel`);
});
