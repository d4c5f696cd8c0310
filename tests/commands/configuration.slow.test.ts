// Configuration in real processes: precedence of the sources, and errors for invalid settings.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expectNothingRuns, expectOneSentence } from '@mendlog/test-support/account';
import { type CommandOptions, mendlog, runMendlog, untilPrinted } from '@mendlog/test-support/command';
import { awkwardLog } from '@mendlog/test-support/logs';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';

const TIMEOUT_MS = 120_000;

interface MerkleHealth {
  readonly nodes: readonly { readonly node: string; readonly depth: number; readonly segmentSize: number }[];
}

async function merkleHealth(url: string): Promise<MerkleHealth['nodes']> {
  const health: MerkleHealth = JSON.parse(await (await fetch(`${url}/api/merkle/health`)).text());
  return health.nodes;
}

/** The Merkle trees' shape in a node that was started like this. */
async function shapeOf(url: string, args: readonly string[], options: CommandOptions) {
  await using node = mendlog(['serve', ...args], options);
  await untilPrinted(node, 'listens on');
  return (await merkleHealth(url)).map(({ node: id, depth, segmentSize }) => ({ id, depth, segmentSize }))[0];
}

describe('configuration', () => {
  test('configuration: the order of precedence is options, environment, file, defaults (serve)', async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    const address = `127.0.0.1:${await freeBasePort()}`;
    const url = `http://${address}`;
    const content = { id: 'of-file', dataDir: 'data', listen: address, merkle: { depth: 7 } };
    writeFileSync(join(cwd, 'mendlog.json'), JSON.stringify(content));
    mkdirSync(join(cwd, 'elsewhere'));
    writeFileSync(join(cwd, 'elsewhere/other.json'), JSON.stringify({ ...content, id: 'of-other' }));

    expect(await shapeOf(url, [], { cwd })).toEqual({ id: 'of-file', depth: 7, segmentSize: 1000 });
    const env = { MENDLOG_MERKLE_DEPTH: '8', MENDLOG_MERKLE_SEGMENT_SIZE: '500' };
    expect(await shapeOf(url, [], { cwd, env })).toEqual({ id: 'of-file', depth: 8, segmentSize: 500 });
    const data = join(cwd, 'data-of-option');
    const given = { cwd, env: { ...env, MENDLOG_ID: 'of-env', MENDLOG_DATA_DIR: data } };
    const of = { depth: 8, segmentSize: 500 };
    expect(await shapeOf(url, ['--id', 'of-option'], given)).toEqual({ id: 'of-option', ...of });
    // With a file of its own the other one is not read; its paths are relative to it.
    const other = await shapeOf(url, ['--config', 'elsewhere/other.json'], { cwd });
    expect(other).toEqual({ id: 'of-other', depth: 7, segmentSize: 1000 });
    expect(readdirSync(cwd).sort()).toEqual(['data', 'data-of-option', 'elsewhere', 'mendlog.json']);
    expect(readdirSync(join(cwd, 'elsewhere')).sort()).toEqual(['data', 'other.json']);
  });

  test.each([
    [['--config', 'missing.json'], {}, 'cannot read the configuration missing.json: no such file'],
    [['--config', '.'], {}, 'cannot read the configuration .: it is a directory'],
    [[], {}, 'unknown key merkle.dept in mendlog.json: did you mean merkle.depth?'],
    [
      ['--config', 'good.json'],
      { MENDLOG_MERKLE_DEPT: '3' },
      'unknown variable MENDLOG_MERKLE_DEPT: did you mean MENDLOG_MERKLE_DEPTH?',
    ],
    [
      ['--config', 'good.json'],
      { MENDLOG_LISTEN: 'here' },
      'MENDLOG_LISTEN is "here": expected an address such as 127.0.0.1:8081, or a list of them',
    ],
  ])(
    'configuration: every command reports an invalid configuration in one line (%j %j)',
    async (args, env, sentence) => {
      using folder = temporaryFolder();
      const cwd = folder.path;
      writeFileSync(join(cwd, 'mendlog.json'), '{ "merkle": { "dept": 3 } }');
      writeFileSync(join(cwd, 'good.json'), '{ "merkle": { "depth": 3 } }');
      const input = awkwardLog(cwd, 'made.log');
      for (const command of [['serve'], ['gateway'], ['demo', '--exit', '--input', input]])
        expectOneSentence(await runMendlog([...command, ...args], { cwd, env }), sentence);
    },
  );

  test('configuration: an unknown log level is rejected (serve, gateway)', async () => {
    using folder = temporaryFolder();
    const env = { MENDLOG_LOG_LEVEL: 'loud', MENDLOG_PEERS: 'node1=http://127.0.0.1:1' };
    const args = ['--listen', '127.0.0.1:0'];
    const serve = ['serve', '--id', 'node1', '--data', join(folder.path, 'data'), ...args];
    for (const command of [serve, ['gateway', ...args]])
      expectOneSentence(await runMendlog(command, { env }), /^MENDLOG_LOG_LEVEL is "loud": expected one of /);
  });

  test(
    'configuration: the demo and its nodes read the same configuration file',
    async () => {
      using folder = temporaryFolder();
      const cwd = folder.path;
      const basePort = await freeBasePort();
      const content = { ports: { base: basePort }, dataDir: 'kept', merkle: { depth: 6 } };
      writeFileSync(join(cwd, 'mendlog.json'), JSON.stringify(content));
      await using demo = mendlog(['demo', '--input', awkwardLog(cwd, 'made.log')], { cwd });
      await untilPrinted(demo, 'keeps serving until Ctrl-C');
      const nodes = await merkleHealth(`http://127.0.0.1:${basePort}`);
      const depths = nodes.map(({ node, depth }) => [node, depth]);
      expect(Object.fromEntries(depths)).toEqual({ node1: 6, node2: 6, node3: 6 });
      demo.killGroup('SIGINT');
      await demo.ended;
      expect(readdirSync(join(cwd, 'kept')).sort()).toEqual(['node1', 'node2', 'node3']);
      await expectNothingRuns(basePort);
    },
    TIMEOUT_MS,
  );
});
