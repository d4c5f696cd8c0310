// `mendlog tail` and `mendlog query -f` over several partitions, and where a tail starts.
import type { Client } from '@mendlog/client';
import { expectOneSentence } from '@mendlog/test-support/account';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { type Command, runBash, startBash } from '@mendlog/test-support/command';
import { afterAll, beforeAll, expect, test } from 'vitest';

let cluster: BareCluster;
let client: Client;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  cluster = await BareCluster.start();
  client = cluster.client('n1');
  env = { MENDLOG_CLUSTER: Object.values(cluster.urls).join() };
});

afterAll(() => cluster[Symbol.asyncDispose]());

const start = (args: string) => startBash(`mendlog ${args}`, { env });
const run = (args: string) => runBash(`mendlog ${args}`, { env });
const linesOf = ({ stdout }: { readonly stdout: string }) => stdout.split('\n').slice(0, -1);
const printed = (command: Command) => expect.poll(() => linesOf(command), { timeout: 40_000 });

/** Appends each record in a later millisecond than the one before. */
async function writeInTurn(...records: (readonly [partition: string, value: string])[]): Promise<void> {
  for (const [partition, value] of records) {
    await client.partition(partition).append(value);
    await expect.poll(Date.now, { interval: 1 }).toBeGreaterThan(Date.now() + 1);
  }
}

test('tail: prints the last records of all partitions together, and names them if several can match', async () => {
  await writeInTurn(['web-1', 'a'], ['web-2', 'b'], ['db', 'c'], ['other', 'x'], ['web-1', 'd']);
  expect(linesOf(await run("tail 'web-*,db' -n 3 --raw"))).toEqual(['web-2\tb', 'db\tc', 'web-1\td']);
  expect(linesOf(await run("tail 'db*' --format bytes"))).toEqual(['db\t"c"']);
  expect((await run("tail 'db*'")).stdout.split('\t').slice(2)).toEqual(['', '"c"', 'db\n']);
  expect(JSON.parse((await run("tail 'db*' --json")).stdout)).toMatchObject({ partition: 'db', value: 'c' });
  expect((await run('tail db')).stdout.split('\t').slice(2)).toEqual(['', '"c"\n']);
  expect(await run("tail 'none*'")).toMatchObject({ status: 2 });
  expect(await run('tail db,typo --raw')).toMatchObject({
    status: 0,
    stderr: 'there is no partition typo\n',
  });
});

test('tail --from: one partition continues after the cursor of any line', async () => {
  await client.partition('one').appendAll([1, 2]);
  await using first = start('tail one -f --json');
  await printed(first).toHaveLength(2);
  await client.partition('one').appendAll([3, 4]);
  await printed(first).toHaveLength(4);
  const records = linesOf(first).map((line) => JSON.parse(line));
  expect(records.map(Object.keys)).toEqual(Array(4).fill(['version', 'id', 'time', 'cursor', 'value']));
  await using fromEarlier = start(`tail one --raw --from ${records[0].cursor}`);
  await printed(fromEarlier).toEqual(['2', '3', '4']);
  await using fromFollowed = start(`tail one --from ${records[2].cursor}`);
  await printed(fromFollowed).toEqual([`${records[3].version}\t${records[3].time}\t\t4`]);
  expectOneSentence(await run(`tail two --from ${records[2].cursor}`), /^from must be/);
  expectOneSentence(await run(`tail 'one*' --from ${records[2].version}`), /cannot start at a version/);
});

test('tail --from: a pattern misses nothing after the cursor of any line', async () => {
  await writeInTurn(['some-a', 'earlier']);
  await using first = start("tail 'some-*' -f --json");
  await printed(first).toHaveLength(1);
  await writeInTurn(['some-b', 'followed']);
  await printed(first).toHaveLength(2);
  const cursors = linesOf(first).map((line) => JSON.parse(line).cursor);
  await writeInTurn(['some-c', 'later']);
  for (const cursor of cursors) {
    await using next = start(`tail 'some-*' --raw --from ${cursor}`);
    await printed(next).toEqual(expect.arrayContaining(['some-b\tfollowed', 'some-c\tlater']));
  }
});

test('tail -f and query -f: follow 300 new partitions, as far as a token with a prefix may read them', async () => {
  const { token } = await client.createToken('tenant', { prefix: 't.', read: ['job-*'], append: ['*'] });
  await writeInTurn(['t.job-0', 'line 0'], ['t.hidden', 'before'], ['job-0', 'outside']);
  const options = { env: { ...env, MENDLOG_TOKEN: token } };
  await using tail = startBash("mendlog tail '*' -f --raw", options);
  await using query = startBash("mendlog query '*' -f --raw", options);
  for (const command of [tail, query]) await printed(command).toHaveLength(1);
  await writeInTurn(['t.hidden', 'after']);
  const numbers = Array.from({ length: 301 }, (_, n) => n);
  await Promise.all(numbers.slice(1).map((n) => client.partition(`t.job-${n}`).append(`line ${n}`)));
  for (const command of [tail, query]) await printed(command).toHaveLength(301);
  expect(linesOf(tail).sort()).toEqual(numbers.map((n) => `job-${n}\tline ${n}`).sort());
  expect(linesOf(query).sort()).toEqual(numbers.map((n) => `line ${n}`).sort());
  expect(tail.stderr + query.stderr).toBe('');
  expectOneSentence(await runBash('mendlog tail job-0,hidden -f', options), /hidden/);
});
