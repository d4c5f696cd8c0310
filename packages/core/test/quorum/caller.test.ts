// Abandoned requests are not started, but requests already sent run to completion.
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { packItems } from '../../src/protocol/packed.ts';
import type { Caller } from '../../src/quorum/caller.ts';
import { KeyReadCoordinator } from '../../src/quorum/key-reads/read-and-repair-keys.ts';
import { WriteCoordinator } from '../../src/quorum/writes/write-coordinator.ts';
import { encodeDraft } from '../../src/record/record.ts';
import { putKey } from '../../src/record/record-key.ts';
import { utf8 } from '../support/bytes.ts';
import { HeldReadPorts, ReadEvents } from './held-read-ports.ts';
import { HeldWritePorts, recordsOf, WriteEvents } from './held-write-ports.ts';

class LeavingCaller implements Caller {
  isCancelled = false;
  readonly deadlineMs: number;

  constructor(deadlineMs = Number.POSITIVE_INFINITY) {
    this.deadlineMs = deadlineMs;
  }
}

const GONE = { ok: false, error: { code: 'REQUEST_TIMEOUT' } };

describe('callers: writes', () => {
  function setUp() {
    const ports = new HeldWritePorts();
    const writes = new WriteCoordinator(ports);
    const events = new WriteEvents(ports, writes);
    const submit = (value: string, caller?: Caller) => {
      const outcomes: unknown[] = [];
      const groups = [packItems('p', [encodeDraft({ value: utf8(value) })])];
      writes.submit({ groups, levelOf: () => 'QUORUM', caller }, (answered) => outcomes.push(...answered));
      return outcomes;
    };
    return { ports, writes, events, submit };
  }

  test('callers: an abandoned queued write is rejected, frees its capacity and sends no request', () => {
    const { ports, writes, events, submit } = setUp();
    const callers = Array.from({ length: 3 }, () => new LeavingCaller());
    const outcomes = callers.map((caller, i) => submit(`${i}`, caller));
    for (const i of [0, 2]) (callers[i] as LeavingCaller).isCancelled = true;
    events.turn();
    expect(outcomes).toMatchObject([[GONE], [], [GONE]]);
    expect(writes.queuedBytes).toBe(0);
    events.tell('b');
    const { groups } = events.store('a');
    expect(recordsOf(groups).map(([, , value]) => value)).toEqual(['1']);
    events.store('b');
    expect(outcomes[1]).toMatchObject([{ ok: true, firstCounter: 1 }]);
    expect(ports.questions).toEqual([]);
  });

  test('callers: nothing is sent or stored if all callers abandon a group commit', () => {
    const { ports, writes, events, submit } = setUp();
    const caller = new LeavingCaller();
    const outcomes = submit('x', caller);
    caller.isCancelled = true;
    events.turn();
    expect(outcomes).toMatchObject([GONE]);
    expect([ports.questions, ports.stores]).toEqual([[], []]);
    expect(writes.isIdle).toBe(true);
  });

  test('callers: a write abandoned during the counter round is rejected and gets no counter', () => {
    const { ports, writes, events, submit } = setUp();
    const caller = new LeavingCaller();
    const [left, stayed] = [submit('x', caller), submit('y')];
    events.turn();
    caller.isCancelled = true;
    events.tell('b', 6);
    expect(left).toMatchObject([GONE]);
    expect(recordsOf(events.store('a').groups)).toEqual([['p', 7, 'y']]);
    for (const node of ['b', 'c']) events.store(node);
    expect(stayed).toMatchObject([{ ok: true, firstCounter: 7 }]);
    expect([ports.stores, writes.isIdle]).toEqual([[], true]);
  });

  test('callers: a write that was sent completes and reports its outcome, even if abandoned', () => {
    const { ports, events, submit } = setUp();
    const caller = new LeavingCaller();
    const outcomes = submit('x', caller);
    events.turn();
    events.tell('b');
    caller.isCancelled = true;
    events.failStore('c');
    for (const node of ['a', 'b']) events.store(node);
    expect(outcomes).toMatchObject([{ ok: true }]);
    expect(ports.keptHints).toHaveLength(1);
  });

  test.each([
    ['the latest deadline', [30, 20], 30],
    ['none if a caller has none', [30, Number.POSITIVE_INFINITY], Number.POSITIVE_INFINITY],
  ])(
    'callers: the counter round of a group commit derives its deadline from its callers (%s)',
    (_, deadlines, expected) => {
      const { ports, events, submit } = setUp();
      for (const deadlineMs of deadlines) submit('x', new LeavingCaller(deadlineMs));
      events.turn();
      expect(ports.questions.map(({ deadlineMs }) => deadlineMs)).toEqual([expected]);
    },
  );
});

describe('callers: key reads', () => {
  function setUp() {
    const ports = new HeldReadPorts();
    const reads = new KeyReadCoordinator(ports);
    const events = new ReadEvents(ports, reads);
    const submit = (caller?: Caller) => {
      const outcomes: unknown[] = [];
      const questions = [{ partition: 'p', key: putKey('k') }];
      reads.submit({ questions, levelOf: () => 'QUORUM', repair: 'blocking', caller }, (answered) =>
        outcomes.push(...answered),
      );
      return outcomes;
    };
    return { ports, reads, events, submit };
  }

  test('callers: a queued read is not sent once it is abandoned', () => {
    const { ports, events, submit } = setUp();
    const caller = new LeavingCaller();
    const [left, stayed] = [submit(caller), submit()];
    caller.isCancelled = true;
    events.turn();
    expect([left, stayed]).toMatchObject([[GONE], []]);
    expect(ports.asks.map(({ questions }) => questions.length)).toEqual([1, 1]);
  });

  test.each<[when: string, ends: (events: ReadEvents) => void]>([
    ['a response', (events) => events.answer('a', { counter: 1 })],
    ['a failure', (events) => events.failAsk('a')],
    ['the speculation timeout', (events) => events.isSlow()],
  ])('callers: an abandoned round ends after %s, and queries no more replicas', (_, ends) => {
    const { ports, events, submit } = setUp();
    const caller = new LeavingCaller();
    const outcomes = submit(caller);
    events.turn();
    const asked = ports.asks.length;
    caller.isCancelled = true;
    ends(events);
    expect(outcomes).toMatchObject([GONE]);
    expect(ports.asks.length).toBeLessThanOrEqual(asked);
    expect(ports.timers.size).toBe(0);
  });

  test('callers: an abandoned round does no read repair', () => {
    const { ports, events, submit } = setUp();
    const caller = new LeavingCaller();
    const outcomes = submit(caller);
    events.turn();
    events.answer('a', { counter: 2 });
    caller.isCancelled = true;
    events.answer('b', { counter: 1 });
    expect(outcomes).toMatchObject([GONE]);
    expect(ports.repairs).toEqual([]);
  });

  test('callers: a round continues while at least one caller is waiting', () => {
    const { events, submit } = setUp();
    const caller = new LeavingCaller(10);
    const [left, stayed] = [submit(caller), submit(new LeavingCaller(20))];
    events.turn();
    caller.isCancelled = true;
    for (const node of ['a', 'b']) events.answer(node, 'absent');
    expect([left, stayed]).toMatchObject([[{ ok: true }], [{ ok: true }]]);
  });

  test('callers: abandoned reads free capacity for others (limit of open reads)', () => {
    const { events, submit } = setUp();
    const caller = new LeavingCaller();
    for (let i = 0; i < LIMITS.readQueueMax; i++) submit(caller);
    expect(submit()).toMatchObject([{ ok: false, error: { code: 'OVERLOADED' } }]);
    caller.isCancelled = true;
    events.turn();
    expect(submit()).toEqual([]);
  });

  test('callers: replica requests use the latest deadline in the round', () => {
    const { ports, events, submit } = setUp();
    for (const deadlineMs of [20, 30]) submit(new LeavingCaller(deadlineMs));
    events.turn();
    expect(ports.asks.map(({ deadlineMs }) => deadlineMs)).toEqual([30, 30]);
    expect(ports.roundDeadlines).toEqual([30]);
  });
});
