// A typical first test. scripts/check-packed.mjs runs it with Jest.
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient, createNode } from 'mendlog';

test('greetings are stored', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'mendlog-test-'));
  const node = await createNode({ id: 'node1', dataDir, listen: '127.0.0.1:0' });
  const client = createClient({ nodes: [node.url] });
  const greetings = client.partition('greetings');
  const { version } = await greetings.append('hello');
  expect((await greetings.read(version))?.value).toBe('hello');
  await expect(createNode({ id: 'node2', dataDir, listen: '127.0.0.1:0' })).rejects.toMatchObject({
    code: 'DATA_DIR_LOCKED',
  });
  await client.close();
  await node.close();
});
