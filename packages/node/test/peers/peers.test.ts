// A process's view of its peers: liveness after its own pause, reconnecting at the connection limit, and a gateway
// without a quorum.

import { LIMITS } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { clusterSecret, createGateway, peerToken } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { Connection } from '@mendlog/transport/connection';
import { pskOf } from '@mendlog/transport/psk';
import { systemNetwork } from '@mendlog/transport/websocket';
import { expect, test } from 'vitest';
import { Peers } from '../../src/peers/peer-heartbeats.ts';

const secret = clusterSecret(undefined, '127.0.0.1');

test('peers: a process that resumes after a pause does not mark its peers as dead (n=1)', async () => {
  await using cluster = await BareCluster.start(1);
  const { log, infos } = recordingLog();
  const peers = new Peers({
    ...systemNetwork,
    self: '',
    nodes: new Map([['n1', cluster.urlOf('n1')]]),
    token: peerToken(loadKernel(), secret),
    psk: pskOf(secret),
    log,
    heartbeatMs: 10,
    deadAfterMs: 50,
  });
  const beats = new Set<object>();
  peers.onHeartbeat((_, heartbeat) => beats.add(heartbeat));
  const beatsAgain = async () => {
    beats.clear();
    await soon(
      'heartbeats',
      () => beats.size,
      (size) => size > 3,
    );
  };
  await beatsAgain();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  await beatsAgain();
  expect(infos).toEqual(['peer is up']);
  peers.close();
});

test('peers: a restarted node reconnects even when clients have reached the connection limit (limit=1)', async () => {
  const most = LIMITS.connectionsMax;
  Reflect.set(LIMITS, 'connectionsMax', 1);
  await using cluster = await BareCluster.start(2).finally(() => Reflect.set(LIMITS, 'connectionsMax', most));
  await cluster.stop('n2');
  const client = new Connection({ url: cluster.urlOf('n1') });
  expect(await client.waitUntilOpen(5000)).toBe(true);
  await cluster.start('n2');
  await cluster.allSeen();
  client.close();
});

test('peers: a gateway tells its clients while it reaches no quorum (n=1)', async () => {
  await using cluster = await BareCluster.start(1);
  await using gateway = await createGateway({ nodes: cluster.urls, listen: ['127.0.0.1:0'] });
  const client = new Connection({ url: gateway.urls[0] ?? '' });
  const told = (expected?: string) =>
    soon(
      'a notice',
      () => client.aside,
      (aside) => aside === expected,
    );
  await cluster.stop('n1');
  await told('no quorum');
  await cluster.start('n1');
  await told(undefined);
  client.close();
});
