/**
 * Scripts of one block store whose drive fails at a chosen step. What a crash keeps of an unfinished write is random, so
 * most of them repeat that step many times.
 */
import { encodeFrame, frameVersion, originFromBits, packItems } from '@mendlog/core';
import { type DriveOperation, withFlippedBit } from '../storage/sim-drive.ts';
import { heal } from '../storage/store-damage.ts';
import { StoreRig } from '../storage/store-rig.ts';
import type { World } from '../world/world.ts';
import { required, type Scripts } from './scripted-cluster.ts';

export const STORAGE_SCRIPTS: Scripts = {
  async 'a torn commit is not replayed, and a replayed one survives a power cut'(world) {
    const rig = rigOf(world);
    for (let round = 0; round < 120 && world.violations.length === 0; round++) {
      const frame = frameOf(1, `round ${round} `);
      void rig.store.apply([packItems('a', [frame])], [], 'write');
      while (!rig.volume.files.hasUnflushed('journal')) await world.scheduler.sleep(0.04);
      rig.crash(round % 2 === 0);
      const [replayed = frame] = rig.store.readVersions('a', [frameVersion(frame)], 1);
      if (!Buffer.from(replayed).equals(frame)) world.violated('I22', 'a torn record is stored');
      rig.crash(true);
      rig.check();
      await rig.store.handover.discard('a');
      await rig.store.checkpoint();
    }
  },

  async 'a refused commit is never replayed'(world) {
    const rig = rigOf(world);
    for (let round = 0; round < 80 && world.violations.length === 0; round++) {
      await rig.store.handover.discard('a');
      failOnce(rig, 'file');
      required(await append(rig, 1).then(() => false, Boolean), 'the write has succeeded');
      rig.crash(false);
      if (rig.store.head('a') > 0) world.violated('I22', 'a refused write was stored');
    }
  },

  async 'a commit that is missing from the middle of the journal is reported'(world) {
    const rig = rigOf(world);
    const { files } = rig.volume;
    await append(rig, 1);
    const before = new Map(files.allContents());
    await append(rig, 1);
    const [name, after] = required(
      files.allContents().find(([file, bytes]) => !before.get(file)?.equals(bytes)),
      'the journal has not changed',
    );
    const at = after.findIndex((byte, i) => byte !== before.get(name)?.[i]);
    await append(rig, 1);
    rig.crash();
    rig.damage = 'journal';
    files.damage(name, (bytes) => Buffer.from(bytes).fill(0, at, at + 64));
    required(rig.store.head('a') === 3, 'the last commit is lost');
    if (!rig.hasReportedLoss) rig.check();
  },

  async 'a checkpoint with an unknown outcome keeps its files'(world) {
    const rig = rigOf(world);
    for (let round = 0; round < 30 && world.violations.length === 0; round++) {
      await append(rig, 2);
      failOnce(rig, 'commit in doubt');
      await Promise.allSettled([rig.store.checkpoint()]);
      rig.crash();
      rig.check();
    }
  },

  'a compaction whose commit fails keeps the old files': (world) =>
    compact(rigOf(world), (rig) => failOnce(rig, 'commit')),

  'a compaction keeps a file that it cannot read': (world) =>
    compact(rigOf(world), ({ volume: { files } }) => {
      for (const name of files.names('.segment')) files.unreadable.add(name);
    }),

  async 'a wipe zeros no commit that a checkpoint lacks'(world) {
    const rig = rigOf(world);
    for (let round = 0; round < 10 && world.violations.length === 0; round++) {
      await rig.store.handover.discard('a');
      await new Promise<void>(
        (resolve) => void rig.store.wipe(({ step }) => step === 'journal' && resolve()).catch(() => {}),
      );
      // The wipe zeros the inactive file and switches to it. Its checkpoint of the other file then fails.
      rig.condition.fails = (operation) => operation === 'commit';
      for (let writes = 0; writes < 20; writes++)
        await append(rig, 1).catch((cause: unknown) => rig.failed(cause));
      rig.condition.fails = undefined;
      rig.crash();
      rig.check();
    }
  },

  async 'a flipped bit in an uncompressed record is never returned'(world) {
    const rig = rigOf(world);
    const { files } = rig.volume;
    await append(rig, 8);
    await rig.store.checkpoint();
    rig.crash();
    rig.damage = 'block';
    files.damage(required(files.names('.segment')[0], 'there is no file'), (bytes) => {
      const at = bytes.indexOf('line 3');
      return Buffer.concat([
        bytes.subarray(0, at),
        withFlippedBit(bytes.subarray(at, at + 1), world.randomOf('bit')),
        bytes.subarray(at + 1),
      ]);
    });
    rig.check();
    await heal(rig);
    rig.check();
  },

  async 'a key is not listed after a trim that could not read its put'(world) {
    const rig = rigOf(world);
    const { files } = rig.volume;
    const version = { counter: 1, origin: originFromBits(1n) };
    const put = encodeFrame({ version, timeMs: 1, key: 'key', value: Buffer.from('value '.repeat(20)) });
    await rig.store.apply([packItems('a', [put])], [], 'write');
    await rig.store.checkpoint();
    rig.crash();
    for (const name of files.names('.segment')) files.unreadable.add(name);
    await rig.store.trim('a', 1);
    await rig.store.checkpoint();
    files.unreadable.clear();
    rig.check();
  },

  async 'a rebuild of the index resumes after a failure, and forgets no trimmed key'(world) {
    const rig = rigOf(world);
    for (let commits = 0; commits < 4 && world.violations.length === 0; commits++) {
      for (let writes = 0; writes < 12; writes++) await rig.write();
      for (const { partition, head } of rig.store.partitions()) await rig.store.trim(partition, head - 4);
      await rig.store.cleaned();
      await rig.store.checkpoint();
      rig.crash();
      rig.volume.database.flipBit('appends', 'value', world.randomOf('bit'));
      failOnce(rig, 'synchronous commit', commits);
      rig.check();
      rig.condition.fails = undefined;
    }
  },
};

/** Returns a store that writes uncompressed blocks to files, and makes a checkpoint only when it is asked to. */
function rigOf(world: World): StoreRig {
  const rig = new StoreRig(world, false);
  const settings = {
    checkpointBytes: 16_384,
    checkpointRows: 1000,
    checkpointMs: 60_000,
    inlineBytes: 1,
    smallBytes: 1,
  };
  Object.assign(rig.volume.settings, settings);
  Object.assign(rig.volume, { compresses: false });
  return rig;
}

function frameOf(counter: number, text = `line ${counter} `): Uint8Array {
  const version = { counter, origin: originFromBits(1n) };
  return encodeFrame({ version, timeMs: 1, value: Buffer.from(text.repeat(20)) });
}

function append({ store }: StoreRig, records: number): Promise<unknown> {
  const frames = Array.from({ length: records }, (_, i) => frameOf(store.head('a') + 1 + i));
  return store.apply([packItems('a', frames)], [], 'write');
}

/** Makes one operation of this kind fail, after `successes` others. */
function failOnce({ condition }: StoreRig, failing: DriveOperation, successes = 0): void {
  let left = successes;
  condition.fails = (operation) => operation === failing && left-- === 0;
}

/** Lets a wipe compact a file that has trimmed and live records, with a fault from that step on, and then crashes. */
async function compact(rig: StoreRig, beginFault: (rig: StoreRig) => void): Promise<void> {
  await append(rig, 20);
  await rig.store.checkpoint();
  await rig.store.trim('a', 3);
  let hasBegun = false;
  await Promise.allSettled([
    rig.store.wipe(({ step }) => {
      if (step === 'files' && !hasBegun) beginFault(rig);
      hasBegun ||= step === 'files';
    }),
  ]);
  required(hasBegun, 'the wipe has not reached the files');
  rig.volume.files.unreadable.clear();
  rig.condition.fails = undefined;
  rig.crash(false);
  rig.check();
}
