/** Withholds records from single replicas of busy partitions, and times their detection and repair. */

import { setTimeout as delay } from 'node:timers/promises';
import { encodeFrame, originFromBits, packItems } from '@mendlog/core';
import type { Jobs } from '@mendlog/node';
import { PeerStores } from '../cluster/peer-stores.ts';
import type { Run } from '../harness/run.ts';
import { spreadOf } from '../harness/statistics.ts';
import type { Row } from '../harness/table.ts';
import type { BusyPartitions } from './busy-partitions.ts';

const LOSSES = 100;
/** Longer than the interval of retention. */
const HEALTHY_MS = 15_000;
const PATIENCE_MS = 90_000;
const POLL_MS = 200;

interface Loss {
  readonly partition: string;
  readonly atMs: number;
  readonly repairMs: number;
}

export async function measureLosses(
  run: Run,
  busy: BusyPartitions,
  spreadMs: number,
): Promise<Omit<Row, 'labels'>> {
  const { nodes } = busy;
  const urls = Object.fromEntries(Object.keys(nodes.pids).map((id) => [id, nodes.url(id)]));
  using stores = new PeerStores(urls);
  await stores.open();
  let isOver = false;
  const load = busy.pace(() => isOver);
  try {
    await run.pause(HEALTHY_MS);
    const count = Math.min(LOSSES, busy.names.length);
    const losses = await Promise.all(
      busy.names.slice(0, count).map(async (partition, i) => {
        await delay((i * spreadMs) / count);
        return await lose(stores, partition, stores.nodeIds[i % stores.nodeIds.length] ?? '');
      }),
    );
    const jobs = (await Promise.all(Object.values(urls).map(jobsOf))).flat();
    const isFor = (loss: Loss, job: Jobs['jobs'][number]) =>
      job.partitionId === loss.partition && Date.parse(job.createdAt) >= loss.atMs;
    // Retention compares replicas before it trims, and may repair a loss without a job.
    const detected = losses.map((loss) =>
      Math.min(
        loss.repairMs,
        ...jobs.filter((job) => isFor(loss, job)).map((job) => Date.parse(job.createdAt) - loss.atMs),
      ),
    );
    const needless = jobs.filter((job) => !losses.some((loss) => isFor(loss, job))).length;
    const repaired = losses.map(({ repairMs }) => repairMs).filter(Number.isFinite);
    if (busy.firstFailure !== undefined) run.progress(`The first failed write: ${busy.firstFailure}`);
    return {
      samples: repaired.length,
      figures: {
        detected: spreadOf(detected.filter(Number.isFinite).map((ms) => ms / 1000)),
        repaired: spreadOf(repaired.map((ms) => ms / 1000)),
      },
      notes: {
        losses: losses.length,
        'not repaired': losses.length - repaired.length,
        'needless jobs': needless,
        'failed writes': busy.failed,
      },
    };
  } finally {
    isOver = true;
    await load;
  }
}

async function lose(stores: PeerStores, partition: string, victim: string): Promise<Loss> {
  const { peer } = stores.callsOf(victim);
  const { heads } = await peer.heads.query({ partitions: [partition] });
  const version = { counter: heads[0] ?? 1, origin: originFromBits(1n) };
  const atMs = Date.now();
  await stores.storeWithout(
    victim,
    packItems(partition, [encodeFrame({ version, timeMs: atMs, value: Buffer.from('lost') })]),
  );
  const ranges = [{ partition, range: { from: version, to: version, limit: 1 } }];
  while (Date.now() - atMs < PATIENCE_MS) {
    await delay(POLL_MS);
    const { listings } = await peer.list.query({ ranges });
    if (listings.some(({ entries }) => entries.length > 0))
      return { partition, atMs, repairMs: Date.now() - atMs };
  }
  return { partition, atMs, repairMs: Number.POSITIVE_INFINITY };
}

async function jobsOf(url: string): Promise<Jobs['jobs']> {
  const { jobs }: Jobs = JSON.parse(await (await fetch(`${url}/api/coordinator/jobs?limit=1000`)).text());
  return jobs;
}
