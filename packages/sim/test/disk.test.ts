// The simulated disk: what a crash takes, and what it leaves.
import { encodeFrame, packItems, putKey } from '@mendlog/core';
import { describe, expect, test } from 'vitest';
import { Disk, recordName } from '../src/cluster/disk.ts';
import { SimStore } from '../src/cluster/store.ts';
import { SimProcess } from '../src/world/process.ts';
import { World } from '../src/world/world.ts';

const versionOf = (counter: number) => ({ counter, origin: '0000000000001' });
const UNOBSERVED = {
  stored() {},
  writing: () => () => {},
  removing: () => () => {},
  discarded() {},
  adopted() {},
  membershipStored() {},
  catalogStored() {},
  inSyncStored() {},
};

function open() {
  const world = new World(1, false);
  const disk = new Disk(world);
  const process = new SimProcess(world, 'a');
  const store = new SimStore(disk, process, UNOBSERVED);
  const outcomes: string[] = [];
  const put = (counter: number) => {
    const frame = encodeFrame({
      version: versionOf(counter),
      timeMs: 1,
      key: 'k',
      value: Uint8Array.of(counter),
    });
    store.apply([packItems('p', [frame])], []).then(
      () => outcomes.push(`${counter}`),
      ({ code }) => outcomes.push(code),
    );
  };
  const pass = (ms: number) => world.scheduler.drive(world.scheduler.sleep(ms), 100);
  const holder = () => store.keyStates('p', [putKey('k')])[0];
  return { world, disk, process, store, outcomes, put, pass, holder };
}

describe('disk', () => {
  test('disk: nothing is visible or acknowledged before its flush', async () => {
    const { outcomes, put, pass, holder } = open();
    put(1);
    await pass(0.05);
    expect([holder(), outcomes]).toEqual(['absent', []]);
    await pass(20);
    expect(holder()).toMatchObject({ version: { counter: 1 } });
    expect(outcomes).toEqual(['1']);
  });

  test.each([0, 1])(
    'disk: a crash loses unflushed writes, or keeps only a prefix of them (kept=%i)',
    async (kept) => {
      const { disk, process, outcomes, put, pass, holder } = open();
      put(1);
      await pass(20);
      put(2);
      put(3);
      process.exit();
      disk.crash(kept);
      await pass(40);
      expect(holder()).toMatchObject({ version: { counter: 1 + kept } });
      expect(outcomes).toEqual(['1']);
    },
  );

  test('disk: a hung disk completes no flush of records or metadata until every hang has ended', async () => {
    const { disk, store, outcomes, put, pass, holder } = open();
    put(1);
    const releases = [disk.hang(), disk.hang()];
    void store.writeMetadata({ trustedMs: 7 });
    for (const release of releases) {
      await pass(60_000);
      expect([holder(), outcomes, disk.meta.trustedMs]).toEqual(['absent', [], undefined]);
      release();
    }
    await pass(20);
    expect([outcomes, disk.meta.trustedMs]).toEqual([['1'], 7]);
  });

  test('disk: a full disk refuses writes', async () => {
    const { disk, store, outcomes, put, pass } = open();
    disk.isFull = true;
    put(2);
    disk.isFull = false;
    put(1);
    await pass(20);
    expect([outcomes, store.head('p')]).toEqual([['DISK_FULL', '1'], 1]);
  });

  test('disk: a corrupt record is unknown and reported, until it is stored again', async () => {
    const { disk, store, put, pass, holder } = open();
    put(1);
    await pass(20);
    const record = { partition: 'p', version: versionOf(1) };
    disk.corrupt.set(recordName(record), record);
    expect([holder(), store.readKeys('p', [putKey('k')], 100)]).toEqual(['unknown', []]);
    expect(store.integrity.damaged()).toEqual([{ partition: 'p', versions: [record.version] }]);
    put(1);
    await pass(20);
    expect(holder()).toMatchObject({ version: { counter: 1 } });
    expect(store.integrity.damaged()).toEqual([]);
  });

  test('disk: later writes do not reach a snapshot', async () => {
    const { world, disk, put, pass } = open();
    put(1);
    await pass(20);
    const snapshot = new Disk(world, disk);
    put(2);
    await pass(20);
    expect(
      [snapshot, disk].map((one) => [one.holds({ partition: 'p', version: versionOf(1) }), one.meta.changes]),
    ).toEqual([
      [true, 1],
      [false, 2],
    ]);
  });
});
