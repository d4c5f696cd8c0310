/** Times single gets of a key that is in sync, and of a key whose latest write a queried replica has missed. */
import { randomBytes } from 'node:crypto';
import { bytesCodec, createClient } from '@mendlog/client';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { metricSum } from '../cluster/gauges.ts';
import { StaleReplicas } from '../cluster/stale-replicas.ts';
import type { Run } from '../harness/run.ts';
import { formatCell } from '../harness/table.ts';
import { type Timing, timeCalls } from '../harness/time-calls.ts';
import { putKeys } from '../load/bulk-writes.ts';

const KEYS = 1000;

/** Rejects if any get leaves all replicas different, or the nodes report fewer repairs than gets. */
export async function timeReadRepair(run: Run, nodes: ClusterNodes, seconds: number): Promise<Timing[]> {
  await using client = createClient({ nodes: nodes.urls, consistency: 'QUORUM', timeoutMs: 60_000 });
  const value = randomBytes(256);
  const synced = client.partition('synced', { codec: bytesCodec });
  const stale = client.partition('stale', { codec: bytesCodec });
  for (const partition of [synced, stale]) await putKeys(partition, KEYS, () => value);
  using replicas = new StaleReplicas(nodes.urlOf, value);
  await replicas.open();

  const behind = client.partition('behind', { codec: bytesCodec });
  let [syncedGets, behindGets, staleGets] = [0, 0, 0];
  const expectRepaired = async (): Promise<void> => {
    if (await replicas.allDiffer(stale.name)) throw new Error(`get number ${staleGets} repaired no replica`);
  };
  const timings = await timeCalls(
    run,
    [
      {
        name: 'get, replicas in sync',
        records: 1,
        // All kinds of get follow two flushed writes.
        beforeEach: () => replicas.makeAllDiffer('unread', 'key'),
        call: async () => synced.get(`key-${syncedGets++ % KEYS}`),
      },
      {
        name: 'get with read repair',
        records: 1,
        beforeEach: () => replicas.leaveOneBehind(behind.name, `key-${behindGets % KEYS}`),
        call: async () => behind.get(`key-${behindGets++ % KEYS}`),
      },
      {
        name: 'get that waits for its repair',
        records: 1,
        async beforeEach() {
          await expectRepaired();
          await replicas.makeAllDiffer(stale.name, `key-${staleGets % KEYS}`);
        },
        call: async () => stale.get(`key-${staleGets++ % KEYS}`),
      },
    ],
    seconds,
  );
  await expectRepaired();
  const repairs = await metricSum(nodes.urls, 'read_repairs_triggered_total', run.signal);
  const gets = behindGets + staleGets;
  if (repairs < gets) throw new Error(`${gets} gets should have repaired a replica, but only ${repairs} did`);
  const note = `${formatCell(repairs)} repairs in ${formatCell(gets)} gets`;
  return timings.map((timing, i) => (i === 0 ? timing : { ...timing, note }));
}
