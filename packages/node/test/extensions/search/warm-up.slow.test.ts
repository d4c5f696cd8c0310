import { createHash } from 'node:crypto';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterEach, expect, test, vi } from 'vitest';
import { SearchCoordinator } from '../../../src/extensions/search/coordination/search-coordinator.ts';
import { createNode } from '../../../src/process/create-node.ts';

afterEach(() => void vi.restoreAllMocks());

test('warm-up: a node runs queries only once it holds logs, and no metric counts them', async () => {
  using folder = temporaryFolder();
  const searches = vi.spyOn(SearchCoordinator.prototype, 'search');
  await using node = await createNode({ dataDir: folder.path });
  const counted = async () =>
    (await (await fetch(`${node.url}/metrics`)).text()).match(/^mendlog_search.*/gm);
  const before = await counted();
  expect(searches).not.toHaveBeenCalled();
  const lineOf = (n: number) => JSON.stringify({ n, id: createHash('sha512').update(`${n}`).digest('hex') });
  const body = Array.from({ length: 10_000 }, (_, n) => lineOf(n)).join('\n');
  for (let i = 0; i < 7; i++) await fetch(`${node.url}/api/ingest/app`, { method: 'POST', body });
  await expect.poll(() => searches.mock.calls.length, { timeout: 30_000 }).toBeGreaterThan(1);
  expect(await counted()).toEqual(before);
});
