// The keys that a listing reads, against an oracle that compares the replicas key by key.

import { Seeded } from '@mendlog/engine/conformance';
import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { expect, onTestFinished, test } from 'vitest';
import { keyedFrame, version } from '../../../engine/src/conformance/test-records.ts';
import { scanKeyedRecords } from '../../../engine/src/memory-store/scan-keyed-records.ts';
import { LIMITS } from '../../src/common/limits.ts';
import { findKeys, type ScanRequest } from '../../src/quorum/key-reads/find-keys.ts';
import { type KeyRange, keyRangeOf } from '../../src/record/key-pages.ts';
import { type KeyScanPage, pageOfKeys } from '../../src/record/key-scan.ts';
import type { RecordKey } from '../../src/record/record-key.ts';

type Held = Parameters<typeof scanKeyedRecords>[0][number];
interface Replica {
  readonly records: Map<string, Held>;
  readonly canScan: boolean;
}

const textOf = (key: RecordKey) => Buffer.from(key.subarray(1)).toString();

function randomReplicas(random: Seeded): Replica[] {
  const replicas = Array.from({ length: random.between(1, 4) }, () => ({
    records: new Map<string, Held>(),
    canScan: random.percent(90),
  }));
  const [livePercent, differingPercent] = [random.of([0, 1, 10, 60]), random.of([0, 1, 5, 50])];
  const recordOf = (key: string, isTombstone: boolean): Held => {
    const tag = Uint8Array.from({ length: 16 }, () => random.below(256));
    if (random.percent(3)) tag.fill(0, 0, random.between(1, 2));
    return { frame: keyedFrame(version(1), '', { key }), tag, isTombstone };
  };
  for (let n = random.of([3, 40, 300]); n > 0; n--) {
    const key = `k${n}`;
    const usual = recordOf(key, !random.percent(livePercent));
    for (const { records } of replicas)
      if (!random.percent(differingPercent)) records.set(key, usual);
      else if (random.percent(70)) records.set(key, recordOf(key, random.percent(50)));
  }
  return replicas;
}

function responseOf({ records, canScan }: Replica, range: KeyRange, scan: ScanRequest): KeyScanPage {
  if (scan !== undefined && canScan) return scanKeyedRecords([...records.values()], { ...range, ...scan });
  const all = [...records.values()].map((record) => ({ ...record, isTombstone: false }));
  return pageOfKeys(scanKeyedRecords(all, { ...range, runBits: 0 }).keys, range.limit);
}

test('key listings: the pages have each key that is live or differs exactly once, and skip the others', () => {
  const { rangesMax } = LIMITS;
  onTestFinished(() => void Object.assign(LIMITS, { rangesMax }));
  let [skipped, narrowed] = [0, 0];
  for (let seed = SEED; seed < SEED + scaled(150); seed++) {
    const random = new Seeded(seed);
    const where = replay('packages/core/test/quorum/find-keys.test.ts', seed);
    Object.assign(LIMITS, { rangesMax: random.of([8, rangesMax]) });
    const replicas = randomReplicas(random);
    const [prefix, limit] = [random.of(['', 'k1', 'k2']), random.of([1, 5, LIMITS.rangesMax])];
    const start = random.percent(30) ? `k${random.below(300)}` : undefined;

    const found: string[] = [];
    let [after, wasPlain] = [start, replicas.some(({ canScan }) => !canScan)];
    do {
      const range = keyRangeOf({ prefix, after, limit });
      const steps = findKeys(limit);
      let step = steps.next();
      for (let rounds = 1; !step.done; rounds++) {
        const scan = step.value;
        expect(scan?.spans?.length ?? 0, where).toBeLessThanOrEqual(LIMITS.rangesMax);
        expect(rounds, where).toBeLessThanOrEqual(3);
        wasPlain ||= scan === undefined;
        if (rounds === 3) narrowed++;
        step = steps.next(replicas.map((replica) => responseOf(replica, range, scan)));
      }
      const { keys, last } = step.value;
      expect(keys.length, where).toBeLessThanOrEqual(LIMITS.rangesMax);
      expect(last === undefined || textOf(last) > (after ?? ''), where).toBe(true);
      found.push(...keys.map(textOf));
      after = last && textOf(last);
    } while (after !== undefined);

    const known = [...new Set(replicas.flatMap(({ records }) => [...records.keys()]))]
      .filter((key) => key.startsWith(prefix) && key > (start ?? ''))
      .sort();
    const needed = known.filter((key) => {
      const held = replicas.map(({ records }) => records.get(key));
      return !held.every((one) => one === held[0] && one?.isTombstone);
    });
    expect(found, where).toEqual(known.filter((key) => needed.includes(key) || found.includes(key)));
    if (!wasPlain) expect(found, where).toEqual(needed);
    skipped += known.length - found.length;
  }
  expect(Math.min(skipped, narrowed)).toBeGreaterThan(0);
});
