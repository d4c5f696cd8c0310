import { readFileSync } from 'node:fs';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runBash } from '@mendlog/test-support/command';
import { frame, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';

test('verify: the samples of docs/healing.md run, and a difference or a stopped node fails the command', async () => {
  await using cluster = await BareCluster.start(3, { writeTimeoutMs: 2000 });
  const run = (script = '') => runBash(script, { env: { MENDLOG_CLUSTER: cluster.urlOf('n1') } });
  const page = readFileSync(new URL('../../docs/healing.md', import.meta.url), 'utf8');
  const section = page.slice(page.indexOf('## Verifying the replicas'));
  const [sample, output, times, deep] = [...section.matchAll(/```\w+\n([^`]+)```/g)].map(([, text]) => text);
  expect(await run(sample)).toMatchObject({ status: 0, stdout: output });
  expect((await run(times)).stdout).toMatch(/^orders\t\S+Z\tnever\tn\d,n\d,n\d\n$/);
  expect(await run(deep)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^3 records read .* none was corrupt.\n.* equal.\n$/),
  });
  expect(await run('mendlog verify unknown')).toMatchObject({ status: 2 });

  for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('orders', [frame(7), frame(8)])]);
  expect(await run('mendlog verify')).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/^orders\tn3\t2\t7-\w+\t\n$/),
  });
  await cluster.stop('n3');
  expect(await run('mendlog verify')).toMatchObject({
    status: 1,
    stderr:
      'n3 could not be verified: down\n1 partition checked: 0 with differences, 1 not fully compared. See mendlog status.\n',
  });
}, 60_000);
