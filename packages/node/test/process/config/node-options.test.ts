// Invalid options of createNode and createGateway, as untyped JavaScript can pass them, are rejected before a data
// directory is created.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createGateway, createNode, type NodeOptions } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

test.each<[string, object]>([
  ['peers but no node id', { id: undefined, peers: { n2: 'http://127.0.0.1:1' } }],
  ['peers but no listen address', { listen: undefined, peers: { n2: 'http://127.0.0.1:1' } }],
  ['an empty id', { id: '' }],
  ['an id with a space', { id: 'a b' }],
  ['a peer without a scheme', { peers: { n2: '127.0.0.1:1' } }],
  ['peers without ids', { peers: ['http://127.0.0.1:1'] }],
  ['peers as a Map', { peers: new Map([['n2', 'http://127.0.0.1:1']]) }],
  ['a peer id with a space', { peers: { ' n2': 'http://127.0.0.1:1' } }],
  ['two peers with one URL', { peers: { n2: 'http://127.0.0.1:1', n3: 'http://127.0.0.1:1/' } }],
  ['a replication factor of 0', { replicationFactor: 0 }],
  ['an address without a port', { listen: '127.0.0.1' }],
  ['an unknown consistency level', { consistency: 'SOME' }],
  ['an unknown read repair mode', { readRepair: 'sometimes' }],
  ['a probability above 1', { readRepairChance: 2 }],
  ['a time-out of 0', { writeTimeoutMs: 0 }],
  ['a time-out of NaN', { readTimeoutMs: Number.NaN }],
  ['a node that is down before it is suspected', { suspectAfterMs: 2000 }],
  ['a fractional attempt count', { hints: { attemptsMax: 0.5 } }],
  ['hints that are not an object', { hints: 3 }],
  ['a data directory with an unexpanded ~', { dataDir: '~/mendlog-of-nobody' }],
  ['a log level instead of a logger', { log: 'info' }],
  ['a logger that lacks a method', { log: { info() {}, warn() {} } }],
  ['an unknown option', { readRepairs: 'off' }],
  ['an unknown option of a section', { scrub: { pauseMS: 5 } }],
])('node options: validation fails with BAD_CONFIG and creates nothing (%s)', async (_, wrong) => {
  using folder = temporaryFolder();
  const dataDir = join(folder.path, 'data');
  const good: NodeOptions = { id: 'n1', dataDir, listen: '127.0.0.1:0' };
  await expect(createNode({ ...good, ...wrong })).rejects.toMatchObject({ code: 'BAD_CONFIG' });
  expect(existsSync(dataDir)).toBe(false);
  // The same folder serves once the options are right.
  await (await createNode(good)).close();
});

test('node options: a standalone node needs only a data directory, and keeps its identity across restarts', async () => {
  using folder = temporaryFolder();
  for (const written of [1, 2]) {
    await using node = await createNode({ dataDir: folder.path });
    expect(node.id).toBe('node1');
    const body = JSON.stringify({ partitionId: 'events', message: `${written}` });
    const response = await fetch(`${node.url}/api/write`, { method: 'POST', body });
    expect(await response.json()).toMatchObject({ id: written });
  }
});

test('node options: a missing data directory option fails with BAD_CONFIG', async () => {
  const options = { id: 'n1', listen: '127.0.0.1:0' };
  await expect(Reflect.apply(createNode, undefined, [options])).rejects.toMatchObject({ code: 'BAD_CONFIG' });
});

test('node options: an error names the invalid option, with the expected value or a suggestion', async () => {
  const message = (wrong: object) =>
    createNode({ id: 'n1', dataDir: '/dev/null/none', listen: '127.0.0.1:0', ...wrong }).catch(
      ({ message }: Error) => message,
    );
  expect(await message({ consistency: 'SOME' })).toMatch(/^consistency is "SOME": expected one of .*QUORUM/);
  expect(await message({ hints: { expiryMs: -1 } })).toMatch(
    /^hints\.expiryMs is -1: expected an integer from 1 /,
  );
  expect(await message({ scrub: { daily: true } })).toMatch(
    /^unknown option scrub.daily: expected one of .*pauseMs/,
  );
  expect(await message({ scrub: { pauseMS: 5 } })).toBe(
    'unknown option scrub.pauseMS: did you mean scrub.pauseMs?',
  );
});

test('gateway options: suspectAfterMs cannot exceed deadAfterMs', async () => {
  const options = { listen: ['127.0.0.1:0'], nodes: { n1: 'http://127.0.0.1:1' }, suspectAfterMs: 2000 };
  await expect(createGateway(options)).rejects.toThrow('raise timeouts.deadMs (deadAfterMs) to about 8000');
});

test.each([
  [{ acess: 'tokens' }, 'unknown option acess: did you mean access?'],
  [{ limits: { requestPerSecond: 1 } }, 'did you mean limits.requestsPerSecond?'],
  [{ httpTimeouts: { headerMs: 1 } }, 'did you mean httpTimeouts.headersMs?'],
])('gateway and node options: an unknown one is an error (%j)', async (mistyped: object, advice) => {
  const options = { listen: ['127.0.0.1:0'], nodes: { n1: 'http://127.0.0.1:1' }, ...mistyped };
  await expect(createGateway(options)).rejects.toThrow(advice);
  await expect(createNode(mistyped)).rejects.toThrow(advice);
});

test('node methods: an unknown option is an error', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const mistyped: object = { sync: true };
  await expect(node.ready(mistyped)).rejects.toThrow('ready has no option sync');
  await expect(node.health(mistyped)).rejects.toThrow('health has no option sync');
  await expect(node.backup('unused', mistyped)).rejects.toThrow('backup has no option sync');
});
