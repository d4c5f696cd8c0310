// A node opens a fixture whose block summaries were built under earlier rules for parsing lines. Queries must ignore
// those summaries.

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { countOf } from '@mendlog/test-support/count';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

// Each partition has 3,000 copies of a line, in a column block whose rules read the line differently.
test('summaries: the times, levels, fields and words stored under earlier rules are not used', async () => {
  using folder = temporaryFolder();
  const archive = fileURLToPath(new URL('../fixtures/summary-rules-6.tar.gz', import.meta.url));
  execFileSync('tar', ['-xzf', archive], { cwd: folder.path });
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  await using client = createClient({ nodes: [node.url] });
  const timeMs = Date.parse('2026-12-28T14:01:02Z');
  const then = { fromTimeMs: timeMs, toTimeMs: timeMs };
  for (const [partition, filter, range] of [
    ['zone', '*', then],
    ['duration', '*', then],
    ['level', 'NOT _level:*', {}],
    ['status', 'status:>=500', {}],
  ] as const) {
    const { rows } = await client.query(partition, `${filter} | stats count() n`, range);
    expect(rows, partition).toEqual([{ n: 3000 }]);
  }
  expect(await countOf(client, 'word', 'goroutine')).toBe(3000);
});
