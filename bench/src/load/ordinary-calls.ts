/** Measures what departs from the best case: a start, many partitions, idempotency keys, mixed levels and no load at all. */
import { randomInt, randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { Link, LinkGate } from '@mendlog/testing/link';
import { diskMegabytes } from '../cluster/disk-usage.ts';
import { processSeconds } from '../cluster/process-usage.ts';
import type { Run } from '../harness/run.ts';
import type { Figures } from '../harness/series.ts';
import { median, sum } from '../harness/statistics.ts';
import { writeInBatches } from './bulk-writes.ts';
import { callsDuring } from './calls-during.ts';
import { repeat } from './closed-loop.ts';
import { requestEvent } from './events.ts';

/** Each load runs in one piece after a warm-up, so that it pays for its own checkpoints. */
export async function appendRates(run: Run, seconds: number): Promise<Figures> {
  await using nodes = await run.startNodes();
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  const one = client.partition('one');
  const tenants = Array.from({ length: 1000 }, (_, i) => client.partition(`tenant-${i}`));
  const rateOf = async (inFlight: number, forSeconds: number, call: () => Promise<unknown>) =>
    (await repeat(run, Array(inFlight).fill(call), forSeconds)).perSecond;
  const plain = () => one.append(requestEvent());
  const warmRate = (call: () => Promise<unknown>) =>
    rateOf(1024, seconds / 2, call).then(() => rateOf(1024, seconds, call));
  await rateOf(64, seconds, plain);
  const early: number[] = [];
  while (early.length < 6) early.push(await rateOf(64, seconds / 3, plain));
  const plainRate = await warmRate(plain);
  const keyedRate = await warmRate(() => one.append(requestEvent(), { idempotencyKey: randomUUID() }));
  const spreadRate = await warmRate(() => (tenants[randomInt(1000)] ?? one).append(requestEvent()));
  return {
    'appends/s, 1,024 in flight': plainRate,
    'with idempotency keys / plain': keyedRate / plainRate,
    'to 1,000 partitions / to one': spreadRate / plainRate,
    'after a start, slowest / median interval': Math.min(...early) / median(early),
  };
}

/** On one stopped node, as the difference from appends without keys. */
export async function keyBytes(run: Run, keys: number): Promise<Figures> {
  const megabytes: number[] = [];
  for (const hasKeys of [false, true]) {
    await using nodes = await run.startNodes({ count: 1 });
    await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
    const append = () =>
      client.partition('one').append(requestEvent(), { idempotencyKey: hasKeys ? randomUUID() : undefined });
    for (let left = keys; left > 0; left -= 1000)
      await Promise.all(Array.from({ length: Math.min(left, 1000) }, append));
    await nodes.stop('node1');
    megabytes.push((hasKeys ? 1 : -1) * diskMegabytes(nodes.dataDir('node1')));
  }
  return { 'disk bytes per idempotency key': (1e6 * sum(megabytes)) / keys };
}

/** 600 appends a second to one partition of a node that is 60 ms away. */
export async function mixedLevels(run: Run, seconds: number): Promise<Figures> {
  const gates = { out: new LinkGate(), back: new LinkGate() };
  for (const gate of Object.values(gates)) gate.set('open', 30);
  const link = new Link(gates);
  using _closing = { [Symbol.dispose]: () => link.close() };
  const url = `http://127.0.0.1:${await link.listen()}`;
  await using node = await createNode({
    id: 'far',
    dataDir: run.folder(),
    listen: '127.0.0.1:0',
    peers: { far: url },
  });
  link.setTarget(Number(new URL(node.url).port));
  await using client = createClient({ nodes: [url] });
  await client.ready();
  const { latenciesMs, failed } = await callsDuring(delay(1000 * seconds), 600, (i) =>
    client.partition('one').append(requestEvent(), { consistency: i % 2 === 0 ? 'ONE' : 'QUORUM' }),
  );
  return {
    'alternating levels at 60 ms, refused': failed,
    'alternating levels at 60 ms, median ms': median(latenciesMs),
  };
}

/** The nodes restart first, so that no checkpoint falls into the measured time. Linux only. */
export async function idleCpu(run: Run, partitions: number, seconds: number): Promise<Figures> {
  if (process.platform !== 'linux') return {};
  await using nodes = await run.startNodes();
  {
    await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
    await writeInBatches(partitions, async (numbers) =>
      (await Promise.all(numbers.map((n) => client.partition(`tenant-${n}`).appendAll([n])))).flat(),
    );
  }
  const ids = Object.keys(nodes.urlOf);
  await Promise.all(ids.map((id) => nodes.stop(id)));
  await Promise.all(ids.map((id) => nodes.startNode(id)));
  const cpuAfterPause = async (): Promise<number> => {
    await delay(1000 * seconds, undefined, { signal: run.signal });
    return sum(Object.values(nodes.pids).map(processSeconds));
  };
  const before = await cpuAfterPause();
  const cpuSeconds = (await cpuAfterPause()) - before;
  return { [`idle node with ${partitions} partitions, CPU %`]: (100 * cpuSeconds) / ids.length / seconds };
}
