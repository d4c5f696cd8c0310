// A disk that is really full: a small file system, mounted for the test.

import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { bytesCodec, createClient } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { expectNothingRuns, expectOneSentence } from '@mendlog/test-support/account';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { type Command, mendlog, runMendlog } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { awkwardLog } from '@mendlog/test-support/logs';
import { increment, PARTITION_KINDS } from '@mendlog/test-support/partition-kinds';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';
import { GatewayApi } from '../../packages/cli/src/local-cluster/gateway-api.ts';
import { type SmallDisk, smallDisk } from './support/small-disk.ts';

const MIB = 1024 * 1024;
const VALUE_BYTES = 16 * 1024;
/** More than the capacity of the disk. */
const APPENDS_MAX = 2000;

describe('full disk', () => {
  test('full disk: a lagging node with a full disk does not block the recovery of a peer, and can be replaced', async () => {
    using disk = smallDisk(8 * MIB);
    await using cluster = await BareCluster.start(3, {}, (options) =>
      createNode(options.id === 'n3' ? { ...options, dataDir: join(disk.path, 'data') } : options),
    );
    const client = cluster.client('n1');
    const blobs = client.partition('blobs', { codec: bytesCodec });
    await blobs.append(randomBytes(VALUE_BYTES), { consistency: 'ALL' });
    disk.fill();
    for (let i = 1; i < 300; i++) await blobs.append(randomBytes(VALUE_BYTES));
    expect(await cluster.recordsOn('n3')).toBeLessThan(300);
    // The demo waits like this, and a disk can fill up after its last write.
    const api = new GatewayApi(cluster.urlOf('n1'), new AbortController().signal);
    await expect(api.waitForHealth('UP')).rejects.toThrow('the disk is full on n3');
    expect((await client.cluster.history()).incidents[0]).toMatchObject({
      status: 'ongoing',
      summary: expect.stringMatching(/^n3 has refused writes .* because of a full disk/),
    });
    expect(await runMendlog(['verify', '--cluster', cluster.urlOf('n1')])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('A disk does not accept writes'),
    });
    await expect(client.cluster.wipe({ waitMs: 0 })).rejects.toThrow('the disk of n3 refuses writes: full');
    await cluster.restartEmpty('n2');
    await cluster.allSeen();
    await cluster.start('n4');
    await client.cluster.change({ add: ['n4'], remove: ['n3'] });
    expect(await cluster.recordsOn('n4')).toBe(300);
  });

  test('full disk: if no replica can store a repair, a get names the cause, and other reads answer', async () => {
    using disk = smallDisk(16 * MIB);
    await using cluster = await BareCluster.start(3, {}, (options) =>
      createNode(options.id === 'n1' ? options : { ...options, dataDir: join(disk.path, options.id) }),
    );
    const blobs = cluster.client('n1').partition('blobs', { codec: bytesCodec });
    await blobs.append(randomBytes(VALUE_BYTES), { consistency: 'ALL' });
    disk.fill();
    const written = await eventually(
      'a put to be stored only by n1, and refused by the others before its deadline',
      () => blobs.put('key', randomBytes(VALUE_BYTES)).catch((error) => error),
      (outcome) => outcome.code === 'WRITE_TIMEOUT' && !outcome.message.endsWith('(timed out)'),
    );
    expect(written.message).toContain('the disk is full');
    await expect(blobs.get('key', { consistency: 'ALL' })).rejects.toMatchObject({
      code: 'READ_TIMEOUT',
      message: expect.stringMatching(
        '^get on partition blobs: 3 replicas .* could not store a read repair: the disk is full or failing$',
      ),
    });
    const expectReads = async (consistency: 'QUORUM' | 'ALL') => {
      const [, { version = '' } = {}] = await all(blobs.scan({ consistency }));
      expect(await blobs.read(version, { consistency })).toMatchObject({ key: 'key' });
      expect(await all(blobs.entries({ consistency }))).toHaveLength(1);
    };
    await expectReads('ALL');
    for (const id of cluster.ids) {
      const response = await fetch(`${cluster.urlOf(id)}/api/query?partition=blobs&q=*|count()`);
      expect(response.status, await response.text()).toBe(200);
    }
    // A quorum of n2 and n3 would rightly lack the unacknowledged put.
    await cluster.stop('n3');
    await expectReads('QUORUM');
  });

  test('full disk: the demo reports the error and cleans up (disk=3 MiB, data=kept)', async () => {
    using folder = temporaryFolder();
    using disk = smallDisk(3 * MIB);
    const basePort = await freeBasePort();
    const inputs = Array.from({ length: 8 }, (_, i) => awkwardLog(folder.path, `made-${i}.log`));
    const data = join(disk.path, 'data');
    const args = ['--exit', '--base-port', String(basePort), '--data', data, '--input', ...inputs];
    expectOneSentence(await runMendlog(['demo', ...args]), /the disk is full/);
    await expectNothingRuns(basePort);
  });

  test('full disk: the demo reports the error and cleans up (disk=3 MiB, data=temporary)', async () => {
    using folder = temporaryFolder();
    using disk = smallDisk(3 * MIB);
    const basePort = await freeBasePort();
    const inputs = Array.from({ length: 8 }, (_, i) => awkwardLog(folder.path, `made-${i}.log`));
    const args = ['demo', '--exit', '--base-port', String(basePort), '--input', ...inputs];
    const ending = await runMendlog(args, { env: { TMPDIR: disk.path } });
    expectOneSentence(ending, /the disk is full/);
    await expectNothingRuns(basePort);
    expect(readdirSync(disk.path)).toEqual([]);
  });

  test('full disk: a node that cannot create its store reports the error (free=0)', async () => {
    using disk = smallDisk(MIB);
    disk.fill();
    const data = join(disk.path, 'data');
    const args = ['serve', '--id', 'node1', '--listen', '127.0.0.1:0', '--data', data];
    expectOneSentence(await runMendlog(args), `cannot use the data directory ${data}: the disk is full`);
  });

  test.each(PARTITION_KINDS)(
    'full disk: writes are refused, reads continue, and freed space is enough to write again (disk=8 MiB, $kind)',
    async ({ suffix }) => {
      using disk = smallDisk(8 * MIB);
      await using node = await servedFrom(disk);
      await using orders = ordersOf(node.url, suffix);
      await orders.append();
      await orders.append();
      disk.fill();
      for (let i = 0; i < 2; i++) await expect(orders.append()).rejects.toMatchObject({ code: 'DISK_FULL' });
      await orders.expectAll();

      disk.free();
      // These fit in the journal, which takes a serial partition's records twice.
      for (let i = 0; i < (suffix === '' ? 10 : 5); i++) await orders.append();
      // More need the checkpoint that has failed, and is tried again after a second.
      const health = async () => (await fetch(`${node.url}/api/health`)).json();
      await eventually('the node to resume', health, ({ status }) => status === 'UP');
      for (let i = 0; i < 20; i++) await orders.append();
      await orders.expectAll();
    },
  );

  test.each(
    PARTITION_KINDS.flatMap((kind) =>
      ['fill the disk', 'use no space'].map((others) => ({ ...kind, others })),
    ),
  )(
    'full disk: writes succeed again after a trim frees space (disk=8 MiB, others=$others, $kind)',
    async ({ others, suffix }) => {
      using disk = smallDisk(8 * MIB);
      await using node = await servedFrom(disk);
      await using orders = ordersOf(node.url, suffix);
      for (let i = 0; i < 100; i++) await orders.append();
      if (others === 'fill the disk') disk.fill();
      // The same space is free after each round.
      for (let round = 0; round < 3; round++) {
        expect(await orders.appendUntilRefused()).toMatchObject({ code: 'DISK_FULL' });
        await orders.trim();
        for (let i = 0; i < 50; i++) await orders.append();
        await orders.expectAll();
      }
    },
  );

  test.each(PARTITION_KINDS)(
    'full disk: a drop frees the space of the partition that has filled it (disk=8 MiB, $kind)',
    async ({ suffix }) => {
      using disk = smallDisk(8 * MIB);
      await using node = await servedFrom(disk);
      await using orders = ordersOf(node.url, suffix);
      for (let round = 0; round < 2; round++) {
        expect(await orders.appendUntilRefused()).toMatchObject({ code: 'DISK_FULL' });
        disk.fill();
        await orders.drop();
        for (let i = 0; i < 50; i++) await orders.append();
        await orders.expectAll();
      }
      await using client = createClient({ nodes: [node.url] });
      expect(await increment(client.partition(`orders${suffix}`), 'count')).toBe(1);
    },
  );

  test.each(PARTITION_KINDS)(
    'full disk: a killed node restarts, serves reads and accepts a trim (free=0, $kind)',
    async ({ suffix }) => {
      using disk = smallDisk(8 * MIB);
      const stored = new Stored();
      for (let round = 0; round < 3; round++) {
        {
          await using node = await servedFrom(disk);
          await using orders = ordersOf(node.url, suffix, stored);
          await orders.expectAll();
          if (round > 0) {
            await orders.trim();
          }
          for (let i = 0; i < (round === 0 ? 100 : 50); i++) await orders.append();
          if (round === 0) disk.fill();
          expect(await orders.appendUntilRefused()).toMatchObject({ code: 'DISK_FULL' });
          node.kill('SIGKILL');
        }
        // It may have left a file that went with it.
        disk.fill();
      }
    },
  );
});

type Served = Command & { readonly url: string };

/** A node whose data directory is on this disk. */
async function servedFrom(disk: SmallDisk): Promise<Served> {
  const url = `http://127.0.0.1:${await freeBasePort()}`;
  const listen = ['--id', 'node1', '--listen', new URL(url).host];
  const node = mendlog(['serve', ...listen, '--data', join(disk.path, 'data')]);
  await eventually(
    'the node to listen',
    () => node,
    ({ stdout }) => stdout.includes('listens on'),
  );
  return Object.assign(node, { url });
}

class Stored {
  /** By version. */
  readonly acknowledged = new Map<string, string>();
  /** The values of appends with an unknown outcome, which may each appear once. */
  readonly unknown = new Set<string>();
}

/** Returns helpers for the `orders` partition, which is expected to hold `stored`. */
function ordersOf(url: string, suffix: string, stored = new Stored()) {
  const client = createClient({ nodes: [url] });
  const partition = client.partition(`orders${suffix}`, { codec: bytesCodec });
  const append = async (value = randomBytes(VALUE_BYTES)) => {
    const { version } = await partition.append(value);
    stored.acknowledged.set(version, value.toString('base64'));
  };
  return {
    append,
    /** Resolves to the error that rejects the write. */
    appendUntilRefused: async (): Promise<unknown> => {
      for (let i = 0; i < APPENDS_MAX; i++) {
        const value = randomBytes(VALUE_BYTES);
        const error = await append(value).catch(toMendlogError);
        if (error === undefined) continue;
        // The disk can fill up between the decision of a serial batch and its publication.
        if (suffix === '' || error.code !== 'WRITE_TIMEOUT') return error;
        expect(error.message).toContain('the disk is full');
        stored.unknown.add(value.toString('base64'));
      }
      return undefined;
    },
    expectAll: async () => {
      const found: [string, string][] = [];
      for await (const { version, value } of partition.scan())
        found.push([version, Buffer.from(value).toString('base64')]);
      const unknown = new Set(stored.unknown);
      expect(found.filter(([, value]) => !unknown.delete(value))).toEqual([...stored.acknowledged]);
    },
    /** Removes all records. Resolves once writes are accepted again. */
    trim: async () => {
      const body = JSON.stringify({ to: Number.MAX_SAFE_INTEGER });
      const headers = { 'content-type': 'application/json' };
      const response = await fetch(`${url}/api/partitions/${partition.name}/trim`, {
        method: 'POST',
        headers,
        body,
      });
      expect({ status: response.status, said: await response.text() }).toMatchObject({ status: 200 });
      stored.acknowledged.clear();
      await eventually('the first write', append, () => true);
    },
    /** Like `trim`, but drops the partition. */
    drop: async () => {
      await partition.drop();
      stored.acknowledged.clear();
      stored.unknown.clear();
      await eventually('the first write', append, () => true);
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}
