// Logs in and out, as a user runs them: `mendlog append`, the pino transport and `mendlog query`.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bytesCodec, type Client, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { expectOneSentence } from '@mendlog/test-support/account';
import { allValues } from '@mendlog/test-support/collect';
import {
  type Command,
  type Ending,
  runBash,
  runMendlog,
  startBash,
  startCommand,
  untilPrinted,
} from '@mendlog/test-support/command';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { untilStored } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const folder = temporaryFolder();
let nodes: Nodes;
let client: Client;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  nodes = new Nodes(folder.path, await freeBasePort());
  await nodes.start();
  client = createClient({ nodes: Object.values(nodes.urls) });
  env = { MENDLOG_CLUSTER: Object.values(nodes.urls).join(), XDG_STATE_HOME: folder.path };
});

afterAll(async () => {
  await client.close();
  await nodes[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

const startScript = (script: string) => startBash(script, { env, cwd: folder.path });
const runScript = (script: string) => runBash(script, { env, cwd: folder.path });

function appendFile(partition: string, bytes: Uint8Array, flags = ''): Promise<Ending> {
  writeFileSync(join(folder.path, partition), bytes);
  return runScript(`mendlog append ${partition} ${flags} <${partition}`);
}

/** The stored bytes of each record, one character per byte. */
async function storedIn(partition: string): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of client.partition(partition, { codec: bytesCodec }).scan())
    values.push(Buffer.from(value).toString('latin1'));
  return values;
}

/** Starts a program with a `logger`, next to the examples, where `mendlog` and pino are installed. */
function startApp(transport: object, program: string): Command {
  const file = join(folder.path, `app-${performance.now()}.cjs`);
  const caller = JSON.stringify(resolve(import.meta.dirname, '../../examples/app.js'));
  const begin = `const pino = require('node:module').createRequire(${caller})('pino');
    const transport = { ...${JSON.stringify(transport)}, caller: ${caller} };
    const logger = pino({ base: null, timestamp: false }, pino.transport(transport));`;
  writeFileSync(file, `${begin}\n${program}`);
  return startCommand(process.execPath, [file], { env });
}

const toMendlog = (options: object) => ({ target: 'mendlog/pino', options });
const pinoLines = (count: number) => Array.from({ length: count }, (_, n) => `{"level":30,"n":${n}}`);

describe('append', () => {
  test.each([
    ['utf16-gzip', gzipSync(Buffer.from('\ufeffstarted\r\nstopped\r\n', 'utf16le'))],
    ['copytruncate', Buffer.concat([Buffer.alloc(2_000_000), Buffer.from('started\nstopped\n')])],
  ])(
    'append: an encoded or zero-padded log gives the same records as a plain log (%s)',
    async (name, bytes) => {
      expect(await appendFile(name, bytes)).toMatchObject({ status: 0 });
      expect(await storedIn(name)).toEqual(['"started"', '"stopped"']);
    },
  );

  test.each([
    ['gzip', '\x1f\x8b\x08\x00'],
    ['zstd', '\x28\xb5\x2f\xfd'],
    ['utf16', '\xff\xfea\x00'],
    ['zeros', '\x00\x00\x00\x00a'],
  ])('append: --format bytes stores lines as they are, even if they start like %s', async (name, line) => {
    const bytes = Buffer.from(`${line}\nsecond\n`, 'latin1');
    expect(await appendFile(`bytes-${name}`, bytes, '--format bytes')).toMatchObject({ status: 0 });
    expect(await storedIn(`bytes-${name}`)).toEqual([line, 'second']);
  });

  test('append: a truncated gzip file is an error that says how far it was read', async () => {
    const { status, stderr } = await appendFile('cut', gzipSync('one\ntwo\n').subarray(0, -4));
    expect(stderr).toMatch(/^mendlog: cannot read standard input after line 2: the gzip data is truncated/m);
    expect({ status, stored: await storedIn('cut') }).toEqual({ status: 1, stored: ['"one"', '"two"'] });
  });

  test('append: --keep-going stores every usable line without losing digits, and counts the others', async () => {
    const controls = '\x01'.repeat(200_000);
    const lines = [
      '{"id":12345678901234567890,"x":1.10}',
      'J\xfcrgen',
      'x'.repeat(3_000_000),
      'plain',
      controls,
      '1',
    ];
    const ending = await appendFile(
      'mixed',
      Buffer.from(lines.join('\n'), 'latin1'),
      '--keep-going --format json --json',
    );
    expect(await storedIn('mixed')).toEqual([lines[0], lines[1], '"plain"', controls, '1']);
    expect(JSON.parse(ending.stdout)).toMatchObject({
      written: 5,
      storedAsText: 1,
      storedAsBytes: 2,
      skipped: 1,
    });
    expect(ending.stderr).toContain('line 3 is longer than 1048576 bytes: skipped\nline 4 is not JSON');
    expect(ending.status).toBe(3);
  });

  test('append: --keep-going succeeds if every line is stored, and limits its warnings', async () => {
    const { status, stderr } = await appendFile(
      'latin',
      Buffer.from('\xe4\n'.repeat(500), 'latin1'),
      '--keep-going',
    );
    expect(stderr).toMatch(/; 500 lines stored as bytes\n$/);
    expect({ status, lines: stderr.trimEnd().split('\n').length }).toEqual({ status: 0, lines: 12 });
  });

  test('append: --multiline stores a stack trace while the pipe stays open', async () => {
    await using _ = startScript(
      `{ printf '1 ok\\n2 failed\\n\\tat f\\n'; cat; } | mendlog append traces --multiline '^[0-9]'`,
    );
    await untilStored(client, 'traces', 2);
    expect(await storedIn('traces')).toEqual(['"1 ok"', '"2 failed\\n\\tat f"']);
  });

  test('append: an error after joined lines names the line of the input', async () => {
    const ending = await appendFile(
      'numbered',
      Buffer.from('1\n a\n b\n2 \xff\n3\n', 'latin1'),
      "--multiline '^[0-9]'",
    );
    expect(ending.stderr).toMatch(/^mendlog: line 4: .* use --keep-going /m);
    expect(await storedIn('numbered')).toEqual(['"1\\n a\\n b"']);
  });

  test('append: an invalid pattern is a usage error', async () => {
    expectOneSentence(
      await runMendlog(['append', 'x', '--multiline', '('], { env }),
      /Invalid regular expression/,
    );
  });
});

test('--format bytes: every reading command returns exactly what is stored', async () => {
  const lines = ['    4711', '"D:\\new\\reports"', '  {"user":\t"ann"}', 'J\xfcrgen'];
  const partition = client.partition('exact', { codec: bytesCodec });
  for (const [i, line] of lines.entries()) await partition.put(`k${i}`, Buffer.from(line, 'latin1'));
  const commands = ['scan exact', 'tail exact', 'read exact 2', 'get exact k2'];
  await runScript(
    `{ ${commands.map((command) => `mendlog ${command} --format bytes;`).join(' ')} } >exact.out`,
  );
  const all = `${lines.join('\n')}\n`;
  expect(readFileSync(join(folder.path, 'exact.out'), 'latin1')).toBe(all + all + lines[1] + lines[2]);
});

describe('pino', () => {
  test.each([
    ['ends', ''],
    ['exits', 'process.exit(0);'],
    [
      'throws',
      "setTimeout(() => { throw new Error('crash'); }, 300); process.on('exit', () => { process.exitCode = 0; });",
    ],
  ])('pino: every line is stored unchanged before the process terminates (it %s)', async (name, end) => {
    const program = `for (let n = 0; n < 3000; n++) logger.info({ n }); logger.info({ id: 2n ** 64n }); ${end}`;
    await using app = startApp(toMendlog({ partition: name }), program);
    const { status, stderr } = await app.ended;
    expect({ status, isQuiet: !stderr.includes('mendlog/pino') }, stderr).toEqual({
      status: 0,
      isQuiet: true,
    });
    expect(await storedIn(name)).toEqual([...pinoLines(3000), '{"level":30,"id":18446744073709551616}']);
  });

  test('pino: a burst larger than the buffer is not dropped, and logger.flush() waits for it', async () => {
    const program =
      "for (let n = 0; n < 3000; n++) logger.info({ n }); logger.flush(() => process.kill(process.pid, 'SIGKILL'));";
    await using app = startApp(toMendlog({ partition: 'flushed', bufferBytesMax: 200_000 }), program);
    expect(await app.ended).toMatchObject({ signal: 'SIGKILL' });
    expect(await storedIn('flushed')).toEqual(pinoLines(3000));
  });

  test('pino: the transport is flushed when it is one of several targets', async () => {
    const targets = [toMendlog({ partition: 'both' }), { target: 'pino/file' }];
    await using app = startApp({ targets }, 'logger.info({ n: 0 });');
    expect(await app.ended).toMatchObject({ status: 0, stdout: `${pinoLines(1)}\n`, stderr: '' });
    expect(await storedIn('both')).toEqual(pinoLines(1));
  });

  test('pino: without a cluster the app runs and exits, and every lost line is counted', async () => {
    const options = {
      nodes: [`http://127.0.0.1:${await freeBasePort()}`],
      bufferBytesMax: 100_000,
      flushTimeoutMs: 200,
    };
    await using app = startApp(toMendlog(options), 'for (let n = 0; n < 5000; n++) logger.info({ n });');
    const { status, stderr } = await app.ended;
    const [, dropped, left] = /dropped so far: (\d+)\n.*kept for the next start: (\d+)/.exec(stderr) ?? [];
    expect({ status, lost: Number(dropped) + Number(left) }, stderr).toEqual({ status: 0, lost: 5000 });
  });

  test.each([
    ['ends', ''],
    ['exits', 'process.exit(0);'],
    ['throws', "throw new Error('crash');"],
    ['SIGTERM', "logger.flush(() => process.kill(process.pid, 'SIGTERM'));"],
    ['SIGKILL', "logger.flush(() => process.kill(process.pid, 'SIGKILL'));"],
  ])(
    'pino: lines that a program leaves in an outage (%s) are stored once by the next ones',
    async (_, end) => {
      const listen = `127.0.0.1:${await freeBasePort()}`;
      const options = { nodes: [`http://${listen}`], partition: `outage-${performance.now()}` };
      const program = `for (let n = 0; n < 3000; n++) logger.info({ n }); ${end}`;
      await using app = startApp(toMendlog({ ...options, flushTimeoutMs: 100 }), program);
      await app.ended;
      await using node = await createNode({ dataDir: join(folder.path, options.partition), listen });
      await using reader = createClient({ nodes: [node] });
      // This one dies while it sends the lines.
      await using crashing = startApp(toMendlog(options), 'setInterval(() => {}, 1000);');
      await untilStored(reader, options.partition, 1);
      crashing.kill('SIGKILL');
      await crashing.ended;
      for (const ending of await Promise.all([1, 2, 3].map(() => startApp(toMendlog(options), '').ended)))
        expect(ending).toMatchObject({ status: 0, stderr: '' });
      const stored = await allValues(reader.partition<{ n: number }>(options.partition).scan());
      expect(stored.sort((a, b) => a.n - b.n).map((line) => JSON.stringify(line))).toEqual(pinoLines(3000));
    },
  );

  test('pino: an invalid option is an error at startup', async () => {
    await using app = startApp(toMendlog({ flushTimeoutMs: 60_000 }), '');
    expect(await app.ended).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('flushTimeoutMs is 60000'),
    });
  });
});

describe('query', () => {
  const BEGIN_MS = Date.parse('2020-01-01T00:00:00Z');
  const event = (second: number, fields: string) => `{"time":${BEGIN_MS + second * 1000},${fields}}`;
  const EVENTS = [
    event(0, '"level":50,"user":12345678901234567890'),
    event(10, '"level":30,"user":"ann"'),
    event(20, '"level":50,"user":"ann"'),
    event(70, '"level":60'),
  ] as const;
  const search = async (args: string) => (await runScript(`mendlog query ${args}`)).stdout;

  beforeAll(async () => {
    const append = (name: string, lines: readonly string[]) =>
      client.partition(name, { codec: bytesCodec }).appendAll(lines.map((line) => Buffer.from(line)));
    await append('api-1', [EVENTS[3], EVENTS[0]]);
    await append('api-2', [EVENTS[1], EVENTS[2]]);
  });

  test('query: matches come newest first by event time, across partitions', async () => {
    expect(await search("'api*' 'level:>=50' --raw")).toBe(`${EVENTS[3]}\n${EVENTS[2]}\n${EVENTS[0]}\n`);
    expect(
      await search('api-1,api-2 --from-time 2020-01-01T00:00:10Z --to-time 2020-01-01T00:01Z --format bytes'),
    ).toBe(`${EVENTS[2]}\n${EVENTS[1]}\n`);
  });

  test('query: a hit has its partition and event time', async () => {
    const eventTime = '2020-01-01T00:00:20.000Z';
    expect(JSON.parse(await search("'api*' ann --limit 1 --format records --json"))).toMatchObject({
      partition: 'api-2',
      eventTime,
      value: { level: 50 },
    });
    expect((await search("'api*' ann --limit 1 --format records")).split('\t').slice(3)).toEqual([
      EVENTS[2],
      'api-2',
      `${eventTime}\n`,
    ]);
  });

  test('query: counts are grouped by field and interval, and values keep their digits', async () => {
    expect(await search("'api*' 'level:>=50 | stats count()'")).toBe('3\n');
    expect(await search("'api*' 'NOT user:1* | stats by (_time:1m, user) count()'")).toBe(
      '2020-01-01T00:00:00.000Z\tann\t2\n2020-01-01T00:01:00.000Z\t\t1\n',
    );
    expect(await search("api-1 'level:50 | top by (user)' --json")).toBe(
      '{"user":"12345678901234567890","hits":1}\n',
    );
  });

  test('query: an invalid search gives an error instead of an empty result', async () => {
    expectOneSentence(
      await runMendlog(['query', 'api-1', 'a AND (b'], { env }),
      /^invalid query at position \d+: /,
    );
    expectOneSentence(await runMendlog(['query', '', 'a'], { env }), /^no partition is given/);
    expect(await runMendlog(['query', 'ap', 'a'], { env })).toMatchObject({
      status: 2,
      stderr: 'mendlog: there is no partition ap\n',
    });
    expect(await runMendlog(['query', 'ap,api-1', 'none'], { env })).toMatchObject({
      status: 0,
      stdout: '',
      stderr: 'there is no partition ap\n',
    });
  });

  test.each([
    [['query', 'api-1', 'user=bob'], 0, 'user=bob was searched as text'],
    [['query', 'api-1', 'user=bob', '--format', 'records'], 0, 'user=bob was searched as text'],
    [['query', 'api-1', '* | limit 1', '--format', 'records'], 1, 'without pipes'],
    [['query', 'reqId:r42'], 1, 'the partitions come before the query'],
    [['query', 'api-1', 'timed', 'out'], 1, 'put the whole query in quotes'],
    [['append', 'named', import.meta.filename], 0, "to store the file's lines, use <"],
  ])('a common mistake prints a hint: %j', async (args, status, remedy) => {
    expect(await runMendlog(args, { env })).toMatchObject({
      status,
      stderr: expect.stringContaining(remedy),
    });
  });

  test.for([
    ['array', String.raw`[\n {"a": 1\n },\n {"a":2}\n]\n`],
    ['returns', String.raw`{"a":1}\r{"a":2}\r`],
    ['blanks', String.raw`\n{"a":1}\n \n\n{"a":2}\n\n`],
  ] as const)('append: the input gives the records of a clean file (%s)', async ([name, input]) => {
    await runScript(`printf '${input}' | mendlog append clean-${name}`);
    expect((await storedIn(`clean-${name}`)).map((value) => JSON.parse(value))).toEqual([
      '{"a":1}',
      '{"a":2}',
    ]);
  });

  test('query -f: starts with at most 10,000 matches', async () => {
    await client.partition('long').appendAll(Array.from({ length: 10_005 }, (_, i) => i));
    await using follower = startScript('mendlog query long -f --format bytes');
    await expect.poll(() => follower.stdout.endsWith('\n10004\n'), { timeout: 30_000 }).toBe(true);
    expect(follower.stdout.trimEnd().split('\n')).toHaveLength(10_000);
    follower.killGroup('SIGINT');
    expect((await follower.ended).stderr).toContain('starting with the latest 10000 matches');
  });

  test('query -f: a pattern skips a partition that the token may only append to', async () => {
    await client.partition('shop-audit').append('hidden');
    await client.partition('shop').append('before');
    const { token } = await client.createToken('shop', { read: ['shop'], append: ['shop*'] });
    await using follower = startScript(`MENDLOG_TOKEN=${token} mendlog query 'shop*' -f --raw`);
    await expect.poll(() => follower.stdout, { timeout: 30_000 }).toBe('before\n');
    await client.partition('shop').append('after');
    await expect.poll(() => follower.stdout, { timeout: 30_000 }).toBe('before\nafter\n');
  });
});

test.each([
  ["echo 'a;03.04.26 9h15' | mendlog inspect - --pattern '<till>;<_time>'", '--time-layout'],
  ["mendlog append split '  at a.B.c(B.java:1)'; mendlog inspect split", 'give append --multiline'],
  ["mendlog query split '* | count()' -C 1", '-C take a query that does not sort or aggregate'],
])('a hint names the flag to change: %s', async (script, hint) => {
  expect((await runScript(script)).stderr).toContain(hint);
});

test('query: follows a partition in its own format', async () => {
  await runScript("mendlog partitions create tills --pattern '<till>|<_level>' --level-scale 3=warn");
  await client.partition('tills').append('a|3');
  await using follower = startScript("mendlog query tills '_level:warn' -f --json");
  await expect.poll(() => follower.stdout, { timeout: 30_000 }).toContain('"till":"a"');
  await client.partition('tills').append('b|3');
  await expect.poll(() => follower.stdout, { timeout: 30_000 }).toContain('"till":"b"');
  expect((await runScript('mendlog partitions update tills --no-pattern --json')).stdout).toContain(
    '"logFormat":{"levelScale":"3=warn"}',
  );
});

test('query: prints columns, safe CSV and every page, and follows a filter', async () => {
  await client.createPartition('asked', { timeZone: '+01:00' });
  const lines = [
    '2026-01-01 13:00:00 ERROR =cmd(), "x" n=-5',
    ...Array.from({ length: 1500 }, (_, n) => `id=${n}`),
  ];
  await client.partition('asked').appendAll(lines);
  const { stdout } = await runScript(`mendlog query asked _level:error
    mendlog query asked '_level:error | fields _message, n' --csv
    mendlog query asked '* | fields n*, id' --csv | sed -n '1p;$p'
    mendlog query asked '_time:2026-01-02' --time-zone +13:00 --raw
    mendlog query asked 'id:*' --raw | sort -u | wc -l | tr -d ' '`);
  expect(stdout.split('\n')).toEqual([
    '2026-01-01T12:00:00.000Z\terror\tasked\t=cmd(), "x" n=-5',
    '_message,n',
    `"'=cmd(), ""x"" n=-5",-5`,
    'n,id',
    '-5,',
    lines[0],
    '1500',
    '',
  ]);
  expect((await runScript("mendlog query asked '* | count()' -f")).stderr).toContain(
    '--follow takes a filter',
  );
  expect((await runScript("mendlog query asked 'a:in(* | fields a)' -f")).stderr).toContain('no subquery');

  await using follower = startScript("mendlog query asked '_level:>=warn' -f --json");
  const printed = () => expect.poll(() => follower.stdout, { timeout: 30_000 });
  await printed().toContain('cmd');
  await client.partition('asked').append('INFO skipped');
  const { version } = await client.partition('asked').append('2026-01-01 14:00:00 WARN later');
  await printed().toContain('later"}\n');
  expect(
    follower.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([{ n: -5 }, { _time: '2026-01-01T13:00:00.000Z', _version: version }]);
});

test('node kill: a pino app stores each line once, and search -f prints each match once', async () => {
  const { primaries } = await client.createPartition('steady');
  const coordinator = NODE_IDS.find((id) => id === primaries[0]) ?? 'node1';
  const program = `let n = 0;
    const log = () => { for (let i = 0; i < 10; i++) logger.info({ n: n++ }); };
    setInterval(log, 5);
    process.on('SIGTERM', () => { log(); require('node:fs').writeSync(1, String(n)); process.exit(0); });`;
  await using app = startApp(toMendlog({ partition: 'steady' }), program);
  await untilStored(client, 'steady', 500);
  // The app keeps logging while the command changes from the history to the tails.
  await using follower = startScript("mendlog query 'stead*' '/00[}]/ OR last' -f --raw");
  const printed = (text: string) => untilPrinted(follower, text, 'stdout');
  await printed('"n":3000}');
  await nodes.kill([coordinator]);
  await untilStored(client, 'steady', 3500);
  app.kill('SIGTERM');
  const { status, stdout, stderr } = await app.ended;
  expect(status, stderr).toBe(0);
  const logged = pinoLines(Number(stdout));
  expect(await storedIn('steady')).toEqual(logged);

  await client.partition('steady').append('last of steady');
  await printed('last of steady');
  await client.partition('steadier').append('last of a new partition');
  await printed('last of a new partition');
  follower.killGroup('SIGINT');
  const ending = await follower.ended;
  expect(ending).toMatchObject({ status: 130, stderr: '' });
  const matches = [
    ...logged.filter((line) => line.endsWith('00}')),
    'last of steady',
    'last of a new partition',
  ];
  expect(ending.stdout.trimEnd().split('\n').sort()).toEqual(matches.sort());
});

test('query: records without a time are reported once, and summed over the pages', async () => {
  await runScript("seq 2500 | sed 's/^/10:00:00 line /' | mendlog append undated");
  const { stderr } = await runScript("mendlog query undated '* | fields _message'");
  expect(stderr).toMatch(/^.*1000 of 1000 on this page.*\n.*on all pages: 2500\n$/);
});
