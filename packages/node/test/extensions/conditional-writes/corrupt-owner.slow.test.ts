// An owner whose disk is corrupted while it runs.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { expect, test, vi } from 'vitest';
import { Acceptor } from '../../../src/extensions/conditional-writes/acceptor.ts';

const TAKEN = 'a-name-thats-taken';

test('owners: a key is not absent because a flipped bit hides it on the owner', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('names@serial').put(TAKEN, 1);
  await cluster.converged();
  // The restart moves the keys from memory to the index.
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  const names = cluster.client('n1').partition('names@serial');
  using accepts = vi.spyOn(Acceptor.prototype, 'acceptFrom');
  const ownerOfNewKey = async (): Promise<string> => {
    accepts.mockClear();
    await names.put(crypto.randomUUID(), 1, { ifAbsent: true });
    return accepts.mock.lastCall?.[1]?.node ?? '';
  };
  const owner = await vi.waitUntil(ownerOfNewKey, { timeout: 30_000 });
  await cluster.converged();
  await ownerOfNewKey();

  // A zero follows the key only in its index row.
  spoilFrame(cluster.dataDirOf(owner), Buffer.from(`${TAKEN}\0`), TAKEN.length - 1);
  await expect(names.put(TAKEN, 2, { ifAbsent: true })).rejects.toMatchObject({ code: 'CONFLICT' });
});
