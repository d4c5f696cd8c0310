// Fast-path writes, in which the coordinator picks versions without first asking the replicas for their counters.
// Each test drives the events by hand.
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { packItems } from '../../src/protocol/packed.ts';
import { ALONE_AFTER_REFUSAL, ALONE_BEFORE_FAST_PATH } from '../../src/quorum/writes/fast-path-write.ts';
import { LONG_PAUSE_MS } from '../../src/quorum/writes/order-of-commits.ts';
import { encodeDraft } from '../../src/record/record.ts';
import { hintOf, INCARNATION, recordsOf } from './held-write-ports.ts';
import { acknowledged, groupOf, refused, setUp } from './write-harness.ts';

/** A coordinator whose commits have run alone, so that the next one can take the fast path. */
function setUpAlone(primaries: Readonly<Record<string, readonly string[]>> = {}) {
  const { ports, writes, events, submit, submitAlone } = setUp(primaries);
  for (let i = 1; i < ALONE_BEFORE_FAST_PATH; i++) {
    submitAlone([groupOf('before', 'x')], { order: 'causal' });
    for (const node of ['a', 'b', 'c']) events.store(node);
  }
  const sent = () =>
    ports.stores.map(({ node, isProposal, groups }) => [node, isProposal, recordsOf(groups)]);
  const asked = () => ports.questions.map(({ question }) => question.node);
  return { ports, writes, events, submit, write: submitAlone, sent, asked };
}

describe('fast-path writes', () => {
  test('fast-path write: a single commit is sent immediately, and stored locally once a peer accepts it', () => {
    const { ports, writes, events, write, sent, asked } = setUpAlone();
    const outcomes = write([groupOf('p', 'x', 'y')]);
    const records = [
      ['p', 1, 'x'],
      ['p', 2, 'y'],
    ];
    expect([asked(), sent()]).toEqual([
      [],
      [
        ['b', true, records],
        ['c', true, records],
      ],
    ]);
    events.store('c');
    expect(sent()).toEqual([
      ['b', true, records],
      ['a', false, records],
    ]);
    expect(outcomes).toEqual([]);
    events.store('b');
    expect(outcomes).toMatchObject([acknowledged(1, 2)]);
    events.store('a');
    expect([writes.isIdle, ports.timers.size, ports.keptHints]).toEqual([true, 0, []]);
  });

  test('fast-path write: one peer and the local node are enough to acknowledge it', () => {
    const { events, write } = setUpAlone();
    const outcomes = write([groupOf('p', 'x')]);
    events.store('b');
    events.store('a');
    expect(outcomes).toMatchObject([acknowledged(1, 2)]);
  });

  test('fast-path write: sequential writes get increasing versions (commits=3)', () => {
    const { events, write, asked } = setUpAlone();
    for (let i = 1; i <= 3; i++) {
      const outcomes = write([groupOf('p', 'x')]);
      for (const node of ['b', 'c', 'a']) events.store(node);
      expect([outcomes, asked()]).toMatchObject([[acknowledged(i, 2)], []]);
    }
  });

  test('fast-path write: not used when a peer is bypassed', () => {
    const { write, sent, asked, ports } = setUpAlone();
    Object.assign(ports, { isBypassed: (node: string) => node === 'c' });
    write([groupOf('p', 'x')]);
    expect([sent(), asked()]).toEqual([[], ['b']]);
  });

  test.each([
    ['the level requires all replicas', { level: 'ALL' }, {}],
    ['the partition has two replicas', {}, { p: ['a', 'b'] }],
    ['the coordinator is not a replica', {}, { p: ['b', 'c', 'd'] }],
    ['the partition has five replicas', {}, { p: ['a', 'b', 'c', 'd', 'e'] }],
  ] as const)('fast-path write: not used when %s', (_why, asked, primaries) => {
    const { write, sent, ports } = setUpAlone(primaries);
    write([groupOf('p', 'x')], asked);
    expect(sent()).toEqual([]);
    expect(ports.questions.length).toBeGreaterThan(0);
  });

  test('fast-path write: not used while a replica is down or recovering', () => {
    for (const why of ['down', 'newStores'] as const) {
      const { write, sent, asked, ports } = setUpAlone();
      ports[why].add('c');
      write([groupOf('p', 'x')]);
      expect([sent(), asked()]).toEqual([[], ['b']]);
    }
  });

  test('fast-path write: not used while another commit is pending, or shortly afterwards', () => {
    const { events, write, sent, asked } = setUpAlone();
    write([groupOf('p', 'x')], { order: 'causal' });
    write([groupOf('p', 'y')]);
    expect(asked()).toEqual(['b']);
    for (const node of ['a', 'b', 'c']) events.store(node);
    events.tell('b');
    for (const node of ['a', 'b', 'c']) events.store(node);
    for (let i = 1; i < ALONE_BEFORE_FAST_PATH; i++) {
      write([groupOf('p', 'z')]);
      expect([asked(), sent()]).toEqual([['b'], []]);
      events.tell('b');
      for (const node of ['a', 'b', 'c']) events.store(node);
    }
    write([groupOf('p', 'z')]);
    expect([asked(), sent().length]).toEqual([[], 2]);
  });

  test('fast-path write: if all peers reject it, it is retried with higher versions after a counter round', () => {
    const { writes, ports, events, write, sent, asked } = setUpAlone();
    const outcomes = write([groupOf('p', 'x', 'y')]);
    events.refuseProposal('b');
    expect(asked()).toEqual([]);
    events.refuseProposal('c');
    expect([asked(), sent()]).toEqual([['b'], []]);
    events.tell('b', 40);
    const records = [
      ['p', 41, 'x'],
      ['p', 42, 'y'],
    ];
    expect(sent()).toEqual([
      ['b', false, records],
      ['c', false, records],
      ['a', false, records],
    ]);
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect(outcomes).toMatchObject([acknowledged(41, 2)]);
    expect([writes.isIdle, ports.timers.size, ports.inDoubt]).toEqual([true, 0, []]);
  });

  test('fast-path write: if all peers reject it, the retry omits partitions whose replica set has changed', () => {
    const { writes, events, submit, asked, sent } = setUpAlone();
    const outcomes = [submit([groupOf('p', 'x')]), submit([groupOf('q', 'y')])];
    events.turn();
    writes.onMoved('p');
    expect(outcomes).toMatchObject([[refused('WRITE_TIMEOUT')], []]);
    for (const node of ['b', 'c']) events.refuseProposal(node);
    expect(asked()).toEqual(['b']);
    events.tell('b', 40);
    expect(sent()[0]).toEqual(['b', false, [['q', 41, 'y']]]);
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect(outcomes).toMatchObject([[refused('WRITE_TIMEOUT')], [acknowledged(41, 2)]]);
    expect(writes.isIdle).toBe(true);
  });

  test('fast-path write: a write that a peer rejected for lack of capacity may be resent', () => {
    const { events, write, asked } = setUpAlone();
    write([groupOf('p', 'x')]);
    events.failStore('b', 'OVERLOADED');
    events.refuseProposal('c');
    expect(asked()).toEqual(['b']);
  });

  test('fast-path write: a peer that rejects it receives a normal write once the other peer accepts', () => {
    const { events, write, sent } = setUpAlone();
    const outcomes = write([groupOf('p', 'x')]);
    events.refuseProposal('b');
    events.store('c');
    expect(sent()).toEqual([
      ['a', false, [['p', 1, 'x']]],
      ['b', false, [['p', 1, 'x']]],
    ]);
    events.store('b');
    expect(outcomes).toMatchObject([acknowledged(1, 2)]);
  });

  test('fast-path write: a peer that failed gets a hint once the other has accepted, and none before', () => {
    const { ports, events, write } = setUpAlone();
    const outcomes = write([groupOf('p', 'x')]);
    events.failStore('b');
    expect(ports.keptHints).toEqual([]);
    events.store('c');
    expect(ports.keptHints.map(hintOf)).toEqual([{ target: 'b', versions: [['p', 1, INCARNATION]] }]);
    events.store('a');
    expect(outcomes).toMatchObject([acknowledged(1, 2)]);
  });

  test('fast-path write: not used for a while after a refusal, since another node may be coordinating', () => {
    const { events, write, asked, sent } = setUpAlone();
    write([groupOf('p', 'x')]);
    events.refuseProposal('b');
    events.store('c');
    for (const node of ['a', 'b']) events.store(node);
    for (let i = 1; i < ALONE_AFTER_REFUSAL + ALONE_BEFORE_FAST_PATH; i++) {
      write([groupOf('p', 'y')]);
      expect(asked()).toEqual(['b']);
      events.tell('b');
      for (const node of ['a', 'b', 'c']) events.store(node);
    }
    write([groupOf('p', 'z')]);
    expect([asked(), sent().map(([node, isProposal]) => [node, isProposal])]).toEqual([
      [],
      [
        ['b', true],
        ['c', true],
      ],
    ]);
  });

  test('fast-path write: a peer that rejects it after the other peer accepted receives a normal write', () => {
    const { events, write, sent } = setUpAlone();
    write([groupOf('p', 'x')]);
    events.store('c');
    events.refuseProposal('b');
    expect(sent()).toEqual([
      ['a', false, [['p', 1, 'x']]],
      ['b', false, [['p', 1, 'x']]],
    ]);
  });

  test('fast-path write: if no peer confirms it but one may have stored it, the outcome is unknown and nothing is stored locally', () => {
    for (const end of ['refuseProposal', 'failStore'] as const) {
      const { writes, ports, events, write, sent } = setUpAlone();
      const outcomes = write([groupOf('p', 'x'), groupOf('q', 'y')]);
      events.failStore('b');
      expect([outcomes, ports.inDoubt]).toEqual([[], []]);
      events[end]('c');
      expect(outcomes).toMatchObject([refused('WRITE_TIMEOUT'), refused('WRITE_TIMEOUT')]);
      expect([sent(), ports.keptHints, ports.inDoubt]).toEqual([[], [], ['p', 'q']]);
      expect([writes.isIdle, ports.timers.size]).toEqual([true, 0]);
    }
  });

  test('fast-path write: later commits wait until it is decided, and then get higher versions', () => {
    const { events, write, sent } = setUpAlone();
    write([groupOf('p', 'x')]);
    write([groupOf('p', 'y')], { order: 'causal' });
    expect(sent().map(([node]) => node)).toEqual(['b', 'c']);
    events.refuseProposal('b');
    events.refuseProposal('c');
    expect(sent()).toEqual([]);
    events.tell('b');
    expect(sent().filter(([node]) => node === 'a')).toEqual([
      ['a', false, [['p', 2, 'x']]],
      ['a', false, [['p', 3, 'y']]],
    ]);
  });

  test('fast-path write: writes from the same event-loop iteration that do not fit in the commit wait for it', () => {
    const { writes, events, sent, write } = setUpAlone();
    const large = packItems('p', [encodeDraft({ value: new Uint8Array(LIMITS.batchBytesTarget) })]);
    writes.submit({ groups: [large], levelOf: () => 'QUORUM' }, () => {});
    write([groupOf('p', 'small')], { order: 'causal' });
    expect(sent().map(([node, isProposal]) => [node, isProposal])).toEqual([
      ['b', true],
      ['c', true],
    ]);
    events.refuseProposal('b');
    events.refuseProposal('c');
    events.tell('b');
    const here = sent().filter(([node]) => node === 'a') as [string, boolean, [string, number, string][]][];
    expect(here.map(([, , records]) => records.map(([, counter]) => counter))).toEqual([[2], [3]]);
  });

  test('fast-path write: a slow write delays other partitions only briefly, and still restarts', () => {
    const { writes, ports, events, write, sent } = setUpAlone();
    const slow = write([groupOf('p', 'x')]);
    write([groupOf('q', 'y')], { order: 'causal' });
    events.refuseProposal('b');
    events.fire('slow');
    expect(sent().filter(([node]) => node === 'a')).toEqual([['a', false, [['q', 1, 'y']]]]);
    events.refuseProposal('c');
    for (const node of ['a', 'b', 'c']) events.store(node);
    events.tell('b', 5);
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect([slow, ports.inDoubt]).toMatchObject([[acknowledged(6, 2)], []]);
    expect([writes.isIdle, ports.timers.size]).toEqual([true, 0]);
  });

  test.each([
    {
      end: 'refusal',
      stored: [
        ['p', 6, 'x'],
        ['p', 7, 'y'],
      ],
    },
    {
      end: 'acceptance',
      stored: [
        ['p', 1, 'x'],
        ['p', 2, 'y'],
      ],
    },
    { end: 'timeout', stored: [['p', 2, 'y']] },
  ])(
    'fast-path write: later writes of its partition wait for a slow one, until its $end',
    ({ end, stored }) => {
      const { events, write, sent } = setUpAlone();
      const here = () => sent().flatMap(([node, , records]) => (node === 'a' ? (records as unknown[]) : []));
      write([groupOf('p', 'x')]);
      write([groupOf('p', 'y')], { order: 'causal' });
      events.refuseProposal('b');
      events.fire('slow');
      expect(here()).toEqual([]);
      if (end === 'timeout') events.fire('time-up');
      else if (end === 'acceptance') events.store('c');
      else {
        events.refuseProposal('c');
        events.tell('b', 5);
      }
      expect(here()).toEqual(stored);
    },
  );

  test('fast-path write: after a pause, a write is not sent if its cancellation was waiting to be read', () => {
    const { writes, ports, events, write, sent } = setUpAlone();
    Object.assign(ports, { pausedMs: () => LONG_PAUSE_MS + 1 });
    const caller = { isCancelled: false, deadlineMs: Number.POSITIVE_INFINITY };
    writes.submit({ groups: [groupOf('p', 'x')], levelOf: () => 'QUORUM', caller }, () => {});
    events.turn();
    write([groupOf('p', 'y')], { order: 'causal' });
    expect(sent()).toEqual([]);
    caller.isCancelled = true;
    writes.onResumed();
    expect(sent().map(([, , records]) => records)).toEqual(Array(3).fill([['p', 1, 'y']]));
  });

  test('fast-path write: a slow write restarts if it was not overtaken', () => {
    const { events, write, asked } = setUpAlone();
    const slow = write([groupOf('p', 'x')]);
    events.refuseProposal('b');
    events.fire('slow');
    events.refuseProposal('c');
    expect([slow, asked()]).toEqual([[], ['b']]);
    events.tell('b', 5);
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect(slow).toMatchObject([acknowledged(6, 2)]);
  });

  test('fast-path write: a write rejected after its timeout is not restarted', () => {
    const { writes, events, write, asked } = setUpAlone();
    const outcomes = write([groupOf('p', 'x')]);
    for (const timer of ['slow', 'time-up'] as const) events.fire(timer);
    expect(outcomes).toMatchObject([refused('WRITE_TIMEOUT')]);
    for (const node of ['b', 'c']) events.refuseProposal(node);
    expect([asked(), writes.isIdle]).toEqual([[], true]);
  });

  test('fast-path write: not used while an earlier one is undecided, even if that one has timed out', () => {
    const { writes, ports, events, write, sent } = setUpAlone();
    write([groupOf('p', 'x')]);
    events.fire('time-up');
    write([groupOf('p', 'y')]);
    expect(sent().map(([node]) => node)).toEqual(['b', 'c']);
    ports.down.add('c');
    events.refuseProposal('b');
    events.failStore('c');
    expect(ports.inDoubt).toEqual(['p']);
    events.tell('b');
    for (const node of ['b', 'a']) events.store(node);
    expect(writes.isIdle).toBe(true);
  });

  test('fast-path write: a write accepted after its timeout is still stored locally', () => {
    const { writes, ports, events, write, sent } = setUpAlone();
    const outcomes = write([groupOf('p', 'x')]);
    events.fire('slow');
    events.fire('time-up');
    expect(outcomes).toMatchObject([refused('WRITE_TIMEOUT')]);
    events.store('b');
    events.failStore('c');
    expect(sent()).toEqual([['a', false, [['p', 1, 'x']]]]);
    events.store('a');
    expect([writes.isIdle, ports.keptHints.map(({ target }) => target)]).toEqual([true, ['c']]);
  });

  test('fast-path write: a peer whose store is replaced may have accepted it, and is not counted', () => {
    for (const [answer, ended] of [
      ['store', { code: 'acknowledged', inDoubt: [] }],
      ['refuseProposal', { code: 'WRITE_TIMEOUT', inDoubt: ['p'] }],
    ] as const) {
      const { writes, ports, events, write } = setUpAlone();
      const outcomes = write([groupOf('p', 'x')]);
      writes.onStoreReplaced('b');
      events[answer]('c');
      // Its answer comes all the same.
      events.store('b');
      if (ended.code !== 'acknowledged') expect(outcomes).toMatchObject([refused(ended.code)]);
      else {
        expect(outcomes).toEqual([]);
        events.store('a');
        expect(outcomes).toMatchObject([acknowledged(1, 2)]);
        expect(ports.keptHints.map(({ target }) => target)).toEqual(['b']);
      }
      expect([writes.isIdle, ports.inDoubt]).toEqual([true, ended.inDoubt]);
    }
  });

  test('fast-path write: a rejection means that nothing was stored, even from a peer whose store was reported as replaced', () => {
    const { writes, events, write, asked } = setUpAlone();
    write([groupOf('p', 'x')]);
    writes.onStoreReplaced('b');
    events.refuseProposal('b');
    events.refuseProposal('c');
    expect(asked()).toEqual(['b']);
  });

  test('fast-path write: a write fenced by one peer is still acknowledged by the other peer and the local node (upTo=1)', () => {
    const { ports, events, write } = setUpAlone();
    const outcomes = write([groupOf('p', 'x'), groupOf('q', 'y')]);
    events.store('b', { fenced: [{ partition: 'p', fencedTo: 1 }] });
    for (const node of ['c', 'a']) events.store(node);
    expect(outcomes).toMatchObject([acknowledged(1, 2), acknowledged(1, 2)]);
    expect(ports.keptHints).toEqual([]);
  });

  test('fast-path write: a commit that loses all its writes before it is sent does not block others', () => {
    const { writes, ports, events, write, sent } = setUpAlone();
    const again = groupOf('p', 'x');
    write([again]);
    for (const node of ['b', 'c', 'a']) events.store(node);
    expect(write([again])).toMatchObject([refused('MALFORMED')]);
    expect(writes.isIdle).toBe(true);
    write([groupOf('p', 'y')]);
    expect(sent().map(([node, isProposal]) => [node, isProposal])).toEqual([
      ['b', true],
      ['c', true],
    ]);
    expect(ports.questions).toEqual([]);
  });

  test('fast-path write: a peer accepts it only if the peer is in sync and has seen only lower counters', () => {
    const stamped = (counter: number) => {
      const { events, write, ports } = setUpAlone();
      ports.storedHeads.set('p', counter - 1);
      write([groupOf('p', 'x')]);
      return events.store('b').groups;
    };
    const { ports, writes, write } = setUpAlone();
    ports.storedHeads.set('p', 9);
    expect([stamped(9), stamped(10)].map((groups) => writes.accepts(groups))).toEqual([false, true]);
    // It has assigned that counter itself, to a write in flight.
    write([groupOf('p', 'x')]);
    expect([stamped(10), stamped(11)].map((groups) => writes.accepts(groups))).toEqual([false, true]);
    ports.newStores.add('a');
    expect(writes.accepts(stamped(11))).toBe(false);
    const garbage = { partition: 'p', bytes: new Uint8Array(7), ends: Uint32Array.of(7) };
    expect(() => {
      ports.newStores.clear();
      writes.accepts([garbage]);
    }).toThrow(expect.objectContaining({ code: 'MALFORMED' }));
  });
});
