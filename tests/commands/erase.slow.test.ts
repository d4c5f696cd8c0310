import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { MAIN, runBash } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { appendJson } from '@mendlog/test-support/unkeyed';
import { expect, test } from 'vitest';

function run(cluster: BareCluster, script = '', cwd = cluster.dataDirOf('.')) {
  return runBash(script, { cwd, env: { MENDLOG_CLUSTER: cluster.urlOf('n1') } });
}

test('erase: the samples of docs/erase.md run', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(3);
  const page = readFileSync(new URL('../../docs/erase.md', import.meta.url), 'utf8');
  const [secret, program = '', tenant] = [...page.matchAll(/```\w+\n([^`]+)```/g)].map(([, text]) => text);
  expect(await run(cluster, 'mendlog backup --to ./backups', folder.path)).toMatchObject({ status: 0 });
  expect(await run(cluster, secret, folder.path)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('1 record erased, and all nodes wiped.'),
    stderr: expect.stringMatching(/matches 1 record.*hunter2.*n3 is wiped.*exports, mirrors/s),
  });
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(resolve(MAIN, '../../..'), join(folder.path, 'node_modules/mendlog'));
  writeFileSync(join(folder.path, 'sample.mjs'), program);
  for (const script of [
    `'${process.execPath}' sample.mjs`,
    tenant,
    'mendlog erase --reapply --backups ./backups --yes',
  ])
    expect(await run(cluster, script, folder.path)).toMatchObject({ status: 0 });
  expect(await cluster.contents('app')).toEqual([]);
}, 120_000);

test('erase: the command changes nothing unless it is sure, and fails if anything is left', async () => {
  await using cluster = await BareCluster.start(3);
  const app = cluster.client('n1').partition('app');
  const [first] = await app.appendAll(['one', 'two']);
  await app.put('key', 'two');
  for (const [args, cause] of [
    ['app one', 'pass --yes'],
    ["app 'a:in(* | fields a)' --yes", 'takes no subquery'],
    ["app 'one | limit 1' --yes", 'without pipes'],
    ["app '' --yes", 'filter is empty'],
    ['app - --yes < /dev/null', 'filter is empty'],
    ['app --yes', 'either a filter or --record'],
    ['app,ap one --yes', 'no partition ap'],
    ["app $'one\\ntwo' --yes", 'several lines'],
    ['app tw --yes', 'nothing was erased. Not matched: 2 other records'],
    ['app one --backups mistyped --yes', 'mistyped has no backups'],
    ['app --record 1-0000000000001 --yes', 'app has no record 1-0000000000001'],
    [
      "app '*k -x9*'",
      'read as: a word ending with "k" AND NOT a word beginning with "x9"; to find it as one piece of text, write *"k -x9"*',
    ],
    ['app one --unreadable', 'takes no filter'],
    ['app --record 1 --yes', 'full version'],
  ] as const) {
    const { status, stderr } = await run(cluster, `mendlog erase ${args}`);
    expect([status === 0, stderr]).toEqual([false, expect.stringContaining(cause)]);
  }
  expect(await cluster.contents('app')).toHaveLength(3);
  expect(await run(cluster, "printf '\\xef\\xbb\\xbftwo\\r\\n' | mendlog erase app - --yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('app "key"'),
  });
  await cluster.stop('n3');
  const { status, stderr } = await run(
    cluster,
    `mendlog erase app --record ${first?.version} --wait 1s --yes`,
  );
  expect([status === 0, stderr]).toEqual([false, expect.stringContaining('not complete: n3 is down')]);
  expect(await cluster.contents('app')).toHaveLength(1);
}, 120_000);

test('erase: a version can be erased again, and a named field keeps longer words', async () => {
  await using cluster = await BareCluster.start(1);
  const lines = ['first', 'ann left', 'joanna left'];
  const [first] = await cluster.client('n1').partition('app').appendAll(lines);
  const byVersion = `mendlog erase app --record ${first?.version} --yes`;
  for (const script of [`${byVersion} --no-wipe`, byVersion, 'mendlog erase app _message:ann --yes'])
    expect(await run(cluster, script), script).toMatchObject({ status: 0 });
  expect(await cluster.contents('app')).toHaveLength(1);
}, 120_000);

test('erase: an import into a node that missed the erasure fails, or applies the receipts in --backups', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('app').appendAll(['kept', 'secret'], { consistency: 'ALL' });
  await run(cluster, 'mendlog export --cluster $MENDLOG_CLUSTER --partition app > app.jsonl');
  await run(cluster, 'mendlog backup --to backups');
  await cluster.stop('n3');
  await run(cluster, 'mendlog erase app secret --backups backups --no-wipe --yes');
  const load = `env -u MENDLOG_CLUSTER '${process.execPath}' '${MAIN}' import app.jsonl --data '${cluster.dataDirOf('n3')}'`;
  expect(await run(cluster, `${load} --into unchecked`)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/may have missed erasures in app.*--backups/),
  });
  expect(await run(cluster, `${load} --into copy --backups backups`)).toMatchObject({
    status: 0,
    stdout: '2 records of copy read, 1 of them new\n',
    stderr: 'erased records of app that were left out: 1\n',
  });
}, 120_000);

test('erase: a salvage brings no record back', async () => {
  await using cluster = await BareCluster.start(1);
  const lines = Array.from({ length: 2000 }, (_, i) => (i === 7 ? 'secret' : `line ${i}`));
  for (const hasKeys of [true, false])
    await appendJson(cluster.client('n1'), 'app', { values: lines, hasKeys });
  await cluster.client('n1').erase('app', 'secret');
  await cluster.stopAll();
  const { stdout } = await run(
    cluster,
    'rm n1/log/data.mdb; mendlog salvage --data n1 --to out || true; find out -type f | xargs cat',
  );
  const count = (value: string) => stdout.split(btoa(JSON.stringify(value))).length - 1;
  expect([count('line 8'), count('secret')]).toEqual([2, 0]);
}, 60_000);

test('erase: the advice to keep longer words erases the matches in every field', async () => {
  await using cluster = await BareCluster.start(1);
  const records = [{ msg: 'in', ip: '10.0.0.1' }, { msg: 'from\n10.0.0.1' }, { msg: 'in', ip: '10.0.0.12' }];
  await cluster.client('n1').partition('app').appendAll(records);
  const { stderr } = await run(cluster, 'mendlog erase app 10.0.0.1 --yes');
  const advised = /To keep them, write (.*)/.exec(stderr)?.[1];
  expect(await run(cluster, `mendlog erase app ${advised} --yes`)).toMatchObject({ status: 0 });
  expect((await cluster.client('n1').query('app', '* | fields ip')).rows).toEqual([{ ip: '10.0.0.12' }]);
}, 120_000);

test('erase: a filter with a warning fails without a match too, but an erasure can be repeated', async () => {
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  await client
    .partition('app')
    .appendAll(
      [
        { msg: 'login', email: 'ann@example.com', emails: 1 },
        { msg: 'reset for ann@example.com with pin:1234', users: 1 },
        { tenant: 'example' },
        { user: 'bob' },
      ],
      { consistency: 'ALL' },
    );
  const refused = (filter: string) =>
    expect(client.erase('app', filter), filter).rejects.toThrow('nothing was erased');
  const erase = async (filter: string) => (await run(cluster, `mendlog erase app '${filter}' --yes`)).status;
  await refused('address:=ann@example.com');
  for (const filter of ['tenant:=example', 'user:=bob']) {
    expect([await erase(filter), await erase(filter)], filter).toEqual([0, 0]);
    expect(await client.erase('app', filter)).toMatchObject({ erased: 0, isComplete: true });
  }
  await refused('user:=ann@example.com');
  for (const filter of ['customer:=bob', 'customer:in(bob)', 'customer:>5', 'user:=bob customer:*'])
    await refused(filter);
  for (const filter of [
    'address:=ann@example.com',
    'emial:=ann@example.com',
    'login and ann@example.com',
    'pin:1234',
  ]) {
    await refused(filter);
    expect(await erase(filter), filter).toBe(1);
  }
  expect(await erase('email:=ann@example.com')).toBe(0);
  expect(await cluster.contents('app')).toHaveLength(1);
}, 120_000);

test('erase: the command deletes dead letters, and fails if an import has left a copy', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const { version } = await client.partition('app').append('hunter2');
  await client.partition('failed').put(`app/mailer/${version}`, 'hunter2');
  await run(cluster, 'mendlog export --cluster $MENDLOG_CLUSTER --partition app > app.jsonl');
  await run(cluster, 'mendlog import --cluster $MENDLOG_CLUSTER --into copy app.jsonl');
  expect(await run(cluster, 'mendlog erase app hunter2 --yes')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('the same records in copy'),
  });
  expect((await client.query('*', 'hunter2 | fields _partition')).rows).toEqual([{ _partition: 'copy' }]);
}, 120_000);
