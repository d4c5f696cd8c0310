// A heartbeat that reaches the wrong node must not make that node conclude that its store was rolled back.
import { loadKernel } from '@mendlog/merkle';
import { clusterSecret, peerToken } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { pskOf } from '@mendlog/transport/psk';
import { systemNetwork } from '@mendlog/transport/websocket';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Peers } from '../../src/peers/peer-heartbeats.ts';

const secret = clusterSecret(undefined, '127.0.0.1');

test('addressee: a node keeps its store when a heartbeat remembers that of another', async () => {
  await using cluster = await BareCluster.start(3);
  const stateOf = (id: string) => cluster.ask(id, ({ peer }) => peer.heartbeat.query({}));
  const [n1, n2, n3] = await Promise.all([stateOf('n1'), stateOf('n2'), stateOf('n3')]);
  const seen = { storeId: n3.storeId, generation: 0, run: 'run', number: 1 };
  const store = { node: 'n1', storeId: n1.storeId, votes: true, seen };
  const beat = (to: string) => cluster.ask('n2', ({ peer }) => peer.heartbeat.query({ to, store }));
  await expect(beat('n3')).rejects.toMatchObject({ code: 'UNREACHABLE' });
  expect((await stateOf('n2')).storeId).toBe(n2.storeId);
  // The same evidence counts when it is addressed to this node.
  expect((await beat('n2')).storeId).not.toBe(n2.storeId);
});

test('addressee: the wrong node is told nothing, and is left when the address is right', async () => {
  await using cluster = await BareCluster.start(2);
  let url = cluster.urlOf('n1');
  const warn = vi.fn();
  const handshake = vi.fn();
  const peers = new Peers({
    runtime: systemNetwork.runtime,
    dial: (target, events) => systemNetwork.dial({ ...target, url }, events),
    self: '',
    nodes: new Map([['n2', url]]),
    token: peerToken(loadKernel(), secret),
    psk: pskOf(secret),
    log: { debug() {}, info() {}, warn },
    handshake,
  });
  onTestFinished(() => peers.close());
  await peers.firstContact();
  expect(warn).toHaveBeenCalledWith('the address of a peer leads to node n1', { peer: 'n2' });
  expect(handshake).not.toHaveBeenCalled();
  url = cluster.urlOf('n2');
  await soon('the right node', () => peers.isAlive('n2'));
});
