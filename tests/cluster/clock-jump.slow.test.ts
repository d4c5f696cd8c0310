// Nodes are on machines whose clocks are wrong by days for a while, in either direction.
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import type { Health, Partitions } from '@mendlog/node';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

type PartitionDetails = Partitions['partitions'][number];

const DAY_MS = 86_400_000;
const SHIFTED_CLOCK = pathToFileURL(resolve(import.meta.dirname, '../support/shifted-clock.mjs')).href;

/** Partitions that begin while a clock is wrong: one that each node leads. */
function partitionsOf(prefix: string): string[] {
  const names = Array.from({ length: 100 }, (_, i) => `${prefix}-${i}`);
  return NODE_IDS.map((nodeId) => {
    const led = names.find((name) => preferenceList(name, NODE_IDS, 3).primaries[0] === nodeId);
    if (led === undefined) throw new Error(`${nodeId} leads none of 100 partitions`);
    return led;
  });
}

test('clock jump: retention keeps recent records with any coordinator, and the skewed node is reported (2 days ahead, behind)', async () => {
  using folder = temporaryFolder();
  const shiftFile = join(folder.path, 'shift');
  const setClock = (aheadMs: number) => writeFileSync(shiftFile, String(aheadMs));
  setClock(0);
  await using nodes = new Nodes(folder.path, await freeBasePort(), (nodeId) => ({
    MENDLOG_RETENTION_INTERVAL_MS: '20',
    ...(nodeId === 'node2' && { NODE_OPTIONS: `--import ${SHIFTED_CLOCK}`, CLOCK_SHIFT_FILE: shiftFile }),
  }));
  await nodes.start();
  await using client = createClient({ nodes: Object.values(nodes.urls) });
  const partitions: string[] = [];
  const write = async (prefix: string) => {
    for (const partitionId of partitionsOf(prefix)) {
      await nodes.post('node1', '/api/partitions', { partitionId, retention: { maxAgeMs: DAY_MS } });
      await client.partition(partitionId).append('x');
      partitions.push(partitionId);
    }
  };
  const untilAll = (status: Health['status'], aheadMs: number | undefined) =>
    eventually(
      `all nodes to be ${status}`,
      () => Promise.all(NODE_IDS.map((nodeId) => nodes.get<Health>(nodeId, '/api/health'))),
      (views) =>
        views.every(
          (view) =>
            view.status === status &&
            view.nodes.every(({ id, clockAheadMs }) =>
              id === 'node2' && aheadMs !== undefined
                ? Math.abs((clockAheadMs ?? 0) - aheadMs) < 1000
                : clockAheadMs === undefined,
            ),
        ),
    );

  await write('right');
  for (const [direction, aheadMs] of [
    ['ahead', 2 * DAY_MS],
    ['behind', -2 * DAY_MS],
  ] as const) {
    setClock(aheadMs);
    await untilAll('DEGRADED', aheadMs);
    await write(direction);
    setClock(0);
    await untilAll('UP', undefined);
  }
  // Wait for a retention pass on each node, shown by its trimming those of these partitions that it leads.
  for (const partitionId of partitionsOf('trimmed')) {
    await nodes.post('node1', '/api/partitions', { partitionId, retention: { maxRecords: 1 } });
    const { id } = await client.partition(partitionId).append('x');
    await client.partition(partitionId).append('y');
    await eventually(
      `${partitionId} to be trimmed`,
      () => nodes.get<PartitionDetails>('node1', `/api/partitions/${partitionId}`),
      ({ trimmedTo }) => trimmedTo === id,
    );
  }
  for (const partitionId of partitions) {
    const held = await nodes.get<PartitionDetails>('node1', `/api/partitions/${partitionId}`);
    expect(held).toMatchObject({ records: 1, trimmedTo: 0 });
  }
  for (const nodeId of NODE_IDS)
    expect(nodes.logOf(nodeId).match(/the clock of a node is wrong/g)).toHaveLength(2);
});

test('clock jump: a majority that is days ahead hides keys as expired, but retention removes nothing', async () => {
  using folder = temporaryFolder();
  const shiftFile = join(folder.path, 'shift');
  writeFileSync(shiftFile, '0');
  await using nodes = new Nodes(folder.path, await freeBasePort(), (nodeId) => ({
    MENDLOG_RETENTION_INTERVAL_MS: '20',
    ...(nodeId !== 'node2' && { NODE_OPTIONS: `--import ${SHIFTED_CLOCK}`, CLOCK_SHIFT_FILE: shiftFile }),
  }));
  await nodes.start();
  await using client = createClient({ nodes: Object.values(nodes.urls) });
  await client.createPartition('sessions', { retention: { maxAgeMs: 2 * DAY_MS, maxRecords: 2 } });
  const sessions = client.partition('sessions');
  const { id } = await sessions.append('first');
  await sessions.put('ann', 'signed in');
  const isFound = async () => (await sessions.get('ann')) !== undefined;

  writeFileSync(shiftFile, String(3 * DAY_MS));
  await eventually('the key to count as expired', isFound, (found) => !found);
  // The trim by count shows that retention has run meanwhile.
  await sessions.append('last');
  const details = await eventually(
    'a trim',
    () => sessions.details(),
    (seen) => Number(seen?.trimmedTo) > 0,
  );
  expect(details).toMatchObject({ trimmedTo: id, records: 2 });

  writeFileSync(shiftFile, '0');
  await eventually('the key to be found again', isFound);
});
