/** Scripts in which a fault meets a call, or a change that was left unfinished. */
import { LIMITS, MendlogError } from '@mendlog/core';
import type { ScriptedClient } from './scripted-client.ts';
import { PARTITION, recordOf, required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

/** Shorter than the time for which a node yields to an unfinished append with the same idempotency key. */
const SHORT_TIMEOUT_MS = 80;
const VALUE = 'the value of the keyed append';

export const REGRESSION_SCRIPTS: Scripts = {
  async 'a client learns of a frozen node to which it has sent nothing'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    recordOf(await client.put('key'));
    // The client stops watching its idle connections, and probes them only after two seconds.
    await s.sleep(300);
    s.machine('a').process?.suspend();
    await untilSuspected(s);
    await s.sleep(400);
    const { outcome } = await client.put('key');
    s.expect('I24', outcome === 'ok', `a put after the failover has the outcome "${outcome}"`);
  },

  async 'appends overtake a forwarded put whose head limit is outdated'(world) {
    const s = await ScriptedCluster.start(world);
    const [client, other] = [s.client('b'), s.client('c')];
    for (const one of [client, other]) recordOf(await one.put('key'));
    const end = s.cut('a', 'bc');
    const stuck = client.put('key');
    await untilSuspected(s);
    await s.sleep(200);
    // The next put of a key skips a margin of IDs after each one whose outcome is unknown.
    for (let i = 0; i < 2; i++) {
      const stopLosing = s.intercept('c', ['batches.write'], async (serve) => {
        await serve();
        throw new MendlogError('WRITE_TIMEOUT', 'the script has lost the outcome');
      });
      await other.put('skipping');
      stopLosing();
      recordOf(await other.put('skipping'));
    }
    const startMs = world.scheduler.nowMs;
    const { version } = recordOf(await client.append());
    const tookMs = world.scheduler.nowMs - startMs;
    required(version.counter > 2 * LIMITS.headMargin, 'the head limit is not outdated');
    s.expect('I24', tookMs < 500, `an append after the failover takes ${Math.round(tookMs)} ms`);
    end();
    await stuck;
    s.checkHistories();
  },

  async 'the puts of a key keep their order if a node serves them out of order'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    recordOf(await client.put('key'));
    // As when a node resumes, coordinates one put, and then steps aside and forwards the next.
    let requests = 0;
    const first = s.holdIf('a', 'requests', ['batches.write'], () => ++requests === 1);
    const earlier = client.put('key');
    await s.sleep(100);
    const later = client.put('key');
    await s.sleep(200);
    first.release();
    const [before, after] = [recordOf(await earlier), recordOf(await later)];
    s.expect('I32', before.version.counter < after.version.counter, 'a put replaces a later one');
  },

  async 'an append between two puts of a key keeps its place, and leaves a frozen node'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    const write = () => [client.put('key'), client.append(), client.put('key'), client.append()] as const;
    recordOf(await client.put('key'));
    const counters = (await Promise.all(write())).map((done) => recordOf(done).version.counter);
    const isInOrder = counters.every((counter, i) => counter > (counters[i - 1] ?? 0));
    s.expect('I32', isInOrder, `the writes of one batch have the IDs ${counters.join(', ')}`);

    let requests = 0;
    const first = s.holdIf('a', 'requests', ['batches.write'], () => ++requests === 1);
    const [earlier, , later, last] = write();
    // The node is slow, but responds to everything else.
    await s.sleep(500);
    first.release();
    const [before, after] = [recordOf(await earlier), recordOf(await later)];
    s.expect('I32', before.version.counter < after.version.counter, 'a put replaces a later one');
    const isLast = after.version.counter < recordOf(await last).version.counter;
    s.expect('I32', isLast, 'an append overtakes a held put although the node responds');

    await s.sleep(1000);
    s.machine('a').process?.suspend();
    const startMs = world.scheduler.nowMs;
    const [put, append, ...rest] = write();
    recordOf(await append);
    const tookMs = world.scheduler.nowMs - startMs;
    s.expect('I24', tookMs < 1000, `the append takes ${Math.round(tookMs)} ms`);
    await Promise.all([put, ...rest]);
  },

  async 'a put gives up an earlier one that was forwarded to a silent node'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client('b');
    recordOf(await client.put('key'));
    // The others still hear from a, and so take longer to declare it down.
    const end = s.cluster.network.cut(['b>a', 'c>a']);
    const startMs = world.scheduler.nowMs;
    const stuck = client.put('key');
    await s.sleep(1000);
    recordOf(await client.put('key'));
    const tookMs = world.scheduler.nowMs - startMs;
    s.expect('I24', tookMs < 2600, `the second put ends ${Math.round(tookMs)} ms into the fault`);
    end();
    await stuck;
    await s.sleep(3000);
    await client.get('key', 'ALL');
    s.checkHistories();
  },

  async 'a read is repeated if its node is cut off meanwhile'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    recordOf(await client.put('key'));
    s.cut('a', 'bc');
    // While no other node responds, the client cannot abandon a, and so receives its error.
    const probes = s.hold('bc', 'requests', 'cluster.layout');
    const read = client.get('key');
    await s.until('a has given up on its peers', () => ![...'bc'].some((id) => peersOf(s, 'a').isAlive(id)));
    await s.sleep(50);
    probes.release();
    const { outcome } = await read;
    s.expect('I24', outcome === 'ok', 'a get fails although b and c have a quorum');
  },

  async 'a client with a short timeout completes an append that another left unfinished'(world) {
    const s = await ScriptedCluster.start(world);
    // Only at QUORUM does the first use of a key go in a batch.
    for (const consistency of ['ALL', 'QUORUM'] as const) {
      const append = ({ partition }: ScriptedClient, leave: Promise<void>): Promise<boolean> => {
        const leaving = new AbortController();
        void leave.then(() => leaving.abort());
        return partition
          .append(VALUE, { idempotencyKey: consistency, consistency, signal: leaving.signal })
          .then(
            () => true,
            () => false,
          );
      };
      // The key's register is written first, and does not contain the value.
      let isSent = false;
      const end = s.intercept('bc', ['peer.store', 'peer.propose'], (serve, input: object) => {
        if (!Object.values(input).some(holdsValue)) return serve();
        isSent = true;
        return new Promise(() => {});
      });
      required(
        !(await append(
          s.client('a'),
          s.until('the record is sent', () => isSent),
        )),
        'the append has ended',
      );
      await s.stop('a', 'crash', 0);
      end();
      await s.start('a');
      const impatient = s.client('a');
      await world.eventually(
        'I16',
        async () =>
          (await append(impatient, s.sleep(SHORT_TIMEOUT_MS))) ? undefined : 'the append times out',
        5000,
      );
    }
  },

  async 'a lost node is not removed while a partition change needs it'(world) {
    const s = await ScriptedCluster.start(world, 'abc', {
      node: { replicationFactor: 2 },
      members: { founders: 3, zones: {}, sizeMin: 2, factorMin: 2, losesNodes: true },
    });
    recordOf(await s.client('a').append());
    // The replicas are a and b. Only a, which proposes the drop and accepts it last, knows whether it is committed.
    const end = s.intercept('bc', ['peer.mergeCatalog'], async (serve, { accept }: { accept?: object }) => {
      const response = await serve();
      return accept === undefined ? response : new Promise(() => {});
    });
    void Promise.allSettled([s.connect('operator', 'a').partition(PARTITION).drop()]);
    await s.until('b has accepted the drop', () => s.node('b').replica.catalog.undecided.length > 0);
    await s.stop('a');
    end();
    const [removal] = await Promise.allSettled([s.node('b').service.changeMembership({ gone: ['a'] })]);
    if (removal.status === 'rejected')
      required(
        `${removal.reason}`.includes('interrupted change'),
        `the removal fails with ${removal.reason}`,
      );
    await s.sleep(1000);
    await world.eventually('I16', () => s.cluster.membership.move && 'the removal has not ended', 10_000);
  },
};

function untilSuspected(s: ScriptedCluster): Promise<void> {
  return s.until('b and c suspect a', () => [...'bc'].every((id) => peersOf(s, id).fitness.isSuspected('a')));
}

function peersOf(s: ScriptedCluster, id: string) {
  return s.node(id).replica.peers;
}

function holdsValue(field: unknown): boolean {
  return field instanceof Uint8Array && Buffer.from(field).includes(VALUE);
}
