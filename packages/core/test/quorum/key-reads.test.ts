// The key read state machine. Each test drives the events by hand.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { itemsOf } from '../../src/protocol/packed.ts';
import type { Level } from '../../src/quorum/consistency-levels.ts';
import type { KeyOutcome, ReadRepairMode } from '../../src/quorum/key-reads/key-read-request.ts';
import { KeyReadCoordinator } from '../../src/quorum/key-reads/read-and-repair-keys.ts';
import { putKey, type RecordKey } from '../../src/record/record-key.ts';
import { type Held, HeldReadPorts, putFrame, ReadEvents } from './held-read-ports.ts';

interface Asked {
  readonly keys?: readonly RecordKey[];
  readonly level?: Level;
  readonly repair?: ReadRepairMode;
  readonly bytesMax?: number;
}

const K = putKey('k');
const OLD: Held = { counter: 3 };
const NEW: Held = { counter: 9 };

function setUp(primaries?: readonly string[]) {
  const ports = new HeldReadPorts(primaries);
  const reads = new KeyReadCoordinator(ports);
  const events = new ReadEvents(ports, reads);
  /** Outcomes come into the array when the request is answered. */
  const submit = ({ keys = [K], level = 'QUORUM', repair = 'blocking', bytesMax }: Asked = {}) => {
    const outcomes: KeyOutcome[] = [];
    const questions = keys.map((key) => ({ partition: 'p', key }));
    const bounded = bytesMax === undefined ? {} : { bytesMax };
    reads.submit({ questions, levelOf: () => level, repair, ...bounded }, (answered) =>
      outcomes.push(...answered),
    );
    return outcomes;
  };
  const read = (asked: Asked = {}) => {
    const outcomes = submit(asked);
    events.turn();
    return outcomes;
  };
  return { ports, reads, events, submit, read };
}

const found = (held: { counter: number; value?: string }, repaired = false) => ({
  ok: true,
  frame: putFrame(held),
  repaired,
});
const ABSENT = { ok: true, frame: undefined, repaired: false };
const failed = (code: string) => ({ ok: false, error: { code } });

describe('key reads: replica selection and results', () => {
  test('key reads: queries as many replicas as the level requires, local node first, and requests records only from that node (n=3, r=2)', () => {
    const { ports, events, read } = setUp(['b', 'c', 'a']);
    const outcomes = read();
    expect(ports.asks.map(({ node, withRecords }) => [node, withRecords])).toEqual([
      ['a', true],
      ['b', false],
    ]);
    events.answer('a', NEW);
    expect(outcomes).toEqual([]);
    events.answer('b', NEW);
    expect(outcomes).toEqual([found(NEW)]);
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: a replica that may be recovering is queried last (n=3, r=2)', () => {
    const { ports, read } = setUp();
    ports.newStores.add('a');
    read();
    expect(ports.asks.map(({ node }) => node)).toEqual(['b', 'c']);
    ports.asks.length = 0;
    ports.down.add('b');
    read();
    expect(ports.asks.map(({ node }) => node)).toEqual(['c', 'a']);
  });

  test('key reads: a read switches to the new replicas if the replica set changes', () => {
    const { ports, events, read } = setUp(['a']);
    const outcomes = read();
    ports.replicas = ['a', 'b', 'c'];
    // It knows better than the read does.
    events.answer('a', 'no vote');
    events.turn();
    expect(ports.asks.map(({ node, replicas }) => [node, replicas])).toEqual([
      ['a', 3],
      ['b', 3],
    ]);
    events.answer('a', 'absent');
    events.answer('b', 'absent');
    expect(outcomes).toEqual([ABSENT]);
  });

  test('key reads: a recovering replica is replaced, or else named in the error (n=3, r=2)', () => {
    const { ports, events, read } = setUp();
    const outcomes = read();
    events.answer('a', NEW);
    events.answer('b', 'no vote');
    events.turn();
    expect(ports.asks.map(({ node }) => node)).toEqual(['a', 'c']);
    events.answer('a', NEW);
    events.answer('c', 'no vote');
    events.turn();
    expect(outcomes).toMatchObject([
      {
        ok: false,
        error: { code: 'UNAVAILABLE', details: { needed: 2, missing: ['b', 'c'], withoutVote: ['b', 'c'] } },
      },
    ]);
    expect([ports.asks, ports.timers.size]).toEqual([[], 0]);
  });

  test('key reads: only the keys that a replica is recovering are queried elsewhere (n=3, r=2)', () => {
    const { ports, events, read } = setUp();
    const outcomes = read({ keys: [K, putKey('l')] });
    events.answer('a', 'absent');
    events.answer('b', (place) => (place === 0 ? 'no vote' : 'absent'));
    events.turn();
    expect(ports.asks.map(({ node, questions }) => [node, questions.length])).toEqual([
      ['a', 1],
      ['c', 1],
    ]);
    for (const node of ['a', 'c']) events.answer(node, NEW);
    expect(outcomes).toEqual([found(NEW), ABSENT]);
  });

  test('key reads: a read restarts without a node whose store was replaced, in any phase', () => {
    const stages: readonly ((events: ReadEvents) => void)[] = [
      () => {},
      (events) => events.answer('b', NEW),
      (events) => {
        events.answer('b', NEW);
        events.answer('a', OLD);
      },
    ];
    for (const stage of stages) {
      const { ports, reads, events, read } = setUp();
      const outcomes = read();
      stage(events);
      ports.asks.length = 0;
      ports.repairs.length = 0;
      reads.onStoreReplaced('b');
      events.turn();
      expect(ports.asks.map(({ node }) => node)).toEqual(['a', 'c']);
      for (const node of ['a', 'c']) events.answer(node, OLD);
      expect(outcomes).toEqual([found(OLD)]);
      expect(ports.timers.size).toBe(0);
    }
  });

  test('key reads: a replaced store does not affect reads that did not query it', () => {
    const { ports, reads, events, read } = setUp();
    const outcomes = read();
    reads.onStoreReplaced('c');
    expect(ports.isScheduled).toBe(false);
    for (const node of ['a', 'b']) events.answer(node, OLD);
    expect(outcomes).toEqual([found(OLD)]);
  });

  test('key reads: a missing key is reported as absent', () => {
    const { events, read } = setUp();
    const outcomes = read();
    for (const node of ['a', 'b']) events.answer(node, 'absent');
    expect(outcomes).toEqual([ABSENT]);
  });

  test('key reads: reads from one event-loop iteration are batched by level', () => {
    const { ports, submit, events } = setUp();
    for (const level of ['QUORUM', 'ONE', 'QUORUM'] as const) submit({ level });
    events.turn();
    expect(ports.asks.map(({ node, questions }) => [node, questions.length])).toEqual([
      ['a', 2],
      ['b', 2],
      ['a', 1],
    ]);
  });

  test('key reads: a record at or below the trim watermark of any queried replica is absent', () => {
    const { events, read } = setUp();
    const outcomes = read();
    events.answer('a', NEW);
    events.answer('b', 'absent', { trimmedTo: 9 });
    expect(outcomes).toEqual([ABSENT]);
  });

  test('key reads: a record is absent if another queried replica has purged past it and does not hold it', () => {
    const { events, ports, read } = setUp();
    const outcomes = read();
    // One response predates the purge and one follows it, so neither has the tombstone.
    events.answer('a', NEW);
    events.answer('b', 'absent', { purgedTo: NEW.counter });
    expect(outcomes).toEqual([ABSENT]);
    expect(ports.repairs).toEqual([]);
  });

  test('key reads: a record is returned if it is above the purge watermark, or held by a replica that has purged past it', () => {
    const { events, read, ports } = setUp();
    const above = read();
    events.answer('a', NEW);
    events.answer('b', 'absent', { purgedTo: NEW.counter - 1 });
    events.accept('b');
    ports.elapsed += 1000;
    const held = read();
    events.answer('a', NEW, { purgedTo: NEW.counter });
    events.answer('b', 'absent', { purgedTo: NEW.counter });
    events.accept('b');
    for (const outcomes of [above, held])
      expect(outcomes).toMatchObject([{ ok: true, frame: putFrame(NEW) }]);
  });

  test('key reads: fails with UNAVAILABLE if too few replicas are up, and TOO_FEW_NODES if too few exist', () => {
    const { ports, read } = setUp();
    ports.down.add('b').add('c');
    expect(read()).toMatchObject([
      { ok: false, error: { code: 'UNAVAILABLE', details: { needed: 2, missing: ['b', 'c'] } } },
    ]);
    expect(read({ level: { r: 4, w: 1 } })).toMatchObject([failed('TOO_FEW_NODES')]);
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: a replica that fails or responds incompletely is replaced, with READ_TIMEOUT when none is left', () => {
    const { ports, events, read } = setUp();
    const outcomes = read();
    events.failAsk('b');
    events.answer('c', NEW);
    events.failAsk('a');
    expect(outcomes).toMatchObject([failed('READ_TIMEOUT')]);
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: an "unknown" response neither counts toward the quorum nor means absent', () => {
    const { ports, events, read } = setUp();
    const outcomes = read();
    events.answer('a', 'unknown');
    events.answer('b', 'absent');
    expect(outcomes).toEqual([]);
    events.turn();
    expect(ports.asks.map(({ node }) => node)).toEqual(['b', 'c']);
    events.answer('b', 'absent');
    events.answer('c', NEW);
    events.answer('c', NEW);
    events.accept('b');
    expect(outcomes).toEqual([found(NEW, true)]);
  });

  test('key reads: a quorum read fails if two of three replicas respond "unknown"', () => {
    const { events, read } = setUp();
    const outcomes = read();
    events.answer('a', 'unknown');
    events.answer('b', 'unknown');
    events.turn();
    events.answer('b', 'unknown');
    events.answer('c', NEW);
    events.turn();
    expect(outcomes).toMatchObject([failed('READ_TIMEOUT')]);
  });

  test('key reads: only the keys that a replica reports as unknown are read from another replica', () => {
    const { ports, events, submit } = setUp();
    const [first, second] = [submit(), submit()];
    events.turn();
    events.answer('a', (place) => (place === 0 ? 'unknown' : NEW));
    events.answer('b', NEW);
    expect([first, second]).toEqual([[], [found(NEW)]]);
    events.turn();
    expect(ports.asks.map(({ node, questions }) => [node, questions.length])).toEqual([
      ['b', 1],
      ['c', 1],
    ]);
    for (const node of ['b', 'c']) events.answer(node, NEW);
    expect(first).toEqual([found(NEW)]);
  });
});

describe('key reads: fetching and read repair', () => {
  test('key reads: the record is fetched from a replica that holds it, and stale replicas are repaired before the response', () => {
    const { ports, events, read } = setUp();
    const outcomes = read();
    events.answer('a', OLD);
    events.answer('b', NEW);
    expect(ports.asks.map(({ node, withRecords }) => [node, withRecords])).toEqual([['b', true]]);
    events.answer('b', NEW);
    expect(outcomes).toEqual([]);
    const repair = events.accept('a');
    expect(repair.groups.flatMap((group) => [...itemsOf(group)])).toEqual([putFrame(NEW)]);
    expect(outcomes).toEqual([found(NEW, true)]);
  });

  test('key reads: a newer record found during the fetch is sent to all other queried replicas', () => {
    const { ports, events, read } = setUp(['a', 'b', 'c', 'd', 'e']);
    const outcomes = read();
    events.answer('a', OLD);
    events.answer('b', NEW);
    events.answer('c', NEW);
    events.answer('b', { counter: 12 });
    expect(ports.repairs.map(({ node }) => node)).toEqual(['a', 'c']);
    for (const node of ['c', 'a']) events.accept(node);
    expect(outcomes).toEqual([found({ counter: 12 }, true)]);
  });

  test('key reads: a holder that fails or has lost the record is excluded from the retry', () => {
    for (const leave of [
      (events: ReadEvents) => events.failAsk('b'),
      (events: ReadEvents) => events.answer('b', 'absent'),
      (events: ReadEvents) => events.answer('b', NEW, { withoutFrames: () => true }),
      (events: ReadEvents) => events.answer('b', OLD),
    ]) {
      const { ports, events, read } = setUp();
      const outcomes = read();
      events.answer('a', OLD);
      events.answer('b', NEW);
      leave(events);
      events.turn();
      expect(ports.asks.map(({ node }) => node)).toEqual(['a', 'c']);
      events.answer('a', OLD);
      events.answer('c', OLD);
      expect(outcomes).toEqual([found(OLD)]);
      expect(ports.timers.size).toBe(0);
    }
  });

  test('key reads: after a failed repair the read restarts without that node', () => {
    const { ports, events, read } = setUp();
    const outcomes = read();
    events.answer('a', NEW);
    events.answer('b', OLD);
    events.answer('c', OLD);
    events.failRepair('b');
    expect(outcomes).toEqual([]);
    events.turn();
    expect(ports.asks.map(({ node }) => node)).toEqual(['a', 'c']);
    events.answer('a', NEW);
    events.answer('c', 'absent');
    events.accept('c');
    expect(outcomes).toEqual([found(NEW, true)]);
  });

  test('key reads: async repair responds before repairing, and disabled repair sends nothing', () => {
    const { ports, events, read } = setUp();
    for (const [repair, repairs] of [
      ['async', 1],
      ['off', 0],
    ] as const) {
      ports.repairs.length = 0;
      const outcomes = read({ repair });
      events.answer('a', NEW);
      events.answer('b', OLD);
      expect(outcomes).toEqual([found(NEW)]);
      expect(ports.repairs).toHaveLength(repairs);
    }
    // What becomes of such a repair is nobody's concern.
    ports.repairs.push({ id: 1000, node: 'b', groups: [] });
    events.failRepair('b');
    expect(ports.timers.size).toBe(0);
  });
});

describe('key reads: querying an extra replica during read repair', () => {
  /** A read of each key that `a` holds and `b` is being given. */
  function repairing(asked: Asked = {}) {
    const set = setUp();
    const outcomes = set.read(asked);
    set.events.answer('a', NEW);
    set.events.answer('b', OLD);
    return { ...set, outcomes };
  }

  test.each(['stored', 'failed', 'never reported'])(
    'key reads: the read does not wait for the repair if the extra replica holds the record (the repair is %s)',
    (fate) => {
      const { ports, events, outcomes } = repairing();
      expect(ports.asks.map(({ node, withRecords }) => [node, withRecords])).toEqual([['c', false]]);
      events.answer('c', NEW);
      expect(outcomes).toEqual([found(NEW, true)]);
      expect(ports.timers.size).toBe(0);
      if (fate === 'stored') events.accept('b');
      else if (fate === 'failed') events.failRepair('b');
      events.turn();
      expect([outcomes.length, ports.asks]).toEqual([1, []]);
    },
  );

  const lacks: readonly [string, (events: ReadEvents) => void][] = [
    ['lacks the record', (events) => events.answer('c', 'absent')],
    ['holds an older record', (events) => events.answer('c', OLD)],
    ['holds a newer record', (events) => events.answer('c', { counter: 12 })],
    ['has trimmed past the record', (events) => events.answer('c', NEW, { trimmedTo: 9 })],
    ['responds "unknown"', (events) => events.answer('c', 'unknown')],
    ['is recovering', (events) => events.answer('c', 'no vote')],
    ['fails', (events) => events.failAsk('c')],
    ['does not respond', () => {}],
  ];
  test.each(lacks)(
    'key reads: the read waits for the repair to be flushed if the extra replica %s',
    (_, answer) => {
      const { ports, events, outcomes } = repairing();
      answer(events);
      events.turn();
      expect(outcomes).toEqual([]);
      events.accept('b');
      expect(outcomes).toEqual([found(NEW, true)]);
      expect([ports.timers.size, ports.repairs]).toEqual([0, []]);
      if (ports.asks.length > 0) events.answer('c', OLD);
      expect([outcomes.length, ports.isScheduled]).toEqual([1, false]);
    },
  );

  test('key reads: the read waits for the repair if the extra replica responds for too few keys', () => {
    const { ports, reads, events, outcomes } = repairing();
    reads.onResponse(ports.asks[0]?.id ?? 0, { states: [], trimmedTo: [], purgedTo: [], frames: [] });
    expect(outcomes).toEqual([]);
    events.accept('b');
    expect(outcomes).toEqual([found(NEW, true)]);
  });

  test('key reads: if the repair fails first, the read restarts without that node', () => {
    const { ports, events, outcomes } = repairing();
    events.failRepair('b');
    // Its response no longer counts, because the read restarts.
    events.answer('c', NEW);
    expect(outcomes).toEqual([]);
    events.turn();
    expect(ports.asks.map(({ node }) => node)).toEqual(['a', 'c']);
    for (const node of ['a', 'c']) events.answer(node, NEW);
    expect(outcomes).toEqual([found(NEW)]);
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: the extra replica is queried only for the keys under repair, and must hold all of them (2 of 3 keys)', () => {
    for (const held of [2, 1]) {
      const { ports, events, read } = setUp();
      const outcomes = read({ keys: [K, K, K] });
      events.answer('a', NEW);
      events.answer('b', (place) => (place === 1 ? NEW : 'absent'));
      expect(ports.asks.map(({ questions }) => questions.length)).toEqual([2]);
      events.answer('c', (place) => (place < held ? NEW : 'absent'));
      const done = [found(NEW, true), found(NEW), found(NEW, true)];
      expect(outcomes).toEqual(held === 2 ? done : []);
      events.accept('b');
      expect(outcomes).toEqual(done);
    }
  });

  test('key reads: the extra replica need not hold a key whose repair has already finished (two replicas each lack one key)', () => {
    const { events, read } = setUp();
    const outcomes = read({ keys: [K, K] });
    events.answer('a', (place) => (place === 0 ? NEW : OLD));
    events.answer('b', (place) => (place === 0 ? OLD : NEW));
    events.answer('b', NEW);
    events.accept('a');
    expect(outcomes).toEqual([]);
    events.answer('c', (place) => (place === 0 ? NEW : OLD));
    expect(outcomes).toEqual([found(NEW, true), found(NEW, true)]);
  });

  test('key reads: reads whose repair fails restart, and the extra replica completes the quorum for the rest (two replicas each lack one key)', () => {
    const { ports, events, read, submit } = setUp();
    const [first, second] = [submit(), submit()];
    events.turn();
    events.answer('a', (place) => (place === 0 ? NEW : OLD));
    events.answer('b', (place) => (place === 0 ? OLD : NEW));
    events.answer('b', NEW);
    events.failRepair('b');
    events.answer('c', (place) => (place === 0 ? OLD : NEW));
    expect([first, second]).toEqual([[], [found(NEW, true)]]);
    events.turn();
    expect(ports.asks.map(({ node }) => node)).toEqual(['a', 'c']);
    for (const node of ['a', 'c']) events.answer(node, NEW);
    expect(first).toEqual([found(NEW)]);
    expect(read()).toEqual([]);
  });

  test('key reads: reads wait for their repairs once the limit of background repairs is reached', () => {
    const { ports, events, read } = setUp();
    const answerWith = (held: Held) => {
      const outcomes = read();
      events.answer('a', NEW);
      events.answer('b', held);
      return outcomes;
    };
    for (let repair = 0; repair < LIMITS.unansweredReadRoundsMax; repair++) {
      answerWith(OLD);
      events.answer('c', NEW);
    }
    expect(ports.repairs).toHaveLength(LIMITS.unansweredReadRoundsMax);
    const outcomes = answerWith(OLD);
    expect([ports.asks, outcomes]).toEqual([[], []]);
    for (const end of [() => events.accept('b'), () => events.failRepair('b')]) {
      end();
      answerWith(OLD);
      expect(ports.asks.map(({ node }) => node)).toEqual(['c']);
      events.answer('c', NEW);
    }
    expect(answerWith(NEW)).toEqual([found(NEW)]);
    while (ports.repairs.length > 0) events.accept('b');
    expect(outcomes).toEqual([found(NEW, true)]);
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: READ_TIMEOUT names the replica being repaired, not the extra replica', () => {
    const { events, outcomes } = repairing();
    events.timeUp();
    expect(outcomes).toMatchObject([{ error: { message: 'b did not respond in time' } }]);
  });

  test('key reads: the latency of the extra replica does not affect the speculation threshold', () => {
    const { ports, events, read } = setUp();
    for (let round = 0; round < 200; round++) {
      read();
      events.answer('a', NEW);
      ports.elapsed += 20;
      events.answer('b', OLD);
      ports.elapsed += 500;
      events.answer('c', NEW);
      events.accept('b');
    }
    read();
    expect(ports.lateAfterMs).toBeGreaterThanOrEqual(20);
    expect(ports.lateAfterMs).toBeLessThan(40);
  });

  test('key reads: a read restarts if the store of the extra replica is replaced', () => {
    const { ports, reads, events, outcomes } = repairing();
    reads.onStoreReplaced('c');
    events.answer('c', NEW);
    expect(outcomes).toEqual([]);
    events.turn();
    for (const node of ['a', 'b']) events.answer(node, NEW);
    expect(outcomes).toEqual([found(NEW)]);
    expect(ports.timers.size).toBe(0);
  });

  const nobody: readonly [string, () => readonly unknown[]][] = [
    ['all replicas were already queried', () => allAsked().ports.asks],
    ['repair is async', () => repairing({ repair: 'async' }).ports.asks],
    ['repair is off', () => repairing({ repair: 'off' }).ports.asks],
    ['two replicas lack the record', () => lackedByTwo().ports.asks],
    ['no other replica is up', () => withOneDown().ports.asks],
  ];
  test.each(nobody)('key reads: no extra replica is queried (%s)', (_, asks) => {
    expect(asks()).toEqual([]);
  });

  function allAsked() {
    const set = repairing({ level: 'ALL' });
    set.events.answer('c', NEW);
    expect(set.ports.repairs).toHaveLength(1);
    return set;
  }

  function lackedByTwo() {
    const set = setUp(['a', 'b', 'c', 'd', 'e']);
    set.read();
    for (const [node, held] of [
      ['a', NEW],
      ['b', OLD],
      ['c', OLD],
    ] as const)
      set.events.answer(node, held);
    expect(set.ports.repairs).toHaveLength(2);
    return set;
  }

  function withOneDown() {
    const set = setUp();
    set.ports.down.add('c');
    set.read();
    set.events.answer('a', NEW);
    set.events.answer('b', OLD);
    expect(set.ports.repairs).toHaveLength(1);
    return set;
  }
});

describe('key reads: slow replicas and timeouts', () => {
  test('key reads: a slow round requests records from one more replica, and the first quorum of responses is used', () => {
    const { ports, events, read } = setUp();
    const outcomes = read();
    events.isSlow();
    expect(ports.asks.map(({ node, withRecords }) => [node, withRecords])).toEqual([
      ['a', true],
      ['b', false],
      ['c', true],
    ]);
    events.answer('c', NEW);
    events.answer('a', NEW);
    expect(outcomes).toEqual([found(NEW)]);
    // Too late for anything.
    events.answer('b', { counter: 20 });
    expect(ports.asks).toEqual([]);
  });

  test('key reads: a slow round keeps waiting if there is no other replica to query', () => {
    const { ports, events, read } = setUp();
    const outcomes = read({ level: 'ALL' });
    events.isSlow();
    expect(ports.asks).toHaveLength(3);
    for (const node of ['a', 'b', 'c']) events.answer(node, 'absent');
    expect(outcomes).toEqual([ABSENT]);
  });

  test.each(['asking', 'fetching', 'repairing'])(
    'key reads: READ_TIMEOUT names the replicas that did not respond, and late responses are ignored (%s)',
    (phase) => {
      const { ports, events, read } = setUp();
      const outcomes = read();
      if (phase !== 'asking')
        for (const [node, held] of [
          ['a', OLD],
          ['b', NEW],
        ] as const)
          events.answer(node, held);
      if (phase === 'repairing') {
        events.answer('b', NEW);
        events.failAsk('c');
      }
      events.timeUp();
      expect(outcomes).toMatchObject([failed('READ_TIMEOUT')]);
      expect(ports.timers.size).toBe(0);
      if (phase === 'repairing') events.accept('a');
      else events.answer('b', NEW);
      events.turn();
      expect(outcomes).toHaveLength(1);
      expect(ports.asks.length + ports.repairs.length).toBe(phase === 'asking' ? 1 : 0);
    },
  );
});

describe('key reads: speculative requests', () => {
  test('key reads: the speculation threshold is the 99th percentile of earlier remote response times', () => {
    const { ports, events, read } = setUp();
    for (let round = 0; round < 100; round++) {
      read();
      events.answer('a', 'absent');
      ports.elapsed += 8;
      events.answer('b', 'absent');
    }
    read();
    expect(ports.lateAfterMs).toBeGreaterThanOrEqual(8);
    expect(ports.lateAfterMs).toBeLessThan(10);
  });

  test('key reads: at most a tenth of the rounds send a speculative request, unless a replica is unresponsive', () => {
    const { ports, reads, events, read } = setUp();
    let rounds = 0;
    for (; rounds < 200; rounds++) {
      read();
      ports.elapsed += 30;
      reads.onSlow(rounds + 1);
      for (const node of ['a', 'b']) events.answer(node, 'absent');
      ports.asks.length = 0;
    }
    expect(reads.speculative).toBeGreaterThanOrEqual(20);
    expect(reads.speculative).toBeLessThanOrEqual(30);
    const outcomes = read();
    ports.elapsed += 60;
    reads.onSlow(rounds + 1);
    for (const node of ['a', 'c']) events.answer(node, 'absent');
    expect(outcomes).toEqual([ABSENT]);
  });
});

describe('key reads: bounds', () => {
  test('key reads: fails with OVERLOADED at the limit of queued and in-flight reads, until some complete', () => {
    const { events, read } = setUp();
    const keys = new Array<RecordKey>(LIMITS.readQueueMax).fill(K);
    const outcomes = read({ keys });
    expect(read()).toMatchObject([failed('OVERLOADED')]);
    for (const node of ['a', 'b']) events.answer(node, 'absent');
    expect(read()).toEqual([]);
    expect(outcomes).toEqual([]);
  });

  test('key reads: reads queue up and are batched while many rounds are in flight', () => {
    const { ports, events, read } = setUp();
    const first = Array.from({ length: LIMITS.readRoundsMax }, () => read({ level: 'ONE' }));
    const more = Array.from({ length: 3 }, () => read({ level: 'ONE' }));
    expect(ports.asks).toHaveLength(LIMITS.readRoundsMax);
    events.answer('a', 'absent');
    events.turn();
    expect(ports.asks.at(-1)?.questions).toHaveLength(3);
    while (ports.asks.length > 0) events.answer('a', 'absent');
    expect([...first, ...more]).toEqual(new Array(LIMITS.readRoundsMax + 3).fill([ABSENT]));
  });

  test('key reads: a slow round lets another round start, up to the limit of outstanding rounds', () => {
    const { ports, reads, events, read } = setUp();
    for (let round = 0; round < LIMITS.unansweredReadRoundsMax; round++) {
      read();
      reads.onSlow(round + 1);
      events.turn();
    }
    expect(ports.timers.size).toBe(LIMITS.unansweredReadRoundsMax);
    read();
    expect(ports.timers.size).toBe(LIMITS.unansweredReadRoundsMax);
    reads.onTimeout(1);
    events.turn();
    expect(ports.timers.size).toBe(LIMITS.unansweredReadRoundsMax);
    expect(reads.queued).toBe(0);
  });

  test('key reads: fails with OVERLOADED while the oldest queued read has waited too long', () => {
    const { ports, reads, events, read } = setUp();
    for (let round = 0; round <= LIMITS.readRoundsMax; round++) read({ level: 'ONE' });
    ports.elapsed = LIMITS.queueWaitMsMax + 1;
    reads.pump();
    expect(reads.isOverloaded).toBe(true);
    expect(read()).toMatchObject([failed('OVERLOADED')]);
    events.answer('a', 'absent');
    events.turn();
    expect(reads.isOverloaded).toBe(false);
    expect(read()).toEqual([]);
  });

  test('key reads: no request has more queries than a replica accepts', () => {
    const { ports, read } = setUp();
    read({ keys: new Array<RecordKey>(LIMITS.rangesMax + 1).fill(K), level: 'ONE' });
    expect(ports.asks.map(({ questions }) => questions.length)).toEqual([LIMITS.rangesMax, 1]);
  });

  test.each([
    ['empty', 0, 0],
    ['a put key with empty text', 1, 1],
    ['text that is too long', 1, LIMITS.keyBytesMax + 2],
    ['an append key that is too short', 2, 16],
    ['an unknown namespace', 3, 5],
  ])(
    'key reads: an invalid key is BAD_REQUEST and does not affect other reads (%s)',
    (_, namespace, length) => {
      const { ports, read } = setUp();
      const bytes = new Uint8Array(length).fill(65);
      if (length > 0) bytes[0] = namespace;
      const outcomes = read({ keys: [bytes] });
      expect(outcomes).toMatchObject([failed('BAD_REQUEST')]);
      expect(ports.asks).toEqual([]);
    },
  );

  test('key reads: records that do not fit in a response are requested again from the same holder', () => {
    const { ports, events, submit } = setUp();
    const all = Array.from({ length: 5 }, () => submit());
    events.turn();
    // One record fits an answer.
    const oneFits = { withoutFrames: (place: number) => place > 0 };
    for (let turn = 0; turn < 3; turn++) {
      events.answer('a', NEW, oneFits);
      events.answer('b', NEW);
      if (ports.asks.length > 0) events.answer('a', NEW, oneFits);
      events.turn();
    }
    expect(all).toEqual(all.map(() => [found(NEW)]));
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: keys beyond the byte limit of a request are TOO_LARGE, but at least one is returned', () => {
    const { ports, events, read } = setUp();
    const outcomes = read({ keys: [K, K, K, K], bytesMax: 2 * putFrame(NEW).length });
    for (const node of ['a', 'b']) events.answer(node, NEW);
    expect(outcomes).toMatchObject([found(NEW), found(NEW), failed('TOO_LARGE'), failed('TOO_LARGE')]);
    const least = read({ keys: [K, K], bytesMax: 1 });
    events.answer('a', NEW, { withoutFrames: (place) => place > 0 });
    events.answer('b', NEW);
    events.answer('a', NEW, { withoutFrames: () => false });
    expect(least).toMatchObject([found(NEW), failed('TOO_LARGE')]);
    expect(ports.timers.size).toBe(0);
  });

  test('key reads: the first key is returned although a later one has filled the response', () => {
    const { events, read } = setUp();
    const outcomes = read({ keys: [K, K], bytesMax: 1 });
    events.answer('a', NEW);
    events.answer('b', (place) => (place === 0 ? OLD : NEW));
    events.accept('b');
    expect(outcomes[0]).toMatchObject(found(NEW, true));
  });

  test('key reads: omitted records are not fetched once the request has reached its byte limit', () => {
    const { ports, events, read } = setUp();
    const outcomes = read({ keys: [K, K, K], bytesMax: 1 });
    events.answer('a', NEW, { withoutFrames: (place) => place > 0 });
    events.answer('b', NEW);
    events.answer('a', NEW, { withoutFrames: (place) => place > 0 });
    events.turn();
    expect(outcomes).toMatchObject([found(NEW), failed('TOO_LARGE'), failed('TOO_LARGE')]);
    expect(ports.asks).toEqual([]);
  });

  test('key reads: repairs are split to fit the message size limit', () => {
    const { ports, events, read } = setUp();
    const large = { counter: 9, value: 'x'.repeat(LIMITS.valueBytesMax) };
    const outcomes = read({ keys: new Array<RecordKey>(5).fill(K) });
    events.answer('a', large);
    events.answer('b', 'absent');
    const bytes = ports.repairs.map(({ groups }) =>
      groups.reduce((sum, group) => sum + group.bytes.length, 0),
    );
    expect(Math.max(...bytes)).toBeLessThan(LIMITS.messageBytesMax / 2);
    expect(bytes.reduce((sum, one) => sum + one)).toBe(5 * putFrame(large).length);
    for (const { node } of [...ports.repairs]) events.accept(node);
    expect(outcomes).toMatchObject(outcomes.map(() => ({ ok: true, repaired: true })));
    expect(outcomes).toHaveLength(5);
  });
});

describe('key reads: any order of events', () => {
  const NAMES = ['read', 'turn', 'answer', 'failAsk', 'accept', 'failRepair', 'slow', 'timeUp', 'flip'];
  const HELD: readonly Held[] = ['absent', 'unknown', OLD, NEW, { counter: 12 }];

  test('key reads: each read completes exactly once and leaks no state (random events)', async () => {
    const step = fc.tuple(fc.constantFrom(...NAMES), fc.nat(100));
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
        const { ports, events, submit } = setUp();
        const all: { readonly outcomes: KeyOutcome[]; readonly keys: number }[] = [];
        const perform = (what: string, pick: number) => {
          const asked = ports.asks[pick % ports.asks.length]?.node;
          const given = ports.repairs[pick % ports.repairs.length]?.node;
          const isHeld = (place: number) => HELD[(pick + place) % HELD.length] ?? 'absent';
          if (what === 'read') {
            const keys = 1 + (pick % 3);
            const level = (['ONE', 'QUORUM', 'ALL'] as const)[pick % 3] ?? 'ONE';
            const repair = (['blocking', 'async', 'off'] as const)[pick % 3] ?? 'off';
            all.push({
              outcomes: submit({ keys: new Array(keys).fill(K), level, repair, bytesMax: pick }),
              keys,
            });
          } else if (what === 'turn') events.turn();
          else if (what === 'answer' && asked !== undefined)
            events.answer(asked, isHeld, { trimmedTo: pick % 7, withoutFrames: (place) => place > pick % 3 });
          else if (what === 'failAsk' && asked !== undefined) events.failAsk(asked);
          else if (what === 'accept' && given !== undefined) events.accept(given);
          else if (what === 'failRepair' && given !== undefined) events.failRepair(given);
          else if (what === 'slow' && ports.timers.size > 0) events.isSlow();
          else if (what === 'timeUp' && ports.timers.size > 0) events.timeUp();
          else if (what === 'flip') {
            const node = pick % 2 === 0 ? 'b' : 'c';
            if (!ports.down.delete(node)) ports.down.add(node);
          }
        };
        for (const [what, pick] of steps) perform(what, pick);
        // What is asked is answered in any case.
        const isOver = () => ports.timers.size === 0 && !ports.isScheduled && ports.repairs.length === 0;
        for (let left = 2000; left > 0 && !isOver(); left--) {
          perform('turn', 0);
          perform(left % 5 === 0 ? 'failAsk' : 'answer', left);
          perform(left % 3 === 0 ? 'failRepair' : 'accept', left);
        }
        expect(isOver()).toBe(true);
        for (const { outcomes, keys } of all) expect(outcomes).toHaveLength(keys);
      }),
      { numRuns: 300 },
    );
  });
});

describe('key reads: soon after a mismatch', () => {
  function afterMismatch() {
    const all = setUp();
    all.read();
    all.events.answer('a', NEW);
    for (const node of ['b', 'c']) all.events.answer(node, OLD);
    all.events.accept('b');
    return { ...all, outcomes: all.read() };
  }

  test.each(['a', 'b'])('a read responds in one round trip, and repairs %s afterwards', (stale) => {
    const { events, outcomes, ports } = afterMismatch();
    for (const node of ['c', 'a', 'b']) events.answer(node, node === stale ? OLD : NEW);
    expect([outcomes, ports.repairs.map(({ node }) => node)]).toEqual([[found(NEW, true)], [stale]]);
  });

  test('the third replica is not awaited if the others agree', () => {
    const { events, outcomes } = afterMismatch();
    for (const node of ['a', 'b']) events.answer(node, NEW);
    expect(outcomes).toEqual([found(NEW)]);
  });

  test.each(['stale', 'failed', 'slow'])('the repair is awaited if the third replica is %s', (state) => {
    const { events, outcomes, ports } = afterMismatch();
    events.answer('a', NEW);
    events.answer('b', OLD);
    if (state === 'stale') events.answer('c', OLD);
    else if (state === 'failed') events.failAsk('c');
    else events.isSlow();
    expect(outcomes).toEqual([]);
    for (const { node } of [...ports.repairs]) events.accept(node);
    expect(outcomes).toEqual([found(NEW, true)]);
  });
});
