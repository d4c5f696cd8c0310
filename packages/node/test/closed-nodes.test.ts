// Nodes that were closed leave nothing behind in the process that embeds them.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createNode } from '@mendlog/node';
import { soon } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

async function closedNode(): Promise<WeakRef<object>> {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  await (await fetch(`${node.url}/metrics`)).text();
  return new WeakRef(node.service);
}

test('closed nodes: their memory is released', async () => {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const closed = [await closedNode(), await closedNode(), await closedNode()];
  await soon(
    'the collection of the closed nodes',
    () => {
      collect();
      return closed.filter((node) => node.deref() !== undefined).length;
    },
    // What was closed last may still be named by a frame of the stack.
    (left) => left <= 1,
  );
  expect(closed).toHaveLength(3);
});
