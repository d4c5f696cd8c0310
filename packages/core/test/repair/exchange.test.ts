// The exchange that compares many partitions with a peer at once. It copies small ones whole, in both directions, and
// leaves the others to anti-entropy sessions.

import { MemoryStore } from '@mendlog/engine/memory-store';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { packItems } from '../../src/protocol/packed.ts';
import { encodeFrame } from '../../src/record/record.ts';
import {
  Exchange,
  type ExchangeOutcome,
  type ExchangeStep,
  type MovedPartition,
} from '../../src/repair/anti-entropy/compare-many-partitions.ts';
import {
  checkSnapshots,
  hasAllRecords,
  type PartitionSnapshot,
  partitionSnapshots,
  replicaSummary,
} from '../../src/repair/anti-entropy/partition-snapshots.ts';
import { utf8, version } from '../support/bytes.ts';
import { MEMORY_OPTIONS } from '../support/memory-engine.ts';

const frame = (counter: number, value = 'value') =>
  encodeFrame({ version: version(counter), timeMs: 1, value: utf8(value) });
const frames = (from: number, to: number, value?: string) =>
  Array.from({ length: to - from + 1 }, (_, i) => frame(from + i, value));

/** A store with records of these counters. */
function holding(records: Readonly<Record<string, readonly Uint8Array[]>>): MemoryStore {
  const store = new MemoryStore(MEMORY_OPTIONS);
  for (const [partition, held] of Object.entries(records)) store.applyNow([packItems(partition, held)], []);
  return store;
}

function move(wholes: readonly PartitionSnapshot[], to: MemoryStore): boolean[] {
  return wholes.map(({ records, side }) => {
    const { trimmed, purged } = to.applyNow([records], [], { purgedTo: side.purgedTo });
    return trimmed.length + purged.length === 0;
  });
}

interface Run {
  readonly outcome: ExchangeOutcome;
  readonly steps: readonly ExchangeStep['need'][];
}

/** `meanwhile` is called before each answer of the peer. */
async function run(
  [here, there]: readonly [MemoryStore, MemoryStore],
  partitions: readonly string[],
  meanwhile: () => void = () => {},
): Promise<Run> {
  const exchange = new Exchange(partitions);
  const steps: ExchangeStep['need'][] = [];
  for (let step = exchange.start(); ;) {
    steps.push(step.need);
    meanwhile();
    switch (step.need) {
      case 'summaries': {
        const of = (store: MemoryStore, names: readonly string[]) =>
          names.map((name) => replicaSummary(store, name));
        step = exchange.onSummaries(of(here, step.partitions), of(there, step.partitions));
        break;
      }
      case 'raise':
        for (const { partition, trimTo, purgeTo } of step.marks) {
          await here.trim(partition, trimTo);
          await here.purge(partition, purgeTo);
        }
        step = exchange.onWatermarksRaised();
        break;
      case 'pull': {
        const wholes = partitionSnapshots(there, step.partitions);
        const taken = move(wholes, here);
        step = exchange.onPulled(
          wholes.map((whole, i): MovedPartition => {
            const side = replicaSummary(here, whole.records.partition);
            return {
              here: side,
              there: whole.side,
              isCopied: hasAllRecords(whole) && taken[i] === true,
            };
          }),
        );
        break;
      }
      case 'push': {
        const wholes = partitionSnapshots(here, step.partitions);
        const taken = move(wholes, there);
        step = exchange.onPushed(
          wholes.map((whole, i): MovedPartition => {
            const side = replicaSummary(there, whole.records.partition);
            return {
              here: whole.side,
              there: side,
              isCopied: hasAllRecords(whole) && taken[i] === true,
            };
          }),
        );
        break;
      }
      case 'nothing':
        return { outcome: step.outcome, steps };
    }
  }
}

const sameRoots = (stores: readonly MemoryStore[], partition: string) =>
  new Set(stores.map((store) => Buffer.from(replicaSummary(store, partition).root).toString('hex'))).size ===
  1;

describe('exchange', () => {
  test('exchange: an empty store receives many partitions, and identical partitions need only one comparison', async () => {
    const names = Array.from({ length: 500 }, (_, i) => `p${i}`);
    const there = holding(Object.fromEntries(names.map((name) => [name, frames(1, 10)])));
    const here = holding({ p0: frames(1, 10) });
    const { outcome, steps } = await run([here, there], names);
    expect(outcome.left).toEqual([]);
    expect(names.every((name) => sameRoots([here, there], name))).toBe(true);
    expect(outcome.equal.get('p0')).toEqual({ missingHere: 0, missingThere: 0, recordsCompared: 0 });
    expect(outcome.equal.get('p1')).toEqual({ missingHere: 10, missingThere: 0, recordsCompared: 10 });
    // As many in a page as one that fills a replica may have records.
    expect(steps).toEqual(['summaries', ...Array(10).fill('pull'), 'nothing']);
  });

  test('exchange: missing records are copied in both directions', async () => {
    const here = holding({ both: frames(1, 5), mine: frames(1, 3) });
    const there = holding({ both: frames(4, 8), theirs: frames(1, 2) });
    const { outcome } = await run([here, there], ['both', 'mine', 'theirs', 'none']);
    expect(Object.fromEntries(outcome.equal)).toMatchObject({
      both: { missingHere: 3, missingThere: 3 },
      mine: { missingHere: 0, missingThere: 3 },
      theirs: { missingHere: 2, missingThere: 0 },
      none: { missingHere: 0, missingThere: 0 },
    });
    for (const name of ['both', 'mine', 'theirs']) expect(sameRoots([here, there], name)).toBe(true);
  });

  test('exchange: a larger partition is copied if most of it is missing, and otherwise deferred to a session', async () => {
    const all = frames(1, 200);
    const here = holding({ few: all.slice(0, 20), most: all.slice(1), whole: [], large: [] });
    const large = frames(1, LIMITS.batchRecordsMax + 1);
    const there = holding({ few: all, most: all, whole: all, large });
    const { outcome } = await run([here, there], ['few', 'most', 'whole', 'large']);
    expect([...outcome.equal.keys()]).toEqual(['few', 'whole']);
    expect(outcome.left).toEqual(['most', 'large']);
  });

  test('exchange: a lower local watermark is raised first, and a lower remote one is deferred to a session', async () => {
    const here = holding({ trimmed: frames(1, 9), purged: frames(1, 2), behind: frames(1, 9) });
    const there = holding({ trimmed: frames(1, 9), purged: frames(1, 9), behind: frames(1, 9) });
    await there.trim('trimmed', 5);
    await there.fence('purged', 9, 0);
    await there.purge('purged', 9);
    await here.trim('behind', 5);
    const { outcome, steps } = await run([here, there], ['trimmed', 'purged', 'behind']);
    expect(outcome.left).toEqual(['behind']);
    expect(steps.slice(0, 3)).toEqual(['summaries', 'raise', 'summaries']);
    expect([here.trimmedTo('trimmed'), here.purgedTo('purged')]).toEqual([5, 9]);
    for (const name of ['trimmed', 'purged']) expect(sameRoots([here, there], name)).toBe(true);
  });

  test('exchange: gives up on partitions that are written continuously', async () => {
    const [here, there] = [
      holding({ busy: frames(1, 2) }),
      holding({ busy: frames(1, 3), quiet: frames(1, 1) }),
    ];
    let counter = 100;
    const write = () => {
      for (const store of [here, there]) store.applyNow([packItems('busy', [frame(counter++)])], []);
    };
    const { outcome } = await run([here, there], ['busy', 'quiet'], write);
    expect([...outcome.equal.keys(), ...outcome.left]).toEqual(['quiet', 'busy']);
  });

  test('exchange: a partition is not reported as equal if the peer cannot send all its records', () => {
    const exchange = new Exchange(['p']);
    const [empty, held] = [holding({}), holding({ p: frames(1, 3) })];
    expect(exchange.start().need).toBe('summaries');
    const there = replicaSummary(held, 'p');
    expect(exchange.onSummaries([replicaSummary(empty, 'p')], [there]).need).toBe('pull');
    const damaged = { records: packItems('p', frames(1, 2)), side: there };
    expect(hasAllRecords(damaged)).toBe(false);
    const step = exchange.onPulled([{ here: there, there, isCopied: hasAllRecords(damaged) }]);
    expect(step).toEqual({ need: 'nothing', outcome: { equal: new Map(), left: ['p'] } });
  });

  test('exchange: responses for the wrong partitions are rejected', () => {
    const side = replicaSummary(holding({ p: frames(1, 3) }), 'p');
    const none = replicaSummary(holding({}), 'p');
    const malformed = expect.objectContaining({ code: 'MALFORMED' });
    const asked = () => {
      const exchange = new Exchange(['p']);
      exchange.start();
      return exchange;
    };
    expect(() => asked().onSummaries([none], [])).toThrow(malformed);
    expect(() => asked().onSummaries([none], [{ ...side, root: new Uint8Array(3) }])).toThrow(malformed);
    expect(() => asked().onSummaries([none], [{ ...side, trimmedTo: Number.NaN }])).toThrow(malformed);
    const pulling = asked();
    pulling.onSummaries([none], [side]);
    expect(() => pulling.onPulled([])).toThrow(malformed);
    const whole = { records: packItems('p', []), side };
    expect(() => checkSnapshots(['q'], [whole])).toThrow(malformed);
    expect(() => checkSnapshots(['p'], [])).toThrow(malformed);
    expect(() => checkSnapshots(['p'], [whole, whole])).toThrow(malformed);
    expect(() => checkSnapshots(['p', 'q'], [whole])).not.toThrow();
  });
});
