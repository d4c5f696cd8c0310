// Earlier releases decoded some secret files differently. A cluster that such a release created keeps the secret in
// that form, also on new nodes and gateways.

import { join } from 'node:path';
import { bytesCodec, createClient } from '@mendlog/client';
import { decodeSecret } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { createGateway, createNode } from '@mendlog/node';
import { ownerProof } from '@mendlog/node/config';
import { LmdbStore } from '@mendlog/storage';
import { soon } from '@mendlog/test-support/eventually';
import { frame, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { clusterSecrets } from '../../../src/common/cluster-secret.ts';
import { chooseSecrets } from '../../../src/process/startup/choose-secret.ts';

const RANDOM = Buffer.from('8091b89990a1b5bc8baab4808681868abca492adbab2998db793a2bf8ab59da0', 'hex');
const REPLACED = '\ufffd'.repeat(RANDOM.length);
/** What was given, and as what earlier versions took it. */
const GIVEN: readonly (readonly [what: string, given: string | Uint8Array, before: string])[] = [
  ['random bytes', RANDOM, REPLACED],
  ['six bytes formerly counted as eighteen', RANDOM.subarray(0, 6), REPLACED.slice(0, 6)],
  ['a variable with a trailing newline', 'a secret of the cluster\n', 'a secret of the cluster\n'],
];

/** A data folder with one record, as an earlier version made it. */
async function oldFolder(dataDir: string, nodeId: string, secret: string): Promise<void> {
  const store = LmdbStore.open({ dataDir, nodeId, kernel: loadKernel(), secret: Buffer.from(secret) });
  await store.apply([groupOf('orders', [frame(1)])], []);
  await store.close();
}

test.each(GIVEN)(
  'secret: a data directory from an earlier release still opens (%s)',
  async (_, secret, before) => {
    using folder = temporaryFolder();
    await oldFolder(folder.path, 'n1', before);
    await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0', secret });
    await using client = createClient({ nodes: [node.url], secret });
    expect(await client.partition('orders', { codec: bytesCodec }).read(1)).toMatchObject({ id: 1 });
    const headers = { authorization: `Bearer ${ownerProof(decodeSecret(secret).meant)}` };
    expect((await fetch(`${node.url}/api/partitions`, { headers })).status).toBe(200);
  },
);

test.each(GIVEN)(
  'secret: a gateway and a node with a new disk adopt the form of the secret that existing nodes use (%s)',
  async (_, secret, before) => {
    using folder = temporaryFolder();
    const [old, fresh] = [join(folder.path, 'old'), join(folder.path, 'new')];
    await oldFolder(old, 'n1', before);
    await using node = await createNode({ id: 'n1', dataDir: old, listen: '127.0.0.1:0', secret });
    const readings = { kernel: loadKernel(), secrets: clusterSecrets(secret, '127.0.0.1') };
    const chosen = await chooseSecrets({ dataDir: fresh, peerUrls: [node.url], seeds: [] }, readings);
    expect(Buffer.from(chosen.hashSecret)).toEqual(Buffer.from(before));

    await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: node.url }, secret });
    await soon(
      'the gateway to see the node',
      async () => (await fetch(`${gateway.urls[0]}/api/health`)).status,
      (status) => status === 200,
    );
  },
);

test('secret: a gateway that starts first connects to nodes with data from an earlier release', async () => {
  using folder = temporaryFolder();
  const [, secret = '', before = ''] = GIVEN[0] ?? [];
  await oldFolder(folder.path, 'n1', before);
  const node = () => createNode({ id: 'n1', dataDir: folder.path, listen, secret });
  let listen = '127.0.0.1:0';
  const first = await node();
  listen = new URL(first.url).host;
  await first.close();
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: first.url }, secret });
  await using _node = await node();
  await soon(
    'the gateway to see the node',
    async () => (await fetch(`${gateway.urls[0]}/api/health`)).status,
    (status) => status === 200,
  );
});

test('secret: a new node with the right secret causes no warning about a wrong one', async () => {
  using folder = temporaryFolder();
  const secret = 'a secret of the cluster\n';
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0', secret });
  const probe = (given: string) =>
    chooseSecrets(
      { dataDir: join(folder.path, 'new'), peerUrls: [node.url], seeds: [] },
      { kernel: loadKernel(), secrets: clusterSecrets(given, '127.0.0.1') },
    );
  await probe(secret);
  await probe('another secret of a cluster\n');
  const metrics = await node.service.metrics();
  // One for each interpretation of the other secret.
  expect(metrics).toMatch(/reason="wrong-secret".* 2\n/);
});

test('secret: a new node rejects a six-byte secret', async () => {
  using folder = temporaryFolder();
  const secret = RANDOM.subarray(0, 6);
  const options = { id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0', secret };
  await expect(createNode(options)).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: 'the cluster secret has 6 bytes, and at least 16 are needed',
  });
});
