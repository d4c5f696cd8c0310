// A node that listens on `[::]`, as in the container image, serves both IPv4 and IPv6.
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

test('listen: [::] serves both IP versions, and gives clients an address that a port published for IPv4 serves', async () => {
  using folder = temporaryFolder();
  const secret = 'the secret of this test cluster';
  await using node = await createNode({ dataDir: folder.path, listen: '[::]:0', secret, access: 'tokens' });
  const { port } = new URL(node.url);
  for (const host of ['127.0.0.1', '[::1]'])
    expect((await fetch(`http://${host}:${port}/livez`)).status, host).toBe(200);
  expect((await node.service.health()).nodes).toMatchObject([{ url: `http://0.0.0.0:${port}` }]);
});
