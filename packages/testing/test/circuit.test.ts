// Clients detect and avoid a node that they can reach but its peers cannot.
import { type CircuitEvent, createClient } from '@mendlog/client';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

test.each(['put', 'append'] as const)(
  'circuit breaker: the client avoids an isolated node, and uses it again once it reconnects (%s)',
  async (write) => {
    await using cluster = await startCluster();
    const events: CircuitEvent[] = [];
    await using client = createClient({ nodes: cluster.urls, onCircuit: (event) => events.push(event) });
    const partitions = Array.from({ length: 12 }, (_, i) => client.partition(`p${i}`));
    const failures = async () => {
      const writes = await Promise.allSettled(
        partitions.map((partition) =>
          write === 'put' ? partition.put('key', 'value') : partition.append('value'),
        ),
      );
      return writes.filter(({ status }) => status === 'rejected').length;
    };
    expect(await failures()).toBe(0);
    await cluster.isolate('node1');
    // It reports that it has no quorum, which opens the circuit breaker.
    for (let round = 0; round < 50 && events.length === 0; round++) expect(await failures()).toBe(0);
    expect(events[0]).toMatchObject({ url: cluster.urls[0], state: 'open', error: { code: 'UNAVAILABLE' } });
    await cluster.rejoin('node1');
    while (events.at(-1)?.state !== 'closed') await failures();
    expect(events.map(({ url }) => url)).not.toContain(cluster.urls[1]);
  },
);
