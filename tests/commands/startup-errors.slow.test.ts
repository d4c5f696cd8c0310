// Invalid arguments, input, ports and data directories at startup. Each gives a one-line error and status 1, and
// leaves nothing behind.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expectNothingRuns, expectOneSentence } from '@mendlog/test-support/account';
import { mendlog, runMendlog, untilPrinted } from '@mendlog/test-support/command';
import { freeBasePort } from '@mendlog/test-support/ports';
import { type TemporaryFolder, temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkedJson } from '../../packages/storage/src/data-dir/checked-json.ts';

const LINE_BYTES_MAX = 1024 * 1024;

/** The part of a data folder's description that these tests change. */
interface Meta {
  readonly format: number;
  readonly nodeId: string;
}

let folder: TemporaryFolder;
let basePort: number;
/** The meta.json of a data directory created by node1. */
let meta: Meta;

const at = (name: string) => join(folder.path, name);

beforeAll(async () => {
  folder = temporaryFolder();
  basePort = await freeBasePort();
  mkdirSync(at('folder'));
  mkdirSync(at('tmp'));
  writeFileSync(at('good.log'), 'one\ntwo\n');
  writeFileSync(at('empty.log'), '');
  writeFileSync(at('long.log'), `short\n${'x'.repeat(LINE_BYTES_MAX + 1)}\n`);
  writeFileSync(at('short-secret'), 'short\n');
  writeFileSync(at('empty-secret'), '\n');

  await using node = mendlog(['serve', '--id', 'node1', '--data', at('made'), '--listen', '127.0.0.1:0']);
  await untilPrinted(node, 'listens on');
  meta = JSON.parse(readFileSync(at('made/meta.json'), 'utf8'));
});
afterAll(() => folder[Symbol.dispose]());

/** Runs it in the folder, with a temporary folder of its own that has to be empty in the end. */
async function run(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const ending = await runMendlog(args, { cwd: folder.path, env: { TMPDIR: at('tmp'), ...env } });
  expect(readdirSync(at('tmp'))).toEqual([]);
  return ending;
}

function demo(...args: readonly string[]) {
  return run(['demo', '--exit', '--base-port', String(basePort), ...args]);
}

function serve(...args: readonly string[]) {
  return run(['serve', '--listen', `127.0.0.1:${basePort + 1}`, ...args]);
}

/** Listens on a port until disposed. */
async function occupied(port: number): Promise<AsyncDisposable> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return { [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(() => resolve())) };
}

describe('arguments', () => {
  test.each([
    [['fly'], "unknown command 'fly'; see mendlog --help"],
    [['--wings'], "unknown option '--wings'; see mendlog --help"],
    [['demo', '--wings'], "unknown option '--wings'; see mendlog --help"],
    [['demo', 'x.log'], "unexpected argument 'x.log'; see mendlog --help"],
    [['import', 'a', 'b'], "unexpected argument 'b'; see mendlog --help"],
    [['demo', '--input'], "option '--input <file...>' argument missing; see mendlog --help"],
    [['demo', '--base-port', '0'], /expected a port from 1 to 65528; see mendlog --help$/],
    [['demo', '--base-port', '65529'], /expected a port from 1 to 65528; see mendlog --help$/],
    [['demo', '--base-port', 'http'], /expected a port from 1 to 65528; see mendlog --help$/],
    [
      ['serve', '--id', 'n', '--data', 'd', '--listen', 'here'],
      /^--listen is "[^"]+": expected an address such as 127\.0\.0\.1:8081/,
    ],
    [
      ['serve', '--id', 'n', '--data', 'd', '--listen', '127.0.0.1:65536'],
      /^--listen is "[^"]+": expected an address such as 127\.0\.0\.1:8081/,
    ],
    [['serve', '--id', '', '--data', 'd', '--listen', '127.0.0.1:0'], '--id is "": expected a name'],
    [
      ['serve', '--id', 'n', '--data', 'd', '--listen', '127.0.0.1:0', '--peer', 'http://127.0.0.1:8081'],
      '--peer has "http://127.0.0.1:8081": a peer looks like node1=http://127.0.0.1:8081',
    ],
    [
      ['gateway', '--listen', '127.0.0.1:0', '--peer', 'node2=ftp://127.0.0.1'],
      '--peer has "node2=ftp://127.0.0.1": a peer looks like node1=http://127.0.0.1:8081',
    ],
    [
      [
        'gateway',
        '--listen',
        '127.0.0.1:0',
        '--peer',
        'a=http://127.0.0.1:1',
        '--peer',
        'a=http://127.0.0.1:2',
      ],
      '--peer has a twice: as http://127.0.0.1:1 and as http://127.0.0.1:2',
    ],
    [['serve', '--id', 'n', '--data', 'd', '--listen', '0.0.0.0:0'], /needs a cluster secret/],
  ])('arguments: the error identifies the invalid argument (%j)', async (args, sentence) => {
    expectOneSentence(await run(args), sentence);
  });
});

describe('input', () => {
  test.each([
    ['missing.log', 'cannot read the input file missing.log: no such file'],
    ['good.log/x', 'cannot read the input file good.log/x: no such file'],
    ['folder', 'cannot read the input file folder: it is a directory'],
    ['long.log', 'long.log has a line of 1048577 bytes, but the record size limit is 1048576'],
  ])('input: an unusable file is reported by name (%s)', async (name, sentence) => {
    expectOneSentence(await demo('--input', 'good.log', name), sentence);
  });

  test('input: an empty file is an error if it is the only input', async () => {
    expectOneSentence(await demo('--input', 'empty.log'), 'the input file empty.log is empty');
  });
});

describe('secret', () => {
  test.each([
    ['missing-secret', 'cannot read the secret file missing-secret: no such file'],
    ['folder', 'cannot read the secret file folder: it is a directory'],
    ['short-secret', 'the cluster secret has 5 bytes, and at least 16 are needed'],
    ['empty-secret', 'the cluster secret has 0 bytes, and at least 16 are needed'],
  ])('secret: an unreadable secret file or a short secret is rejected (%s)', async (name, sentence) => {
    expectOneSentence(await demo('--input', 'good.log', '--secret-file', name), sentence);
    expectOneSentence(await serve('--id', 'node1', '--data', 'data', '--secret-file', name), sentence);
  });

  test('secret: a short secret in the environment is rejected', async () => {
    const args = ['demo', '--exit', '--base-port', String(basePort), '--input', 'good.log'];
    const ending = await run(args, { MENDLOG_CLUSTER_SECRET: 'short' });
    expectOneSentence(ending, 'the cluster secret has 5 bytes, and at least 16 are needed');
  });
});

describe('ports', () => {
  test.each([0, 7])('ports: a port that is in use is reported (demo, base port + %i)', async (offset) => {
    await using _taken = await occupied(basePort + offset);
    const ending = await demo('--input', 'good.log', '--data', 'data-of-no-demo');
    expectOneSentence(
      ending,
      `port ${basePort + offset} is already in use; free it, or choose other ports with --base-port`,
    );
    expect(readdirSync(folder.path)).not.toContain('data-of-no-demo');
  });

  test('ports: a port that is in use is reported (serve, gateway)', async () => {
    const sentence = `cannot listen on 127.0.0.1:${basePort + 1}: the port is in use; free it or choose another`;
    await using _taken = await occupied(basePort + 1);
    expectOneSentence(await serve('--id', 'node1', '--data', 'data-without-port'), sentence);
    const listen = [`127.0.0.1:${basePort}`, `127.0.0.1:${basePort + 1}`];
    const gateway = ['gateway', '--peer', `node1=http://127.0.0.1:${basePort + 2}`, '--listen', ...listen];
    expectOneSentence(await run(gateway), sentence);
  });
});

describe('data directory', () => {
  test.each([
    ['good.log', /^cannot use the data directory .*good\.log: a file with that name exists$/],
    [
      'good.log/x',
      /^cannot use the data directory .*good\.log\/x: a component of the path is not a directory$/,
    ],
    // Node's recursive mkdir never returns from there.
    ['/proc/mendlog', 'cannot use the data directory /proc/mendlog: a directory cannot be created there'],
    ['', '--data is "": expected a directory'],
  ])('data directory: a path that cannot be created is reported (%j)', async (path, sentence) => {
    expectOneSentence(await demo('--input', 'good.log', '--data', path), sentence);
    expectOneSentence(await serve('--id', 'node1', '--data', path), sentence);
    await expectNothingRuns(basePort);
  });

  test('data directory: rejected if another process is using it', async () => {
    const args = ['--data', at('used'), '--listen', `127.0.0.1:${basePort + 1}`];
    await using first = mendlog(['serve', '--id', 'node1', ...args]);
    await untilPrinted(first, 'listens on', 'stdout');
    const ending = await run(['serve', '--id', 'node1', ...args]);
    expectOneSentence(
      ending,
      `the data directory ${at('used')} is in use by process ${first.pid} on ${hostname()} (node node1 at 127.0.0.1:${basePort + 1}); stop it first`,
    );
  });

  test.each([
    [
      'belongs to another node',
      (meta: Meta) => ({ ...meta, nodeId: 'node2' }),
      / belongs to node node2, not to node1$/,
    ],
    [
      'has a newer format',
      (meta: Meta) => ({ ...meta, format: meta.format + 10 }),
      / has store format [0-9]+, but /,
    ],
    [
      'is not a Mendlog directory',
      () => ({}),
      /meta\.json is corrupt or does not describe a Mendlog data directory: .* --recover /,
    ],
  ])('data directory: rejected if it %s', async (what, change, sentence) => {
    const data = at(what.replaceAll(' ', '-'));
    mkdirSync(join(data, 'node1'), { recursive: true });
    writeFileSync(
      join(data, 'node1/meta.json'),
      checkedJson('meta.json', { ...change(meta), checksum: undefined }),
    );
    expectOneSentence(await serve('--id', 'node1', '--data', join(data, 'node1')), sentence);
    expectOneSentence(await demo('--input', 'good.log', '--data', data), sentence);
    await expectNothingRuns(basePort);
  });

  test('data directory: rejected if its store is not a database', async () => {
    const data = at('broken');
    mkdirSync(data);
    writeFileSync(join(data, 'meta.json'), JSON.stringify(meta));
    writeFileSync(join(data, 'log'), 'no database');
    expectOneSentence(
      await serve('--id', 'node1', '--data', data),
      /^cannot use the data directory .*broken: .+/,
    );
  });
});
