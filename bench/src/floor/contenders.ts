/** A cluster and the bare program behind one interface. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Child } from '@mendlog/testing/child';
import { importMendlog } from '../cluster/checkout.ts';
import { metricSum } from '../cluster/gauges.ts';
import { StaleReplicas } from '../cluster/stale-replicas.ts';
import type { Run } from '../harness/run.ts';
import { startBulkFloor } from './bulk-client.ts';
import { dialFloor } from './floor-calls.ts';

export type SingleCall = 'get' | 'repair' | 'append';

export interface Contender extends Readonly<Record<SingleCall, () => Promise<unknown>>> {
  /** Appends to one partition. Concurrent calls share a batch. */
  readonly appendInBulk: (value: Buffer) => Promise<unknown>;
  /** Leaves a replica without the key of the next repair. It precedes a plain get too, so that both follow writes. */
  makeStale(): Promise<void>;
  /** How many reads have repaired a replica. Undefined for the bare program. */
  repairs(): Promise<number | undefined>;
  /** The node coordinates the partition `posts-1`. */
  readonly urls: { readonly node: string; readonly gateway: string };
}

const PARTITIONS = 256;
const KEYS = 4096;

export async function startFloor(run: Run): Promise<Contender> {
  const start = async (peers: readonly string[] = []): Promise<string> => {
    const child = fork(join(import.meta.dirname, 'floor-process.ts'), [
      join(run.folder(), 'journal'),
      ...peers,
    ]);
    run.own(new Child(child));
    return (await once(child, 'message'))[0];
  };
  const url = await start(await Promise.all([start(), start()]));
  const call = await dialFloor(url);
  return {
    get: () => call('get'),
    repair: () => call('repair'),
    append: () => call('append'),
    appendInBulk: await startBulkFloor(run),
    makeStale: async () => {},
    repairs: async () => undefined,
    urls: { node: url, gateway: url },
  };
}

export async function startCluster(run: Run, checkout: string, profiles?: string): Promise<Contender> {
  const { createClient, bytesCodec } = await importMendlog(checkout);
  // Anti-entropy is off, so that it repairs nothing first.
  const nodes = await run.startNodes({ checkout, profiles, node: { reconciliation: { intervalMs: 0 } } });
  const [client, value] = [run.own(createClient({ nodes: nodes.urls })), Buffer.alloc(256, 'mendlog ')];
  const partitionOf = (n: number) => client.partition(`keys-${n % PARTITIONS}`, { codec: bytesCodec });
  const keyOf = (n: number): string => `key-${n % KEYS}`;
  for (let first = 0; first < KEYS; first += PARTITIONS) {
    const put = (_: unknown, i: number) =>
      partitionOf(i).put(keyOf(first + i), value, { consistency: 'ALL' });
    await Promise.all(Array.from({ length: PARTITIONS }, put));
  }
  const newer = Buffer.from(value);
  const replicas = new StaleReplicas(nodes.urlOf, newer);
  run.own({ [Symbol.asyncDispose]: async () => replicas[Symbol.dispose]() });
  await replicas.open();
  // Plain gets have the even keys, and repairs the odd ones.
  let n = 0;
  const expectValue = async (key: number, expected: Buffer): Promise<void> => {
    const record = await partitionOf(key).get(keyOf(key));
    if (record === undefined || !expected.equals(record.value))
      throw new Error(`${keyOf(key)} has a stale value`);
  };
  const [appended, bulk] = [partitionOf(0), client.partition('bulk', { codec: bytesCodec })];
  return {
    get: () => expectValue(2 * n, value),
    makeStale() {
      newer.writeUInt32BE(++n);
      return replicas.leaveOneBehind(partitionOf(2 * n + 1).name, keyOf(2 * n + 1));
    },
    repair: () => expectValue(2 * n + 1, newer),
    repairs: () => metricSum(nodes.urls, 'read_repairs_triggered_total', run.signal),
    append: () => appended.append(value),
    appendInBulk: (random) => bulk.append(random),
    urls: { node: nodes.coordinatorUrl('posts-1'), gateway: await nodes.startGateway() },
  };
}
