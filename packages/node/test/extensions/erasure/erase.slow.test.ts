// Erasing and wiping on real nodes. The simulations `erasure` and `wipes` cover faults and crashes.

import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient, type Partition } from '@mendlog/client';
import { appendUnkeyed, poolOf } from '@mendlog/client/internal';
import { draftOf, encodeDrafts, encodeFrame, MendlogError, ORIGIN_LOWEST, packItems } from '@mendlog/core';
import { BALLOTS_PARTITION, ballotsOf, encodeBatchState } from '@mendlog/core/extensions';
import { findBlocks } from '@mendlog/storage/engine';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all, allValues } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { appendJson } from '@mendlog/test-support/unkeyed';
import { expect, test, vi } from 'vitest';
import { OwnedBallot } from '../../../src/extensions/conditional-writes/owned-ballot.ts';
import { Proposer } from '../../../src/extensions/conditional-writes/proposer.ts';
import { ScanThread } from '../../../src/extensions/search/scan-thread.ts';
import { stateKeyOf } from '../../../src/quorum/compare-and-set-register.ts';

const SECRET = 'hunter2hunter2';
const lines = (count: number) =>
  Array.from({ length: count }, (_, n) => ({ n, msg: n % 100 === 7 ? SECRET : 'request completed' }));

/** The files that have the secret, as it is or in a block. */
function filesWithSecret(cluster: BareCluster): string[] {
  return cluster.ids
    .flatMap((id) =>
      readdirSync(cluster.dataDirOf(id), { recursive: true, encoding: 'utf8' }).map((name) =>
        join(cluster.dataDirOf(id), name),
      ),
    )
    .filter((path) => !/lock|\.tmp$/i.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile())
    .filter((path) => {
      const bytes = readFileSync(path);
      const blocks = path.endsWith('.segment') ? [...findBlocks(bytes)] : [];
      return (
        bytes.includes(SECRET) || blocks.some(({ frames }) => Buffer.from(frames.bytes).includes(SECRET))
      );
    });
}

test.each([
  [true, 'brotli'],
  [false, 'brotli'],
  [true, 'none'],
] as const)(
  'erase: no read shows a record or its eraser, and an old disk does not revive it (keys=%s, %s)',
  async (hasKeys, compression) => {
    await using cluster = await BareCluster.start(3, { compression });
    await cluster.withClient((client) =>
      appendJson(client, 'app', { values: lines(3000), hasKeys, consistency: 'ALL' }),
    );
    await cluster.backUp('n3', 'before');
    const client = cluster.client('n1');
    const app = client.partition<{ n: number }>('app');
    await cluster.stop('n3');
    await expect(client.erase('a*', SECRET, { dryrun: true } as never)).rejects.toThrow(
      'did you mean dryRun?',
    );
    expect(await client.erase('a*', SECRET, { dryRun: true })).toMatchObject({ erased: 30 });
    expect(await client.erase('a*', SECRET)).toMatchObject({ erased: 30, isComplete: false });
    await expect(client.cluster.wipe({ waitMs: 0 })).rejects.toThrow('n3 is down');
    expect(filesWithSecret(cluster).length).toBeGreaterThan(2);
    const last = async () => (await all(app.scan({ reverse: true, limit: 1 })))[0]?.value.n;
    expect([await last(), await app.read(8), await app.read(3001)]).toEqual([2999, undefined, undefined]);
    await app.appendAll(lines(1000).map(({ n }) => ({ n, msg: 'after the erasers' })));
    cluster.wipe('n3');
    await cluster.restore('before', 'n3');
    await cluster.start('n3');
    const forgotten = vi.spyOn(ScanThread.prototype, 'forgetStreams');
    await client.cluster.wipe();
    expect(forgotten).toHaveBeenCalledTimes(3);
    forgotten.mockRestore();
    expect(filesWithSecret(cluster)).toEqual([]);

    const ALL = { consistency: 'ALL' } as const;
    expect((await client.query('app', '* | stats count() as n', ALL)).rows).toEqual([{ n: 3970 }]);
    expect((await client.query('app', '-request -after', ALL)).rows).toEqual([]);
    expect([await countOf(client, 'app', '', ALL), (await all(app.scan(ALL))).length]).toEqual([3970, 3970]);
  },
  90_000,
);

test('erase: a consumer passes the erasers at the head, and its lag returns to 0', async () => {
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  await client.partition('app').appendAll(lines(300), { consistency: 'ALL' });
  await client.erase('app', SECRET);
  await cluster.converged();
  const [stop, seen] = [new AbortController(), new Set<string>()];
  const consuming = client
    .partition('app')
    .consume('worker', (records) => void records.map(({ version }) => seen.add(version)), {
      signal: stop.signal,
    });
  await expect.poll(() => client.consumers.list(), { timeout: 30_000 }).toMatchObject([{ lag: 0 }]);
  stop.abort();
  await consuming;
  expect(seen.size).toBe(297);
}, 60_000);

test('erase: a write cannot forge an eraser, and a record that looks like one stays visible', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const app = client.partition('app');
  const { version } = await appendUnkeyed(client, { partition: 'app', value: '"kept"' });
  const { erased } = await app.erase([version], { dryRun: true });
  const fields = {
    value: Buffer.from(`"${version} 1"`),
    append: { id: Buffer.from(erased[0]?.appendKey ?? '', 'hex'), attempt: 255 },
  };
  const packed = encodeDrafts(
    [draftOf({ ...fields, eraser: true }), draftOf(fields)].map((draft) => ({
      partition: 'app',
      drafts: [draft],
      floor: 0,
    })),
  );
  expect(
    await poolOf(client).request('app', ({ call }) => call.batches.write.mutate({ packed })),
  ).toMatchObject({ refused: [[0, { code: 'BAD_REQUEST' }]] });
  expect(await allValues(app.scan())).toEqual(['kept', `${version} 1`]);
});

test('erase: it refuses a filter for everything, and reports keys and unknown versions', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const app = client.partition('app');
  await app.append('kept');
  const put = await app.put('ann', SECRET);
  for (const filter of ['', ' ', '*', '(*)', '""', 'a OR *', 'kept | limit 1', undefined as never])
    await expect(client.erase('app', filter), filter).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  for (const versions of [['1'], '1-0000000000001' as never, Array(1001).fill('1-0000000000001')])
    await expect(app.erase(versions)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  const found = { erased: 0, keys: [{ partition: 'app', key: 'ann' }], isComplete: false };
  expect(await client.erase('app', SECRET, { dryRun: true })).toMatchObject(found);
  const details = { erased: 0, keys: ['ann'], partitions: ['app'] };
  await expect(client.erase('app', SECRET)).rejects.toMatchObject({ code: 'CONFLICT', details });
  await expect(app.erase([put.version])).rejects.toMatchObject({
    code: 'CONFLICT',
    details,
  });
  for (const names of ['ap', 'b*', ['app', 'ap']])
    await expect(client.erase(names, 'kept')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(await app.erase(['1-0000000000001'])).toMatchObject({ erased: [], notFound: ['1-0000000000001'] });
  await expect(client.partition('ap').erase(['1-0000000000001'])).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
  expect(await all(app.scan())).toHaveLength(2);

  for (const text of ['k -x9', 'w !x9 y', 'v NOT w', 'q -r (s OR t) u']) {
    await app.append(`pa${text}zz`);
    const { erased, warnings } = await client.erase('app', `*${text}*`, { dryRun: true });
    await expect(client.erase('app', `*${text}*`)).rejects.toThrow('as one piece of text');
    const advised = /read as: .*; to find it as one piece of text, write (.*)$/.exec(
      warnings.at(-1) ?? '',
    )?.[1];
    expect([erased, (await client.erase('app', advised ?? '')).erased], text).toEqual([0, 1]);
  }
});

test('erase: through a gateway, a token erases only its own records, and the history has its name but no filter', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  await using owner = ownerOf(cluster);
  await using gateway = await gatewayOf(cluster);
  const { version } = await owner.partition('acme.app').append(SECRET);
  await owner.partition('app').append(SECRET);
  const { token } = await owner.createToken('privacy', { prefix: 'acme.', read: ['*'], administer: ['*'] });
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': 'application/json',
    connection: 'close',
  };
  const response = await fetch(`${gateway.url}/api/erase/app`, {
    method: 'POST',
    headers,
    body: JSON.stringify({ versions: [version] }),
  });
  expect(await response.json()).toMatchObject({ erased: [{ version }], isComplete: true });
  await owner.partition('acme.app').append(SECRET);
  await using tenant = createClient({ nodes: [gateway.url], token });
  expect(await tenant.erase('*', SECRET)).toMatchObject({ erased: 1, partitions: ['app'] });
  expect(await all(owner.search('*', SECRET))).toMatchObject([{ partition: 'app' }]);
  const history = await owner.cluster.history();
  expect(history.incidents).toMatchObject([
    { kind: 'erasure', summary: '2 records of acme.app were erased by privacy.' },
  ]);
  expect(JSON.stringify(history)).not.toContain(SECRET);
});

test.each(['delete', 'overwrite', 'trim', 'drop'] as const)(
  'wipe: it waits for a node that has missed a %s, and names files that were set aside',
  async (removal) => {
    await using cluster = await BareCluster.start(3);
    const client = cluster.client('n1');
    const app = client.partition('app');
    await app.put('ann', SECRET, { consistency: 'ALL' });
    await app.put('bob', 'kept', { consistency: 'ALL' });
    await cluster.stop('n3');
    await {
      delete: () => app.delete('ann'),
      overwrite: () => app.put('ann', 'new'),
      trim: () => app.trim(1),
      drop: () => app.drop(),
    }[removal]();
    const aside = join(cluster.dataDirOf('n2'), 'set-aside');
    mkdirSync(aside);
    const name = { delete: 'journal-0', overwrite: '_old', trim: '.old', drop: 'store-1' }[removal];
    writeFileSync(join(aside, name), SECRET);
    await Promise.all([
      expect(client.cluster.wipe()).rejects.toThrow(`n2: ${aside} may hold removed values`),
      cluster.start('n3'),
    ]);
    expect(filesWithSecret(cluster)).toEqual([join(aside, name)]);
    rmSync(aside, { recursive: true });
    expect(await client.cluster.wipe()).toMatchObject({
      isComplete: true,
      nodes: cluster.ids.map((node) => ({ node, state: 'wiped' })),
    });
  },
  90_000,
);

test('erase: in a serial partition, erasers advance the head, and a repeat stores nothing', async () => {
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  const app = client.partition('app@serial');
  await app.appendAll(lines(300));
  const first = await app.append(SECRET, { idempotencyKey: 'k' });
  expect(await client.erase('app*', SECRET)).toMatchObject({ erased: 4, isComplete: true });
  expect(await app.append(SECRET, { idempotencyKey: 'k' })).toMatchObject({ version: first.version });
  await expect(app.append('late', { ifHead: 301 })).rejects.toMatchObject({ details: { head: 305 } });
  expect(await all(app.scan())).toHaveLength(297);
  await client.cluster.wipe();
  expect(filesWithSecret(cluster)).toEqual([]);
}, 60_000);

/** Leaves a batch in its register: owners that are idle or closing do not clean up, as if they had crashed. */
function crashingOwners() {
  return vi.spyOn(OwnedBallot.prototype, 'needsCleanUp', 'get').mockReturnValue(false);
}

async function leaveLowerState(cluster: BareCluster, app: Partition<unknown>, home: string): Promise<void> {
  await app.append('kept');
  const version = { counter: 1, origin: ORIGIN_LOWEST };
  const run = packItems(app.name, [encodeFrame({ version, timeMs: 1, value: Buffer.from(SECRET) })]);
  const value = encodeBatchState({ head: 0, runs: [run], keys: [], origins: [] });
  const state = encodeFrame({ version, timeMs: 1, key: stateKeyOf(app.name, version), value });
  await cluster.storeOnlyOn('n3', [packItems(home, [state])]);
}

const LEFT_IN_REGISTER: Record<string, (cluster: BareCluster, app: Partition<unknown>) => Promise<unknown>> =
  {
    'a trimmed record': async (_, app) => app.trim((await app.append(SECRET)).id),
    'a record of a dropped partition': async (_, app) => {
      await app.append(SECRET);
      await app.drop();
    },
    'a value of a crashed owner': async (cluster, app) => {
      await app.put('k', SECRET);
      await cluster.stopAll();
      await cluster.startAll();
      await cluster.allSeen();
      await cluster.client('n1').partition(app.name).delete('k');
    },
    'a batch that was decided, but not published': async (cluster, app) => {
      await app.append('kept');
      const { decide } = Proposer.prototype;
      using failing = vi.spyOn(Proposer.prototype, 'decide');
      failing.mockImplementation(async function (this: Proposer, partition, ballot, state) {
        const decided = await decide.call(this, partition, ballot, state);
        if (state.runs.length > 0) throw new MendlogError('WRITE_TIMEOUT', 'planted');
        return decided;
      });
      await expect(app.writeAll([{ append: SECRET }, { put: 'k', value: 1 }])).rejects.toThrow('planted');
      failing.mockRestore();
      expect(await cluster.client('n1').erase(app.name, SECRET)).toMatchObject({
        erased: 1,
        isComplete: true,
      });
    },
    'a state of a lower ballot that reached one replica': (cluster, app) =>
      leaveLowerState(cluster, app, ballotsOf(app.name)),
    'a state that reached the shared partition of format 14 late': (cluster, app) =>
      leaveLowerState(cluster, app, BALLOTS_PARTITION),
  };

test.each(Object.keys(LEFT_IN_REGISTER))(
  'wipe: no register of a serial partition keeps %s',
  async (what) => {
    using _ = crashingOwners();
    await using cluster = await BareCluster.start(3, { reconciliation: {} });
    await LEFT_IN_REGISTER[what]?.(cluster, cluster.client('n1').partition('app@serial'));
    expect(filesWithSecret(cluster)).not.toEqual([]);
    await cluster.client('n2').cluster.wipe();
    expect(filesWithSecret(cluster)).toEqual([]);
  },
  60_000,
);

test('wipe: completes while a serial partition is written all the time', async () => {
  await using cluster = await BareCluster.start(3, { reconciliation: {} });
  const app = cluster.client('n1').partition('app@serial');
  await app.put('k', SECRET);
  await app.delete('k');
  let isOver = false;
  const writing = (async () => {
    for (let i = 0; !isOver; i++) await app.put('busy', i);
  })();
  await cluster
    .client('n2')
    .cluster.wipe()
    .finally(() => {
      isOver = true;
    });
  await writing;
  expect(filesWithSecret(cluster)).toEqual([]);
}, 60_000);
