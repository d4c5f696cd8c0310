// A register's acceptor on a custom engine, whose writes take effect a moment after they are queued.
import { encodeFrame, frameCounter, MendlogError } from '@mendlog/core';
import { ballotsOf, emptyBatch, encodeBatchState } from '@mendlog/core/extensions';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { frame, groupOf, version } from '@mendlog/test-support/records';
import { expect, test, vi } from 'vitest';
import { MEMORY_OPTIONS } from '../../../../core/test/support/memory-engine.ts';
import { PlacedWrites } from '../../../src/cluster/catalog/placed-writes.ts';
import { Acceptor } from '../../../src/extensions/conditional-writes/acceptor.ts';
import { stateKeyOf } from '../../../src/quorum/compare-and-set-register.ts';

const NAME = 'app@serial';
const HOME = ballotsOf(NAME);

class QueuedEngine extends MemoryStore {
  override apply(...args: Parameters<MemoryStore['apply']>) {
    return new Promise(setImmediate).then(() => super.apply(...args));
  }

  override fence(...args: Parameters<MemoryStore['fence']>) {
    return new Promise(setImmediate).then(() => super.fence(...args));
  }
}

async function start() {
  const engine = new QueuedEngine(MEMORY_OPTIONS);
  const store = completeStore(engine);
  const writes = new PlacedWrites(store, { isPlacedHere: () => true });
  const recovery = { isInSyncHere: () => true, expectInSync() {} };
  const acceptor = new Acceptor({ store, catalog: { writes }, recovery } as never);
  const record = (counter: number, key: string, value: Uint8Array) =>
    groupOf(HOME, [encodeFrame({ version: version(counter), timeMs: 1, key, value })]);
  const startBallot = (counter: number) => writes.apply([record(counter, NAME, new Uint8Array())], []);
  const value = encodeBatchState({ ...emptyBatch(0), runs: [groupOf(NAME, [frame(1)])] });
  const offer = { ballot: version(1), replicas: 0, state: record(2, stateKeyOf(NAME, version(1)), value) };
  const promise = (counter: number) => acceptor.promise(HOME, { ballot: version(counter), replicas: 0 });
  await startBallot(1);
  return { engine, store, writes, startBallot, promise, accept: () => acceptor.accept([offer], true) };
}

test('acceptor: a state is either refused by a later ballot, or reported to it', async () => {
  const early = await start();
  await early.startBallot(3);
  expect([await early.accept(), early.store.head(NAME)]).toEqual([['replaced'], 0]);

  const late = await start();
  const [starting, votes] = [late.startBallot(3), late.accept()];
  await starting;
  const { frame: found } = await late.promise(3);
  expect([await votes, found && frameCounter(found), late.store.head(NAME)]).toEqual([['published'], 2, 1]);
});

test('acceptor: promises only its latest ballot', async () => {
  const { startBallot, promise } = await start();
  await startBallot(3);
  await expect(promise(1)).rejects.toMatchObject({ details: { isReplaced: true } });
  await expect(promise(4)).rejects.toMatchObject({ code: 'NO_VOTE' });
});

test.each(['queued', 'flushed'])(
  'acceptor: stores no records if a fence keeps out their state (%s)',
  async (when) => {
    const { store, writes, accept } = await start();
    const fencing = writes.fence(HOME, 2, 0);
    if (when === 'flushed') await fencing;
    expect([await accept(), store.head(NAME)]).toEqual([['replaced'], 0]);
  },
);

test('acceptor: after a write with an unknown outcome, it promises only once another has succeeded', async () => {
  const { engine, promise, accept } = await start();
  const failing = vi.spyOn(engine, 'apply').mockRejectedValue(new MendlogError('WRITE_TIMEOUT', 'planted'));
  await expect(accept()).rejects.toThrow('planted');
  await expect(promise(1)).rejects.toThrow('planted');
  failing.mockRestore();
  expect(await promise(1)).toEqual({ trimmedTo: 0 });
});
