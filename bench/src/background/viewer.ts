/** What somebody costs the nodes who has the console open: the calls of its Healing page, at their pace, in turns with nobody. */
import { setTimeout as delay } from 'node:timers/promises';
import { overWebSocket } from '@mendlog/examples/trpc-clients';
import { type BackgroundOptions, cpuMeter, filledNodes } from './many-partitions.js';

/** In one or two of them V8 tidies the heap up, which costs more than any viewer. */
const ROUNDS = 5;

export async function viewer(options: BackgroundOptions): Promise<void> {
  const { seconds, stopping } = options;
  await using nodes = await filledNodes(options);
  await using connection = overWebSocket(nodes.urlOf.node1 ?? '');
  const { api } = connection;
  const every = async (ms: number, ask: () => unknown) => {
    for (let passedMs = 0; passedMs < seconds * 1000; passedMs += ms)
      await Promise.all([ask(), delay(ms, undefined, { signal: stopping.signal })]);
  };
  const look = () =>
    Promise.all([
      every(1000, () => api.cluster.health.query()),
      every(1500, () => api.cluster.replicas.query()),
      every(1500, () => api.hints.stats.query()),
      every(1500, () => api.antiEntropy.jobs.query({ limit: 10 })),
    ]);
  await look();
  for (let round = 0; round < ROUNDS; round++) {
    const cpu = cpuMeter(nodes);
    await look();
    const watched = cpu(nodes);
    await every(1000, () => {});
    const more = Object.entries(cpu(nodes)).map(
      ([id, alone]) => `${id} ${((100 * ((watched[id] ?? 0) - alone)) / seconds).toFixed(2)} %`,
    );
    console.log(`a viewer at node1 costs, of a core: ${more.join(', ')}`);
  }
}
