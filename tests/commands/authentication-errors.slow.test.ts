// Error messages of commands that a cluster does not authorise.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createGateway, createNode, type MendlogNode } from '@mendlog/node';
import { expectOneSentence } from '@mendlog/test-support/account';
import { runMendlog } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';

const SECRET = 'a secret for the tests of closed clusters';
const CERTIFICATES = resolve(import.meta.dirname, '../../packages/node/test/fixtures/certificates');
const folder = temporaryFolder();
const secretFile = join(folder.path, 'secret');
let node: MendlogNode;

beforeAll(async () => {
  writeFileSync(secretFile, SECRET);
  const tls = { certFile: join(CERTIFICATES, 'first.pem'), keyFile: join(CERTIFICATES, 'first.key') };
  node = await createNode({ dataDir: join(folder.path, 'data'), access: 'tokens', secret: SECRET, tls });
});

afterAll(async () => {
  await node.close();
  folder[Symbol.dispose]();
});

const run = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  runMendlog(args, { env: { MENDLOG_CLUSTER: node.url, ...env } });

test('authentication: a missing or unknown token gives an error that explains the fix', async () => {
  for (const args of [['status'], ['append', 'orders', 'tea'], ['token', 'list']])
    expectOneSentence(
      await run(args),
      /needs a token: set MENDLOG_TOKEN, or give its secret with --secret-file$/,
    );
  const unknown = { MENDLOG_TOKEN: `mendlog_0123456789ab_${'0'.repeat(40)}` };
  expect(await run(['status', '--secret-file', secretFile], unknown)).toMatchObject({ status: 0 });
  expectOneSentence(
    await run(['status'], { ...unknown, MENDLOG_SECRET_FILE: secretFile }),
    /is not known to this cluster; .* mendlog token create \(the token is from MENDLOG_TOKEN\)/,
  );
  expectOneSentence(
    await run(['status'], { MENDLOG_TOKEN: 'hello' }),
    /^token is not a Mendlog token: expected the form/,
  );
});

test('authentication: an untrusted certificate is reported as such', async () => {
  const MENDLOG_CLUSTER = node.url.replace('http:', 'https:');
  const args = ['status', '--secret-file', secretFile];
  expectOneSentence(
    await run(args, { MENDLOG_CLUSTER }),
    /^this machine does not trust the certificate of https:.*: set NODE_EXTRA_CA_CERTS/,
  );
  const NODE_EXTRA_CA_CERTS = join(CERTIFICATES, 'first.pem');
  const { status, stdout } = await run(args, { MENDLOG_CLUSTER, NODE_EXTRA_CA_CERTS });
  expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringContaining(MENDLOG_CLUSTER) });
});

test('authentication: an ambiguous token name is rejected with the matching ids', async () => {
  const owner = ['--secret-file', secretFile];
  for (let i = 0; i < 2; i++)
    expect(await run(['token', 'create', '--name', 'shop', '--read', '*', ...owner])).toMatchObject({
      status: 0,
    });
  const ending = await run(['token', 'revoke', 'shop', ...owner]);
  expectOneSentence(ending, /2 tokens are named shop: give one of [0-9a-f]{12}, [0-9a-f]{12}$/);
  const [id = ''] = /[0-9a-f]{12}/.exec(ending.stderr) ?? [];
  expect(await run(['token', 'revoke', id, ...owner])).toMatchObject({ status: 0 });
  expect(await run(['token', 'revoke', 'shop', ...owner])).toMatchObject({ status: 0 });
  const repeated = await run(['token', 'revoke', 'shop', ...owner]);
  expect([repeated.status, repeated.stdout.match(/\tshop\trevoked\t/g)?.length]).toEqual([0, 2]);
  expect(await run(['token', 'revoke', 'shops', ...owner])).toMatchObject({
    status: 2,
    stderr: 'mendlog: no token is named shops\n',
  });
});

test('authentication: --keep reuses a saved token until it is revoked, and overwrites no other file', async () => {
  const owner = ['--secret-file', secretFile];
  const keep = (file: string) =>
    run(['token', 'create', '--name', 'kept', '--observe', '--json', '--keep', file, ...owner]);
  const kept = async () => {
    const file = join(folder.path, 'token');
    expect(await keep(file)).toMatchObject({
      status: 0,
      stdout: expect.not.stringContaining('mendlog_'),
      stderr: '',
    });
    return readFileSync(file, 'utf8');
  };
  expectOneSentence(await keep(secretFile), /does not contain a token/);
  expectOneSentence(await keep(join(folder.path, 'missing/token')), /^cannot write /);
  expect(await kept()).toBe(await kept());
  // By its name, which works only if there is one.
  expect(await run(['token', 'revoke', 'kept', ...owner])).toMatchObject({ status: 0 });
  expect(await run(['status'], { MENDLOG_TOKEN: await kept() })).toMatchObject({ status: 0 });
});

test.each(['open', 'tokens'] as const)(
  'authentication: creating a token warns exactly if callers without one are served (access=%s)',
  async (access) => {
    const options = { access, secret: SECRET };
    await using own = await createNode({ ...options, id: 'n1', dataDir: join(folder.path, access) });
    await using gateway = await createGateway({
      ...options,
      listen: ['127.0.0.1:0'],
      nodes: { n1: own.url },
    });
    for (const [index, url] of [own.url, ...gateway.urls].entries()) {
      for (const flags of [[], ['--json'], ['--keep', join(folder.path, `${access}-${index}.token`)]]) {
        const args = ['token', 'create', '--read', '*', '--secret-file', secretFile, ...flags];
        const { status, stdout, stderr } = await run(args, { MENDLOG_CLUSTER: url });
        expect(status, stderr).toBe(0);
        expect(stdout).not.toContain('warning');
        expect(stderr.startsWith('warning: Callers without a token')).toBe(access === 'open');
      }
      expect((await fetch(`${url}/api/partitions`)).ok).toBe(access === 'open');
    }
  },
);
