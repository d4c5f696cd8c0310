/** Scripts of how writes get their versions: counter rounds, the fast path, restarts, and puts that come late. */
import { MendlogError } from '@mendlog/core';
import { delay, leaveBehind, putAt, reachFastPath, startUnhealed } from './replica-steps.ts';
import { recordOf, required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

/** Delays a put until after its client's next put of the key, but not beyond its deadline. */
const DELAY_MS = 3000;

export const WRITE_SCRIPTS: Scripts = {
  async 'a coordinator that has missed writes assigns a higher version'(world) {
    const s = await startUnhealed(world);
    await leaveBehind(s, 2);
    recordOf(await putAt(s, 'a', 'key'));
    s.checkHistories();
  },

  async 'a write does not rely on a counter round that began before it arrived'(world) {
    const s = await startUnhealed(world);
    s.refuse('c', 'peer.heads');
    const outdated = s.hold('b', 'responses', 'peer.heads');
    const early = putAt(s, 'a', 'other');
    await s.until('b has reported its counter', () => outdated.count > 0);
    await leaveBehind(s, 3);
    const late = putAt(s, 'a', 'key');
    await s.sleep(10);
    outdated.release();
    (await Promise.all([early, late])).forEach(recordOf);
    s.checkHistories();
  },

  async 'writes get versions in the order of arrival although their counter rounds end in another'(world) {
    const s = await startUnhealed(world);
    s.refuse('c', 'peer.heads');
    const firstRound = s.hold('b', 'responses', 'peer.heads');
    const first = s.client('a').append();
    await s.until('the first round has begun', () => firstRound.count > 0);
    const secondRound = s.hold('b', 'responses', 'peer.heads');
    const second = s.client('a').append();
    await s.until('the second round has begun', () => secondRound.count > 0);
    secondRound.release();
    await s.sleep(50);
    firstRound.release();
    (await Promise.all([first, second])).forEach(recordOf);
    s.checkHistories();
  },

  async 'a fast-path write whose responses are lost is not written again'(world) {
    const s = await ScriptedCluster.start(world);
    await reachFastPath(s);
    let lost = 0;
    s.intercept('bc', ['peer.propose'], async (serve) => {
      await serve();
      lost++;
      throw new MendlogError('CONNECTION_LOST', 'the response was lost by a script');
    });
    // Without an append key, a second version would not supersede the first.
    await s.client('a').appendUnkeyed();
    required(lost === 2, 'the append did not take the fast path');
    await s.checkAll();
  },

  async 'a fast-path write that both peers refuse does not keep its version'(world) {
    const s = await startUnhealed(world);
    await reachFastPath(s);
    await leaveBehind(s, 2);
    // The coordinator has time to flush the write before it learns of the refusals.
    delay(s, 'bc', 'peer.propose');
    recordOf(await putAt(s, 'a', 'key'));
    s.checkHistories();
  },

  async 'a restarted coordinator does not reuse a version that it has forgotten'(world) {
    const s = await startUnhealed(world);
    await putAt(s, 'a', 'key');
    await s.sleep(50);
    // Only c stores the next put, and a does not ask c for its counter after the restart.
    const { disk } = s.machine('a');
    disk.isFull = true;
    const endRefusal = s.refuse('b', 'peer.store');
    s.refuse('c', 'peer.heads');
    required((await putAt(s, 'a', 'forgotten')).outcome === 'unknown', 'the outcome of the put is known');
    await s.stop('a', 'crash', 0);
    disk.isFull = false;
    endRefusal();
    await s.start('a', 1000);
    recordOf(await putAt(s, 'a', 'key'));
    s.checkHistories();
  },

  async 'a put that its client has abandoned does not replace the next one'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    await client.put('key');
    await s.sleep(1000);
    const restore = s.cluster.network.shape(['client1>a'], { delayMs: DELAY_MS });
    const leaving = new AbortController();
    const late = client.put('key', { signal: leaving.signal });
    await s.sleep(DELAY_MS / 2);
    leaving.abort(new MendlogError('CONNECTION_LOST', 'the caller has given up'));
    required((await late).outcome === 'unknown', 'the late put has an outcome');
    required((await client.put('key')).outcome === 'ok', 'the next put has failed');
    restore();
    await s.sleep(DELAY_MS);
    await s.checkAll();
  },
};
