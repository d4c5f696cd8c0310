/** Scripts of appends that a client retries, or sends to two nodes. */

import { type ErrorCode, MendlogError } from '@mendlog/core';
import type { Operation } from '../history/history-line.ts';
import { HEALING_CALLS, putAt, writeOnlyOnA } from './replica-steps.ts';
import type { ScriptedClient } from './scripted-client.ts';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.ts';

/** Fails unless the acknowledged appends are in call order (I10). With `isOnce`, none may have a second version (I37). */
async function checkAppends(
  s: ScriptedCluster,
  appends: Promise<Operation>[],
  isOnce: boolean,
): Promise<void> {
  const records = (await Promise.all(appends)).map(recordOf);
  const counters = records.map(({ version }) => version.counter);
  s.expect(
    'I10',
    counters.every((counter, i) => counter > (counters[i - 1] ?? 0)),
    `appends got the counters ${counters}`,
  );
  const versions = s.monitors.ledger.all(PARTITION).length;
  s.expect(
    'I37',
    !isOnce || versions === records.length,
    `${records.length} appends have ${versions} versions`,
  );
  await s.checkAll();
}

/** Returns a client that has had time to connect to all nodes, and so sends its writes to a. */
async function connected(s: ScriptedCluster): Promise<ScriptedClient> {
  const client = s.client();
  await s.sleep(200);
  return client;
}

/** Starts two appends in separate requests. The first fails with `code` without being served, once the second has arrived. */
async function loseFirstOfTwo(
  s: ScriptedCluster,
  code: ErrorCode,
  edit = (_: { turns?: unknown }) => {},
): Promise<Promise<Operation>[]> {
  let requests = 0;
  s.intercept('abc', ['batches.write'], async (serve, input) => {
    edit(input as object);
    if (++requests > 1) return await serve();
    await s.until('the second append has arrived', () => requests > 1);
    await s.sleep(50);
    throw new MendlogError(code, 'by a script', { details: { retryAfterMs: 1 } });
  });
  const client = await connected(s);
  const first = client.append();
  await s.until('the first append has arrived', () => requests > 0);
  return [first, client.append()];
}

export const APPEND_SCRIPTS: Scripts = {
  async 'an acknowledged retry supersedes an earlier attempt with a higher version'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const allowHealing = s.refuse('abc', ...HEALING_CALLS);
    await writeOnlyOnA(s, () => putAt(s, 'a', 'key'));
    await writeOnlyOnA(s, () => putAt(s, 'a', 'key'));
    // The first attempt gets counter 3, and only a stores it.
    const allowWrites = s.refuse('bc', 'peer.store', 'peer.propose');
    const response = s.hold('a', 'responses', 'batches.write');
    const retry = s.hold('bc', 'requests', 'batches.write', 'batches.settle');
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

  async 'an append does not overtake one that was refused'(world) {
    const s = await ScriptedCluster.start(world);
    await checkAppends(s, await loseFirstOfTwo(s, 'OVERLOADED'), true);
  },

  async 'an append that overtakes a lost one, at a node that ignores turns, is written again'(world) {
    const s = await ScriptedCluster.start(world);
    await checkAppends(s, await loseFirstOfTwo(s, 'CONNECTION_LOST', (input) => delete input.turns), false);
  },

  async 'an append keeps its version however many replies are lost'(world) {
    const s = await ScriptedCluster.start(world);
    let replies = 0;
    s.intercept('abc', ['batches.write', 'batches.settle'], async (serve) => {
      const reply = await serve();
      if (++replies > 3) return reply;
      throw new MendlogError('CONNECTION_LOST', 'the response was lost by a script');
    });
    await checkAppends(s, [s.client().append()], true);
  },

  async 'settling does not take an earlier attempt for one that is hidden'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const allowHealing = s.refuse('abc', ...HEALING_CALLS);
    let writes = 0;
    let allowWrites = (): void => {};
    // Attempt 0 reaches all replicas, but seems to be missing. Only a stores attempt 1, and then crashes.
    const allowSettling = s.intercept('abc', ['batches.settle'], () =>
      Promise.reject(new MendlogError('NOT_FOUND', 'by a script', { details: { isMissing: true } })),
    );
    s.intercept('a', ['batches.write'], async (serve) => {
      if (++writes === 2) {
        allowSettling();
        allowWrites = s.refuse('bc', 'peer.store', 'peer.propose');
      }
      await serve();
      if (writes === 2) await new Promise(() => {});
      throw new MendlogError('CONNECTION_LOST', 'the response was lost by a script');
    });
    const append = (await connected(s)).append();
    await s.until('a has attempt 1', () => s.monitors.ledger.all(PARTITION).length === 2);
    await s.sleep(50);
    await s.stop('a', 'crash', 0);
    allowWrites();
    await append;
    allowHealing();
    await s.start('a', 1000);
    await s.repair('a');
    await s.checkAll();
  },
};
