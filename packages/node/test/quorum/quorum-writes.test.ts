// The coordinator in isolation: requests in flight settle, even if the node closes meanwhile.

import { encodeDraft, MendlogError, packItems } from '@mendlog/core';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { version } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { describe, expect, test } from 'vitest';
import { silentLog } from '../../src/common/log.ts';
import { QuorumWrites } from '../../src/quorum/quorum-writes.ts';
import { TracedWork } from '../../src/quorum/traced-work.ts';
import { HintCounts } from '../../src/repair/hints/hint-counts.ts';
import { idleFitness } from '../support/idle-fitness.ts';
import { staticView } from '../support/static-view.ts';

/** Two peers that appear alive but refuse connections. */
function coordinatorOf({ onConnect = () => {} }: { onConnect?: () => void } = {}): QuorumWrites {
  const store = completeStore(new MemoryStore({ storeId: 'in memory', kernel, tagKeyOf }));
  return new QuorumWrites({
    traced: new TracedWork(systemRuntime),
    keyReads: { coordinator: { submit() {} } },
    pacer: { noteCall() {} },
    rollback: { advance() {} },
    store,
    placedWrites: store,
    peers: {
      self: 'n1',
      view: staticView(),
      isAlive: () => true,
      fitness: idleFitness(),
      connectionTo() {
        onConnect();
        throw new MendlogError('UNREACHABLE', 'the peer has died');
      },
    },
    runtime: systemRuntime,
    recovery: { isInSyncOn: () => true },
    placement: { replicaSet: () => PRIMARIES, replicasCounted: () => 0 },
    hints: { keep: async () => {}, counts: new HintCounts(undefined) },
    metrics: { wrote() {} },
    log: silentLog,
    incarnation: version(1, 9).origin,
    clocks: { stampMs: () => Date.now() },
    writeTimeoutMs: 5000,
    levelOf: (_, level) => level ?? 'QUORUM',
    mayDiffer() {},
  });
}

const PRIMARIES = ['n1', 'n2', 'n3'];
const group = () => packItems('p', [encodeDraft({ value: Buffer.from('x') })]);

describe('quorum writes', () => {
  test('quorum writes: a write fails with UNAVAILABLE if peers die between the liveness check and the request', async () => {
    const coordinator = coordinatorOf();
    expect(await coordinator.write([group()], {})).toMatchObject([
      { ok: false, error: { code: 'UNAVAILABLE' } },
    ]);
    await coordinator.close();
  });

  test('quorum writes: close() completes when the counter round in flight finds no majority', async () => {
    let closed: Promise<void> | undefined;
    const coordinator = coordinatorOf({
      onConnect() {
        closed ??= coordinator.close();
      },
    });
    const outcomes = await coordinator.write([group()], {});
    expect(outcomes).toMatchObject([{ ok: false, error: { code: 'UNAVAILABLE' } }]);
    await closed;
    expect(await coordinator.write([group()], {})).toMatchObject([{ ok: false, error: { code: 'CLOSED' } }]);
  });

  test('quorum writes: if peers die after a write is sent, it is kept locally and its outcome is unknown', async () => {
    const coordinator = coordinatorOf();
    const outcomes = await coordinator.write([group()], { order: 'causal' });
    expect(outcomes).toMatchObject([
      { ok: false, error: { code: 'WRITE_TIMEOUT', details: { acks: 1, needed: 2 } } },
    ]);
    await coordinator.close();
  });
});
