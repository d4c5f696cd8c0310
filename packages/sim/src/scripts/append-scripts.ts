/** Scripts of appends that a client retries, or sends to two nodes. */
import { MendlogError } from '@mendlog/core';
import { HEALING_CALLS, putAt, writeOnlyOnA } from './replica-steps.js';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.js';

/** More failures than a client's circuit breaker tolerates. */
const FAILURES = 8;
/** Longer than the first pause of a circuit breaker. */
const PAUSE_MS = 2000;

export const APPEND_SCRIPTS: Scripts = {
  async 'an acknowledged retry supersedes an earlier attempt with a higher version'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const allowHealing = s.refuse('abc', ...HEALING_CALLS);
    await writeOnlyOnA(s, () => putAt(s, 'a', 'key'));
    await writeOnlyOnA(s, () => putAt(s, 'a', 'key'));
    // The first attempt gets counter 3, and only a stores it.
    const allowWrites = s.refuse('bc', 'peer.store', 'peer.propose');
    const response = s.hold('a', 'responses', 'batches.write');
    const retry = s.hold('bc', 'requests', 'batches.write');
    const append = s.client().append();
    await s.until('the first attempt has ended', () => response.count > 0);
    await s.sleep(50);
    await s.stop('a', 'crash', 0);
    await s.until('a counts as down', () => ['b', 'c'].every((id) => !s.node(id).replica.peers.isAlive('a')));
    allowWrites();
    retry.release();
    const { counter } = recordOf(await append).version;
    const attempts = s.monitors.ledger.all(PARTITION).filter(({ version }) => version.counter === 3);
    required(counter < 3 && attempts.length === 1, 'the retry does not have the lower version');
    allowHealing();
    await s.start('a', 1000);
    await s.repair('a');
    await s.checkAll();
  },

  async 'ordered appends keep their order when a circuit breaker splits their batch'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    s.intercept('a', ['batches.write'], () => Promise.reject(new MendlogError('UNAVAILABLE', 'a script')));
    for (let i = 0; i < FAILURES; i++) await client.append();
    await s.sleep(PAUSE_MS);
    // The first append is the breaker's trial request to a. The second goes to another node, and overtakes it.
    const trial = s.hold('a', 'requests', 'batches.write');
    const stored = (): number => s.monitors.ledger.all(PARTITION).length;
    const before = stored();
    const appends = [client.append({ pipeline: 'ordered' }), client.append({ pipeline: 'ordered' })] as const;
    await s.until('one append has overtaken the other', () => trial.count > 0 && stored() > before);
    trial.release();
    const first = recordOf(await appends[0]).version.counter;
    const second = recordOf(await appends[1]).version.counter;
    s.expect('I10', first < second, `ordered appends got the counters ${first} and ${second}`);
    await s.checkAll();
  },
};
