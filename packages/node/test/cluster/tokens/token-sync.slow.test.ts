// Tokens fail closed: across restarts, outages, lost disks and restores.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { CLOSED, gatewayOf, ownerOf, statusOf } from '@mendlog/test-support/token-requests';
import { restoreBackup } from '@mendlog/transfer/offline';
import { Connection } from '@mendlog/transport/connection';
import { AT_START } from '@mendlog/transport/tail';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';

const READ = { read: ['*'] };

function untilStatus(expected: number, url: string, token: string): Promise<unknown> {
  return soon(
    `status ${expected} from ${url}`,
    () => statusOf(url, token),
    (status) => status === expected,
  );
}

/** Resolves to the code of the error that ends the tail, once it is delivering records. */
async function tailOf(url: string, token: string): Promise<{ readonly ended: Promise<unknown> }> {
  const connection = new Connection<NodeCalls>({ url, token });
  await connection.waitUntilOpen(5000);
  return await new Promise((onDelivering) => {
    const ended: Promise<unknown> = new Promise((resolve) => {
      connection.call.batches.follow.subscribe(
        { partition: 'news', cursor: AT_START },
        { onData: () => onDelivering({ ended }), onError: (error) => resolve(toMendlogError(error).code) },
      );
    }).finally(() => connection.close());
  });
}

test('tokens: a process that starts without a majority accepts no tokens, and is listed in the result of revoke', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using owner = ownerOf(cluster);
  const [leaked, valid] = [await owner.createToken('leaked', READ), await owner.createToken('valid', READ)];
  const url = cluster.urlOf('n3');
  for (const { token } of [leaked, valid]) expect(await statusOf(url, token)).toBe(200);
  const spare = await owner.createToken('spare', READ);
  expect(await owner.revokeToken(spare.id)).not.toHaveProperty('unconfirmed');
  await cluster.stop('n3');
  expect(await owner.revokeToken(leaked.id)).toMatchObject({ state: 'revoked', unconfirmed: ['n3'] });
  await cluster.stopAll();
  await cluster.start('n3');
  await using gateway = await gatewayOf(cluster);
  for (const at of [url, gateway.url]) {
    for (const { token } of [leaked, valid]) expect(await statusOf(at, token)).toBe(503);
    const health = await fetch(`${at}/api/health`, { headers: { authorization: `Bearer ${valid.token}` } });
    expect(await health.json()).toEqual({ status: 'DOWN', nodes: [] });
    const socket = new WebSocket(`${at.replace('http', 'ws')}/trpc`, {
      headers: { authorization: `Bearer ${valid.token}` },
    });
    expect(await new Promise((resolve) => socket.once('close', resolve))).not.toBe(1008);
  }
  await using alone = ownerOf(cluster);
  await alone.partition('news').append(1, { consistency: 'ONE' });
  await cluster.start('n1');
  for (const at of [url, gateway.url]) {
    await untilStatus(200, at, valid.token);
    expect(await statusOf(at, leaked.token)).toBe(401);
  }
});

test.each(['lost disk', 'corrupt file'])(
  'tokens: a node that has lost a revocation does not count towards a majority (%s)',
  async (loss) => {
    await using cluster = await BareCluster.start(3, CLOSED);
    await using owner = ownerOf(cluster);
    const { id, token } = await owner.createToken('leaked', READ);
    expect(await statusOf(cluster.urlOf('n3'), token)).toBe(200);
    await cluster.stop('n3');
    await owner.revokeToken(id);
    await cluster.stopAll();
    if (loss === 'lost disk') cluster.wipe('n2');
    else writeFileSync(join(cluster.dataDirOf('n2'), 'tokens.json'), '{');
    await cluster.startAll({}, ['n2', 'n3']);
    // It remembers the loss.
    await cluster.stop('n2');
    await cluster.start('n2');
    const statuses = ['n2', 'n3'].map((node) => statusOf(cluster.urlOf(node), token));
    expect(await Promise.all(statuses)).toEqual([503, 503]);
    await cluster.start('n1');
    for (const node of cluster.ids) await untilStatus(401, cluster.urlOf(node), token);
  },
);

test('tokens: tokenLeaseMs ends data calls and tails without a majority, but not monitoring', async () => {
  await using cluster = await BareCluster.start(3, { ...CLOSED, tokenLeaseMs: 1000 });
  await using leased = await gatewayOf(cluster, { tokenLeaseMs: 1000 });
  await using unleased = await gatewayOf(cluster);
  await using owner = ownerOf(cluster);
  await owner.partition('news').append(1, { consistency: 'ALL' });
  const { token } = await owner.createToken('reader', { ...READ, observe: true });
  const { token: blind } = await owner.createToken('blind', READ);
  const url = cluster.urlOf('n3');
  for (const at of [url, leased.url, unleased.url]) await untilStatus(200, at, token);
  const { ended } = await tailOf(url, token);
  await cluster.stop('n1');
  await cluster.stop('n2');
  expect(await ended).toBe('UNAVAILABLE');
  const read = '/api/read/news/1?consistency=ONE';
  for (const at of [url, leased.url]) {
    await untilStatus(503, at, token);
    expect(await statusOf(at, token, read)).toBe(503);
    expect(await statusOf(at, token, '/metrics')).toBe(200);
    expect(await statusOf(at, token, '/trpc/tokens.own')).toBe(200);
    expect(await statusOf(at, blind, '/trpc/tokens.own')).toBe(503);
  }
  expect(await statusOf(unleased.url, token, read)).toBe(200);
  expect(await owner.partition('news').read(1, { consistency: 'ONE' })).toMatchObject({ value: 1 });
  await cluster.start('n1');
  for (const at of [url, leased.url]) await untilStatus(200, at, token);
  await expect(gatewayOf(cluster, { tokenLeaseMs: 30 })).rejects.toMatchObject({ code: 'BAD_CONFIG' });
});

test('tokens: a new token works immediately on any process and transport, and can be revoked there', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using gateway = await gatewayOf(cluster);
  await using owner = ownerOf(cluster);
  const created = async () => await owner.createToken('new', READ);
  const admin = await created();
  await using issuer = createClient({ nodes: [cluster.urlOf('n1')], token: admin.token });
  for (let i = 0; i < 3; i++) {
    expect(await statusOf(gateway.url, (await created()).token)).toBe(200);
    expect(await statusOf(gateway.url, (await created()).token, '/trpc/tokens.list')).toBe(200);

    const connection = new Connection<NodeCalls>({ url: gateway.url, token: (await created()).token });
    await soon('the handshake', () => connection.isOpen || connection.refusal !== undefined, Boolean);
    expect(connection.refusal).toBeUndefined();
    connection.close();

    const socket = new WebSocket(`${gateway.url.replace('http', 'ws')}/trpc?connectionParams=1`);
    await new Promise((resolve) => socket.once('open', resolve));
    const data = { authorization: `Bearer ${(await created()).token}` };
    socket.send(JSON.stringify({ method: 'connectionParams', data }));
    socket.send(JSON.stringify({ id: 1, method: 'query', params: { path: 'partitions.list', input: {} } }));
    const response = await new Promise((resolve) => socket.once('message', resolve));
    expect(JSON.parse(String(response))).toHaveProperty('result');
    socket.close();

    const { id } = await issuer.createToken('child', READ);
    const headers = { authorization: `Bearer ${admin.token}` };
    expect((await fetch(`${gateway.url}/api/tokens/${id}`, { method: 'DELETE', headers })).status).toBe(200);
  }
  expect(await statusOf(gateway.url, `mendlog_${'0'.repeat(12)}_${'0'.repeat(40)}`)).toBe(401);
});

test('tokens: a gateway receives all tokens when they span several pages', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  await using owner = ownerOf(cluster);
  const names = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(200, 'x'));
  const grants = { read: names, append: names, put: names, delete: names, administer: names };
  const created = await Promise.all(Array.from({ length: 14 }, () => owner.createToken('large', grants)));
  await using gateway = await gatewayOf(cluster);
  for (const { token } of created) expect(await statusOf(gateway.url, token)).toBe(200);
});

test('tokens: a restore keeps the tokens and every known revocation, and gateways agree', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using owner = ownerOf(cluster);
  await owner.partition('news').append(1, { consistency: 'ALL' });
  const create = () => owner.createToken('shop', READ);
  const [kept, inLastBackup, atGateway] = [await create(), await create(), await create()];
  await using gateway = await gatewayOf(cluster);
  for (const id of ['n1', 'n2']) await cluster.backUp(id, `backup of ${id}`);
  await owner.revokeToken(inLastBackup.id);
  await cluster.backUp('n3', 'backup of n3');
  await cluster.stopAll();
  await cluster.startAll();
  await using later = ownerOf(cluster);
  await later.revokeToken(atGateway.id);
  const lost = await later.createToken('after the backups', READ);
  await untilStatus(200, gateway.url, lost.token);
  await untilStatus(401, gateway.url, atGateway.token);
  await cluster.stopAll();
  for (const id of cluster.ids) {
    cluster.wipe(id);
    const paths = { from: cluster.dataDirOf(`backup of ${id}`), to: cluster.dataDirOf(id) };
    await restoreBackup({ ...paths, tokens: true });
  }
  await cluster.startAll({}, ['n1', 'n2']);
  expect(await statusOf(cluster.urlOf('n1'), kept.token)).toBe(503);
  await cluster.start('n3');
  for (const at of [...Object.values(cluster.urls), gateway.url]) {
    await untilStatus(200, at, kept.token);
    expect(await statusOf(at, inLastBackup.token)).toBe(401);
    for (const { token } of [atGateway, lost]) await untilStatus(401, at, token);
  }
});
