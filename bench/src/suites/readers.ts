/** Measures tails and consumers: catching up, the delay of a live record, and what a pattern and idle readers cost. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@mendlog/client';
import { chunksOf, forEachConcurrently } from '@mendlog/core';
import { checkoutsWith, importMendlog } from '../cluster/checkout.ts';
import { processSeconds } from '../cluster/process-usage.ts';
import { CHECKOUT, COUNT, flag, optional, PATTERN, SECONDS } from '../harness/flags.ts';
import { Series } from '../harness/series.ts';
import { median, sum, timed } from '../harness/statistics.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';

const FLAGS = {
  records: flag(COUNT, 'records that a tail catches up on', { default: 200_000, smoke: 1000 }),
  partitions: flag(COUNT, 'partitions of the pattern, and idle tails', { default: 1000, smoke: 10 }),
  seconds: flag(SECONDS, 'how long idle readers are measured', { default: 10, smoke: 0.2 }),
  rounds: flag(COUNT, 'rounds per row', { default: 3, smoke: 1 }),
  only: optional(PATTERN, 'measure only the rows that match'),
  beside: optional(CHECKOUT, 'interleave with another checkout, and print the ratios'),
};

interface Site extends OptionsOf<typeof FLAGS> {
  readonly client: Client;
  /** Resolves to the CPU seconds that the nodes and this process spend meanwhile. */
  readonly cpuOf: (work: () => Promise<unknown>) => Promise<number>;
}

const NAME = 'events';
const VALUE = 'x'.repeat(200);
const LIVE = { records: 200, pauseMs: 5 };
const NEW_PARTITIONS = 10;

const MEASURES: Record<string, (site: Site) => Promise<number>> = {
  async 'a tail catches up, records a second'({ client, records }) {
    const partition = client.partition(NAME);
    for (let left = records; left > 0; left -= 10_000)
      await partition.appendAll(Array.from({ length: Math.min(left, 10_000) }, () => VALUE));
    const [ms] = await timed(async () => {
      let count = 0;
      for await (const _ of partition.tail({ from: 'start' })) if (++count === records) break;
    });
    return (1000 * records) / ms;
  },

  async 'from an append to its tail, median ms'({ client }) {
    const partition = client.partition(NAME);
    await using tail = partition.tail({ from: 'start' });
    const delaysMs: number[] = [];
    for (let i = 0; i < LIVE.records; i++) {
      const [[ms]] = await Promise.all([timed(() => tail.next()), partition.append(VALUE)]);
      delaysMs.push(ms);
      await delay(LIVE.pauseMs);
    }
    return median(delaysMs);
  },

  async "a pattern's backlog of 3 records a partition, CPU seconds"(site) {
    await fill(site);
    await delay(500 * site.seconds);
    return await site.cpuOf(async () => (await consume(site)).stop());
  },

  async 'the same while they are written, beyond the appends'(site) {
    const { partitions, cpuOf } = site;
    await write(site, 'warm');
    const alone = await cpuOf(() => write(site, 'alone'));
    let left = 3 * partitions;
    const handled = Promise.withResolvers<void>();
    const consumer = await consume(site, ({ length }) => {
      left -= length;
      if (left <= 0) handled.resolve();
    });
    const together = await cpuOf(() => Promise.all([write(site, NAME), handled.promise]));
    await consumer.stop();
    return together - alone;
  },

  async 'a pattern finds a new partition, median ms'(site) {
    await fill(site);
    let found = Promise.withResolvers<void>();
    const consumer = await consume(site, () => found.resolve());
    const delaysMs: number[] = [];
    for (let i = 0; i < NEW_PARTITIONS; i++) {
      found = Promise.withResolvers();
      await site.client.partition(`${NAME}.new${i}`).append(VALUE);
      delaysMs.push((await timed(() => found.promise))[0]);
    }
    await consumer.stop();
    return median(delaysMs);
  },

  async 'CPU with idle tails and a pattern, over that with none'(site) {
    const { client, seconds, cpuOf } = site;
    const names = await fill(site);
    // Healing and the cursors' last rounds settle within some seconds of a write.
    const idle = async (): Promise<number> =>
      delay(1000 * seconds).then(() => cpuOf(() => delay(1000 * seconds)));
    const before = await idle();
    const consumer = await consume(site);
    const tails = names.map((one) => client.partition(one).tail({ from: 'start' }));
    const reading = Promise.all(tails.map((tail) => Array.fromAsync(tail)));
    const withReaders = await idle();
    await Promise.all([consumer.stop(), reading, ...tails.map((tail) => tail.return())]);
    return (2 * withReaders) / (before + (await idle()));
  },
};

export default defineSuite(FLAGS, async (run, options) => {
  const checkouts = checkoutsWith(options.beside);
  const series = new Series([...checkouts.keys()]);
  for (const [label, measure] of Object.entries(MEASURES)) {
    if (options.only?.test(label) === false) continue;
    run.progress(`${label} ...`);
    for (let round = 0; round < options.rounds; round++)
      for (const [heading, { checkout }] of checkouts) {
        await using nodes = await run.startNodes({ checkout });
        await using client = (await importMendlog(checkout)).createClient({
          nodes: nodes.urls,
          timeoutMs: 60_000,
        });
        const cpuSeconds = (): number => sum([process.pid, ...Object.values(nodes.pids)].map(processSeconds));
        const cpuOf: Site['cpuOf'] = async (work) => {
          const before = cpuSeconds();
          await work();
          return cpuSeconds() - before;
        };
        series.add(label, heading, await measure({ ...options, client, cpuOf }));
      }
  }
  printTable(`With ${options.partitions.toLocaleString('en-US')} partitions:`, series.rows());
});

/** Writes the partitions of a pattern, and resolves to their names. */
async function fill({ client, partitions }: Site): Promise<string[]> {
  const names = Array.from({ length: partitions }, (_, i) => `${NAME}.${i}`);
  for (const chunk of chunksOf(names, 500))
    await Promise.all(chunk.map((one) => client.partition(one).appendAll([VALUE, VALUE, VALUE])));
  return names;
}

/** Appends three records to each of some new partitions, one after another, and to 64 partitions at a time. */
async function write({ client, partitions }: Site, name: string): Promise<void> {
  await forEachConcurrently([...Array(partitions).keys()], 64, async (i) => {
    for (let n = 0; n < 3; n++) await client.partition(`${name}.${i}`).append(VALUE);
  });
}

/** Starts a consumer of the pattern, and resolves once it has caught up. */
async function consume(
  { client }: Site,
  handler = (_records: unknown[]): void => {},
): Promise<{ stop(): Promise<void> }> {
  const [stop, caughtUp] = [new AbortController(), Promise.withResolvers<void>()];
  const running = client.consume(`${NAME}.*`, 'projection', handler, {
    signal: stop.signal,
    onCaughtUp: caughtUp.resolve,
  });
  await Promise.race([running, caughtUp.promise]);
  return {
    stop() {
      stop.abort();
      return running;
    },
  };
}
