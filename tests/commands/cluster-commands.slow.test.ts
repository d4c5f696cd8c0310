// The commands for a running cluster, as a user or a script runs them.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { expectOneSentence } from '@mendlog/test-support/account';
import { allValues } from '@mendlog/test-support/collect';
import { MAIN, runBash, runMendlog, startBash, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const TIMEOUT_MS = 180_000;
const folder = temporaryFolder();
let nodes: Nodes;
let client: Client;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  nodes = new Nodes(folder.path, await freeBasePort());
  await nodes.start();
  client = createClient({ nodes: Object.values(nodes.urls) });
  env = { MENDLOG_CLUSTER: Object.values(nodes.urls).join() };
}, TIMEOUT_MS);

afterAll(async () => {
  await client.close();
  await nodes[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

const startScript = (script: string) => startBash(script, { env, cwd: folder.path });
const runScript = (script: string) => runBash(script, { env, cwd: folder.path });

async function valuesOf(partition: string): Promise<unknown[]> {
  return await allValues(client.partition(partition).scan());
}

describe('shells', () => {
  test('completion: commands, options and option values are completed', async () => {
    const completed = async (...typed: string[]) =>
      (await runMendlog(['complete', '--', ...typed])).stdout.split('\n').map((line) => line.split('\t')[0]);
    expect(await completed('partitions', 'dr')).toContain('drop');
    expect(await completed('scan', 'logs', '--rev')).toContain('--reverse');
    expect(await completed('append', 'logs', '--format', '')).toContain('json');
    expect(await runScript('mendlog completion bash | bash -n')).toMatchObject({ status: 0, stderr: '' });
  });

  test('settings: commands find the cluster through the peers in the configuration file', async () => {
    const settings = join(folder.path, 'peers.json');
    writeFileSync(settings, JSON.stringify({ peers: nodes.urls }));
    expect(await runMendlog(['status', '--config', settings])).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`node3\tUP\t${nodes.urls.node3}\t`),
    });
  });
});

test('status: names the kernel of each node, in a pipe after the earlier columns', async () => {
  // These nodes run the bundle, which has an addon only once it is packed.
  const kind = 'wasm';
  await expect
    .poll(async () => (await runScript('mendlog status | cut -f 1,6-')).stdout, { timeout: 30_000 })
    .toBe(NODE_IDS.map((id) => `${id}\t\t${kind}\n`).join(''));
  const { stdout } = await runScript('mendlog status --json');
  expect(JSON.parse(stdout).nodes).toMatchObject(NODE_IDS.map((id) => ({ id, kernel: kind })));
});

describe('append', () => {
  test('append: input is split into the same lines regardless of line endings', async () => {
    const input = join(folder.path, 'dos.log');
    writeFileSync(input, '\ufeffone\r\n\r\ntab\there\nlast');
    const ending = await runScript(`mendlog append dos --json <'${input}'`);
    expect(JSON.parse(ending.stdout)).toMatchObject({ written: 3 });
    expect(ending).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/^3 records appended to dos in /),
    });
    expect(await valuesOf('dos')).toEqual(['one', 'tab\there', 'last']);
  });

  test('append: JSON lines are stored as values, and empty lines are skipped', async () => {
    await runScript(`printf '{"a": 1}\\n\\n \\t\\n[2]\\n' | mendlog append values --format json`);
    expect(await valuesOf('values')).toEqual([{ a: 1 }, [2]]);
  });

  test.each([
    [
      'over the limit',
      `head -c 1100000 /dev/zero | tr '\\0' x`,
      /^mendlog: line 3: the value has [0-9]+ bytes, but the limit is 1048576; all earlier lines were written; use --keep-going to continue past such lines$/m,
    ],
    [
      'not UTF-8',
      `printf '\\xff'`,
      /^mendlog: line 3: the value is not UTF-8; use --format bytes to store binary/m,
    ],
  ])(
    'append: an invalid line stops the command, and its line number is reported (%s)',
    async (what, line, sentence) => {
      const name = what.replaceAll(' ', '-');
      const ending = await runScript(
        `{ printf 'one\\ntwo\\n'; ${line}; printf '\\nfour\\n'; } | mendlog append ${name}`,
      );
      expect(ending).toMatchObject({ status: 1, stderr: expect.stringMatching(sentence) });
      expect(await valuesOf(name)).toEqual(['one', 'two']);
    },
  );

  test('append: Ctrl-C reports how many records were written, and they are stored', async () => {
    await using command = startScript('yes "a line" | mendlog append endless --json');
    const partition = client.partition('endless');
    await eventually(
      'some records',
      () => partition.details(),
      (details) => (details?.records ?? 0) > 1000,
    );
    command.killGroup('SIGINT');
    const { stdout, stderr } = await command.ended;
    expect(stderr).toMatch(/^[0-9]+ records appended to endless in [^\n]+\n$/);
    const { written } = JSON.parse(stdout);
    // On a busy machine the last answers may come too late for it.
    const [, unknown = '0'] = /; ([0-9]+) more with unknown outcome/.exec(stderr) ?? [];
    const { length } = await valuesOf('endless');
    expect(length).toBeGreaterThanOrEqual(written);
    expect(length).toBeLessThanOrEqual(written + Number(unknown));
  });

  test('append: a rejected line is reported without waiting for more input', async () => {
    await client.createPartition('single', { replicationFactor: 1 });
    writeFileSync(join(folder.path, 'quiet.log'), 'one\n');
    const ending = await runScript(
      'mendlog append single --consistency TWO < <(tail -f quiet.log 2>/dev/null)',
    );
    expect(ending).toMatchObject({ status: 1, stderr: expect.stringMatching(/^mendlog: line 1: /m) });
  });

  test(
    'append: lines are stored once and in order while their coordinator is killed and restarted',
    async () => {
      const { primaries } = await client.createPartition('steady');
      const leader = NODE_IDS.find((id) => id === primaries[0]) ?? 'node1';
      await using command = startScript('seq 1 100000 | mendlog append steady');
      const partition = client.partition('steady');
      await eventually(
        'the first records',
        () => partition.details(),
        (details) => (details?.records ?? 0) > 0,
      );
      await nodes.kill([leader]);
      await nodes.start([leader]);
      const { status, stderr } = await command.ended;
      expect(status, stderr).toBe(0);
      expect(await valuesOf('steady')).toEqual(Array.from({ length: 100_000 }, (_, i) => String(i + 1)));
    },
    TIMEOUT_MS,
  );
});

describe('read', () => {
  test('read: piped output has one line per record and no terminal control characters', async () => {
    await client.partition('odd').put('a\tkey', 'red \u001b[31m\u009b1m\n');
    const [version, , key, value] = (await runScript('mendlog scan odd')).stdout.trimEnd().split('\t');
    expect([key, value]).toEqual(['a\\tkey', '"red \\u001b[31m\\u009b1m\\n"']);
    const { stdout } = await runScript('mendlog read odd 1 --json');
    expect(JSON.parse(stdout)).toMatchObject({
      version,
      id: 1,
      key: 'a\tkey',
      value: 'red \u001b[31m\u009b1m\n',
    });
    expect(stdout).toMatch(/^[\x20-\x7e]+\n$/);
  });

  test('read: a closed pipe ends the command silently', async () => {
    await client.partition('long').appendAll(Array.from({ length: 20_000 }, (_, i) => i));
    const ending = await runScript('mendlog scan long --raw | head -n 2');
    expect(ending).toMatchObject({ status: 0, stdout: '0\n1\n', stderr: '' });
  });

  test('read: a failure to write the output is reported', async () => {
    await client.partition('short').append(1);
    const { status, stderr } = await runScript('mendlog scan short >/dev/full');
    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: 'mendlog: cannot write standard output: the disk is full\n',
    });
  });

  test('tail: prints the latest records, then follows new records until Ctrl-C', async () => {
    const partition = client.partition('followed');
    await partition.appendAll([1, 2, 3]);
    await using command = startScript('mendlog tail -f -n 2 followed --raw');
    const said = (text: string) =>
      eventually(
        'the records',
        () => command.stdout,
        (stdout) => stdout === text,
      );
    await said('2\n3\n');
    await partition.append(4);
    await said('2\n3\n4\n');
    command.killGroup('SIGINT');
    expect(await command.ended).toMatchObject({ status: 130, stderr: '' });
  });
});

test('tail: reports that a partition does not exist yet, and exits with the shell that npx started', async () => {
  const npx = { ...env, npm_command: 'exec', npm_lifecycle_script: "'mendlog'" };
  await using shell = startCommand('sh', ['-c', `'${process.execPath}' '${MAIN}' tail -f typo; true`], {
    env: npx,
  });
  await eventually(
    'the notice',
    () => shell.stderr,
    (stderr) => stderr !== '',
  );
  shell.kill('SIGTERM');
  // It resolves only when the command has closed its output too.
  expect(await shell.ended).toMatchObject({
    stderr: 'there is no partition typo yet; waiting for records\n',
  });
});

async function partitionLedBy(node: string): Promise<string> {
  for (let i = 0; ; i++) {
    const { name, primaries } = await client.createPartition(`missed-${i}`);
    if (primaries[0] === node) return name;
  }
}

describe('administration', () => {
  test('partitions: dropping a partition from a script requires --yes', async () => {
    await client.partition('dear').append(1);
    expectOneSentence(
      await runMendlog(['partitions', 'drop', 'dear'], { env }),
      '1 record of dear will be permanently deleted from all nodes: pass --yes to confirm',
    );
    expect(await valuesOf('dear')).toEqual([1]);
  });

  test('partitions: a trim prints the number of records that remain', async () => {
    const outcomes = await client.partition('trimmed').appendAll(Array(5000).fill(0));
    const last = outcomes.at(-6);
    const { stdout, stderr } = await runScript(`mendlog partitions trim trimmed ${last?.id} --json`);
    expect({ ...JSON.parse(stdout), stderr }).toMatchObject({ records: 5, stderr: '' });
  });

  test('cluster: an empty --cluster, as from an unset shell variable, is rejected', async () => {
    expectOneSentence(
      await runMendlog(['status', '--cluster', ''], { env }),
      '--cluster is empty: expected a URL such as http://127.0.0.1:8080',
    );
  });

  test('exit status: 1 for a usage error, 2 for not found, 4 for an unreachable cluster', async () => {
    const statusOf = async (...args: string[]) => (await runMendlog(args, { env })).status;
    expect(await statusOf('get', 'settings', 'none')).toBe(2);
    expect(await statusOf('partitions', 'show', 'none')).toBe(2);
    expect(await statusOf('scan', 'none')).toBe(2);
    expect(await statusOf('tail', 'none')).toBe(2);
    expect(await statusOf('read', 'settings', 'x')).toBe(1);
    expect(await statusOf('status', '--cluster', `127.0.0.1:${await freeBasePort()}`)).toBe(4);
  });

  test(
    'repair: missing records are reported and repaired',
    async () => {
      const name = await partitionLedBy('node1');
      await nodes.kill(['node3']);
      await nodes.waitUntilSeenDown('node3', ['node1', 'node2']);
      await client.partition(name).appendAll([1, 2, 3]);
      expect((await runScript('mendlog healing --rate 20M --json')).stdout).toBe(
        '{"bytesPerSecondMax":20971520,"source":"override"}\n',
      );
      expect((await runScript('mendlog healing --reset')).stdout).toContain('no limit\tsetting');
      const hints = await runScript('mendlog hints --json');
      expect(hints.stdout).toContain('{"node":"node3","hints":3}');
      expect(hints.stderr).toBe('node3 cannot be reached: hints stored there are not included\n');
      expect((await runScript('mendlog status')).stdout).toMatch(/^node3\tDOWN\t/m);
      // Without hints, and without the repair that a node gets when it returns.
      for (const path of ['/api/hints/drop', '/api/coordinator/pause'])
        await Promise.all([nodes.post('node1', path, {}), nodes.post('node2', path, {})]);
      await nodes.start(['node3']);
      expect((await runScript(`mendlog verify ${name}`)).stdout).toMatch(
        new RegExp(`^${name}\tnode3\t3\t\\S+\t\n$`),
      );
      await using repair = startScript(`mendlog repair ${name}`);
      await eventually(
        'why it waits',
        () => repair.stderr,
        (stderr) => stderr === `${name} waits for resume: anti-entropy is paused\n`,
      );
      await Promise.all(
        (['node1', 'node2'] as const).map((id) => nodes.post(id, '/api/coordinator/resume', {})),
      );
      expect(await repair.ended).toMatchObject({
        status: 0,
        stdout: expect.stringMatching(/^1 partition compared, /),
      });
      expect((await runScript(`mendlog verify ${name}`)).stdout).toBe(
        '1 partition checked: all replicas are equal.\n',
      );
    },
    TIMEOUT_MS,
  );
});
