// The outcome reported for a partition change that only some nodes have accepted.

import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterEach, expect, test, vi } from 'vitest';
import { Catalog } from '../../../src/cluster/catalog/catalog.ts';
import { PartitionChanges } from '../../../src/cluster/catalog/create-trim-drop-partitions.ts';
import { createNode } from '../../../src/process/create-node.ts';
import type { CatalogRequest, CatalogResponse } from '../../../src/protocol/catalog-messages.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

/** Makes only the first of three nodes accept the next proposal. Later proposals are handled as usual. */
function acceptOnOneNodeOnly() {
  const { answer } = Catalog.prototype;
  const verdicts = ['accept', 'refuse', 'refuse'];
  vi.spyOn(Catalog.prototype, 'answer').mockImplementation(async function (
    this: Catalog,
    question: CatalogRequest,
  ): Promise<CatalogResponse> {
    if (question.accept !== undefined && verdicts.shift() === 'refuse')
      return { entries: [], acceptance: 'outdated' };
    return await answer.call(this, question);
  });
}

test('catalog: a change that may still be committed is not reported as failed', async () => {
  await using cluster = await BareCluster.start(3, {}, createNode);
  acceptOnOneNodeOnly();
  const isKnown = vi.spyOn(PartitionChanges.prototype, 'isKnown');
  isKnown.mockResolvedValueOnce(false).mockResolvedValueOnce(true);

  const created = cluster.node('n1').service.createPartition('orders', { retention: { maxRecords: 10 } });
  await expect(created).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
  expect(isKnown).toHaveBeenCalledTimes(2);
});
