// The backup and export commands as real processes: their output, their refusals, and the files that remain if they
// are killed.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expectOneSentence } from '@mendlog/test-support/account';
import {
  type Ending,
  MAIN,
  mendlog,
  runMendlog,
  startCommand,
  untilPrinted,
} from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { type TemporaryFolder, temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const TIMEOUT_MS = 90_000;
const RECORDS = 30_000;
const TRIES_MAX = 20;
const ORIGIN = '0000000000001';

/** Progress lines are printed periodically, so their number depends on the machine's speed. */
const PROGRESS = expect.stringMatching(/^( {2}\S.*\n)*$/);

let folder: TemporaryFolder;
const at = (name: string) => join(folder.path, name);

/** A data folder whose copy takes a moment. */
beforeAll(async () => {
  folder = temporaryFolder();
  mkdirSync(at('tmp'));
  await makeEmpty('data', 'node1');
  const records = Array.from({ length: RECORDS }, (_, i) => ({
    version: `${i + 1}-${ORIGIN}`,
    timeMs: 1_764_115_200_000,
    value: Buffer.from(`record ${i + 1} `.repeat(100)).toString('base64'),
  }));
  const header = { mendlog: 'partition', format: 1, partition: 'events', head: RECORDS, trimmedTo: 0 };
  const lines = [header, ...records, { end: true, records: RECORDS }];
  writeFileSync(at('made.json'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const uncompressed = { cwd: folder.path, env: { MENDLOG_COMPRESSION: 'none' } };
  expect(await runMendlog(['import', '--data', 'data', 'made.json'], uncompressed)).toMatchObject({
    status: 0,
  });
});
afterAll(() => folder[Symbol.dispose]());

/** Runs it in the folder, with a temporary folder of its own that has to be empty in the end. */
async function run(...args: readonly string[]) {
  const ending = await runMendlog(args, { cwd: folder.path, env: { TMPDIR: at('tmp') } });
  expect(readdirSync(at('tmp'))).toEqual([]);
  return ending;
}

/** On a slow machine, progress lines may come before the one sentence of an error. */
function expectRefusal(ending: Ending, sentence: string | RegExp): void {
  expectOneSentence({ ...ending, stderr: ending.stderr.replace(/^( {2}\S.*\n)*/, '') }, sentence);
}

function remove(...names: readonly string[]): void {
  for (const name of names) rmSync(at(name), { recursive: true, force: true });
}

/** Sends a signal to the command when this path is there; false where it came to its end before. */
async function interrupted(args: readonly string[], path: string, signal: NodeJS.Signals): Promise<boolean> {
  await using command = mendlog(args, { cwd: folder.path });
  let ended = false;
  void command.ended.then(() => {
    ended = true;
  });
  while (!existsSync(at(path)) && !ended) await delay(1);
  command.kill(signal);
  const { status } = await command.ended;
  return status !== 0;
}

/** Repeats that until the signal arrives in time. */
async function interruptedInTime(
  args: readonly string[],
  { made, path, signal }: { made: string; path: string; signal: NodeJS.Signals },
): Promise<void> {
  for (let i = 0; i < TRIES_MAX; i++) {
    remove(made);
    if (await interrupted(args, path, signal)) return;
  }
  throw new Error(`${args[0]} was never interrupted in time`);
}

describe('backup', () => {
  test(
    'backup: a backup is created, verified and restored, and a node serves the restored data (command line)',
    async () => {
      const made = await run('backup', '--data', 'data', '--to', 'backup');
      expect(made).toMatchObject({ status: 0, stderr: PROGRESS });
      const summary = /node1 \(30000 records in 1 partition, [0-9.]+ MiB\)/;
      expect(made.stdout).toMatch(new RegExp(`^backup of ${summary.source} in backup\n$`));
      const verified = await run('verify-backup', 'backup');
      expect(verified).toMatchObject({ status: 0, stderr: PROGRESS });
      expect(verified.stdout).toMatch(new RegExp(`^the backup of ${summary.source} is sound, made 2`));
      const restored = await run('restore', 'backup', '--to', 'restored');
      expect(restored).toMatchObject({ status: 0, stderr: PROGRESS });
      expect(restored.stdout).toMatch(/^restored is a data folder of node1, from the backup of node1 /);
      const args = ['--data', at('restored'), '--listen', '127.0.0.1:0'];
      await using node = mendlog(['serve', '--id', 'node1', ...args]);
      await untilPrinted(node, ' listens on ');
      const url = /http:\S+/.exec(node.stdout)?.[0] ?? '';
      const answer = await (await fetch(`${url}/api/read/events/30000`)).text();
      expect(answer).toContain('record 30000 record 30000');
      node.kill('SIGTERM');
      await node.ended;
      const renamed = await run('restore', 'backup', '--to', 'renamed', '--id', 'node9');
      expect(renamed.stdout).toMatch(/^renamed is a data folder of node9, /);
      expectRefusal(
        await run('serve', '--id', 'node1', '--data', 'renamed', '--listen', '127.0.0.1:0'),
        'renamed belongs to node node9, not to node1',
      );
      const storeId = (name: string) => JSON.parse(readFileSync(at(`${name}/meta.json`), 'utf8')).storeId;
      expect(new Set(['data', 'restored', 'renamed'].map(storeId)).size).toBe(3);
      remove('restored', 'renamed');
    },
    TIMEOUT_MS,
  );

  test('backup: a usage error is reported in one line', async () => {
    remove('none');
    expectRefusal(
      await run('backup', '--data', 'none', '--to', 'x'),
      'none is not a data directory: it has no meta.json',
    );
    expectRefusal(await run('backup', '--to', 'x'), /^dataDir is not set: give --data, /);
    expectRefusal(await run('backup', '--data', 'data'), /--to <dir>' not specified/);
    expectRefusal(
      await run('backup', '--data', 'data', '--to', 'data/inside'),
      'the directory data/inside is inside the data directory data; choose one outside it',
    );
    for (const command of [
      ['backup', '--data', 'data'],
      ['restore', 'backup'],
    ])
      expectRefusal(
        await run(...command, '--to', 'tmp/..'),
        'the directory tmp/.. is not empty; choose an empty or new directory',
      );
    expectRefusal(
      await run('restore', 'backup', '--to', 'x', '--id', 'no/de'),
      'the node id is "no/de": expected 1 to 100 of A-Z a-z 0-9 . _ -',
    );
    for (const command of [
      ['verify-backup', 'data'],
      ['restore', 'data', '--to', 'x'],
    ])
      expectRefusal(await run(...command), 'data is not a backup, or is incomplete: it has no manifest.json');
    expectRefusal(
      await run('serve', '--id', 'node1', '--data', 'backup', '--listen', '127.0.0.1:0'),
      'backup is a backup, which a node must not modify; restore it into another directory with mendlog restore',
    );
    expect([existsSync(at('none')), existsSync(at('x')), existsSync(at('data/inside'))]).toEqual([
      false,
      false,
      false,
    ]);
    expect(await run('verify-backup', 'backup')).toMatchObject({ status: 0 });
  });

  test('backup: the data directory of a running node is not touched (backup, export, import)', async () => {
    await using node = mendlog(['serve', '--id', 'node1', '--data', at('data'), '--listen', '127.0.0.1:0']);
    await untilPrinted(node, ' listens on ');
    const host = hostname();
    const sentence = `the data directory data is in use by process ${node.pid} on ${host} (node node1); stop it first`;
    for (const command of [
      ['backup', '--data', 'data', '--to', 'x'],
      ['export', '--data', 'data', '--partition', 'events'],
      ['import', '--data', 'data', 'backup/manifest.json'],
    ])
      expectRefusal(await run(...command), sentence);
    expect(existsSync(at('x'))).toBe(false);
    node.kill('SIGTERM');
    await node.ended;
  });

  test.each(['log/journal-0', 'log/data.mdb', 'log/lock.mdb'])(
    'backup: a backup that was killed partway is rejected, and the source data is unchanged (moment=%s)',
    async (path) => {
      const moment = { made: 'cut', path: `cut/${path}`, signal: 'SIGKILL' } as const;
      await interruptedInTime(['backup', '--data', 'data', '--to', 'cut'], moment);
      const sentence = 'cut is not a backup, or is incomplete: it has no manifest.json';
      expectRefusal(await run('verify-backup', 'cut'), sentence);
      expectRefusal(await run('restore', 'cut', '--to', 'x'), sentence);
      expectRefusal(await run('backup', '--data', 'data', '--to', 'cut'), /is not empty/);
      remove('cut');
      const again = await run('backup', '--data', 'data', '--to', 'cut');
      expect(again).toMatchObject({ status: 0, stdout: expect.stringMatching(/^backup of node1 \(30000 /) });
      expect(await run('verify-backup', 'cut')).toMatchObject({ status: 0 });
      remove('cut');
    },
    TIMEOUT_MS,
  );

  test(
    'restore: no node starts on the data of a killed restore (moment=log/data.mdb)',
    async () => {
      const moment = { made: 'cut', path: 'cut/log/data.mdb', signal: 'SIGKILL' } as const;
      await interruptedInTime(['restore', 'backup', '--to', 'cut'], moment);
      expectRefusal(
        await run('serve', '--id', 'node1', '--data', 'cut', '--listen', '127.0.0.1:0'),
        'cut holds an incomplete restore; remove it and restore again',
      );
      expectRefusal(await run('restore', 'backup', '--to', 'cut'), /is not empty/);
      remove('cut');
      expect(await run('restore', 'backup', '--to', 'cut')).toMatchObject({ status: 0 });
      remove('cut');
    },
    TIMEOUT_MS,
  );

  test.each([
    ['backup', ['backup', '--data', 'data', '--to', 'cut'], 'cut/log'],
    ['restore', ['restore', 'backup', '--to', 'cut'], 'cut'],
  ])(
    'backup: Ctrl-C removes the partial output (command=%s)',
    async (_, args, path) => {
      await interruptedInTime(args, { made: 'cut', path, signal: 'SIGINT' });
      expect(existsSync(at('cut'))).toBe(false);
    },
    TIMEOUT_MS,
  );
});

const EXPORTED = expect.stringMatching(/^( *\d+ records of events\n)*30000 records of events exported\n$/);

describe('export', () => {
  test('export: a usage error creates no file, and suggests the option for a running cluster', async () => {
    const exporting = ['export', '--partition', 'missing', '--to'];
    expectRefusal(await run(...exporting, 'none.json', '--data', 'data'), /missing/);
    expectRefusal(await run(...exporting, 'none.json'), /for a running cluster, give --cluster/);
    expect(existsSync(at('none.json'))).toBe(false);
    expect((await run(...exporting, 's3://logs/e.json', '--data', 'data')).stderr).toContain(
      'for S3, use mirror or backup',
    );
  });

  test(
    'export: writes to a file or stdout, and another node can import the result',
    async () => {
      const exported = await run('export', '--data', 'data', '--partition', 'events');
      expect(exported).toMatchObject({ status: 0, stderr: EXPORTED });
      expect(exported.stdout).toBe(readFileSync(at('made.json'), 'utf8'));
      expect(
        await run('export', '--data', 'data', '--partition', 'events', '--to', 'lines.json'),
      ).toMatchObject({
        ...{ status: 0, stdout: '', stderr: EXPORTED },
      });
      expect(readFileSync(at('lines.json'), 'utf8')).toBe(exported.stdout);
      expectRefusal(
        await run('export', '--data', 'data', '--partition', 'events', '--to', 'lines.json'),
        'cannot write the file lines.json: it already exists and will not be overwritten',
      );

      await makeEmpty('other', 'node2');
      expect(await run('import', '--data', 'other', 'lines.json')).toMatchObject({
        ...{ status: 0, stderr: PROGRESS, stdout: '30000 records of events read, 30000 of them new\n' },
      });
      const again = startCommand(
        'sh',
        ['-c', `'${process.execPath}' '${MAIN}' import --data other <lines.json`],
        {
          cwd: folder.path,
        },
      );
      expect(await again.ended).toMatchObject({
        ...{ status: 0, stderr: PROGRESS, stdout: '30000 records of events read, 0 of them new\n' },
      });
      expect((await run('export', '--data', 'other', '--partition', 'events')).stdout).toBe(exported.stdout);
    },
    TIMEOUT_MS,
  );

  test('import: a usage error is reported in one line', async () => {
    const bad: [name: string, text: string, sentence: string][] = [
      [
        'cut.json',
        '{"mendlog":"partition","format":1,"partition":"e","head":0,"trimmedTo":0}\n',
        'line 2: the end marker is missing: the export is truncated after 0 records; nothing was imported',
      ],
      [
        'bad.json',
        '{}\n',
        'line 1: an export has one record per line and begins with {"mendlog":"partition"',
      ],
      ['empty.json', '', 'line 1: the export is empty; expected a partition header'],
    ];
    await makeEmpty('fresh', 'node3');
    for (const [name, text, sentence] of bad) {
      writeFileSync(at(name), text);
      expectRefusal(await run('import', '--data', 'fresh', name), sentence);
    }
    expectRefusal(
      await run('import', '--data', 'fresh', '--partition', 'p', 'lines.json'),
      'the export contains partition events, not p',
    );
    expectRefusal(
      await run('import', '--data', 'fresh', 'missing.json'),
      'cannot read the export missing.json: no such file',
    );
    expectRefusal(
      await run('import', '--data', 'fresh', 'tmp'),
      'cannot read the export tmp: it is a directory',
    );
    expectRefusal(await run('export', '--data', 'data', '--partition', 'none'), 'there is no partition none');
    writeFileSync(at('secret'), 'the secret of another cluster\n');
    expectRefusal(
      await run('import', '--data', 'data', '--secret-file', 'secret', 'lines.json'),
      'data was written under another cluster secret: use that one',
    );
    expectRefusal(
      await run('verify-backup', '--secret-file', 'secret', 'backup'),
      /was written under another cluster secret: use that one$/,
    );
  });

  test('a backup from before a secret rotation is verified with the previous secret', async () => {
    const [before, after] = ['the secret before the rotation', 'the secret after the rotation'];
    await makeEmpty('rotated', 'node1', { MENDLOG_CLUSTER_SECRET: before });
    const runWith = (env: Record<string, string>, ...args: string[]) =>
      runMendlog(args, { cwd: folder.path, env: { MENDLOG_CLUSTER_SECRET: after, ...env } });
    const previous = { MENDLOG_PREVIOUS_SECRET: before };
    expect(await runWith(previous, 'backup', '--data', 'rotated', '--to', 'early')).toMatchObject({
      status: 0,
    });
    expect(await runWith(previous, 'verify-backup', 'early')).toMatchObject({ status: 0 });
    expectRefusal(await runWith({}, 'verify-backup', 'early'), /another cluster secret/);
  });

  test('export: writes to stdout (-) and to a pipe, and reports a full disk', async () => {
    const args = ['export', '--data', 'data', '--partition', 'events', '--to'];
    const lines = readFileSync(at('made.json'), 'utf8');
    expect(await run(...args, '-')).toMatchObject({ status: 0, stdout: lines, stderr: EXPORTED });
    const piped = `'${process.execPath}' '${MAIN}' ${args.join(' ')} /dev/stdout | cat`;
    expect(await startCommand('sh', ['-c', piped], { cwd: folder.path }).ended).toMatchObject({
      ...{ stdout: lines, stderr: EXPORTED },
    });
    expectRefusal(await run(...args, '/dev/full'), 'cannot write /dev/full: the disk is full');
    const full = startCommand(
      'sh',
      ['-c', `'${process.execPath}' '${MAIN}' ${args.join(' ')} - >/dev/full`],
      {
        cwd: folder.path,
      },
    );
    expectRefusal(await full.ended, 'cannot write standard output: the disk is full');
  });

  test('import: reads stdin (-), and by default keeps an existing value that conflicts with the export', async () => {
    await makeEmpty('prices', 'node8');
    const exportOf = (version: string, value: string) =>
      [
        { mendlog: 'partition', format: 1, partition: 'prices', head: 1, trimmedTo: 0 },
        { version, timeMs: 1, key: 'bread', value },
        { end: true, records: 1 },
      ]
        .map((line) => JSON.stringify(line))
        .join('\n');
    writeFileSync(at('today.json'), exportOf('1-0000000000002', 'Mw=='));
    writeFileSync(at('old.json'), exportOf('51-0000000000001', 'MQ=='));
    const importing = `'${process.execPath}' '${MAIN}' import --data prices - <today.json`;
    expect(await startCommand('sh', ['-c', importing], { cwd: folder.path }).ended).toMatchObject({
      stdout: '1 record of prices read, 1 of them new\n',
    });
    expect(await run('import', '--data', 'prices', 'old.json')).toMatchObject({
      stdout: '1 record of prices read, 0 of them new; 1 present value kept, which --overwrite replaces\n',
    });
    expect(await run('import', '--data', 'prices', '--overwrite', 'old.json')).toMatchObject({
      stdout: '1 record of prices read, 1 of them new; 1 key had another value before\n',
    });
    remove('prices', 'today.json', 'old.json');
  });

  test('check: intact data passes, and a corrupt record is reported with status 1', async () => {
    await makeEmpty('checked', 'node7');
    const lines = [
      { mendlog: 'partition', format: 1, partition: 'few', head: 3, trimmedTo: 0 },
      ...[1, 2, 3].map((counter) => ({
        version: `${counter}-${ORIGIN}`,
        timeMs: 1,
        value: Buffer.from(`the value of record ${counter}`).toString('base64'),
      })),
      { end: true, records: 3 },
    ];
    writeFileSync(at('few.json'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    expect(await run('import', '--data', 'checked', 'few.json')).toMatchObject({ status: 0 });
    expect(await run('check', '--data', 'checked')).toMatchObject({
      status: 0,
      stdout: '3 records of node7, 141 bytes: all as written\n',
    });
    const path = at('checked/log/data.mdb');
    const file = readFileSync(path);
    const value = Buffer.from('the value of record 2');
    for (let place = file.indexOf(value); place >= 0; place = file.indexOf(value, place + 1))
      file[place] = 0x54;
    writeFileSync(path, file);
    expect(await run('check', '--data', 'checked')).toMatchObject({
      status: 1,
      stdout:
        '3 records of node7, 141 bytes: 1 thing found\n' +
        `  the disk has changed record 2-${ORIGIN} of few: it comes back from another replica\n`,
      stderr: expect.stringContaining('if there is no other replica, restore a backup'),
    });
    expectRefusal(await run('check', '--data', 'none'), /none is not a data directory/);
    remove('checked', 'few.json');
  });

  test('check and backup: a journal that is missing after a crash is reported', async () => {
    await makeEmpty('crashed', 'node8');
    const loseJournal = () => {
      rmSync(at('crashed/log/journal-0'));
    };
    const warning = expect.stringContaining('the journal is damaged or missing');
    loseJournal();
    expect(await run('check', '--data', 'crashed')).toMatchObject({ status: 1, stdout: warning });
    loseJournal();
    expect(await run('backup', '--data', 'crashed', '--to', 'of-crashed')).toMatchObject({
      status: 0,
      stderr: warning,
    });
    remove('crashed', 'of-crashed');
  });

  test('check and backup: a damaged store leads to salvage, also after the node has set it aside', async () => {
    await makeEmpty('damaged', 'node9');
    writeFileSync(at('damaged/log/data.mdb'), Buffer.alloc(65_536));
    expectRefusal(await run('check', '--data', 'damaged'), /run mendlog salvage --data \S*damaged --to DIR$/);

    await makeEmpty('damaged', 'node9');
    const stderr = expect.stringMatching(/set-aside.store-1 is left out; .* run mendlog salvage on it\n/);
    expect(await run('check', '--data', 'damaged')).toMatchObject({ status: 0, stderr });
    expect(await run('backup', '--data', 'damaged', '--to', 'of-damaged')).toMatchObject({
      status: 0,
      stderr,
    });
    expectRefusal(
      await run('export', '--data', 'damaged', '--partition', 'events'),
      /set aside.*--allow-incomplete/,
    );
    remove('damaged', 'of-damaged');
  });

  test('export: exits silently when its output pipe is closed', async () => {
    const exporting = `'${process.execPath}' '${MAIN}' export --data data --partition events`;
    await using command = startCommand('sh', ['-c', `${exporting} | head -n 1`], { cwd: folder.path });
    const { stdout, stderr } = await command.ended;
    expect(stdout).toMatch(/^\{"mendlog":"partition".*\}\n$/);
    expect(stderr).toBe('');
    await eventually(
      'the export to end',
      () => existsSync(at('data/LOCK')),
      (isLocked) => !isLocked,
    );
  });
});

/** A data folder of a node that has stored nothing. */
async function makeEmpty(name: string, nodeId: string, env: Record<string, string> = {}): Promise<void> {
  await using node = mendlog(['serve', '--id', nodeId, '--data', at(name), '--listen', '127.0.0.1:0'], {
    env,
  });
  await untilPrinted(node, ' listens on ');
  node.kill('SIGTERM');
  await node.ended;
}
