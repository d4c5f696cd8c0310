// `mendlog serve --join` and `mendlog cluster`, as an operator runs them.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { type Command, mendlog, runMendlog, untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

test('cluster: a node is added, and the first node is removed and cannot rejoin', {
  timeout: 180_000,
}, async () => {
  using folder = temporaryFolder();
  const base = await freeBasePort();
  const urlOf = (n: number) => `http://127.0.0.1:${base + n}`;
  const serve = (n: number, ...more: string[]): Command => {
    const place = [
      '--id',
      `node${n}`,
      '--data',
      join(folder.path, `d${n}`),
      '--listen',
      new URL(urlOf(n)).host,
    ];
    return mendlog(['serve', ...place, '--stop-with-stdin', ...more]);
  };
  const listening = (node: Command) => untilPrinted(node, ' listens on ', 'stdout');
  const cluster = (...args: string[]) => runMendlog(['cluster', ...args, '--cluster', urlOf(1)]);

  await using alone = serve(1);
  await listening(alone);
  await using client = createClient({ nodes: [urlOf(1)] });
  await client.partition('settings').put('colour', 'green');
  await using second = serve(2, '--join', urlOf(1), '--zone', 'west');
  await listening(second);
  expect((await cluster('add', 'node2', '--yes')).stderr).toContain(`restart it with --join ${urlOf(2)}`);
  alone.kill('SIGTERM');
  await alone.ended;
  await using first = serve(1, '--join', urlOf(2));
  await listening(first);
  const waiting = await eventually(
    'node2 to wait',
    () => cluster('status'),
    ({ stdout }) => stdout.includes('node2'),
  );
  expect(waiting.stdout).toMatch(/node2\s+waiting.*west/);
  expect((await cluster('add', 'node2', '--dry-run')).stdout).toMatch(/node2 receives 1 partition/);
  expect(await cluster('add', 'node2')).toMatchObject({ stderr: expect.stringContaining('pass --yes') });
  expect(await cluster('add', 'node2', '--yes')).toMatchObject({ status: 0 });
  expect((await cluster('remove', 'node1', '--yes')).stderr).toMatch(/lower the factor/);
  expect(await cluster('remove', 'node1', '--factor', '1', '--yes')).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('delete its data directory'),
  });

  first.kill('SIGTERM');
  await first.ended;
  expect(await client.partition('settings').get('colour')).toMatchObject({ value: 'green' });
  await using again = serve(1);
  expect((await again.ended).stderr).toMatch(/node1 is not a member of this cluster, or was removed/);
  rmSync(join(folder.path, 'd1'), { recursive: true });
  await using rejoined = serve(1, '--join', urlOf(2));
  await listening(rejoined);
  await eventually(
    'node1 to be added',
    () => runMendlog(['cluster', 'add', 'node1', '--yes', '--cluster', urlOf(2)]),
    ({ status }) => status === 0,
  );
  expect(await client.partition('settings').get('colour')).toMatchObject({ value: 'green' });
});
