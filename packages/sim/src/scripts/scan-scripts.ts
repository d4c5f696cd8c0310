/** Scripts of scans and searches whose replicas disagree, or that run beside writes. */
import { textCodec } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { toMendlogError } from '@mendlog/core';
import type { ScannedRecord } from '../checkers/scan-judge.ts';
import { versionOf } from '../workloads/recorder.ts';
import { snapshotFrames } from '../workloads/snapshot-pages.ts';
import { delay, leaveBehind, putAt, startUnhealed, writeOnlyOnA } from './replica-steps.ts';
import {
  PARTITION,
  recordOf,
  required,
  type ScriptedCluster,
  type Scripts,
  TRIMMED_PARTITION,
} from './scripted-cluster.ts';

/** More than the first page of a scan or listing. */
const KEYS = Array.from({ length: 1100 }, (_, i) => `k${1000 + i}`);

export const SCAN_SCRIPTS: Scripts = {
  async 'a scan returns a record that is corrupt on the nearest replica'(world) {
    const s = await startUnhealed(world);
    // This is the only record: beside an intact one, it would make the page's digest truncated.
    const record = recordOf(await putAt(s, 'a', 'key'));
    await s.until('all replicas have the record', () => s.holdersOf(record) === 'abc');
    s.corrupt('a', record);
    await checkScan(s, 'a');
  },

  async 'a scan does not return a record that has been replaced on the other replicas'(world) {
    const s = await startUnhealed(world);
    const record = recordOf(await putAt(s, 'a', 'key'));
    await s.until('all replicas have the record', () => s.holdersOf(record) === 'abc');
    await leaveBehind(s, 1);
    await checkScan(s, 'a');
  },

  async 'a scan responds only when a quorum has its records'(world) {
    const s = await startUnhealed(world);
    // The record has no key, whose lookup would repair it before the scan does.
    await writeOnlyOnA(s, () => s.client('a').appendUnkeyed());
    delay(s, 'bc', 'peer.store');
    required((await checkScan(s, 'a')).length === 1, 'the scan has not met the record');
  },

  async 'a scan does not return records that only the nearest replica has yet to trim'(world) {
    const s = await startUnhealed(world);
    const client = s.client('a', TRIMMED_PARTITION);
    // These records have no key, whose lookup could also reveal the trim.
    const trimmed = recordOf(await client.appendUnkeyed());
    await client.appendUnkeyed();
    await s.until('all replicas have the record', () => s.holdersOf(trimmed) === 'abc');
    s.refuse('c', 'peer.trim');
    await client.partition.trim(trimmed.version.counter);
    await s.until('only c has the record', () => s.holdersOf(trimmed) === 'c');
    await scan(s, 'c', TRIMMED_PARTITION);
  },

  async 'a search finds a record that one replica lacks in a partly trimmed segment'(world) {
    const s = await startUnhealed(world);
    const client = s.client('a', TRIMMED_PARTITION);
    const trimmed = recordOf(await client.append());
    await client.append();
    await client.partition.trim(trimmed.version.counter);
    await s.until('all replicas have trimmed', () => s.holdersOf(trimmed) === '');
    await s.writeWithout('c', () => client.append());
    let hits = 0;
    for await (const _ of s.connect('searcher', 'c').search([TRIMMED_PARTITION], '', { codec: textCodec }))
      hits++;
    s.expect('I19', hits === 2, `a search finds ${hits} of 2 acknowledged records`);
  },

  async 'scans and queries have each key once beside overwrites'(world) {
    const client = (await startUnhealed(world)).connect('reader');
    const partition = client.partition('accounts');
    await partition.putMany(KEYS.map((key) => [key, 0]));
    const overwrite = (i: number) =>
      partition.putMany(KEYS.filter((_, at) => at % 11 === i % 11).map((key) => [key, i]));
    await readBeside(overwrite, async () => {
      const counts = (await client.query<{ n: number }>('accounts', '* | stats count() n')).rows.map(
        ({ n }) => n,
      );
      for (const reverse of [false, true])
        counts.push((await Array.fromAsync(partition.scan({ reverse }))).length);
      if (counts.some((n) => n !== KEYS.length))
        world.violated('I40', `${KEYS.length} keys count as ${counts}`);
    });
  },

  async 'a snapshot has whole writes'(world) {
    const partition = (await startUnhealed(world)).connect('reader').partition<number>('accounts@serial');
    await partition.putMany(KEYS.map((key) => [key, 0]));
    const to = await partition.head();
    const transfer = (i: number) =>
      partition.writeAll([
        { put: 'k1000', value: i },
        { put: 'k2099', value: -i },
      ]);
    await readBeside(transfer, async () => {
      const sum = (await Array.fromAsync(partition.entries())).reduce((all, { value }) => all + value, 0);
      const old = await Array.fromAsync(partition.scan({ to })).catch(() => KEYS);
      if (sum !== 0 || old.length < KEYS.length)
        world.violated('I39', `the sum is ${sum}, of ${old.length} keys`);
    });
  },

  async 'a query sees a serial partition between two writes'(world) {
    const client = (await startUnhealed(world)).connect('reader');
    const partition = client.partition('accounts@serial');
    await partition.putMany(KEYS.map((key) => [key, { balance: 0 }]));
    const transfer = (i: number) =>
      partition.writeAll([
        { put: 'k1000', value: { balance: i } },
        { put: 'k2099', value: { balance: -i } },
      ]);
    // Only about one query in thirty has a transfer between its reads of the two keys.
    await readBeside(transfer, async () => {
      for (let i = 0; i < 12; i++) {
        const { rows } = await client.query<{ sum: number }>(partition.name, '* | stats sum(balance) sum');
        if (rows[0]?.sum !== 0) world.violated('I39', `the sum is ${rows[0]?.sum}`);
      }
    });
  },

  async 'the pages of a snapshot end with its pin, or with a trim'(world) {
    const s = await startUnhealed(world);
    const client = s.connect('reader');
    const partition = client.partition('accounts@serial');
    const expectConflict = async (what: string, meanwhile: () => Promise<unknown>) => {
      await partition.putMany([...'abcdef'].map((key) => [key, 0]));
      const frames = snapshotFrames(client, partition.name, { limit: 2 });
      await frames.next();
      await meanwhile();
      const rest = await Array.fromAsync(frames).catch((thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
      });
      s.expect('I39', rest === undefined, `a snapshot has ${rest?.length} more of 5 records after ${what}`);
    };
    await expectConflict('a trim', () => partition.trim(4));
    await expectConflict('a long pause and a put', () => s.sleep(61_000).then(() => partition.put('f', 1)));
  },

  async 'a snapshot ends beside writes that outrun it'(world) {
    const s = await startUnhealed(world);
    const [reader, documents] = [s.connect('reader'), s.connect('writer').partition('documents@serial')];
    let round = 0;
    // Together, the documents fill more than a page. All are replaced after each request of the reader.
    const replaceAll = async () => {
      if (++round > 20) world.violated('I39', 'a snapshot keeps following the log');
      for (const key of 'abcd') await documents.put(key, `${round}`.padEnd(800_000));
    };
    await replaceAll();
    const pool = poolOf(reader);
    const read = pool.read.bind(pool);
    pool.read = (...call) => read(...call).finally(replaceAll);
    const rounds = (await Array.fromAsync(reader.partition(documents.name).entries())).map(({ value }) =>
      Number(value),
    );
    if (rounds.length !== 4 || new Set(rounds).size !== 1)
      world.violated('I39', `a snapshot has documents of the rounds ${rounds}`);
  },

  async 'a trim leaves no hole in a snapshot'(world) {
    const partition = (await startUnhealed(world)).connect('reader').partition<string>('events@serial');
    await partition.appendAll(KEYS);
    const ids: number[] = [];
    try {
      for await (const { id } of partition.scan()) if (ids.push(id) === 1) await partition.trim(1050);
    } catch (thrown) {
      if (toMendlogError(thrown).code === 'CONFLICT') return;
      throw thrown;
    }
    world.violated('I39', `a snapshot has ${ids.length} of the records from 1 to ${ids.at(-1)}`);
  },
};

/** Reads several times, beside a loop of writes. */
async function readBeside(write: (i: number) => Promise<unknown>, read: () => Promise<void>): Promise<void> {
  let rounds = 8;
  const writing = (async () => {
    for (let i = 0; rounds > 0; i++) await write(i);
  })();
  for (; rounds > 0; rounds--) await read();
  await writing;
}

/** Scans a partition through node `id`. The monitors check each page. */
async function scan(s: ScriptedCluster, id: string, partition: string): Promise<ScannedRecord[]> {
  const records: ScannedRecord[] = [];
  for await (const { version, key = null, value } of s.client(id, partition).partition.scan())
    records.push({ version: versionOf(version), key, value });
  return records;
}

/** Scans the default partition through node `id`, and checks the result against the recorded writes. */
async function checkScan(s: ScriptedCluster, id: string): Promise<ScannedRecord[]> {
  const start = s.recorder.scans.begin(PARTITION, undefined);
  const records = await scan(s, id, PARTITION);
  s.recorder.scans.judge(start, records, { isWhole: true, isOnePage: true });
  s.checkHistories();
  return records;
}
