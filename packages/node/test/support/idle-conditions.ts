import { systemRuntime } from '@mendlog/transport/system-runtime';
import { logOf } from '../../src/common/log.js';
import { Conditions } from '../../src/peers/conditions.js';

/** Conditions to which nothing has been reported, for tests with made-up peers. */
export function idleConditions(): Conditions {
  return new Conditions({
    runtime: systemRuntime,
    self: 'n1',
    log: logOf(undefined),
    heartbeatMs: 250,
    peers: new Map(),
    voters: () => [],
    replicationFactor: () => 3,
  });
}
