// A node is paused with writes in flight: a peer that shuts down keeps its hints, and clients fail over.

import { createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import type { HintStats } from '@mendlog/node';
import { allValues } from '@mendlog/test-support/collect';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { servingStoreOf, takeUntil } from '@mendlog/test-support/tails';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const TIMEOUT_MS = 60_000;

/** Returns a partition whose first replica is this node. */
function partitionOf(nodeId: string): string {
  const names = Array.from({ length: 100 }, (_, i) => `p${i}`);
  return names.find((name) => preferenceList(name, NODE_IDS, 3).primaries[0] === nodeId) ?? '';
}

test(
  'unresponsive peer: its hints survive the shutdown of a node that is waiting for it (SIGSTOP, SIGTERM)',
  async () => {
    using folder = temporaryFolder();
    await using nodes = new Nodes(folder.path, await freeBasePort());
    await nodes.start();
    const partition = partitionOf('node1');
    await using client = createClient({ nodes: Object.values(nodes.urls) });
    // On all three, so that nothing but what follows waits for node3.
    await client.partition(partition).append('before', { consistency: 'ALL' });
    nodes.signal('node3', 'SIGSTOP');
    for (let i = 0; i < 3; i++) await client.partition(partition).append(`while node3 is silent: ${i}`);
    await nodes.end('node1');
    await nodes.startAlone('node1');
    const { byTarget } = await nodes.get<HintStats>('node1', '/api/hints/stats');
    expect(byTarget).toEqual({ node3: 3 });

    nodes.signal('node3', 'SIGCONT');
    await nodes.waitUntilHintsAreReplayed();
    await nodes.reconcile();
    const { node1, node3 } = await nodes.summaries();
    expect(node3.root).toBe(node1.root);
  },
  TIMEOUT_MS,
);

test(
  'unresponsive peer: a client fails over and retries the unanswered append (SIGSTOP of its coordinator)',
  async () => {
    using folder = temporaryFolder();
    await using nodes = new Nodes(folder.path, await freeBasePort());
    await nodes.start();
    await using client = createClient({ nodes: Object.values(nodes.urls) });
    const lines = client.partition(partitionOf('node3'));
    await lines.append('before');
    nodes.signal('node3', 'SIGSTOP');
    await lines.append('not answered by node3');
    await lines.put('key', 'not asked of node3');
    expect(await lines.get('key')).toMatchObject({ value: 'not asked of node3' });
    nodes.signal('node3', 'SIGCONT');
    const values = await allValues(lines.scan());
    expect(values).toEqual(['before', 'not answered by node3', 'not asked of node3']);
  },
  TIMEOUT_MS,
);

test(
  'unresponsive peer: a tail fails over to another replica (SIGSTOP of the serving replica)',
  async () => {
    using folder = temporaryFolder();
    await using nodes = new Nodes(folder.path, await freeBasePort());
    await nodes.start();
    await using client = createClient({ nodes: Object.values(nodes.urls), timeoutMs: 2500 });
    const partition = client.partition(partitionOf('node1'));
    await partition.append('before', { consistency: 'ALL' });
    await using tail = partition.tail({ from: 'start' });
    const { value: before } = await tail.next();
    expect(before).toMatchObject({ value: 'before' });
    nodes.signal('node1', 'SIGSTOP');
    await expect
      .poll(() => partition.append('after').catch(() => undefined), { timeout: 30_000 })
      .toBeDefined();
    const after = (await takeUntil(tail, ({ value }) => value === 'after')).at(-1);
    expect(servingStoreOf(after)).not.toBe(servingStoreOf(before));
    nodes.signal('node1', 'SIGCONT');
  },
  TIMEOUT_MS,
);
