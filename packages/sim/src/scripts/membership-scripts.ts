/** Scripts of calls and crashes that coincide with one step of a membership change. */
import type { MembershipOptions } from '@mendlog/client';
import type { Membership } from '@mendlog/core/cluster';
import type { World } from '../world/world.ts';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.ts';

export const MEMBERSHIP_SCRIPTS: Scripts = {
  async 'two new replicas do not outvote the only old one'(world) {
    const s = await startFounders(world, 'cab', 1);
    const first = s.machine('c');
    await first.shutDown();
    first.nodeOptions = { ...first.nodeOptions, peers: undefined, join: s.machine('a').nodeOptions.join };
    await s.start('c', 1000);
    const endJointPhase = await enterJointPhase(s, { add: ['a', 'b'], replicationFactor: 3 });
    s.refuse('c', 'peer.store', 'peer.propose');
    await s.client('a').put('key');
    s.monitors.membership.checkPlacement(PARTITION);
    endJointPhase();
  },

  async 'a replica that stays copies what only the leaving ones have'(world) {
    const s = await startFounders(world, 'abc', 3);
    const { disk } = s.machine('a');
    disk.isFull = true;
    const record = recordOf(await s.client('a').put('key'));
    disk.isFull = false;
    required(s.holdersOf(record) === 'bc', 'a has the record');
    await s.connect('operator').cluster.change({ replicationFactor: 1 });
  },

  async 'a replica refuses a write and a read repair that arrive after their epoch'(world) {
    const s = await startFounders(world, 'abc', 3);
    await s.writeWithout('c', () => s.client('a').put('key'));
    const late = s.hold('c', 'requests', 'peer.store', 'peer.propose');
    void s.client('a').get('key', 'ALL');
    await s.until('the repair is in flight', () => late.count === 1);
    await s.client('a').append({ order: 'causal' });
    await s.until('the write is in flight', () => late.count >= 2);
    await s.connect('operator').cluster.change({ replicationFactor: 2 });
    late.release();
    await s.sleep(100);
  },

  async 'a replica is copied only after it has flushed the writes of earlier epochs'(world) {
    const s = await startFounders(world, 'abc', 3);
    const client = s.client('a');
    let resumeDisk: (() => void) | undefined;
    s.intercept('b', ['peer.ballot'], async (serve, { value }: { value?: Membership }) => {
      if (value?.move?.phase === 'joint' && resumeDisk === undefined) {
        resumeDisk = s.machine('c').disk.hang();
        await client.append({ order: 'causal' });
      }
      return await serve();
    });
    s.intercept('c', ['peer.barrier'], (serve) => {
      void s.sleep(20).then(() => resumeDisk?.());
      return serve();
    });
    await s.connect('operator').cluster.change({ replicationFactor: 2 });
  },

  async 'a node that waits to be added founds no cluster, and can replace a lost one'(world) {
    const s = await startFounders(world, 'abcd', 3);
    await s.client('a').put('key');
    await s.stop('c', 'crash', 1000);
    s.connect('operator')
      .cluster.change({ add: ['d'], gone: ['c'] })
      .catch(() => {});
    await world.eventually(
      'I16',
      () => (s.cluster.membership.ended ? undefined : 'd has not joined'),
      10_000,
    );
  },

  async 'a proposer completes the epoch that a majority has accepted from another'(world) {
    const s = await startFounders(world, 'abc', 3);
    let accepted = 0;
    s.intercept('bc', ['peer.ballot'], async (serve, { value }: { value?: Membership }) => {
      const response = await serve();
      // The first proposer does not learn in time that its value was chosen.
      if (value?.move?.to.replicationFactor === 2 && ++accepted <= 2) await s.sleep(1000);
      return response;
    });
    const first = s.node('a').service.changeMembership({ replicationFactor: 2 });
    await s.until('a majority has accepted the first change', () => accepted === 2);
    await Promise.allSettled([first, s.node('b').service.changeMembership({ replicationFactor: 1 })]);
  },

  async 'a retried append at ALL reaches all replicas although a move is aborted meanwhile'(world) {
    const s = await startFounders(world, 'abc', 3);
    // In this joint phase a majority is all three replicas, and afterwards it is two.
    const endJointPhase = await enterJointPhase(s, { replicationFactor: 2 });
    const endRefusal = s.refuse('c', 'peer.store', 'peer.propose');
    const lookups = s.hold('bc', 'requests', 'peer.keys');
    const append = s.client('a').append({ consistency: 'ALL' });
    await s.until('the retry looks for the first attempt', () => lookups.count > 0);
    const aborted = s.connect('aborter').cluster.abort();
    await s.until('the joint phase has ended', () =>
      [...'abc'].every((id) => !s.node(id).replica.view.isJoint),
    );
    endJointPhase();
    lookups.release();
    await Promise.all([aborted, s.sleep(200)]);
    endRefusal();
    await append;
  },

  async 'a removed node keeps its vote until the remaining one has stored the decision'(world) {
    const s = await startFounders(world, 'ab', 2);
    const { disk } = s.machine('a');
    let resumeDisk: (() => void) | undefined;
    s.intercept('b', ['peer.ballot'], async (serve, { value }: { value?: Membership }) => {
      if (value?.ended !== undefined) {
        await s.until(
          'a has accepted the last epoch',
          () => disk.meta.membership?.accepted?.value.epoch === value.epoch,
        );
        resumeDisk ??= disk.hang();
      }
      return await serve();
    });
    s.connect('operator')
      .cluster.change({ remove: ['b'], replicationFactor: 1 })
      .catch(() => {});
    await s.until('b knows of its removal', () => s.machine('b').node?.replica.view.standing === 'removed');
    await s.sleep(100);
    await s.stop('ab', 'crash', 0);
    required(resumeDisk, 'the disk has not hung')();
    await s.start('ab', 0);
    await world.eventually('I16', () => s.monitors.membership.difference(), 10_000);
  },
};

/** The first `founders` nodes form the cluster and are all replicas. The others wait to be added. */
function startFounders(world: World, ids: string, founders: number): Promise<ScriptedCluster> {
  const members = { founders, zones: {}, sizeMin: 1, factorMin: 1, losesNodes: false };
  return ScriptedCluster.start(world, ids, { members, node: { ...NO_HEALING, replicationFactor: founders } });
}

/** Begins a change, and keeps it in its joint phase until the returned function is called. */
async function enterJointPhase(s: ScriptedCluster, change: MembershipOptions): Promise<() => void> {
  const barriers = s.hold(s.cluster.scenario.nodeIds.join(''), 'requests', 'peer.barrier');
  s.connect('operator')
    .cluster.change(change)
    .catch(() => {});
  await s.until('all nodes are in the joint phase', () =>
    s.cluster.machines.every(({ node }) => node?.replica.view.isJoint),
  );
  return barriers.release;
}
