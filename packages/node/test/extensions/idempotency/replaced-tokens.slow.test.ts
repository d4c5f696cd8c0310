// A token's idempotency keys pass to its replacement, also from the previous release and during an upgrade from it.
import type { Client, CreateTokenOptions } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { expect, test } from 'vitest';

const previous = await loadRelease(PREVIOUS_RELEASE);
const GRANTS = { append: ['*'], read: ['*'] };
/** They have different coordinators. */
const PARTITIONS = ['a', 'b', 'c', 'd', 'a@serial', 'b@serial', 'c@serial', 'd@serial'];

async function newToken(cluster: BareCluster, name: string, options: CreateTokenOptions = GRANTS) {
  await using owner = ownerOf(cluster);
  return (await owner.createToken(name, options)).token;
}

/** Uses a key in each partition in each way, and resolves to the versions. */
async function charge(client: Client, key: string): Promise<string[]> {
  const results = await Promise.all(
    PARTITIONS.flatMap((name) => [
      client.partition(name).append(key, { idempotencyKey: key }),
      client.partition(name).appendAll([key, key], { idempotencyKey: `${key} batch` }),
    ]),
  );
  await client.close();
  return results.flat().map(({ version }) => version);
}

test('replaced tokens: the keys pass to a token of the same name, and to no other', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using gateway = await gatewayOf(cluster);
  const chargeAs = (token: string) => charge(cluster.client('n1', { token }), 'order');
  const [one, two] = [await newToken(cluster, 'shop'), await newToken(cluster, 'shop')];
  const [first, concurrent] = await Promise.all([chargeAs(one), chargeAs(two)]);
  expect(concurrent).toEqual(first);
  const token = await newToken(cluster, 'shop');
  expect(await charge(cluster.client('n1', { nodes: [gateway.url], token }), 'order')).toEqual(first);

  const issuer = cluster.client('n1', { token: await newToken(cluster, 'guest') });
  const others = [
    await newToken(cluster, 'other'),
    await newToken(cluster, 'unnamed'),
    await newToken(cluster, 'unnamed'),
    (await issuer.createToken('shop', GRANTS)).token,
  ];
  const versions = [first, ...(await Promise.all(others.map(chargeAs)))].map(([version]) => version);
  expect(new Set(versions).size).toBe(5);
});

test('replaced tokens: keys count at each step of an upgrade, and pass on after it', async () => {
  const upgraded = new Set<string>();
  await using cluster = await BareCluster.start(3, CLOSED, (options) =>
    upgraded.has(options.id) ? createNode(options) : previous.createNode(options),
  );
  let token = await newToken(cluster, 'shop');
  const charged = new Map<string, string[]>();
  const repeatAll = async () => {
    const [{ id } = { id: '' }] = cluster.running;
    for (const [key, versions] of charged)
      expect(await charge(cluster.client(id, { token }), key), key).toEqual(versions);
  };
  for (const id of cluster.ids) {
    charged.set(`before ${id}`, await charge(cluster.client(id, { token }), `before ${id}`));
    // Other nodes coordinate while an upgraded one is down.
    for (const stopped of [...upgraded].slice(0, 1)) {
      await cluster.stop(stopped);
      await repeatAll();
      await cluster.start(stopped);
      await cluster.allSeen();
    }
    await cluster.stop(id);
    upgraded.add(id);
    await cluster.start(id);
    await cluster.allSeen();
  }
  await repeatAll();
  token = await newToken(cluster, 'shop');
  await repeatAll();
});
