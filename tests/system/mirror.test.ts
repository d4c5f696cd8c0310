// Mirrors and backups against a real Kafka broker and a real S3 server, both on loopback.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client, createClient, textCodec } from '@mendlog/client';
import { outcomesOf } from '@mendlog/client/internal';
import { mendlog, runMendlog, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { importIntoCluster, type MirrorOptions, mirror } from '@mendlog/transfer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  KAFKA_LOGIN,
  type KafkaBroker,
  SCRAM_MECHANISMS,
  startKafka,
} from '../../bench/src/targets/kafka-broker.ts';
import { BUCKET, type S3Server, startS3 } from '../../bench/src/targets/s3-server.ts';
import { inArchive, inTopic } from './support/targets.ts';

const folder = temporaryFolder();
let kafka: KafkaBroker;
let s3: S3Server;

beforeAll(async () => {
  s3 = await startS3(folder.path);
  kafka = await startKafka(folder.path);
}, 900_000);

afterAll(async () => {
  await Promise.all([kafka?.server.kill(), s3?.server.kill()]);
  folder[Symbol.dispose]();
});

const caughtUp = (client: Client, consumers: number) =>
  eventually(
    `${consumers} consumers to catch up`,
    () => client.consumers.list(),
    (all) => all.length === consumers && all.every(({ lag }) => lag === 0),
  );

function startMirror(client: Client, partitions: string, options: MirrorOptions) {
  const stopping = new AbortController();
  const errors: string[] = [];
  const ended = mirror(client, partitions, {
    signal: stopping.signal,
    onError: ({ message }) => errors.push(message),
    ...options,
  });
  return {
    errors,
    reported: (text: string) =>
      eventually(
        `the error ${text}`,
        () => errors,
        (all) => all.some((one) => one.includes(text)),
      ),
    async [Symbol.asyncDispose]() {
      stopping.abort();
      await ended;
    },
  };
}

test('Kafka: keys, tombstones and headers arrive over TLS and SASL, also from later partitions', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const first = client.partition('api1', { codec: textCodec });
  const written = [await first.append('line'), await first.put('colour', 'red'), await first.delete('shape')];
  await client.partition('other').append('not mirrored');
  const to = `kafka://${kafka.secureAddress}/secure`;
  {
    const tls = { ca: readFileSync(kafka.certificateFile) };
    await using refused = startMirror(client, 'api*', {
      to,
      kafka: { tls, sasl: { ...KAFKA_LOGIN, password: 'wrong' } },
    });
    await refused.reported('uthentication failed');
  }
  {
    await using plain = startMirror(client, 'api*', { to });
    await plain.reported('Broker requires TLS');
  }
  const env = {
    NODE_EXTRA_CA_CERTS: kafka.certificateFile,
    KAFKA_USERNAME: KAFKA_LOGIN.username,
    KAFKA_PASSWORD: KAFKA_LOGIN.password,
  };
  await using command = mendlog(
    ['mirror', 'api*,later', '--to', to, '--tls', '--sasl', 'PLAIN', '--cluster', cluster.urls.join()],
    { env },
  );
  await eventually(
    'a message about the topic',
    () => command.stderr,
    (said) =>
      [/as the consumer kafka-\w{8}/, /no partition matches later yet/, /Unknown topic secure/].every(
        (text) => text.test(said),
      ),
  );
  await kafka.createTopic('secure');
  const later = await client.partition('api2', { codec: textCodec }).append('later');
  await caughtUp(client, 2);
  command.kill('SIGTERM');
  expect(await command.ended).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('4 records mirrored'),
  });
  expect(
    (await inTopic(kafka, 'secure')).sort((a, b) =>
      a.partition + a.version < b.partition + b.version ? -1 : 1,
    ),
  ).toEqual([
    { partition: 'api1', version: written[0]?.version, key: undefined, value: 'line' },
    { partition: 'api1', version: written[1]?.version, key: 'colour', value: 'red' },
    { partition: 'api1', version: written[2]?.version, key: 'shape', value: undefined },
    { partition: 'api2', version: later.version, key: undefined, value: 'later' },
  ]);
});

test.for(SCRAM_MECHANISMS)('Kafka: %s accepts only the right password', async (mechanism) => {
  await using cluster = await startCluster({ nodes: 1 });
  await cluster.client.partition('api', { codec: textCodec }).append('line');
  await kafka.createTopic(mechanism);
  const login = (password: string) =>
    startMirror(cluster.client, 'api', {
      to: `kafka://${kafka.secureAddress}/${mechanism}`,
      kafka: {
        tls: { ca: readFileSync(kafka.certificateFile) },
        sasl: { ...KAFKA_LOGIN, mechanism, password },
      },
    });
  {
    await using refused = login('wrong');
    await refused.reported('uthentication failed');
  }
  await using _accepted = login(KAFKA_LOGIN.password);
  await caughtUp(cluster.client, 1);
  expect(await inTopic(kafka, mechanism)).toMatchObject([{ value: 'line' }]);
});

test('Kafka: an oversized record is reported by version, and blocks the mirror unless it can be dead-lettered', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await kafka.createTopic('small', { 'max.message.bytes': '2000' });
  const api = client.partition('api', { codec: textCodec });
  await api.append('before');
  const { version } = await api.append('x'.repeat(5000));
  await api.appendAll(Array.from({ length: 50 }, () => 'after'));
  const to = `kafka://${kafka.address}/small`;
  {
    await using waiting = startMirror(client, 'api', { to });
    await eventually(
      'three attempts',
      () => waiting.errors,
      ({ length }) => length >= 3,
    );
    expect(waiting.errors[0]).toContain(`refuses record ${version} of api`);
    expect(waiting.errors[0]).toContain('--dead-letter');
    expect(await inTopic(kafka, 'small')).toMatchObject([{ value: 'before' }]);
    expect(await client.consumers.list()).toMatchObject([{ lag: 52 }]);
  }
  await using lenient = startMirror(client, '*', { to, deadLetter: 'dead' });
  await caughtUp(client, 1);
  await lenient.reported('set aside in dead');
  expect(new Set((await inTopic(kafka, 'small')).map((one) => one.version)).size).toBe(51);
  expect((await client.partition('dead', { codec: textCodec }).entries().next()).value).toMatchObject({
    key: expect.stringContaining(version),
    value: 'x'.repeat(5000),
  });
});

test('Kafka: retries of a rejected record do not duplicate adjacent records', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await kafka.createTopic('neighbours', { 'max.message.bytes': '4000' });
  const docs = cluster.client.partition('docs');
  await docs.put('big', 'x'.repeat(5000));
  await docs.putMany(Array.from({ length: 20 }, (_, i) => [`k${i}`, i]));
  await using running = startMirror(cluster.client, 'docs', { to: `kafka://${kafka.address}/neighbours` });
  await running.reported('refuses record');
  const { length } = await inTopic(kafka, 'neighbours');
  const refusals = running.errors.length;
  await eventually('another retry', () => running.errors.length > refusals, Boolean);
  expect(await inTopic(kafka, 'neighbours')).toHaveLength(length);
});

test("Kafka: Java's consumer reads the write times of a backlog that spans months", async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await kafka.createTopic('times', { 'retention.ms': '-1' });
  const times = [90, 80, 60, 0, 30, 31].map((days) => Date.now() - days * 86_400_000);
  const lines = [
    { mendlog: 'partition', format: 1, partition: 'audit', head: times.length, trimmedTo: 0 },
    ...times.map((timeMs, i) => ({ version: `${i + 1}-0k3v9x2m7q1ab`, timeMs, value: btoa('1') })),
    { end: true, records: times.length },
  ];
  await importIntoCluster(
    cluster.client,
    lines.map((line) => `${JSON.stringify(line)}\n`),
  );
  await using _running = startMirror(cluster.client, 'audit', { to: `kafka://${kafka.address}/times` });
  await caughtUp(cluster.client, 1);
  const source = join(import.meta.dirname, 'support/KafkaTimes.java');
  await using java = startCommand('java', [
    '-XX:TieredStopAtLevel=1',
    '-cp',
    kafka.classPath,
    source,
    kafka.address,
    'times',
  ]);
  const { stdout, stderr } = await java.ended;
  expect(stdout.match(/(?<=^time )\d+/gm)?.map(Number), stderr).toEqual(times);
});

test('S3: more partitions than slots are archived, ClickHouse queries the files, and a day loads back', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  for (let i = 0; i < 20; i++) await client.partition(`api${i}`).appendAll([{ level: 30 }, { level: 50, i }]);
  const api = client.partition('api0', { codec: bytesCodec });
  await api.put('logo', Uint8Array.of(0xff, 0));
  await api.delete('gone');
  const to = `s3://${BUCKET}/archive`;
  {
    const credentials = { ...s3.options.credentials, secretAccessKey: 'wrong' };
    await using refused = startMirror(client, 'api0', {
      to,
      batchWaitMs: 0,
      s3: { ...s3.options, credentials },
    });
    await refused.reported('SignatureDoesNotMatch');
  }
  {
    await using running = startMirror(client, 'api*', { to, s3: s3.options });
    await caughtUp(client, 20);
    expect(running.errors).toEqual([]);
  }
  expect(await inArchive(s3, 'archive')).toHaveLength(42);

  const [, query = ''] =
    /```sql\n([^`]+)```/.exec(readFileSync(join(import.meta.dirname, '../../docs/mirrors.md'), 'utf8')) ?? [];
  const sql = query.replace('https://logs.s3.amazonaws.com', `${s3.options.endpoint}/${BUCKET}`);
  const program = 'import chdb, sys; print(chdb.query(sys.argv[1], "CSV"), end="")';
  await using clickhouse = startCommand('python3', ['-c', program, sql], { env: s3.env, cwd: folder.path });
  const { stdout, stderr } = await clickhouse.ended;
  expect(stdout.trimEnd().split('\n'), stderr).toHaveLength(20);
  expect(stdout).toMatch(/^"api0",1$/m);

  const { timeMs = 0 } = (await api.read(1)) ?? {};
  const day = `${to}/partition=api0/date=${new Date(timeMs).toISOString().slice(0, 10)}`;
  const load = (from: string) =>
    runMendlog(['import', from, '--into', 'back', '--cluster', cluster.urls.join()], { env: s3.env });
  expect((await load(day)).stdout).toMatch(/of back read, [1-4] of them new/);
  await load(`${to}/partition=api0`);
  const scanned = async (name: string) =>
    (await (await fetch(`${cluster.urls.join()}/api/scan/${name}`)).json()).records;
  expect(await scanned('back')).toEqual(await scanned('api0'));
  expect(await load(to)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('one partition or day'),
  });
});

test('S3: partitions that share slots are archived despite a mirror crash, an isolated node and a dead node', async () => {
  await using cluster = await startCluster();
  const { client } = cluster;
  // So many that a round takes longer than a lease.
  const partitions = Array.from({ length: 80 }, (_, i) => client.partition(`api${i}`));
  const appendAll = (value: string) => Promise.all(partitions.map((partition) => partition.append(value)));
  const options = { to: `s3://${BUCKET}/turns`, name: 'turns', s3: s3.options };
  {
    await using crashing = createClient({ nodes: cluster.urls });
    await new Promise((onActive) =>
      crashing
        .partition('api0')
        .consume('turns', () => {}, { onActive })
        .catch(() => {}),
    );
  }
  await appendAll('after a crash');
  await using _running = startMirror(client, 'api*', options);
  await caughtUp(client, 80);
  await cluster.isolate('node1');
  await appendAll('with an isolated node');
  await caughtUp(client, 80);
  await cluster.rejoin('node1');
  await cluster.untilHealed();
  await cluster.kill('node2');
  await appendAll('with a dead node');
  await caughtUp(client, 80);
  const archived = await inArchive(s3, 'turns');
  expect(new Set(archived.map(({ partition, value }) => `${partition} ${value}`)).size).toBe(240);
});

test('Kafka: a partition that shares a slot commits the records that precede an oversized record', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await kafka.createTopic('turns', { 'max.message.bytes': '2000' });
  await client.partition('api0').appendAll([1, 2, 'x'.repeat(5000)]);
  for (let i = 1; i < 20; i++) await client.partition(`api${i}`).append(i);
  await using _running = startMirror(client, 'api*', { to: `kafka://${kafka.address}/turns` });
  await eventually(
    'a lag of only the refused record',
    () => client.consumers.list(),
    (all) => all.length === 20 && all.every(({ partition, lag }) => lag === (partition === 'api0' ? 1 : 0)),
  );
  expect(new Set((await inTopic(kafka, 'turns')).map((one) => one.partition + one.version)).size).toBe(21);
});

test('S3: a cluster is backed up, verified and restored by the commands', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await using target = await startCluster();
  await cluster.client.partition('settings').put('colour', 'green');
  const location = `s3://${BUCKET}/backups of today`;
  const run = (...args: string[]) => runMendlog(args, { env: s3.env });
  expect(await run('verify-backup', location)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('no complete backup'),
  });
  expect(await run('backup', '--to', 's3://missing/x', '--cluster', cluster.urls.join())).toMatchObject({
    status: 1,
  });
  expect(await run('backup', '--to', location, '--cluster', cluster.urls.join())).toMatchObject({
    status: 0,
  });
  expect((await run('verify-backup', location)).stdout).toContain('(1 record in 1 partition');
  expect(await run('restore', location, '--cluster', target.urls.join())).toMatchObject({ status: 0 });
  expect(await target.client.partition('settings').get('colour', { consistency: 'ALL' })).toMatchObject({
    value: 'green',
  });
});

const kills = scaled(3);

test(`every acknowledged record arrives through ${kills} kills, retention and a membership change (MENDLOG_TEST_SEED=${SEED})`, {
  timeout: 300_000 + kills * 30_000,
}, async () => {
  using data = temporaryFolder();
  const basePort = await freeBasePort();
  await using nodes = new Nodes(data.path, basePort, () => ({ MENDLOG_RETENTION_INTERVAL_MS: '1000' }));
  await nodes.start();
  const urls = Object.values(nodes.urls);
  await using client = createClient({ nodes: urls });
  await kafka.createTopic('kills');
  const targets = { kafka: `kafka://${kafka.address}/kills`, s3: `s3://${BUCKET}/kills` };
  const names = ['kafka', 's3'] as const;
  for (const name of names)
    await client.createPartition(`${name}-held`, { retention: { maxRecords: 50 }, waitFor: name });
  const start = (name: (typeof names)[number]) =>
    mendlog(
      [
        'mirror',
        `${name}*,shared`,
        '--to',
        targets[name],
        '--name',
        name,
        '--batch-wait',
        '500ms',
        '--cluster',
        urls.join(),
      ],
      { env: s3.env },
    );
  const mirrors = { kafka: start('kafka'), s3: start('s3') };
  await using _mirrors = {
    [Symbol.asyncDispose]: async () =>
      void (await Promise.all(names.map((name) => mirrors[name][Symbol.asyncDispose]()))),
  };

  const acknowledged: string[] = [];
  let isWriting = true;
  const writers = ['kafka-held', 's3-held', 'shared'].map(async (name) => {
    const partition = client.partition(name, { codec: textCodec });
    for (let i = 0; isWriting; i++) {
      const values = [0, 1, 2, 3].map((n) => `${name} ${i}.${n}`);
      const outcomes = await outcomesOf(partition.appendAll(values));
      acknowledged.push(...values.filter((_, n) => outcomes[n]?.ok));
      await delay(50);
    }
  });
  const restartMirror = async (name: (typeof names)[number]) => {
    await mirrors[name][Symbol.asyncDispose]();
    mirrors[name] = start(name);
  };
  const faults = [
    ...NODE_IDS.map((id) => () => nodes.kill([id]).then(() => nodes.startAlone(id))),
    ...names.map((name) => () => restartMirror(name)),
    ...[kafka, s3].map(
      ({ server }) =>
        () =>
          server.kill().then(() => server.start()),
    ),
  ];
  const place = [
    '--id',
    'node4',
    '--data',
    join(data.path, 'node4'),
    '--listen',
    `127.0.0.1:${basePort + 4}`,
  ];
  await using _added = mendlog(['serve', ...place, '--join', urls.join(), '--stop-with-stdin']);
  let state = SEED;
  let round: typeof faults = [];
  for (let kill = 0; kill < kills; kill++) {
    // Each fault once per round, in an order from the seed.
    if (round.length === 0) round = [...faults];
    state = (state * 48_271) % 2_147_483_647;
    await round.splice(state % round.length, 1)[0]?.();
    const before = acknowledged.length;
    await eventually(
      'more writes',
      () => acknowledged.length,
      (count) => count > before + 300,
    );
    if (kill === kills >> 1)
      await eventually('node4 to be added', () => client.cluster.change({ add: ['node4'] }), Boolean);
  }
  isWriting = false;
  await Promise.all(writers);
  await caughtUp(client, 4);

  for (const name of names) {
    await eventually(
      'retention',
      () => client.partition(`${name}-held`).details(),
      (details) => details?.records === 50,
    );
    const found = await (name === 'kafka' ? inTopic(kafka, 'kills') : inArchive(s3, 'kills'));
    const values = new Set(found.map(({ value }) => value));
    const owed = acknowledged.filter((value) => value.startsWith(name) || value.startsWith('shared'));
    expect(
      owed.filter((value) => !values.has(value)),
      name,
    ).toEqual([]);
    console.log(`${name}: ${owed.length} acknowledged, ${found.length - values.size} repeats`);
  }
});
