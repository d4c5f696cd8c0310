// `--field` of `mendlog ship` and `mendlog append`, against a real node.
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { createNode, type MendlogNode } from '@mendlog/node';
import { mendlog, runBash, runMendlog } from '@mendlog/test-support/command';
import { numbered, portOf, stopCleanly, untilStored } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';

const folder = temporaryFolder();
const at = (name: string): string => join(folder.path, name);
let node: MendlogNode;
let client: Client;
const how = (TZ = 'UTC') => ({ cwd: folder.path, env: { MENDLOG_CLUSTER: node.url, TZ } });
const rowsOf = async (name: string, query: string) => (await client.query(name, query)).rows;

async function bash(script: string, zone?: string): Promise<string> {
  const { status, stdout, stderr } = await runBash(script, how(zone));
  expect(status, stderr).toBe(0);
  return stdout;
}

function ship(name: string, text: string | Uint8Array, flags: string, zone?: string): Promise<string> {
  appendFileSync(at(`${name}.log`), text);
  return bash(`mendlog ship ${name} ${name}.log --state ${name}.state --once ${flags}`, zone);
}

beforeAll(async () => {
  node = await createNode({ dataDir: at('data'), listen: '127.0.0.1:0' });
  client = createClient({ nodes: [node.url] });
});

afterAll(async () => {
  await client.close();
  await node.close();
  folder[Symbol.dispose]();
});

test('ship --field: queries see the fields and the line, and a restart with other fields repeats nothing', async () => {
  const trace = '2026-01-31 12:00:00 ERROR "caf\u00e9" failed user=ann\n\tat C:\\pay (shop.js:4)';
  const json = '{"level":30, "time":"2026-01-31T12:00:01Z","host":"own","msg":"paid"}';
  await ship('shop', `${trace}\n`, '--field host=web1 --field \'team=K\u00f6ln, "a=b"\'', 'Europe/Berlin');
  await ship('shop', `${json}\n`, '--field host=web2', 'Europe/Berlin');
  expect(await rowsOf('shop', 'host:=web1 | fields _time, _level, user, team, _raw')).toEqual([
    {
      _time: '2026-01-31T11:00:00.000Z',
      _level: 'error',
      user: 'ann',
      team: 'K\u00f6ln, "a=b"',
      _raw: trace,
    },
  ]);
  expect(await rowsOf('shop', '* | stats by (host) count() n | sort by (host)')).toEqual([
    { host: 'web1', n: 1 },
    { host: 'web2', n: 1 },
  ]);
  expect(await bash("mendlog query shop '*' --raw")).toBe(`${json}\n${trace}\n`);
  expect(await bash('mendlog scan shop --raw')).toBe(`${trace}\n${json}\n`);
});

test('--field: lines that are not UTF-8 come back byte for byte', async () => {
  const bytes = Buffer.from('level=warn msg=caf\xe9 \x1b[0m\x7f\xff\n', 'latin1');
  await ship('latin', bytes, '--field host=web1');
  await bash(
    'mendlog append latin --keep-going --field host=web1 <latin.log; mendlog scan latin --raw >latin.out',
  );
  expect(readFileSync(at('latin.out'))).toEqual(Buffer.concat([bytes, bytes]));
  expect(await rowsOf('latin', 'host:=web1 _level:warn | stats count() n')).toEqual([{ n: 2 }]);
});

test('ship --field: lines and batches that the fields make too large are divided', async () => {
  const flags = `--field host=web1 --field note=${'n'.repeat(4000)}`;
  const lines = [...numbered('line', 4000), `a${'\x01'.repeat(1_000_000)}`, `b${'\x01'.repeat(1_000_000)}`];
  await ship('large', `${lines.join('\n')}\n`, flags);
  await bash('mendlog scan large --raw >large.out');
  expect(readFileSync(at('large.out'), 'utf8').replaceAll('\n', '') === lines.join('')).toBe(true);
  expect(await rowsOf('large', '* | uniq by (host)')).toEqual([{ host: 'web1' }]);

  await ship('json', `${JSON.stringify({ body: 'x'.repeat(1_046_000), level: 50 })}\n`, flags);
  expect(await rowsOf('json', '* | stats by (host, _level) count() n')).toEqual([
    { host: 'web1', _level: 'error', n: 2 },
  ]);
});

test('ship --field: syslog messages get the fields', async () => {
  const line = '<11>1 2026-01-31T12:00:00Z web1 shop 42 - - payment failed';
  await using shipper = mendlog(['ship', 'system', '--syslog', 'tcp://:0', '--field', 'site=ams'], how());
  await once(
    connect(await portOf(shipper, 'tcp'), '127.0.0.1')
      .resume()
      .end(`${line}\n`),
    'close',
  );
  await untilStored(client, 'system', 1);
  await stopCleanly(shipper);
  expect(await rowsOf('system', '* | fields site, hostname, _level, _message, _raw')).toEqual([
    { site: 'ams', hostname: 'web1', _level: 'error', _message: 'payment failed', _raw: line },
  ]);
});

test('append --field: values and lines get the fields, and a line that they make too long is refused', async () => {
  await bash(
    `mendlog append piped one --field host=a; echo '{"n": 2}' | mendlog append piped --format json --field host=b`,
  );
  expect(await rowsOf('piped', '* | fields host, n, _raw')).toEqual([
    { host: 'b', n: 2, _raw: '{"n": 2}' },
    { host: 'a', _raw: 'one' },
  ]);
  appendFileSync(at('long'), `${'x'.repeat(1024 * 1024 - 10)}\n`);
  for (const flag of ['', '--keep-going']) {
    const { status, stderr } = await runBash(`mendlog append piped --field host=a ${flag} <long`, how());
    expect([status === 0, stderr]).toEqual([false, expect.stringContaining('with its fields')]);
  }
});

test.for<[string[], string]>([
  [['host'], 'expected a name and a value'],
  [['host='], 'expected a name and a value'],
  [['=web1'], 'must start with a letter'],
  [['_time=1'], 'must start with a letter'],
  [['my host=a'], 'must start with a letter'],
  [['host=a', 'host=b'], 'host is given twice'],
  [[`a=${'x'.repeat(3000)}`, `b=${'x'.repeat(3000)}`], 'at most 4096 bytes'],
])('ship --field: an invalid field is refused (%#)', async ([fields, message]) => {
  const flags = fields.flatMap((field) => ['--field', field]);
  const ending = await runMendlog(['ship', 'app', 'a.log', '--state', 'state', '--once', ...flags], how());
  expect(ending).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
});
