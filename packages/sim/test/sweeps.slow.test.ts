// Runs every simulation for many seeds, and expects no invariant to break. Each test also checks that the events of
// interest occurred, since a run could pass by doing nothing.
import { describe, expect, test } from 'vitest';
import { LASTING_FAULTS } from '../src/degraded/degradation.ts';
import { FAULT_KINDS } from '../src/faults/fault-kinds.ts';
import { HEALINGS } from '../src/scenario.ts';
import { runOnThreads } from '../src/seed-threads.ts';
import { sweep } from './run-seeds.ts';

/** These wait until all other faults have ended, or all other nodes are in sync. */
const RARE_FAULTS = ['rollback', 'restore'];
const COMMON_FAULTS = FAULT_KINDS.filter((kind) => !RARE_FAULTS.includes(kind));
const of = (outcome: string) => ['append', 'put', 'delete', 'get'].map((op) => `${op} ${outcome}`);

describe('simulator', { timeout: 1_200_000 }, () => {
  test('simulator: invariants for records, tails and tokens hold under all faults', async () => {
    await sweep('records', 200, (perRun) => {
      expect(perRun(...of('ok'))).toBeGreaterThan(200);
      expect(perRun(...of('ok')) / perRun(...of('ok'), ...of('fail'), ...of('unknown'))).toBeGreaterThan(0.6);
      expect(perRun(...of('unknown'))).toBeGreaterThan(1);
      expect(perRun('scan ok')).toBeGreaterThan(10);
      expect(perRun('scan ok') / perRun('scan ok', 'scan fail')).toBeGreaterThan(0.6);
      expect(perRun('tailed')).toBeGreaterThan(10);
      for (const name of [...COMMON_FAULTS, ...HEALINGS, 'purge', 'token revoked', 'minority down'])
        expect(perRun(name), name).toBeGreaterThan(0.1);
      for (const name of [
        ...RARE_FAULTS,
        'second cluster',
        'lost record',
        ...[1, 2, 3, 4, 5].map((n) => `${n} replicas`),
      ])
        expect(perRun(name), name).toBeGreaterThan(0.02);
      expect(perRun('rollback without --recover')).toBeGreaterThan(0);
    });
  });

  test.for([
    ['an append is not settled on a node that is cut off (I24)', 'degraded', 910_748],
    ['a replica is not blamed for noticing first that a node is cut off (I24)', 'degraded', 560_588_218],
    ['hints for a node that is gone do not keep another from leaving (I16)', 'serial', 11_000_724],
    ['a full disk that has missed a change fails no scan with its own error (I8)', 'serial', 11_001_589],
    ['a store is not compared while a corrupt row has interrupted a command (I22)', 'storage', 418_589_666],
    ['a clock that is ahead does not move the cursor of a pattern tail (I14)', 'readers', 9_000_284],
    ['a client that has no node for a new tail keeps those that it has (I8)', 'readers', 9_000_705],
    ['a replica that has left does not move a serial reader past its records (I14)', 'readers', 9_001_198],
    ['a trim during a pull is a gap for the reader that it has served (I21)', 'readers', 9_001_439],
    ['a write whose repeat is the first to be stored began at its first request (I42)', 'readers', 9_001_483],
  ] as const)('simulator: %s', async ([, simulation, seed]) => {
    const found: unknown[] = [];
    await runOnThreads([seed], { threads: 1, simulation }, ({ violations }) => void found.push(violations));
    expect(found).toEqual([[]]);
  });

  test('simulator: a restore may decide a proposal that the undone history had replaced (I35)', async () => {
    const [script, found] = [
      'a restore decides a proposal that was replaced, unless a backup has its successor',
      [] as unknown[],
    ];
    await runOnThreads([1, 2], { threads: 1, script }, ({ violations }) => void found.push(violations));
    expect(found).toEqual([[], []]);
  });

  test('simulator: calls and healing make progress during one lasting fault of each kind (I24)', async () => {
    await sweep('degraded', 5 * LASTING_FAULTS.length, (perRun) => {
      // The check for false alarms reads the log, so true alarms must appear there.
      for (const name of [...LASTING_FAULTS, 'healed during the fault', 'peer is down', 'short pause'])
        expect(perRun(name), name).toBeGreaterThan(0.05);
      for (const op of ['append', 'put', 'get', 'scan']) expect(perRun(`${op} ok`), op).toBeGreaterThan(20);
      expect(perRun('returned as coordinator')).toBe(perRun('run'));
    });
  });

  test('simulator: workers share partitions, and a deploy repeats nothing (I29)', async () => {
    await sweep('groups', 12, (perRun) => {
      expect(perRun('record consumed')).toBeGreaterThan(40);
      expect(perRun('deploy')).toBe(perRun('run'));
    });
  });

  test('simulator: every kind of reader delivers in order, completely, and with true gaps (I14, I21, I44, I45)', async () => {
    await sweep('readers', 12, (perRun) => {
      for (const reader of ['tail', 'tail at ONE', 'pattern tail', 'mirror consumer', 'pattern consumer'])
        expect(perRun(`record of a ${reader}`), reader).toBeGreaterThan(5);
      expect(perRun('order checked')).toBeGreaterThan(20);
      expect(perRun('gap reported')).toBeGreaterThan(0);
    });
  });

  test('simulator: partition changes are serialized', async () => {
    await sweep('partitions', 200, (perRun) => {
      expect(perRun('catalog change: changed')).toBeGreaterThan(10);
      expect(perRun('catalog change: unknown')).toBeGreaterThan(0.1);
      expect(perRun('change completed by another')).toBeGreaterThan(0.03);
      expect(perRun(...of('ok'))).toBeGreaterThan(15);
      expect(perRun('scan ok')).toBeGreaterThan(10);
      for (const kind of COMMON_FAULTS.filter((one) => one !== 'corrupt records'))
        expect(perRun(kind), kind).toBeGreaterThan(0.05);
      for (const kind of RARE_FAULTS) expect(perRun(kind), kind).toBeGreaterThan(0.01);
    });
  });

  test('simulator: retention never removes a record early, and keys expire on time (I12, I43)', async () => {
    await sweep('retention', 30, (perRun) => {
      for (const name of ['retention trim', 'expired key', 'unexpired key'])
        expect(perRun(name), name).toBeGreaterThan(2);
      expect(perRun('catalog change: changed')).toBeGreaterThan(1);
      expect(perRun(...of('ok'))).toBeGreaterThan(100);
    });
  });

  test('simulator: retention rules remove only records that exceed a current rule', async () => {
    await sweep('rules', 20, (perRun) => {
      expect(perRun('rule trim')).toBeGreaterThan(2);
      expect(perRun('catalog change: changed')).toBeGreaterThan(3);
    });
  });

  test('simulator: paused and cancelled jobs stay so, and the replicas converge after a resume', async () => {
    await sweep('controls', 30, (perRun) => {
      for (const name of ['pauseJob', 'cancelJob', 'pauseRepair'])
        expect(perRun(name), name).toBeGreaterThan(0.1);
    });
  });

  test('simulator: verified times and the healing history are true, and settle (I26)', async () => {
    await sweep('proof', 24, (perRun) => {
      for (const name of ['history ok', 'proof ok', 'verified time advanced', 'incident'])
        expect(perRun(name), name).toBeGreaterThan(1);
      for (const name of ['verify ok', 'claim during a gap', 'deliveries checked'])
        expect(perRun(name), name).toBeGreaterThan(0);
    });
  });

  test('simulator: a search misses no acknowledged match', async () => {
    await sweep('search', 20, (perRun) => {
      expect(perRun('search ok')).toBeGreaterThan(10);
      expect(perRun('query ok')).toBeGreaterThan(10);
      expect(perRun('search ok') / perRun('search ok', 'search fail')).toBeGreaterThan(0.6);
      expect(perRun('search hit')).toBeGreaterThan(100);
    });
  });

  test('simulator: invariants hold during membership changes under all faults', async () => {
    await sweep('members', 40, (perRun) => {
      expect(perRun('epoch: committed')).toBeGreaterThan(1);
      for (const name of ['epoch: aborted', 'partition discarded', 'removed node refused', 'purge'])
        expect(perRun(name), name).toBeGreaterThan(0.1);
      expect(perRun(...of('ok')) / perRun(...of('ok'), ...of('fail'), ...of('unknown'))).toBeGreaterThan(0.6);
    });
  });

  test('simulator: retried appends are stored once while the members change', async () => {
    await sweep('retries', 20, (perRun) => {
      expect(perRun('append ok')).toBeGreaterThan(30);
      expect(perRun('append unknown')).toBeGreaterThan(1);
      expect(perRun('epoch: committed')).toBeGreaterThan(0.2);
    });
  });

  test('simulator: tiny clusters lose nothing while nodes are removed under crashes', async () => {
    await sweep('removals', 20, (perRun) => {
      expect(perRun(...of('ok'))).toBeGreaterThan(3);
      expect(perRun('epoch: committed')).toBeGreaterThan(0.2);
      expect(perRun('crash', 'power cut')).toBeGreaterThan(1);
    });
  });

  test('simulator: a consumer handles every record, and retention waits for it', async () => {
    await sweep('consumers', 20, (perRun) => {
      expect(perRun('batch consumed')).toBeGreaterThan(10);
      expect(perRun('retention trim')).toBeGreaterThan(1);
      expect(perRun('keys listed')).toBeGreaterThan(2);
    });
  });

  test('simulator: a block store keeps acknowledged writes on a faulty drive', async () => {
    await sweep('storage', 40, (perRun) => {
      for (const name of ['write ok', 'checkpoint', 'file deleted'])
        expect(perRun(name), name).toBeGreaterThan(10);
      for (const name of [
        'power cut',
        'call failed: DISK_FULL',
        'record repaired',
        'table repaired',
        'space reclaimed',
        'database shrunk',
        'checkpoint during a shrink',
      ])
        expect(perRun(name), name).toBeGreaterThan(0.2);
      expect(perRun('journal loss reported')).toBeGreaterThan(0);
    });
  });

  test('simulator: invariants hold for clusters that use the block store', async () => {
    await sweep('blocks', 10, (perRun) => {
      expect(perRun(...of('ok'))).toBeGreaterThan(50);
      expect(perRun('checkpoint')).toBeGreaterThan(10);
    });
  });

  test('simulator: empty replicas recover by copying compressed blocks', async () => {
    await sweep('refills', 6, (perRun) => {
      expect(perRun('blocks shipped')).toBeGreaterThan(1);
    });
  });

  test('simulator: searches and queries of column blocks miss no acknowledged match', async () => {
    await sweep('columns', 4, (perRun) => {
      for (const name of ['search ok', 'query ok', 'checkpoint'])
        expect(perRun(name), name).toBeGreaterThan(5);
    });
  });

  test('simulator: calls with one idempotency key leave one record, with one version', async () => {
    await sweep('idempotency', 20, (perRun) => {
      for (const name of [
        'key stored',
        'key repeated',
        'keyed append abandoned',
        'keyed append IDEMPOTENCY_CONFLICT',
      ])
        expect(perRun(name), name).toBeGreaterThan(1);
    });
  });

  test('simulator: conditional writes are atomic and ordered, and refused ones are never stored (I33 to I36, I41)', async () => {
    await sweep('serial', 100, (perRun) => {
      for (const kind of ['conditional write', 'atomic write', 'keyed write'])
        for (const outcome of ['ok', 'conflict', 'unknown'])
          expect(perRun(`${kind} ${outcome}`), `${kind} ${outcome}`).toBeGreaterThan(0.3);
      for (const name of ['plain write ok', 'modify ok', 'head ok', 'scan ok', 'tailed', 'rival owner'])
        expect(perRun(name), name).toBeGreaterThan(1);
      for (const name of ['serial trim ok', 'serial drop ok', 'retention trim', 'purge', 'epoch: committed'])
        expect(perRun(name), name).toBeGreaterThan(0.05);
      for (const name of [
        'snapshot in pages',
        'snapshot by search',
        'restore of all',
        'erase ok',
        'serial import ok',
      ])
        expect(perRun(name), name).toBeGreaterThan(0.03);
      for (const kind of COMMON_FAULTS) expect(perRun(kind), kind).toBeGreaterThan(0.03);
    });
  });

  test('simulator: an erased record never returns, and no other is lost', async () => {
    await sweep('erasure', 20, (perRun) => {
      for (const name of ['erase ok', 'late attempt ok', 'read beside erasures ok'])
        expect(perRun(name), name).toBeGreaterThan(0.5);
    });
  });

  test('simulator: a wipe leaves no removed value, and a power cut at any of its steps loses nothing', async () => {
    await sweep('wipes', 30, (perRun) => {
      expect(perRun('wipe ok')).toBeGreaterThan(1);
      for (const step of ['trims', 'blocks', 'files', 'index', 'journal'])
        expect(perRun(`crash after a wipe has reached its ${step}`), step).toBeGreaterThan(0);
    });
  });

  test('simulator: a store that was replaced recovers when it returns', async () => {
    await sweep('rollbacks', 5, (perRun) => expect(perRun('old store returns')).toBe(perRun('run')));
  });

  test('simulator: nodes and clients work five seconds after the network is right again (I28)', async () => {
    await sweep('reconnection', 8, (perRun) => {
      expect(perRun('reconnection')).toBe(perRun('run'));
      expect(perRun('delivered after close')).toBeGreaterThan(0);
    });
  });

  test('simulator: a repair job that outlasts a move does not refill a former replica', async () => {
    await sweep('late-jobs', 5, (perRun) => expect(perRun('late job')).toBe(perRun('run')));
  });
});
