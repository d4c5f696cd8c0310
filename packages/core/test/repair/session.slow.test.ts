// Anti-entropy sessions: they find and move exactly the difference, at a cost that follows it, and always end.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { ROW_BYTES } from '../../src/digest/kernel.ts';
import { allRows, DIGEST_LAYOUT } from '../../src/digest/layout.ts';
import { MendlogError } from '../../src/errors/mendlog-error.ts';
import { compareTags, LISTING_ENTRY_BYTES, type ListingEntry } from '../../src/protocol/listing.ts';
import { formatVersion, type Version } from '../../src/record/versions-and-ids.ts';
import {
  AntiEntropySession,
  type SessionStep,
} from '../../src/repair/anti-entropy/merkle-descent-session.ts';
import { version } from '../support/bytes.ts';
import { entry, listing, tag } from '../support/listings.ts';
import {
  indexedRows,
  MemoryReplica,
  type Peer,
  peerWith,
  record,
  runSession,
} from '../support/memory-replica.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';

const ONLY_COUNTS = { onlyCounts: true };
const SEGMENT = DIGEST_LAYOUT.segmentSize;

const counters = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);
const countersOf = (versions: readonly Version[]) => versions.map(({ counter }) => counter);

/** Versions that `from` holds and `to` lacks, or holds with a tag that loses. */
function lacking(to: MemoryReplica, from: MemoryReplica): string[] {
  const winner = (a: ListingEntry, b: ListingEntry) => new MemoryReplica([a, b]).get(a.version);
  return from.records
    .filter((entry) => {
      const own = to.get(entry.version);
      if (own === undefined) return true;
      return compareTags(own.tag, entry.tag) !== 0 && winner(own, entry) === entry;
    })
    .map(({ version }) => formatVersion(version));
}

describe('session: finds the difference', () => {
  test('session: identical replicas only compare root digests (0, 1, 1000 records)', () => {
    for (const count of [0, 1, 1000]) {
      const records = counters(1, count).map((counter) => record(counter));
      const run = runSession(new MemoryReplica(records), new MemoryReplica(records));
      expect(run.outcome).toMatchObject({
        equal: true,
        rounds: 0,
        missingHere: 0,
        missingThere: 0,
      });
      expect(run.bytes).toBe(ROW_BYTES);
    }
  });

  test('session: finding one lost record takes one row list per level and one listing', () => {
    const records = counters(1, 3000).map((counter) => record(counter));
    const here = new MemoryReplica(records.filter(({ version }) => version.counter !== 1234));
    const run = runSession(here, new MemoryReplica(records));
    expect(run.outcome).toMatchObject({
      equal: true,
      rounds: 1,
      missingHere: 1,
      missingThere: 0,
      recordsCompared: 250,
    });
    expect(countersOf(run.pulled)).toEqual([1234]);
    expect(run.pushed).toEqual([]);
    // Two roots; per level the rows of 3,000 records; the listing of one segment.
    expect(run.bytes).toBeLessThanOrEqual(
      2 * ROW_BYTES + (1 + 1 + 1 + 13) * 32 + SEGMENT * LISTING_ENTRY_BYTES,
    );
  });

  test('session: a small partition is compared without descending the tree', () => {
    const records = counters(1, 200).map((counter) => record(counter * 1000));
    const [here, there] = [new MemoryReplica(records.slice(1)), new MemoryReplica(records)];
    const session = new AntiEntropySession(oracleKernel);
    expect(session.onRoots(here.root(), there.root())).toMatchObject({ need: 'rows', level: 0 });
    expect(countersOf(runSession(here, there).pulled)).toEqual([1000]);
  });

  test('session: ranges missed during an outage are repaired in both directions', () => {
    const here = new MemoryReplica(counters(1, 1000).map((counter) => record(counter)));
    const there = new MemoryReplica([
      ...counters(1, 600).map((counter) => record(counter)),
      ...counters(1001, 1100).map((counter) => record(counter, '', 2)),
    ]);
    const { outcome, pulled, pushed } = runSession(here, there);
    expect(outcome).toMatchObject({ equal: true, rounds: 1, missingHere: 100, missingThere: 400 });
    expect(countersOf(pulled)).toEqual(counters(1001, 1100));
    expect(countersOf(pushed)).toEqual(counters(601, 1000));
    expect(here.records).toEqual(there.records);
  });

  test('session: all records are copied to an empty replica, whether it is local or remote', () => {
    const records = [...counters(1, 40), ...counters(100_000, 100_040), 2 ** 40, 2 ** 50].map((n) =>
      record(n),
    );
    for (const [here, there] of [
      [new MemoryReplica(), new MemoryReplica(records)],
      [new MemoryReplica(records), new MemoryReplica()],
    ] as const) {
      const { outcome } = runSession(here, there);
      expect(outcome).toMatchObject({ equal: true, rounds: 1 });
      expect(outcome.missingHere + outcome.missingThere).toBe(records.length);
      expect(here.records).toEqual(there.records);
    }
  });

  test('session: a version conflict resolves to the higher record hash on both replicas', () => {
    const here = new MemoryReplica([record(1), record(2, 'left'), record(3, 'a')]);
    const there = new MemoryReplica([record(1), record(2, 'right'), record(3, 'b')]);
    const { outcome } = runSession(here, there);
    expect(outcome).toMatchObject({ equal: true, rounds: 1 });
    expect(outcome.missingHere + outcome.missingThere).toBe(2);
    expect(here.records).toEqual(there.records);
  });

  test('session: transfers exactly the differing records, and a second session finds none (random sets)', async () => {
    const counter = fc.oneof(
      fc.integer({ min: 1, max: 6 }),
      fc.integer({ min: SEGMENT - 2, max: SEGMENT + 2 }),
      fc.integer({ min: 256 * SEGMENT - 2, max: 256 * SEGMENT + 2 }),
      fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
    );
    const made = fc
      .tuple(counter, fc.constantFrom('', 'x'), fc.constantFrom(1, 2))
      .map(([n, value, origin]) => record(n, value, origin));
    const some = fc.array(made, { maxLength: 25 });
    await fc.assert(
      fc.property(some, some, some, (shared, onlyHere, onlyThere) => {
        const here = new MemoryReplica([...shared, ...onlyHere]);
        const there = new MemoryReplica([...shared, ...onlyThere]);
        const toPull = lacking(here, there);
        const toPush = lacking(there, here);
        // A sketch tells of both records of one version, and the one that loses is moved too.
        const losers = here.records.filter(({ version, tag }) => {
          const other = there.get(version);
          return other !== undefined && compareTags(other.tag, tag) !== 0;
        });
        const { missingHere, missingThere } = runSession(here, there, ONLY_COUNTS).outcome;
        const inVain = missingHere + missingThere - toPull.length - toPush.length;
        expect(inVain).toBeGreaterThanOrEqual(0);
        expect(inVain).toBeLessThanOrEqual(losers.length);
        expect([lacking(here, there), lacking(there, here)]).toEqual([toPull, toPush]);
        const { outcome, pulled, pushed } = runSession(here, there);
        expect(pulled.map(formatVersion)).toEqual(expect.arrayContaining(toPull));
        expect(pushed.map(formatVersion)).toEqual(expect.arrayContaining(toPush));
        // What was pulled has replaced it before it was to be pushed, or not.
        expect(pulled.length).toBe(missingHere);
        expect(pushed.length).toBeLessThanOrEqual(missingThere);
        expect(outcome.equal).toBe(true);
        expect(here.records).toEqual(there.records);
        const again = runSession(here, there);
        expect(again.outcome).toMatchObject({ equal: true, rounds: 0 });
      }),
      { numRuns: 60 },
    );
  });
});

test('session: a brief session counts each difference once', () => {
  const here = new MemoryReplica(counters(1, 600).map((counter) => record(counter)));
  const there = new MemoryReplica(counters(301, 900).map((counter) => record(counter)));
  const { outcome } = runSession(here, there, ONLY_COUNTS);
  expect(outcome).toMatchObject({ equal: false, rounds: 1, missingHere: 300, missingThere: 300 });
});

test('session: an event out of order violates an invariant', () => {
  expect(() => new AntiEntropySession(oracleKernel).onListings([], [])).toThrow(
    expect.objectContaining({ code: 'INTERNAL', message: expect.stringContaining('invariant') }),
  );
});

describe('session: trim watermarks', () => {
  test('session: records trimmed on one replica are trimmed on the other, and never restored', () => {
    const records = counters(1, 600).map((counter) => record(counter));
    for (const trimmedFirst of [true, false]) {
      const [here, there] = [new MemoryReplica(records), new MemoryReplica(records)];
      (trimmedFirst ? here : there).trim(400);
      (trimmedFirst ? there : here).apply(record(601));
      const { outcome, pulled, pushed } = runSession(here, there);
      expect(outcome).toMatchObject({ equal: true, missingHere: trimmedFirst ? 1 : 0 });
      expect(countersOf([...pulled, ...pushed])).toEqual([601]);
      expect(here.records.map(({ version }) => version.counter)).toEqual(counters(401, 601));
      expect(here.records).toEqual(there.records);
      expect(there.root()).toEqual(here.root());
    }
  });

  test('session: the lower purge watermark is raised before anything is compared', () => {
    for (const isHere of [true, false]) {
      const [here, there] = [new MemoryReplica([record(1)]), new MemoryReplica([record(2)])];
      (isHere ? here : there).purge(40);
      const session = new AntiEntropySession(oracleKernel);
      session.start();
      expect(session.onRoots(here.root(), there.root())).toEqual({ need: 'purge', purgeTo: 40 });
      expect(session.onWatermarksRaised()).toEqual({ need: 'roots' });
      const { outcome } = runSession(here, there);
      expect(outcome).toMatchObject({ equal: true, missingHere: 1, missingThere: 1 });
      expect([here, there].map((side) => side.root().purgedTo)).toEqual([40, 40]);
    }
  });

  test('session: a transfer carries the purge watermark that its source must have reached', () => {
    const [here, there] = [new MemoryReplica(), new MemoryReplica([record(1)])];
    for (const side of [here, there]) side.purge(7);
    const session = new AntiEntropySession(oracleKernel);
    let step = session.start();
    while (step.need !== 'transfer' && step.need !== 'nothing') {
      if (step.need === 'rows')
        step = session.onRows(here.rows(step.level, step.ranges), there.rows(step.level, step.ranges));
      else if (step.need === 'listings')
        step = session.onListings(
          step.ranges.map((range) => here.list(range)),
          step.ranges.map((range) => there.list(range)),
        );
      else step = session.onRoots(here.root(), there.root());
    }
    expect(step).toMatchObject({ need: 'transfer', push: [], purgedTo: 7 });
  });
});

describe('session: bounds', () => {
  test('session: a segment that needs several listings is fully repaired', () => {
    const made = (origins: number) =>
      counters(1, 2).flatMap((counter) => counters(1, origins).map((o) => entry(version(counter, o), 1)));
    const here = new MemoryReplica(made(LIMITS.batchRecordsMax));
    const there = new MemoryReplica(made(LIMITS.batchRecordsMax));
    // Behind two whole listings of equal records.
    there.apply(entry(version(3), 1));
    const { outcome, pulled } = runSession(here, there);
    expect(outcome).toMatchObject({ equal: true, rounds: 1, missingHere: 1, missingThere: 0 });
    expect(countersOf(pulled)).toEqual([3]);
  });

  test('session: differing segments that exceed one round are repaired in the next', () => {
    const count = LIMITS.sessionSegmentsMax + 100;
    const records = counters(1, count).map((segment) => entry(version(segment * SEGMENT), segment % 256));
    const here = new MemoryReplica(records);
    const there = new MemoryReplica();
    let listed = 0;
    const peer = peerWith(there, {
      // Never asked for a segment that is equal by now.
      list: (range) => {
        listed++;
        return there.list(range);
      },
    });
    // The listings of one side are enough to see the rounds; all of them would take the oracle minutes.
    const lookUp = new Map(records.map((entry) => [Math.floor(entry.version.counter / SEGMENT), entry]));
    here.list = ({ from }) => {
      const held = lookUp.get(Math.floor(from.counter / SEGMENT));
      return listing(held === undefined ? [] : [held]);
    };
    there.list = ({ from }) => {
      const held = lookUp.get(Math.floor(from.counter / SEGMENT));
      return listing(held !== undefined && there.get(held.version) !== undefined ? [held] : []);
    };
    const { outcome } = runSession(here, peer);
    expect(outcome).toMatchObject({ equal: true, rounds: 2, missingThere: count, missingHere: 0 });
    expect(listed).toBe(count);
  }, 60_000);

  test('session: the local copy is reported as complete once it has the initial remote records, despite ongoing writes', () => {
    const here = new MemoryReplica([record(1)]);
    const there = new MemoryReplica(counters(1, 3).map((counter) => record(counter)));
    let next = 1000;
    const busy = peerWith(there, {
      root: () => {
        there.apply(record(next++));
        return there.root();
      },
    });
    const { outcome } = runSession(here, busy);
    expect(outcome).toMatchObject({ equal: false, isCaughtUp: true });
    expect(here.get(version(3))).toBeDefined();
    expect(runSession(here, there).outcome).toMatchObject({ equal: true, isCaughtUp: true });
  });

  test('session: the local copy is reported as incomplete after partial rounds', () => {
    const there = new MemoryReplica([record(1), record(2)]);
    const peer = (list: Peer['list']) => peerWith(there, { list, apply: () => {} });
    // As if it had more than it ever lists.
    const endless = peer(({ from }) => listing([{ version: from, tag: tag(1) }], true));
    expect(runSession(new MemoryReplica(), endless).outcome).toMatchObject({ isCaughtUp: false });
  });

  test('session: stops at the round limit if the peer stores nothing', () => {
    const here = new MemoryReplica([record(1), record(2)]);
    const nothing = new MemoryReplica();
    const deaf: Peer = {
      root: () => nothing.root(),
      trim: () => {},
      purge: () => {},
      rows: () => new Uint8Array(0),
      list: () => listing([]),
      symbols: () => undefined,
      find: () => undefined,
      apply: () => {},
    };
    const { outcome, pushed } = runSession(here, deaf);
    expect(outcome).toMatchObject({ equal: false, rounds: LIMITS.sessionRoundsMax, missingHere: 0 });
    expect(pushed).toHaveLength(2 * LIMITS.sessionRoundsMax);
  });

  test('session: stops at the round and step limits if differences keep appearing', () => {
    const here = new MemoryReplica([record(1)]);
    let turn = 0;
    // Every answer differs from the last, in every row that was asked for.
    const liar: Peer = {
      root: () => ({
        root: new Uint8Array(ROW_BYTES).fill(++turn % 256),
        trimmedTo: 0,
        purgedTo: 0,
        retried: new Uint8Array(0),
      }),
      trim: () => {},
      purge: () => {},
      rows: (_, ranges) => {
        const indexes = ranges.flatMap(({ from, to }) => counters(from, Math.min(to, from + 300)));
        turn++;
        return indexedRows(
          indexes.slice(0, 4096).map((index) => [index, new Uint8Array(ROW_BYTES).fill(turn % 256)]),
        );
      },
      list: ({ from }) =>
        listing([{ version: { ...from, counter: from.counter + 1 }, tag: tag(++turn % 256) }]),
      symbols: () => undefined,
      find: () => undefined,
      apply: () => {},
    };
    const { outcome, steps } = runSession(here, liar);
    expect(outcome).toMatchObject({ equal: false, rounds: LIMITS.sessionRoundsMax });
    const perRound = 1 + DIGEST_LAYOUT.levels + (2 * LIMITS.sessionSegmentsMax) / 16;
    expect(steps).toBeLessThanOrEqual(LIMITS.sessionRoundsMax * perRound + 2);
  });

  test('session: requests for ranges and rows stay within the message limits', () => {
    const here = new MemoryReplica([record(1)]);
    const asked = { ranges: 0, rows: 0 };
    const wide: Peer = {
      root: () => ({
        root: new Uint8Array(ROW_BYTES),
        trimmedTo: 0,
        purgedTo: 0,
        retried: new Uint8Array(0),
      }),
      trim: () => {},
      purge: () => {},
      rows: (_, ranges) => {
        asked.rows = Math.max(asked.rows, ranges.length);
        const indexes = ranges.flatMap(({ from, to }) => counters(from, Math.min(to, from + 999)));
        return indexedRows(indexes.slice(0, 20_000).map((index) => [index, tag24]));
      },
      list: () => {
        asked.ranges++;
        return listing([]);
      },
      symbols: () => undefined,
      find: () => undefined,
      apply: () => {},
    };
    const { outcome } = runSession(here, wide, ONLY_COUNTS);
    expect(outcome.equal).toBe(false);
    expect(asked.rows).toBeLessThanOrEqual(LIMITS.rowsMax / DIGEST_LAYOUT.fanout);
    expect(asked.ranges).toBeLessThanOrEqual(LIMITS.sessionSegmentsMax);
  });
});

const tag24 = new Uint8Array(ROW_BYTES).fill(9);
let watermark = 0;

describe('session: malicious responses', () => {
  const honest = () => new MemoryReplica([record(1), record(300)]);
  const answering = (answers: Partial<Peer>) => peerWith(honest(), answers);

  test.each<[string, Partial<Peer>, string]>([
    ['rows that end inside a row', { rows: () => new Uint8Array(33) }, 'expected a multiple of 32'],
    [
      'rows that do not ascend',
      { rows: () => Uint8Array.from([...indexedRows([[5, tag24]]), ...indexedRows([[5, tag24]])]) },
      'does not ascend',
    ],
    ['a row of index 2^64 - 1', { rows: () => new Uint8Array(32).fill(255) }, 'is above 2^53 - 1'],
  ])('session: the kernel refuses %s from the peer', (_, answers, message) => {
    expect(() => runSession(new MemoryReplica(), answering(answers))).toThrow(message);
  });

  test.each<[string, Partial<Peer>]>([
    [
      'a listing that ends inside an entry',
      { list: () => ({ ...listing([]), entries: new Uint8Array(31) }) },
    ],
    ['a listing that does not ascend', { list: () => listing([entry(version(2)), entry(version(1))]) }],
    ['an empty listing marked as truncated', { list: () => listing([], true) }],
    [
      'an empty root',
      { root: () => ({ root: new Uint8Array(0), trimmedTo: 0, purgedTo: 0, retried: new Uint8Array(0) }) },
    ],
    [
      'an invalid watermark',
      { root: () => ({ root: tag24, trimmedTo: 0, purgedTo: Number.NaN, retried: new Uint8Array(0) }) },
    ],
    ['a row that was not asked for', { rows: () => indexedRows([[Number.MAX_SAFE_INTEGER, tag24]]) }],
    ['records outside the range', { list: () => listing([entry(version(2 ** 50), 3)]) }],
    ['an invalid counter', { list: () => ({ ...listing([]), entries: new Uint8Array(32).fill(255) }) }],
  ])('session: fails with an error when the peer sends %s', (_, answers) => {
    expect(() => runSession(new MemoryReplica(), answering(answers))).toThrow(
      expect.objectContaining({ code: 'MALFORMED' }),
    );
  });

  test.each<[string, Partial<Peer>]>([
    ['no rows', { rows: () => new Uint8Array(0) }],
    [
      'records that it does not hold',
      { list: ({ from }) => listing([entry({ ...from, counter: from.counter + 9 })]), find: () => undefined },
    ],
    [
      'an ever-increasing trim watermark',
      { root: () => ({ root: tag24, trimmedTo: ++watermark, purgedTo: 0, retried: new Uint8Array(0) }) },
    ],
    [
      'an ever-increasing purge watermark',
      { root: () => ({ root: tag24, trimmedTo: 0, purgedTo: ++watermark, retried: new Uint8Array(0) }) },
    ],
    ['a listing cut at its first entry, each time', { list: ({ from }) => listing([entry(from, 3)], true) }],
  ])('session: stops at its limit when the peer sends %s', (_, answers) => {
    const { outcome } = runSession(new MemoryReplica([record(7)]), answering(answers));
    expect(outcome.rounds).toBeLessThanOrEqual(LIMITS.sessionRoundsMax);
    expect(outcome.equal).toBe(false);
  });

  test('session: if the peer returns too few listings, the rest are handled in another round', () => {
    const here = new MemoryReplica([record(1), record(1000)]);
    const session = new AntiEntropySession(oracleKernel, { isBrief: true });
    session.onRoots(here.root(), new MemoryReplica().root());
    let step: SessionStep = { need: 'roots' };
    for (let level = DIGEST_LAYOUT.levels - 1; level >= 0; level--) {
      step = session.onRows(here.rows(level, [allRows(level)]), new Uint8Array(0));
    }
    if (step.need !== 'listings') throw new Error(`listings are next, not ${step.need}`);
    const [first, second] = step.ranges.map((range) => here.list(range));
    if (first === undefined || second === undefined) throw new Error('two segments differ');
    // Only what both sides listed was compared.
    expect(session.onListings([first, second], [listing([])])).toMatchObject({ need: 'transfer' });
    expect(session.onCopied(0)).toEqual({ need: 'roots' });
    expect(session.onRoots(here.root(), here.root())).toMatchObject({
      need: 'nothing',
      outcome: { missingThere: 1, recordsCompared: 1 },
    });
  });

  test('session: arbitrary responses end in an error or at the session limit (random responses)', async () => {
    const index = fc.oneof(fc.nat(20), fc.maxSafeNat());
    const rows = fc.oneof(
      fc.uint8Array({ maxLength: 70 }),
      fc
        .uniqueArray(index, { maxLength: 8 })
        .map((indexes) => indexedRows(indexes.map((index) => [index, tag24]))),
    );
    const list = fc.oneof(
      fc.record({
        entries: fc.uint8Array({ maxLength: 70 }),
        truncated: fc.boolean(),
        trimmedTo: fc.nat(3),
        head: fc.nat(3),
      }),
      fc
        .tuple(fc.uniqueArray(fc.integer({ min: 1, max: 1000 }), { maxLength: 4 }), fc.boolean(), fc.nat(2))
        .map(([found, truncated, byte]) =>
          listing(
            found.sort((a, b) => a - b).map((counter) => entry(version(counter), byte)),
            truncated,
          ),
        ),
    );
    const root = fc.record({
      root: fc.oneof(
        fc.uint8Array({ minLength: ROW_BYTES, maxLength: ROW_BYTES }),
        fc.uint8Array({ maxLength: 30 }),
      ),
      trimmedTo: fc.nat(3),
      purgedTo: fc.nat(3),
    });
    const endless = { minLength: Number.POSITIVE_INFINITY };
    const answers = fc.record({
      roots: fc.iterator(root, endless),
      rows: fc.iterator(rows, endless),
      lists: fc.iterator(list, endless),
    });
    const next = <T>(stream: Iterator<T>): T => {
      const { value, done } = stream.next();
      if (done === true) throw new Error('the stream does not end');
      return value;
    };
    await fc.assert(
      fc.property(answers, fc.boolean(), ({ roots, rows, lists }, onlyCounts) => {
        const hostile: Peer = {
          root: () => ({ ...next(roots), retried: new Uint8Array(0) }),
          trim: () => {},
          purge: () => {},
          rows: () => next(rows),
          list: () => next(lists),
          symbols: () => undefined,
          find: () => undefined,
          apply: () => {},
        };
        try {
          const { outcome } = runSession(honest(), hostile, { onlyCounts });
          expect(outcome.rounds).toBeLessThanOrEqual(LIMITS.sessionRoundsMax);
        } catch (error) {
          // The kernel calls malformed rows misuse; everything else has a code.
          if (!(error instanceof MendlogError)) expect(error).toBeInstanceOf(TypeError);
        }
      }),
      { numRuns: 150 },
    );
  });
});
