// A restore installs tokens and trims partitions, which docs/access.md promises to audit.
import { createClient } from '@mendlog/client';
import { createNode, silentLog } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { backupCluster, restoreCluster } from '../src/index.ts';
import { fill } from './records.ts';

test('restore: its tokens and trims are audited, without hashes or records', async () => {
  using folder = temporaryFolder();
  await using source = await startCluster({ nodes: 1 });
  await fill(source.client, 'orders', 10);
  await source.client.partition('orders').trim(3);
  const { id } = await source.client.createToken('reader', { read: ['*'] });
  await backupCluster(source.client, { to: `${folder.path}/backups` });

  const lines: { call?: string }[] = [];
  const log = {
    ...silentLog,
    info: (message: string, fields = {}) => void (message === 'audit' && lines.push(fields)),
  };
  await using node = await createNode({ dataDir: `${folder.path}/data`, log });
  await using client = createClient({ nodes: [node.url] });
  await restoreCluster(client, { from: `${folder.path}/backups`, tokens: true });

  const caller = { by: 'anyone', address: '127.0.0.1', outcome: 'OK' };
  const of = (name: string) =>
    lines.filter(({ call }) => call === name).map(({ call: _, ...fields }) => fields);
  expect(of('transfer.load')).toEqual([{ partitionId: 'orders', trimTo: 3, ...caller }]);
  expect(of('transfer.loadTokens')).toEqual([{ tokens: [{ id, name: 'reader' }], ...caller }]);
});
