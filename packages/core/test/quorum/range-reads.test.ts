// The range read state machine: replica selection, results and failures.
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import type { RangeReadResult } from '../../src/quorum/range-reads/range-read-state.ts';
import { encodeFrame, frameVersion } from '../../src/record/record.ts';
import { versionAfter, versionBefore } from '../../src/record/versions-and-ids.ts';
import { utf8, version } from '../support/bytes.ts';
import { EVERYTHING, NODES, RangeCluster } from './held-range-ports.ts';

const record = (counter: number, value = '') =>
  encodeFrame({ version: version(counter), timeMs: 1, value: utf8(value) });
const put = (counter: number, key = 'k') =>
  encodeFrame({ version: version(counter), timeMs: 1, key, value: utf8(`${counter}`) });

const shown = (result: RangeReadResult | undefined) => {
  if (result?.ok !== true) return result?.error.code;
  return result.outcomes.map(({ frames }) => frames.map((frame) => frameVersion(frame).counter));
};
const only = (result: RangeReadResult | undefined) => (result?.ok === true ? result.outcomes[0] : undefined);

function filled(...counters: number[]): RangeCluster {
  const cluster = new RangeCluster();
  cluster.put(NODES, ...counters.map((counter) => record(counter)));
  return cluster;
}

describe('range reads: identical replicas', () => {
  test('range reads: one replica sends the page and the others send only digests (n=3, r=2 and r=3)', () => {
    const cluster = filled(1, 2, 3);
    expect(shown(cluster.read())).toEqual([[1, 2, 3]]);
    expect(cluster.log).toEqual(['a pages', 'b digests']);
    expect(shown(cluster.read({ level: 'ALL' }))).toEqual([[1, 2, 3]]);
    expect(cluster.log.slice(2)).toEqual(['a pages', 'b digests', 'c digests']);
    expect(shown(cluster.read({ level: 'ONE' }))).toEqual([[1, 2, 3]]);
    expect(cluster.log.slice(5)).toEqual(['a pages']);
    expect(cluster.ports.timers.size).toBe(0);
  });

  test('range reads: pagination works in both directions', () => {
    const cluster = filled(1, 2, 3);
    const first = only(cluster.read({ ranges: [{ ...EVERYTHING, limit: 2 }] }));
    expect(first?.next).toEqual(versionAfter(version(2)));
    const last = only(cluster.read({ ranges: [{ ...EVERYTHING, limit: 2, descending: true }] }));
    expect(last?.frames.map((frame) => frameVersion(frame).counter)).toEqual([3, 2]);
    expect(last?.next).toEqual(versionBefore(version(2)));
    const rest = { ...EVERYTHING, to: last?.next ?? version(0), limit: 2, descending: true };
    expect(shown(cluster.read({ ranges: [rest] }))).toEqual([[1]]);
    expect(cluster.log.filter((line) => line.includes('listings'))).toEqual([]);
  });

  test('range reads: differences beyond the page and a lagging watermark are not digest mismatches', () => {
    const cluster = filled(1, 2, 3);
    cluster.put(['b'], record(9));
    expect(shown(cluster.read({ ranges: [{ ...EVERYTHING, limit: 2 }] }))).toEqual([[1, 2]]);
    void cluster.store('a').trim('p', 1);
    expect(shown(cluster.read({ ranges: [{ ...EVERYTHING, limit: 1 }] }))).toEqual([[2]]);
    expect(cluster.log).toEqual(['a pages', 'b digests', 'a pages', 'b digests']);
  });

  test('range reads: an unknown partition is distinguished from an empty range of a known one', () => {
    const cluster = filled();
    expect(only(cluster.read())).toMatchObject({ frames: [], next: undefined, isKnown: false });
    cluster.put(NODES, record(5));
    const range = { from: version(1), to: version(3), limit: 10 };
    expect(only(cluster.read({ ranges: [range] }))).toMatchObject({ frames: [], isKnown: true });
    expect(shown(cluster.read({ ranges: [] }))).toEqual([]);
  });
});

describe('range reads: replicas that differ', () => {
  test('range reads: a long page ends early, and continues with the next record', () => {
    const cluster = filled();
    cluster.put(['b', 'c'], ...Array.from({ length: 1500 }, (_, i) => record(i + 1)));
    const range = { ...EVERYTHING, limit: LIMITS.batchRecordsMax };
    const first = only(cluster.read({ ranges: [range] }));
    const rest = only(cluster.read({ ranges: [{ ...range, from: first?.next ?? version(0) }] }));
    expect([first?.frames.length, rest?.frames.length, rest?.next]).toEqual([1000, 500, undefined]);
  });

  test('range reads: a record on only one replica is returned, and copied to the other before the response (blocking)', () => {
    const cluster = filled(1);
    cluster.put(['b'], record(2));
    const read = cluster.submit();
    for (let i = 0; i < 5; i++) cluster.next();
    expect(cluster.log).toEqual(['a pages', 'b digests', 'a listings', 'b listings', 'a frames']);
    cluster.next();
    expect(read.result).toBeUndefined();
    expect(cluster.ports.held.map(({ node }) => node)).toEqual(['a']);
    cluster.next();
    expect(shown(read.result)).toEqual([[1, 2]]);
    expect(only(read.result)?.repaired).toBe(true);
    expect(cluster.ports.repairsCounted).toBe(1);
    expect(cluster.store('a').readVersions('p', [version(2)], 1)).toHaveLength(1);
  });

  test.each(['async', 'off'] as const)(
    'range reads: the response does not wait for repair (%s)',
    (repair) => {
      const cluster = filled(1);
      cluster.put(['b'], record(2));
      const read = cluster.submit({ repair });
      for (let i = 0; i < 6; i++) cluster.next();
      expect(shown(read.result)).toEqual([[1, 2]]);
      expect(only(read.result)?.repaired).toBe(false);
      expect(cluster.ports.held.map(({ node }) => node)).toEqual(repair === 'async' ? ['a'] : []);
      cluster.settle();
    },
  );

  test('range reads: records trimmed on any queried replica are omitted, even if they fill a whole page', () => {
    const cluster = filled(1, 2, 3);
    void cluster.store('b').trim('p', 2);
    expect(shown(cluster.read({ ranges: [{ ...EVERYTHING, limit: 1 }] }))).toEqual([[3]]);
    const downward = cluster.read({ ranges: [{ ...EVERYTHING, limit: 1, descending: true }] });
    expect(shown(downward)).toEqual([[3]]);
    // Below that there may be a record of the same counter, and then nothing.
    const rest = { ...EVERYTHING, to: only(downward)?.next ?? version(0), descending: true };
    expect(rest.to.counter).toBe(3);
    expect(only(cluster.read({ ranges: [rest] }))).toMatchObject({ frames: [], next: undefined });
  });

  test('range reads: a key whose record is missing on a replica is looked up, and the winning record is returned instead', () => {
    const cluster = new RangeCluster();
    cluster.put(['a', 'b'], put(1), put(2, 'other'));
    cluster.put(['b', 'c'], put(7));
    expect(shown(cluster.read())).toEqual([[2, 7]]);
    expect(cluster.keysAsked).toHaveLength(1);
    const downward = { ...EVERYTHING, descending: true };
    cluster.put(['c', 'b'], put(9));
    expect(shown(cluster.read({ ranges: [downward] }))).toEqual([[9, 2]]);
    // Its winner lies behind the range.
    cluster.put(['c', 'b'], put(11));
    expect(shown(cluster.read({ ranges: [{ ...EVERYTHING, to: version(9) }] }))).toEqual([[2]]);
  });

  test('range reads: keys are looked up at the level of the read, which suits any replication factor', () => {
    const cluster = new RangeCluster();
    cluster.put(['b'], put(1));
    expect(shown(cluster.read())).toEqual([[1]]);
    expect(cluster.keyLevels).toEqual(['QUORUM']);
  });

  test('range reads: an error in a key look-up fails the read with the same error', () => {
    const cluster = new RangeCluster();
    cluster.put(['b'], put(1));
    cluster.keyFailure = { ok: false, error: { code: 'OVERLOADED', message: 'too many' } };
    expect(shown(cluster.read())).toBe('OVERLOADED');
    expect(cluster.ports.timers.size).toBe(0);
  });

  test('range reads: several ranges share one request, and identical ranges need only digests', () => {
    const cluster = filled(1, 2, 3);
    cluster.put(['b'], record(4));
    const ranges = [1, 2, 3, 4, 5].map((counter) => ({
      from: version(counter),
      to: version(counter),
      limit: 1,
    }));
    expect(shown(cluster.read({ ranges }))).toEqual([[1], [2], [3], [4], []]);
    expect(cluster.log).toEqual(['a pages', 'b digests', 'a listings', 'b listings', 'b frames', 'a repair']);
  });
});

describe('range reads: replicas that fail', () => {
  test('range reads: a failed replica is replaced, and READ_TIMEOUT follows when none is left', () => {
    const cluster = filled(1);
    const read = cluster.submit();
    cluster.next('a', 'fail');
    cluster.next('b');
    cluster.next('c', 'fail');
    expect(shown(read.result)).toBe('READ_TIMEOUT');
    expect(only(cluster.read())?.frames).toHaveLength(1);
  });

  test('range reads: a replica is replaced if its digest, listing, fetch or repair request fails', () => {
    for (const failing of ['digests', 'listings', 'frames', 'repair']) {
      const cluster = filled(1);
      cluster.put(['b'], record(2));
      cluster.put(['c'], record(2), record(3));
      const read = cluster.submit();
      let isFailed = false;
      while (cluster.ports.held.length > 0) {
        const [one] = cluster.ports.held;
        const what = one !== undefined && 'question' in one ? one.question.ask : 'repair';
        const fails: boolean = !isFailed && what === failing && (one?.node === 'b' || failing === 'repair');
        isFailed ||= fails;
        cluster.next(undefined, fails ? 'fail' : 'answer');
      }
      expect(isFailed).toBe(true);
      expect(shown(read.result), failing).toEqual([[1, 2, 3]]);
    }
  });

  test('range reads: too few live or in-sync replicas is UNAVAILABLE, naming the missing ones', () => {
    for (const self of ['a', 'c'])
      for (const voteless of ['a', 'c']) {
        const cluster = filled(1);
        cluster.ports.self = self;
        cluster.ports.down.add('b');
        cluster.ports.voteless.add(voteless);
        expect(cluster.read()).toMatchObject({
          ok: false,
          error: {
            code: 'UNAVAILABLE',
            details: {
              needed: 2,
              missing: ['a', 'b', 'c'].filter((node) => node === 'b' || node === voteless),
              withoutVote: [voteless],
            },
          },
        });
        // This node knows of itself.
        if (self === voteless) expect(cluster.log).toEqual([]);
      }
  });

  test('range reads: a replica that may be recovering is queried last, and replaced if it is', () => {
    const cluster = filled(1);
    cluster.ports.voteless.add('a');
    expect(shown(cluster.read())).toEqual([[1]]);
    expect(cluster.log).toEqual(['b pages', 'c digests']);
    cluster.ports.self = 'b';
    cluster.ports.voteless.add('c');
    expect(cluster.read()).toMatchObject({ ok: false, error: { details: { withoutVote: ['a', 'c'] } } });
    expect(cluster.log.slice(2)).toEqual(['b pages', 'a digests', 'c digests']);
  });

  test('range reads: a node whose store is replaced stops counting, in any phase of the read', () => {
    for (let step = 0; ; step++) {
      const cluster = filled(1);
      cluster.put(['b'], record(2), put(3));
      cluster.put(['c'], record(4));
      const read = cluster.submit();
      for (let i = 0; i < step && cluster.ports.held.length > 0; i++) cluster.next();
      if (read.result !== undefined) {
        expect(step).toBeGreaterThan(4);
        break;
      }
      const before = cluster.log.length;
      const isAsked = [...cluster.log, ...cluster.ports.held.map(({ node }) => node)].some((line) =>
        line.startsWith('b'),
      );
      if (!isAsked) continue;
      cluster.reads.onStoreReplaced('b');
      cluster.settle();
      expect(cluster.log.slice(before).filter((line) => line.startsWith('b'))).toEqual([]);
      const [counters = []] = shown(read.result) ?? [];
      expect(counters).toContain(1);
      for (const counter of counters)
        for (const node of ['a', 'c'])
          expect(cluster.store(node).read('p', { counter: Number(counter) })).toHaveLength(1);
      expect(cluster.ports.timers.size).toBe(0);
    }
  });

  test('range reads: a replaced store does not affect reads that did not query it', () => {
    const cluster = filled(1);
    const read = cluster.submit();
    cluster.reads.onStoreReplaced('c');
    cluster.settle();
    expect(shown(read.result)).toEqual([[1]]);
    expect(cluster.log).toEqual(['a pages', 'b digests']);
  });

  test('range reads: a slow replica triggers a speculative request, and the first responses are used', () => {
    const cluster = filled(1);
    const read = cluster.submit();
    cluster.reads.onSlow(read.id);
    cluster.next('b');
    expect(cluster.ports.dropped).toHaveLength(1);
    // Those that were slow are asked last.
    expect(cluster.ports.held.map(({ node }) => node)).toEqual(['c']);
    cluster.next('c');
    expect(shown(read.result)).toEqual([[1]]);
  });

  test('range reads: a timeout fails with READ_TIMEOUT, and late responses are ignored', () => {
    const cluster = filled(1);
    const read = cluster.submit();
    const [page] = cluster.ports.held;
    cluster.next('a');
    cluster.reads.onTimeout(read.id);
    expect(read.result).toMatchObject({
      ok: false,
      error: { code: 'READ_TIMEOUT', message: 'b did not respond in time' },
    });
    expect(cluster.ports.held).toEqual([]);
    cluster.reads.onFailure(page?.id ?? 0);
    cluster.reads.onSlow(read.id);
    cluster.reads.onTimeout(read.id);
  });

  test('range reads: an abandoned read fails with REQUEST_TIMEOUT, and its requests are dropped', () => {
    const cluster = filled(1);
    const read = cluster.submit();
    cluster.reads.cancel(read.id);
    expect(cluster.ports.held).toEqual([]);
    expect(cluster.ports.timers.size).toBe(0);
    cluster.reads.cancel(read.id);
    expect(shown(read.result)).toBe('REQUEST_TIMEOUT');
    // A caller that leaves silently is noticed at the next event, and before the read starts.
    const caller = { isCancelled: false, deadlineMs: 5 };
    for (const event of ['next', 'isSlow'] as const) {
      caller.isCancelled = false;
      cluster.put(['b'], record(2));
      const other = cluster.submit({ caller });
      caller.isCancelled = true;
      if (event === 'next') cluster.next();
      else cluster.reads.onSlow(other.id);
      expect(shown(other.result)).toBe('REQUEST_TIMEOUT');
      expect(cluster.ports.held).toEqual([]);
    }
    expect(shown(cluster.submit({ caller }).result)).toBe('REQUEST_TIMEOUT');
    expect(cluster.reads.isIdle).toBe(true);
  });

  test('range reads: a corrupt record is read from another replica and repaired, never reported as absent', () => {
    const cluster = filled(1, 2);
    const damaged = record(2);
    cluster.damage('a', damaged);
    expect(shown(cluster.read({ level: 'ALL', repair: 'off' }))).toEqual([[1, 2]]);
    expect(cluster.log.filter((line) => line.endsWith('repair'))).toEqual(['a repair']);
    // A replica that cannot read the record does not count, and is replaced.
    const only2 = { from: version(2), to: version(2), limit: 1 };
    expect(shown(cluster.read({ level: 'ONE', ranges: [only2] }))).toEqual([[2]]);
    cluster.damage('b', damaged);
    cluster.damage('c', damaged);
    expect(shown(cluster.read({ ranges: [only2] }))).toBe('READ_TIMEOUT');
    // What comes before it can be read still.
    const before = only(cluster.read());
    expect(before?.frames).toHaveLength(1);
    expect(before?.next).toEqual(version(2));
  });

  test('range reads: a response that does not match its request counts as a failure', () => {
    for (const asked of ['pages', 'digests', 'listings', 'frames'] as const) {
      const cluster = filled(1);
      cluster.put(['b', 'c'], record(2));
      const read = cluster.submit();
      let isSpoilt = false;
      while (cluster.ports.held.length > 0) {
        const [one] = cluster.ports.held;
        if (!isSpoilt && one !== undefined && 'question' in one && one.question.ask === asked) {
          isSpoilt = true;
          cluster.ports.held.shift();
          const other = asked === 'digests' ? 'pages' : 'digests';
          cluster.reads.onResponse(
            one.id,
            cluster.answerOf(one.node, { ask: other, partition: 'p', ranges: [EVERYTHING] }),
          );
        } else cluster.next();
      }
      expect(isSpoilt).toBe(true);
      expect(shown(read.result), asked).toEqual([[1, 2]]);
    }
  });
});

describe('range reads: bounds', () => {
  test(`range reads: reads beyond the concurrency limit fail with OVERLOADED (${LIMITS.rangeReadsMax})`, () => {
    const cluster = filled(1);
    const reads = Array.from({ length: LIMITS.rangeReadsMax }, () => cluster.submit());
    const refused = cluster.submit();
    expect(shown(refused.result)).toBe('OVERLOADED');
    for (const { id } of reads) cluster.reads.cancel(id);
    expect(shown(cluster.read())).toEqual([[1]]);
  });

  test('range reads: a level that needs more replicas than there are is TOO_FEW_NODES', () => {
    expect(shown(filled().read({ level: { r: 4, w: 1 } }))).toBe('TOO_FEW_NODES');
  });

  test('range reads: a record that is overwritten before every fetch is sent with the listing instead', () => {
    const cluster = filled();
    cluster.put(['b'], put(1));
    const read = cluster.submit();
    let latest = 1;
    for (let counter = 2; read.result === undefined && counter < 100; counter++) {
      const [one] = cluster.ports.held;
      if (one !== undefined && 'question' in one && one.question.ask === 'frames') {
        latest = counter;
        cluster.put(['b'], put(latest));
      }
      cluster.next();
    }
    expect(latest).toBeGreaterThan(1);
    expect(read.result && shown(read.result)).toEqual([[latest]]);
  });

  test('range reads: a multi-range result that exceeds the message size limit is TOO_LARGE', () => {
    const cluster = filled();
    const large = 'x'.repeat(LIMITS.valueBytesMax);
    const counters = Array.from({ length: 12 }, (_, i) => i + 1);
    for (const counter of counters) cluster.put(NODES, record(counter, large));
    const ranges = counters.map((counter) => ({ from: version(counter), to: version(counter), limit: 1 }));
    expect(shown(cluster.read({ ranges: ranges.slice(0, 7) }))).toEqual(
      counters.slice(0, 7).map((one) => [one]),
    );
    expect(shown(cluster.read({ ranges }))).toBe('TOO_LARGE');
  });

  test('range reads: probabilistic read repair compares all live replicas in the background', () => {
    const cluster = filled(1);
    cluster.put(['c'], record(2));
    cluster.ports.isDrawn = true;
    const read = cluster.submit({ repair: 'off' });
    cluster.next();
    cluster.next();
    expect(shown(read.result)).toEqual([[1]]);
    cluster.settle();
    for (const node of NODES) expect(cluster.store(node).summary('p')?.records).toBe(2);
  });
});
