import { systemRuntime } from '@mendlog/transport/system-runtime';
import { logOf } from '../../src/common/log.ts';
import { Fitness } from '../../src/peers/disk-and-link-health.ts';

/** A Fitness to which nothing has been reported, for tests with made-up peers. */
export function idleFitness(): Fitness {
  return new Fitness({
    runtime: systemRuntime,
    self: 'n1',
    log: logOf(undefined),
    heartbeatMs: 250,
    peers: new Map(),
    voters: () => [],
    replicationFactor: () => 3,
  });
}
