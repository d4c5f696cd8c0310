import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { createNode } from '../src/index.ts';

test('node.client: clients close independently, and closing the node closes them all', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const [first, second] = [node.client(), node.client()];
  await first.partition('settings').put('colour', 'green');
  await first.close();
  await expect(first.partition('settings').get('colour')).rejects.toMatchObject({ code: 'CLOSED' });
  expect(await second.partition('settings').get('colour')).toMatchObject({ value: 'green' });
  await node.close();
  await expect(second.partition('settings').get('colour')).rejects.toMatchObject({ code: 'CLOSED' });
  expect(() => node.client()).toThrow(expect.objectContaining({ code: 'CLOSED' }));
});

test('node.client: has full access by default, or the permissions of its token (access=tokens)', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({
    dataDir: folder.path,
    access: 'tokens',
    secret: 'the secret of this node',
  });
  const { token } = await node.client().createToken('shop', { append: ['orders'] });
  const shop = node.client({ token });
  await shop.partition('orders').append('tea');
  await expect(shop.partition('audit').append('tea')).rejects.toMatchObject({ code: 'FORBIDDEN' });
  await expect(node.client({ token: undefined, timeoutMs: 1000 }).tokens()).rejects.toMatchObject({
    code: 'UNAUTHORIZED',
  });
});
