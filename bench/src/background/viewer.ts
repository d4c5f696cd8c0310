/** The CPU cost of an open console: the calls of its Healing page, interleaved with idle periods. */
import { setTimeout as delay } from 'node:timers/promises';
import { overWebSocket } from '@mendlog/examples/trpc-clients';
import { type BackgroundOptions, cpuMeter, filledNodes } from './many-partitions.js';

/** Use the median: after the fill, each node does one-off work that costs more than any viewer. */
const ROUNDS = 5;
const EVERY_MS = 2000;

export async function viewer(options: BackgroundOptions): Promise<void> {
  const { seconds, stopping } = options;
  await using nodes = await filledNodes(options);
  await using connection = overWebSocket(nodes.urlOf.node1 ?? '');
  const { api } = connection;
  const repeat = async (calls: () => Promise<unknown>[]) => {
    for (let passedMs = 0; passedMs < seconds * 1000; passedMs += EVERY_MS)
      await Promise.all([...calls(), delay(EVERY_MS, undefined, { signal: stopping.signal })]);
  };
  const watch = () =>
    repeat(() => [
      api.cluster.health.query(),
      api.cluster.replicas.query(),
      api.hints.stats.query(),
      api.antiEntropy.jobs.query({ limit: 10 }),
    ]);
  await watch();
  for (let round = 0; round < ROUNDS; round++) {
    const cpu = cpuMeter(nodes);
    await watch();
    const watched = cpu(nodes);
    await repeat(() => []);
    const more = Object.entries(cpu(nodes)).map(
      ([id, alone]) => `${id} ${((100 * ((watched[id] ?? 0) - alone)) / seconds).toFixed(2)} %`,
    );
    console.log(`a viewer at node1 costs, of a core: ${more.join(', ')}`);
  }
}
