import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { MAIN, runMendlog, startCommand } from '@mendlog/test-support/command';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { lineOf } from '@mendlog/test-support/log-lines';
import { counters } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';

const QUIET = { log: { debug() {}, info() {}, warn() {} } };

function salvage(cluster: BareCluster) {
  const data = join(cluster.dataDirOf('n1'), 'set-aside/files-1');
  return runMendlog(['salvage', '--data', data, '--to', cluster.dataDirOf('salvaged')]);
}

test('losses: the samples of docs/recovery.md run after data.mdb was replaced, and salvage has the records', async () => {
  await using cluster = await BareCluster.start(1, QUIET);
  const run = async (script = '', env = {}) => {
    await using command = startCommand(
      'bash',
      ['-c', `mendlog() { '${process.execPath}' '${MAIN}' "$@"; }\n${script}`],
      {
        env: { MENDLOG_CLUSTER: cluster.urlOf('n1'), ...env },
      },
    );
    return await command.ended;
  };
  const [database, older] = [join(cluster.dataDirOf('n1'), 'log/data.mdb'), cluster.dataDirOf('older.mdb')];
  for (const [from, to] of [
    [1, 1000],
    [1001, 3000],
  ] as const) {
    await cluster.withClient((client) => client.partition('app').appendAll(counters(from, to).map(lineOf)));
    await cluster.stopAll();
    if (from === 1) cpSync(database, older);
    else cpSync(older, database);
    await cluster.startAll();
  }
  const page = readFileSync(new URL('../../docs/recovery.md', import.meta.url), 'utf8');
  const [list, acknowledge] = [
    ...page.slice(page.indexOf('## When data is lost')).matchAll(/```sh\n([^`]+)```/g),
  ].map(([, text]) => text);
  const { stdout } = await run(list);
  expect(stdout).toContain('app: at least 2000 records, with IDs from 1001 to 3000');
  const stderr = expect.stringContaining('At least 2,000 records of app');
  expect(await run('mendlog verify')).toMatchObject({ status: 1, stderr });
  expect(await run('mendlog status')).toMatchObject({ stderr });
  expect(await salvage(cluster)).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/unassigned.*: 2000 records/),
  });

  expect(await run(acknowledge, { LOSS: 'unknown' })).toMatchObject({ status: 2 });
  expect(await run(acknowledge, { LOSS: stdout.split(':')[0] })).toMatchObject({ status: 0 });
  expect(await run(`${list} mendlog verify >/dev/null`)).toMatchObject({ status: 0, stdout: '' });
  expect(JSON.parse((await run('mendlog losses --all --json')).stdout)).toMatchObject({
    status: 'acknowledged',
  });
});

test('losses: check keeps failing after a damaged journal, and salvage has the commits after the damage', async () => {
  await using cluster = await BareCluster.start(1, QUIET);
  for (const value of ['before', 'in the middle', 'after'])
    await cluster.withClient((client) => client.partition('app').append(value));
  copyAsCrashed(cluster.dataDirOf('n1'), cluster.dataDirOf('crashed'));
  await cluster.stopAll();
  cluster.copy('crashed', 'n1');
  const path = join(cluster.dataDirOf('n1'), 'log/journal-0');
  const bytes = readFileSync(path);
  bytes.write('IN', bytes.indexOf('in the middle'));
  writeFileSync(path, bytes);

  for (const _ of [1, 2])
    expect(await runMendlog(['check', '--data', cluster.dataDirOf('n1')])).toMatchObject({ status: 1 });
  expect(await salvage(cluster)).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/app.jsonl: 2 records/),
    stderr: expect.stringContaining('some changes are unknown'),
  });
  expect(readdirSync(cluster.dataDirOf('salvaged'))).toEqual(['app.jsonl']);
  const node = await cluster.start('n1');
  expect((await node.service.health()).losses).toMatchObject([
    { cause: 'damaged journal', partitions: [{ partitionId: 'app', fromId: 2, toId: 2 }] },
  ]);
});
