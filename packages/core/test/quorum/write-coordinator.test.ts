// The write state machine. Each test drives the events by hand.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import type { HintBatch } from '../../src/ports/store.ts';
import { decodePacked } from '../../src/protocol/packed.ts';
import { NOT_IN_SYNC } from '../../src/quorum/writes/counter-round.ts';
import { WriteCoordinator } from '../../src/quorum/writes/write-coordinator.ts';
import { HeldWritePorts, hintOf, INCARNATION, recordsOf, WriteEvents } from './held-write-ports.ts';
import { acknowledged, groupOf, refused, setUp } from './write-harness.ts';

describe('write coordinator: ANY', () => {
  const elsewhere = { p: ['b', 'c', 'd'] };
  const carriedBy = ({ payload }: HintBatch) => recordsOf(decodePacked(payload ?? new Uint8Array(0)));

  test('write coordinator: with no replica up, the coordinator keeps the write as hints (ANY)', () => {
    const { ports, writes, events, submitAlone } = setUp(elsewhere);
    for (const node of ['b', 'c', 'd']) ports.down.add(node);
    const outcomes = submitAlone([groupOf('p', 'x', 'y')], { level: 'ANY' });
    // Nobody could tell its counters.
    expect(ports.questions).toEqual([]);
    expect(outcomes).toEqual([]);
    const { node, groups, hints } = events.store('a');
    expect([node, groups, hints.map(({ target }) => target)]).toEqual(['a', [], ['b', 'c', 'd']]);
    for (const hint of hints) {
      expect(carriedBy(hint)).toEqual([
        ['p', 1, 'x'],
        ['p', 2, 'y'],
      ]);
      expect(hintOf(hint).versions.map(([, counter]) => counter)).toEqual([1, 2]);
    }
    expect(outcomes).toMatchObject([{ ...acknowledged(1, 0), level: 'ANY' }]);
    expect([writes.isIdle, ports.timers.size, ports.keptHints]).toEqual([true, 0, []]);
  });

  test('write coordinator: a write that exceeds the hint capacity is rejected and not kept (ANY)', () => {
    const { ports, writes, events, submitAlone } = setUp(elsewhere);
    for (const node of ['b', 'c', 'd']) ports.down.add(node);
    for (const code of ['OVERLOADED', 'DISK_FULL'] as const) {
      const outcomes = submitAlone([groupOf('p', 'x')], { level: 'ANY' });
      events.failStore('a', code);
      expect(outcomes).toMatchObject([refused(code)]);
    }
    expect([ports.keptHints, writes.isIdle]).toEqual([[], true]);
  });

  test('write coordinator: a replica that is up again also receives the write, and the first acknowledgement is enough (ANY)', () => {
    const { ports, events, submitAlone } = setUp(elsewhere);
    for (const node of ['c', 'd']) ports.down.add(node);
    const first = submitAlone([groupOf('p', 'x')], { level: 'ANY' });
    expect(ports.stores.map(({ node }) => node)).toEqual(['b', 'a']);
    events.store('b');
    expect(first).toMatchObject([acknowledged(1, 1)]);
    events.store('a');
    const second = submitAlone([groupOf('p', 'y')], { level: 'ANY' });
    events.store('a');
    expect(second).toMatchObject([acknowledged(2, 0)]);
    // It does not answer: it gets a hint as well, with the record.
    events.failStore('b');
    expect(ports.keptHints.map((hint) => [hint.target, carriedBy(hint)])).toEqual([['b', [['p', 2, 'y']]]]);
  });

  test('write coordinator: the outcome is unknown if all replicas reject a write but its hints are kept (ANY)', () => {
    const { ports, writes, events, submitAlone } = setUp(elsewhere);
    const outcomes = submitAlone([groupOf('p', 'x')], { level: 'ANY' });
    for (const node of ['b', 'c', 'd']) events.failStore(node, 'DISK_FULL');
    expect(outcomes).toMatchObject([refused('WRITE_TIMEOUT')]);
    expect(ports.keptHints.map(({ target }) => target)).toEqual(['b', 'c', 'd']);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: a coordinator that is a replica acknowledges by itself, and its hints have no payload (ANY)', () => {
    const { ports, events, submitAlone } = setUp({ q: ['a'] });
    for (const node of ['b', 'c']) ports.down.add(node);
    const outcomes = submitAlone([groupOf('p', 'x'), groupOf('q', 'y')], { level: 'ANY' });
    expect(ports.questions).toEqual([]);
    const { hints } = events.store('a');
    expect(hints.map(({ target, payload }) => [target, payload])).toEqual([
      ['b', undefined],
      ['c', undefined],
    ]);
    expect(outcomes).toMatchObject([acknowledged(1, 1), acknowledged(1, 1)]);
  });

  test('write coordinator: one commit creates separate hints for locally stored records and for payloads (ANY)', () => {
    const { ports, events, submit } = setUp(elsewhere);
    for (const node of ['b', 'c', 'd']) ports.down.add(node);
    const outcomes = [
      submit([groupOf('p', 'x')], { level: 'ANY' }),
      submit([groupOf('o', 'y')], { level: 'ONE' }),
      submit([groupOf('p', 'z')], { level: 'ONE' }),
    ];
    events.turn();
    const { groups, hints } = events.store('a');
    expect(recordsOf(groups)).toEqual([['o', 1, 'y']]);
    expect(hints.map((hint) => [hint.target, hint.payload === undefined ? 'held' : carriedBy(hint)])).toEqual(
      [
        ['b', 'held'],
        ['b', [['p', 1, 'x']]],
        ['c', 'held'],
        ['c', [['p', 1, 'x']]],
        ['d', [['p', 1, 'x']]],
      ],
    );
    expect(outcomes).toMatchObject([[acknowledged(1, 0)], [acknowledged(1, 1)], [refused('UNAVAILABLE')]]);
  });
});

describe('write coordinator: group commit and counter round', () => {
  test('write coordinator: a write is acknowledged by W replicas, with a version above any that a majority has seen (n=3, w=2)', () => {
    const { ports, writes, events, submitAlone } = setUp();
    ports.storedHeads.set('p', 3);
    const outcomes = submitAlone([groupOf('p', 'x', 'y')]);
    // As many peers as a majority lacks, and no more.
    expect(ports.questions.map(({ question }) => question.node)).toEqual(['b']);
    expect(ports.stores).toEqual([]);
    events.tell('b', 9);
    expect(ports.stores.map(({ node }) => node)).toEqual(['b', 'c', 'a']);
    expect(recordsOf(ports.stores[0]?.groups ?? [])).toEqual([
      ['p', 10, 'x'],
      ['p', 11, 'y'],
    ]);
    events.store('c');
    expect(outcomes).toEqual([]);
    events.store('a');
    expect(outcomes).toMatchObject([acknowledged(10, 2)]);
    expect(writes.isIdle).toBe(false);
    events.store('b');
    expect(writes.isIdle).toBe(true);
    expect(ports.timers.size).toBe(0);
    expect(ports.keptHints).toEqual([]);
  });

  test('write coordinator: a write joins only a round that begins after it arrived', () => {
    const { ports, events, submitAlone } = setUp();
    const early = submitAlone([groupOf('p', 'early')]);
    const late = submitAlone([groupOf('p', 'late')]);
    expect(ports.questions.map(({ commit }) => commit)).toEqual([1, 2]);
    // The first round was answered before another coordinator gave out counter 20.
    events.tell('b', 5);
    events.tell('b', 20);
    for (const node of ['a', 'a', 'b', 'b']) events.store(node);
    expect([early, late]).toMatchObject([[acknowledged(6, 2)], [acknowledged(21, 2)]]);
  });

  test('write coordinator: a recovering replica is queried last and does not count (n=3)', () => {
    const { ports, events, submitAlone } = setUp();
    ports.newStores.add('b');
    const outcomes = submitAlone([groupOf('p', 'x')]);
    expect(ports.questions.map(({ question }) => question.node)).toEqual(['c']);
    events.failHeads('c');
    events.tell('b', NOT_IN_SYNC);
    expect(outcomes).toMatchObject([
      { ok: false, error: { code: 'UNAVAILABLE', details: { needed: 2, missing: [], withoutVote: ['b'] } } },
    ]);
    expect(ports.stores).toEqual([]);
  });

  test('write coordinator: a recovering coordinator uses the heads of its peers, and its own writes count (n=3, w=2)', () => {
    const { ports, writes, events, submitAlone } = setUp();
    ports.newStores.add('a');
    expect(writes.reportHeads(['p'])).toEqual([NOT_IN_SYNC]);
    const outcomes = submitAlone([groupOf('p', 'x')]);
    expect(ports.questions.map(({ question }) => question.node)).toEqual(['b', 'c']);
    events.tell('b', 4);
    expect(ports.stores).toEqual([]);
    events.tell('c', 9);
    for (const node of ['a', 'b']) events.store(node);
    expect(outcomes).toMatchObject([acknowledged(10, 2)]);
    ports.newStores.delete('a');
    expect(writes.reportHeads(['p'])).toEqual([10]);
  });

  test('write coordinator: partitions that a replica may be recovering do not delay the others (one group commit)', () => {
    const { ports, writes, events, submit } = setUp();
    ports.newStores.add('c');
    ports.down.add('b');
    const outcomes = [submit([groupOf('p', 'x')]), submit([groupOf('q', 'y')])];
    events.turn();
    const [asked] = ports.questions.splice(0);
    if (asked === undefined) throw new Error('c was to be asked');
    expect(asked.question).toEqual({ node: 'c', partitions: ['p', 'q'] });
    // It has caught up with one of the two.
    writes.onHeads(asked.commit, asked.question, [NOT_IN_SYNC, 3]);
    for (const node of ['a', 'c']) events.store(node);
    expect(outcomes).toMatchObject([[refused('UNAVAILABLE')], [acknowledged(4, 2)]]);
  });

  test('write coordinator: a replaced store loses its acknowledgements, including those in flight (n=3, w=2)', () => {
    const { ports, writes, events, submitAlone } = setUp();
    const outcomes = submitAlone([groupOf('p', 'x')]);
    events.tell('b');
    events.store('b');
    writes.onStoreReplaced('b');
    expect(ports.keptHints.map(({ target }) => target)).toEqual(['b']);
    events.store('a');
    expect(outcomes).toEqual([]);
    events.store('c');
    expect(outcomes).toMatchObject([acknowledged(1, 2)]);
    const second = submitAlone([groupOf('p', 'y')]);
    events.tell('b');
    writes.onStoreReplaced('b');
    expect(ports.keptHints.map(({ target }) => target)).toEqual(['b', 'b']);
    for (const node of ['b', 'a']) events.store(node);
    expect(second).toEqual([]);
    events.failStore('c');
    expect(second).toMatchObject([refused('WRITE_TIMEOUT')]);
    expect([writes.isIdle, ports.timers.size]).toEqual([true, 0]);
  });

  test('write coordinator: former replicas cannot acknowledge writes after the replica set changes (n=3, w=2)', () => {
    const { ports, writes, events, submit } = setUp();
    const first = [submit([groupOf('p', 'x')]), submit([groupOf('q', 'x')])];
    events.turn();
    events.tell('b');
    events.store('a');
    const second = [submit([groupOf('p', 'y')]), submit([groupOf('q', 'y')])];
    events.turn();
    const queued = [submit([groupOf('p', 'z')]), submit([groupOf('q', 'z')])];
    writes.onMoved('p');
    expect([first, second, queued]).toMatchObject([
      [[refused('WRITE_TIMEOUT')], []],
      [[refused('UNAVAILABLE')], []],
      [[refused('UNAVAILABLE')], []],
    ]);
    for (const node of ['b', 'c']) events.store(node);
    events.tell('b');
    expect(recordsOf(ports.stores[0]?.groups ?? [])).toEqual([['q', 2, 'y']]);
    for (const node of ['a', 'b', 'c']) events.store(node);
    events.turn();
    events.tell('b');
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect([first[1], second[1], queued[1]]).toMatchObject([
      [acknowledged(1, 2)],
      [acknowledged(2, 2)],
      [acknowledged(3, 2)],
    ]);
    expect([writes.isIdle, writes.queuedBytes, ports.timers.size]).toEqual([true, 0, 0]);
  });

  test('write coordinator: replacing a store neither undoes an acknowledged write nor stops a counter round (n=3, w=2)', () => {
    const { ports, writes, events, submitAlone } = setUp();
    const first = submitAlone([groupOf('p', 'x')]);
    events.tell('b');
    for (const node of ['a', 'b']) events.store(node);
    const second = submitAlone([groupOf('p', 'y')]);
    writes.onStoreReplaced('b');
    expect(ports.keptHints).toEqual([]);
    events.tell('b', 7);
    for (const node of ['a', 'c', 'c']) events.store(node);
    expect([first, second]).toMatchObject([[acknowledged(1, 2)], [acknowledged(8, 2)]]);
  });

  test('write coordinator: versions follow submission order even if rounds finish out of order', () => {
    const { ports, writes, events, submitAlone } = setUp();
    const [first, second] = [submitAlone([groupOf('p', '1')]), submitAlone([groupOf('p', '2')])];
    const [early, late] = ports.questions;
    if (early === undefined || late === undefined) throw new Error('expected two rounds in flight');
    writes.onHeads(late.commit, late.question, [7]);
    expect(ports.stores).toEqual([]);
    writes.onHeads(early.commit, early.question, [3]);
    expect(ports.stores.filter(({ node }) => node === 'a').map(({ groups }) => recordsOf(groups))).toEqual([
      [['p', 8, '1']],
      [['p', 9, '2']],
    ]);
    for (const node of ['b', 'b', 'a', 'a']) events.store(node);
    expect([first, second]).toMatchObject([[acknowledged(8, 2)], [acknowledged(9, 2)]]);
  });

  test('write coordinator: bytes that are submitted twice get one version, and the second write is refused', () => {
    const { ports, writes, events, submit } = setUp();
    const group = groupOf('p', 'x');
    const [first, second] = [submit([group]), submit([group])];
    events.turn();
    events.tell('b');
    expect(ports.stores.map(({ groups }) => recordsOf(groups))).toEqual(
      ['b', 'c', 'a'].map(() => [['p', 1, 'x']]),
    );
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect([first, second]).toMatchObject([[acknowledged(1, 2)], [refused('MALFORMED')]]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: the counter round is skipped for causal order and for W below a majority', () => {
    const { ports, submitAlone } = setUp();
    submitAlone([groupOf('p', 'x')], { order: 'causal' });
    submitAlone([groupOf('p', 'y')], { level: 'ONE' });
    expect(ports.questions).toEqual([]);
    expect(ports.stores.map(({ commit }) => commit)).toEqual([1, 1, 1, 2, 2, 2]);
  });

  test('write coordinator: a round that cannot reach a majority is UNAVAILABLE and writes nothing, while other rounds continue', () => {
    const { ports, writes, events, submit } = setUp({ far: ['a', 'd', 'e'] });
    const near = submit([groupOf('p', 'near')]);
    const far = submit([groupOf('far', 'far')]);
    events.turn();
    events.failHeads('d');
    events.failHeads('e');
    expect(far).toMatchObject([refused('UNAVAILABLE')]);
    expect(near).toEqual([]);
    events.tell('b');
    expect(ports.stores.map(({ node, groups }) => [node, recordsOf(groups)])).toEqual(
      ['b', 'c', 'a'].map((node) => [node, [['p', 1, 'near']]]),
    );
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect(near).toMatchObject([acknowledged(1, 2)]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: the next commit starts when no round can reach a majority', () => {
    const { ports, writes, events, submitAlone } = setUp();
    const all = Array.from({ length: 5 }, (_, i) => submitAlone([groupOf('p', `${i}`)]));
    // Those that waited behind the first two are one commit.
    for (let i = 0; i < 3; i++) for (const node of ['b', 'c']) events.failHeads(node);
    expect(all.flat()).toMatchObject(all.map(() => refused('UNAVAILABLE')));
    expect(writes.isIdle).toBe(true);
    expect(ports.timers.size).toBe(0);
    expect(ports.stores).toEqual([]);
  });

  test('write coordinator: a slow round queries all replicas, and completes with any majority', () => {
    const { ports, events, submitAlone } = setUp();
    const outcomes = submitAlone([groupOf('p', 'x')]);
    events.fire('slow');
    expect(ports.questions.map(({ question }) => question.node)).toEqual(['b', 'c']);
    events.tell('c', 4);
    // Too late for this round: it is counted nowhere.
    events.tell('b', 100);
    for (const node of ['a', 'b']) events.store(node);
    expect(outcomes).toMatchObject([acknowledged(5, 2)]);
  });

  test('write coordinator: commits waiting for a slow replica delay the next commit only briefly', () => {
    const { ports, events, submitAlone } = setUp();
    const slow = ['1', '2'].map((text) => submitAlone([groupOf('p', text)], { level: 'ALL' }));
    const others = submitAlone([groupOf('q', 'x')]);
    for (const _ of slow) {
      events.tell('b');
      for (const node of ['a', 'b']) events.store(node);
    }
    expect(recordsOf(ports.stores.flatMap(({ groups }) => groups)).map(([name]) => name)).not.toContain('q');
    events.fire('slow');
    events.tell('b');
    for (const node of ['a', 'b']) events.store(node);
    expect(others).toMatchObject([acknowledged(1, 2)]);
    expect(slow).toEqual([[], []]);
    events.store('c');
    events.store('c');
    expect(slow).toMatchObject([[acknowledged(1, 3)], [acknowledged(2, 3)]]);
  });

  test.each([
    ['too far ahead', [LIMITS.counterJumpMax + 1]],
    ['too few of them', []],
    ['not a number', [Number.NaN]],
  ])('write coordinator: a response with invalid counters does not count (%s)', (_, heads) => {
    const { ports, writes, events, submitAlone } = setUp();
    submitAlone([groupOf('p', 'x')]);
    const held = ports.questions.shift();
    if (held === undefined) throw new Error('nobody was asked');
    writes.onHeads(held.commit, held.question, heads);
    expect(ports.stores).toEqual([]);
    events.tell('c', 2);
    expect(recordsOf(ports.stores[0]?.groups ?? [])).toEqual([['p', 3, 'x']]);
  });
});

describe('write coordinator: outcomes', () => {
  test('write coordinator: UNAVAILABLE and TOO_FEW_NODES are returned immediately, without queueing the write', () => {
    const { ports, writes, submitAlone } = setUp();
    ports.down.add('b').add('c');
    expect(submitAlone([groupOf('p', 'x')])).toMatchObject([
      { ok: false, error: { code: 'UNAVAILABLE', details: { needed: 2, missing: ['b', 'c'] } } },
    ]);
    expect(submitAlone([groupOf('p', 'x')], { level: { r: 1, w: 4 } })).toMatchObject([
      refused('TOO_FEW_NODES'),
    ]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: peers that die before reporting their counters make it UNAVAILABLE', () => {
    const { ports, writes, events, submitAlone } = setUp();
    const outcomes = submitAlone([groupOf('p', 'x')]);
    ports.down.add('b').add('c');
    events.failHeads('b');
    expect(outcomes).toMatchObject([refused('UNAVAILABLE')]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: fails with UNAVAILABLE and writes nothing if too few replicas are up when versions are assigned', () => {
    const { ports, writes, events, submitAlone } = setUp({ other: ['a', 'b', 'd'] });
    const outcomes = submitAlone([groupOf('p', 'x'), groupOf('other', 'y')], { level: 'ALL' });
    ports.down.add('c');
    events.tell('b');
    for (const node of ['a', 'b', 'd']) events.store(node);
    expect(outcomes).toMatchObject([refused('UNAVAILABLE'), acknowledged(1, 3)]);
    expect(ports.stores).toEqual([]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: a timeout reports an unknown outcome and the acknowledgement count, and late responses are ignored', () => {
    const { ports, writes, events, submitAlone } = setUp();
    const outcomes = submitAlone([groupOf('p', 'x')]);
    events.tell('b');
    events.store('a');
    events.fire('time-up');
    expect(outcomes).toMatchObject([
      { ok: false, error: { code: 'WRITE_TIMEOUT', details: { acks: 1, needed: 2 } } },
    ]);
    expect(ports.timers.size).toBe(0);
    expect(writes.isIdle).toBe(false);
    events.store('b');
    events.failStore('c');
    expect(outcomes).toHaveLength(1);
    expect(ports.keptHints.map(({ target }) => target)).toEqual(['c']);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: a slow local disk delays the next commits, but slow peers do not', () => {
    const { ports, events, submitAlone } = setUp();
    for (let i = 0; i < LIMITS.groupCommitsMax; i++) submitAlone([groupOf('p', `${i}`)], { order: 'causal' });
    submitAlone([groupOf('p', 'next')], { order: 'causal' });
    expect(ports.stores).toHaveLength(3 * LIMITS.groupCommitsMax);
    events.store('b');
    events.store('c');
    expect(ports.stores.some(({ commit }) => commit > LIMITS.groupCommitsMax)).toBe(false);
    events.store('a');
    expect(ports.stores.some(({ commit }) => commit > LIMITS.groupCommitsMax)).toBe(true);
  });

  test('write coordinator: a write is reported as not stored only if every replica confirms that, and as unknown otherwise', () => {
    const { events, submitAlone } = setUp();
    const none = submitAlone([groupOf('p', 'x')], { order: 'causal' });
    for (const node of ['b', 'c', 'a']) events.failStore(node, 'DISK_FULL');
    expect(none).toMatchObject([refused('DISK_FULL')]);
    const perhaps = submitAlone([groupOf('p', 'y')], { order: 'causal' });
    for (const node of ['b', 'c']) events.failStore(node, 'DISK_FULL');
    expect(perhaps).toEqual([]);
    events.failStore('a', 'INTERNAL');
    expect(perhaps).toMatchObject([refused('WRITE_TIMEOUT')]);
  });

  test.each(['CLOSED', 'CONNECTION_LOST', 'INTERNAL', 'MALFORMED', 'TOO_LARGE', 'WRITE_TIMEOUT'] as const)(
    'write coordinator: a peer that responds with %s may have stored the write',
    (code) => {
      const { events, submitAlone } = setUp();
      const outcomes = submitAlone([groupOf('p', 'x')], { order: 'causal' });
      for (const node of ['b', 'c', 'a']) events.failStore(node, code);
      expect(outcomes).toMatchObject([refused('WRITE_TIMEOUT')]);
    },
  );
});

describe('write coordinator: hints', () => {
  const versions = (partition: string, ...counters: number[]) =>
    counters.map((counter): [string, number, string] => [partition, counter, INCARNATION]);

  test('write coordinator: the hint for a down replica is stored with the records, and is not an acknowledgement', () => {
    const { ports, writes, events, submitAlone } = setUp();
    ports.down.add('c');
    const outcomes = submitAlone([groupOf('p', 'x', 'y')]);
    events.tell('b');
    expect(ports.stores.map(({ node }) => node)).toEqual(['b', 'a']);
    const { hints } = events.store('a');
    expect(outcomes).toEqual([]);
    expect(hints.map(hintOf)).toEqual([{ target: 'c', versions: versions('p', 1, 2) }]);
    events.store('b');
    expect(outcomes).toMatchObject([acknowledged(1, 2)]);
    expect(ports.keptHints).toEqual([]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: each failed replica gets one hint, covering only the records sent to it', () => {
    const { ports, events, submit } = setUp({ other: ['a', 'c', 'd'] });
    submit([groupOf('p', 'x'), groupOf('other', 'y', 'z')], { order: 'causal' });
    events.turn();
    for (const node of ['a', 'd']) events.store(node);
    for (const node of ['c', 'b']) events.failStore(node);
    expect(ports.keptHints.map(hintOf)).toEqual([
      { target: 'c', versions: [...versions('p', 1), ...versions('other', 1, 2)] },
      { target: 'b', versions: versions('p', 1) },
    ]);
  });

  test('write coordinator: hints are still kept if storing them together with the records fails', () => {
    const { ports, events, submitAlone } = setUp();
    ports.down.add('c');
    submitAlone([groupOf('p', 'x')], { level: 'ONE' });
    events.store('b');
    events.failStore('a', 'DISK_FULL');
    expect(ports.keptHints.map(hintOf)).toEqual([{ target: 'c', versions: versions('p', 1) }]);
  });

  test('write coordinator: a non-replica coordinator keeps hints for replicas that are down', () => {
    const { ports, writes, events, submitAlone } = setUp({ far: ['b', 'c', 'd'] });
    ports.down.add('d');
    const outcomes = submitAlone([groupOf('far', 'x')]);
    for (const node of ['b', 'c']) events.tell(node, 4);
    const { groups, hints } = events.store('a');
    expect(groups).toEqual([]);
    expect(hints.map(hintOf)).toEqual([{ target: 'd', versions: versions('far', 5) }]);
    for (const node of ['b', 'c']) events.store(node);
    expect(outcomes).toMatchObject([acknowledged(5, 2)]);
    expect(writes.isIdle).toBe(true);
  });

  test('write coordinator: records below the trim watermark of a replica get no acknowledgement or hint there, but the rest count', () => {
    const { ports, writes, events, submit } = setUp();
    const [kept, trimmed] = [submit([groupOf('p', 'x')]), submit([groupOf('q', 'y')])];
    events.turn();
    events.tell('b');
    events.store('a');
    events.store('b', { trimmed: [{ partition: 'q', trimmedTo: 50 }] });
    expect(kept).toMatchObject([acknowledged(1, 2)]);
    expect(trimmed).toEqual([]);
    expect(ports.trims).toEqual([{ partition: 'q', trimmedTo: 50 }]);
    events.store('c', { trimmed: [{ partition: 'q', trimmedTo: 50 }] });
    // One replica has it, until the trim reaches it.
    expect(trimmed).toMatchObject([refused('WRITE_TIMEOUT')]);
    expect(ports.keptHints).toEqual([]);
    expect(writes.isIdle).toBe(true);
  });

  test.each([
    ['TRIMMED', { trimmed: [{ partition: 'q', trimmedTo: 50 }] }],
    ['FENCED', { fenced: [{ partition: 'q', fencedTo: 50 }] }],
  ] as const)(
    'write coordinator: a write below the watermark of every replica is rejected without a hint, and the next gets a higher version (%s)',
    (code, reported) => {
      const { ports, writes, events, submit } = setUp();
      const [kept, late] = [submit([groupOf('p', 'x')]), submit([groupOf('q', 'y')])];
      events.turn();
      events.tell('b');
      for (const node of ['a', 'b', 'c']) events.store(node, reported);
      expect(kept).toMatchObject([acknowledged(1, 2)]);
      expect(late).toMatchObject([refused(code)]);
      expect(ports.keptHints).toEqual([]);
      // Before the watermark is taken over here.
      expect(ports.storedHeads.get('q')).toBeUndefined();
      const next = submit([groupOf('q', 'z')]);
      events.turn();
      events.tell('b');
      for (const node of ['a', 'b', 'c']) events.store(node);
      expect(next).toMatchObject([acknowledged(51, 2)]);
      expect(writes.isIdle).toBe(true);
    },
  );

  test.each(['CONNECTION_LOST', 'DISK_FULL'] as const)(
    'write coordinator: if two replicas have trimmed past a write, the error of the third decides whether the outcome is known (%s)',
    (code) => {
      const { events, submit } = setUp();
      const outcomes = submit([groupOf('q', 'x')]);
      events.turn();
      events.tell('b');
      events.failStore('c', code);
      for (const node of ['a', 'b']) events.store(node, { trimmed: [{ partition: 'q', trimmedTo: 50 }] });
      expect(outcomes).toMatchObject([refused(code === 'DISK_FULL' ? 'TRIMMED' : 'WRITE_TIMEOUT')]);
    },
  );

  test('write coordinator: three writes to a partition get separate outcomes when the trim watermark splits the second', () => {
    const { ports, events, submit } = setUp();
    const outcomes = ['a', 'b', 'c'].map((value) =>
      submit([groupOf('q', value, value)], { order: 'causal' }),
    );
    events.turn();
    for (const node of ['a', 'b', 'c']) events.store(node, { trimmed: [{ partition: 'q', trimmedTo: 3 }] });
    expect(outcomes).toMatchObject([[refused('TRIMMED')], [refused('WRITE_TIMEOUT')], [acknowledged(5, 2)]]);
    expect(ports.keptHints).toEqual([]);
  });

  test('write coordinator: a group that straddles a fence has an unknown outcome', () => {
    const { events, submit } = setUp();
    const outcomes = submit([groupOf('q', 'x', 'y')]);
    events.turn();
    events.tell('b');
    for (const node of ['a', 'b', 'c']) events.store(node, { fenced: [{ partition: 'q', fencedTo: 1 }] });
    expect(outcomes).toMatchObject([refused('WRITE_TIMEOUT')]);
  });
});

describe('write coordinator: bounds', () => {
  test('write coordinator: OVERLOADED at the queued byte limit, until capacity is free again', () => {
    const { writes, events, submit } = setUp();
    const group = () => groupOf('p', 'x'.repeat(LIMITS.valueBytesMax / 2));
    const { length } = group().bytes;
    const fitting = Math.floor(LIMITS.writeQueueBytesMax / length);
    for (let i = 0; i < fitting; i++) submit([group()], { order: 'causal' });
    expect(writes.queuedBytes).toBe(fitting * length);
    expect(submit([group()])).toMatchObject([refused('OVERLOADED')]);
    events.turn();
    expect(submit([group()])).toEqual([]);
  });

  test('write coordinator: fails with OVERLOADED while the oldest write has waited too long, and completes all admitted writes', () => {
    const { ports, writes, events, submit } = setUp();
    const large = () => groupOf('p', 'x'.repeat(LIMITS.batchBytesTarget));
    // One commit each; two may be in flight.
    const admitted = Array.from({ length: 4 }, () => submit([large()], { order: 'causal' }));
    events.turn();
    ports.elapsed = LIMITS.queueWaitMsMax;
    writes.pump();
    expect(writes.isOverloaded).toBe(false);
    ports.elapsed += 1;
    writes.pump();
    expect(writes.isOverloaded).toBe(true);
    const error = { code: 'OVERLOADED', details: { retryAfterMs: LIMITS.queueWaitMsMax + 1 } };
    expect(submit([groupOf('p', 'y')])).toMatchObject([{ ok: false, error }]);
    for (let commit = 0; commit < 4; commit++) for (const node of ['a', 'b', 'c']) events.store(node);
    expect(admitted).toMatchObject(admitted.map(() => [{ ok: true }]));
    expect([writes.isOverloaded, writes.isIdle]).toEqual([false, true]);
    expect(submit([groupOf('p', 'y')])).toEqual([]);
  });

  test('write coordinator: fails with OVERLOADED at the limit of queued groups, regardless of their size', () => {
    const { submit } = setUp();
    const group = groupOf('p', '');
    const outcomes = submit(new Array(LIMITS.writeQueueGroupsMax + 1).fill(group));
    expect(outcomes).toEqual([]);
    expect(submit([group])).toMatchObject([refused('OVERLOADED')]);
  });

  test('write coordinator: a commit is limited to one batch, and an oversized group is committed alone', () => {
    const { ports, events, submit } = setUp();
    const large = groupOf('p', 'x'.repeat(LIMITS.batchBytesTarget));
    submit([large, groupOf('p', 'y'), groupOf('p', 'z')], { order: 'causal' });
    events.turn();
    const here = ports.stores.filter(({ node }) => node === 'a');
    expect(here.map(({ groups }) => groups.length)).toEqual([1, 2]);
  });

  test('write coordinator: close rejects queued and new writes, and those in flight complete', () => {
    const { writes, events, submitAlone } = setUp();
    const inFlight = [submitAlone([groupOf('p', '1')]), submitAlone([groupOf('p', '2')])];
    const waiting = submitAlone([groupOf('p', '3')]);
    writes.close();
    expect(waiting).toMatchObject([refused('CLOSED')]);
    expect(writes.queuedBytes).toBe(0);
    expect(submitAlone([groupOf('p', '4')])).toMatchObject([refused('CLOSED')]);
    events.tell('b');
    for (const node of ['a', 'b', 'c']) events.store(node);
    expect(writes.isIdle).toBe(false);
    for (const node of ['b', 'c']) events.failHeads(node);
    expect(inFlight).toMatchObject([[acknowledged(1, 2)], [refused('UNAVAILABLE')]]);
    expect(writes.isIdle).toBe(true);
  });
});

const PRIMARIES = { p: ['a', 'b', 'c'], q: ['b', 'a', 'd'], far: ['b', 'c', 'd'] };
const LEVELS = ['ONE', 'QUORUM', 'ALL'] as const;

/** Performs events by number, and counts what becomes of each record at each of its replicas. */
class RandomRun {
  readonly ports = new HeldWritePorts(PRIMARIES);
  readonly writes = new WriteCoordinator(this.ports);
  /** How often each write was answered. */
  readonly answers: number[] = [];
  /** By replica and record: acknowledgements and hints. */
  readonly fates = new Map<string, number>();
  readonly #events = new WriteEvents(this.ports, this.writes);

  perform(what: string, pick: number): void {
    const { ports, writes } = this;
    const question = ports.questions[pick % ports.questions.length]?.question.node;
    const node = ports.stores[pick % ports.stores.length]?.node;
    const timers = [...ports.timers.values()].flatMap((set) => [...set]);
    if (what === 'write') this.#write(pick);
    else if (what === 'turn') this.#events.turn();
    else if (what === 'tell' && question !== undefined) this.#events.tell(question, pick);
    else if (what === 'failHeads' && question !== undefined) this.#events.failHeads(question);
    else if (what === 'store' && node !== undefined) this.#stored(node, {});
    else if (what === 'trim' && node !== undefined)
      this.#stored(node, { trimmed: [{ partition: 'p', trimmedTo: 5 }] });
    else if (what === 'fence' && node !== undefined)
      this.#stored(node, { fenced: [{ partition: 'p', fencedTo: 5 }] });
    else if (what === 'failStore' && node !== undefined)
      this.#notStored(node, pick % 2 === 0 ? 'DISK_FULL' : 'INTERNAL');
    else if (what === 'slow' && timers.includes('slow')) this.#events.fire('slow');
    else if (what === 'timeUp' && timers.includes('time-up')) this.#events.fire('time-up');
    else if (what === 'flip') {
      const other = ['b', 'c', 'd'][pick % 3] ?? 'b';
      if (!ports.down.delete(other)) ports.down.add(other);
    } else if (what === 'moved') writes.onMoved(Object.keys(PRIMARIES)[pick % 3] ?? 'p');
    else if (what === 'close' && pick === 0) writes.close();
  }

  #write(pick: number): void {
    const index = this.answers.push(0) - 1;
    const partition = Object.keys(PRIMARIES)[pick % 3] ?? 'p';
    const level = LEVELS[pick % LEVELS.length] ?? 'QUORUM';
    this.writes.submit({ groups: [groupOf(partition, 'x', 'y')], levelOf: () => level }, (outcomes) => {
      expect(outcomes).toHaveLength(1);
      this.answers[index] = (this.answers[index] ?? 0) + 1;
    });
  }

  #stored(node: string, refused: Parameters<WriteEvents['store']>[1]): void {
    const { groups, hints } = this.#events.store(node, refused);
    for (const [partition, counter] of recordsOf(groups)) this.#count(node, partition, counter);
    for (const hint of hints) this.#countHint(hint);
  }

  #notStored(node: string, code: 'DISK_FULL' | 'INTERNAL'): void {
    const { groups } = this.#events.failStore(node, code);
    // Nobody hints at itself: what this node lacks is for anti-entropy to find.
    if (node === this.ports.self)
      for (const [partition, counter] of recordsOf(groups)) this.#count(node, partition, counter);
  }

  /** Hints that were kept by themselves are counted at the end. */
  end(): void {
    for (const hint of this.ports.keptHints) this.#countHint(hint);
  }

  #countHint(hint: HintBatch): void {
    const { target, versions } = hintOf(hint);
    for (const [partition, counter] of versions) this.#count(target, partition, counter);
  }

  #count(node: string, partition: string, counter: number): void {
    const name = `${partition} ${counter} ${node}`;
    this.fates.set(name, (this.fates.get(name) ?? 0) + 1);
  }
}

describe('write coordinator: any order of events', () => {
  const names = [
    'write',
    'turn',
    'tell',
    'failHeads',
    'store',
    'trim',
    'fence',
    'failStore',
    'slow',
    'timeUp',
    'flip',
    'moved',
  ];
  const step = fc.tuple(fc.constantFrom(...names, 'close'), fc.nat(20));

  test('write coordinator: each write completes exactly once, and each replica acknowledges it or gets one hint (random events)', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
        const run = new RandomRun();
        for (const [what, pick] of steps) run.perform(what, pick);
        // What is asked is answered in any case.
        for (let left = 10_000; left > 0 && !run.writes.isIdle; left--) {
          run.perform('turn', 0);
          run.perform(left % 2 === 0 ? 'tell' : 'failHeads', left);
          run.perform(left % 3 === 0 ? 'failStore' : 'store', left);
        }
        run.end();
        expect(run.writes.isIdle).toBe(true);
        expect(run.answers).toEqual(run.answers.map(() => 1));
        expect(run.ports.timers.size).toBe(0);
        const records = new Set([...run.fates.keys()].map((name) => name.slice(0, name.lastIndexOf(' '))));
        const replicasOf = (record: string) =>
          Object.entries(PRIMARIES).flatMap(([name, nodes]) => (record.startsWith(`${name} `) ? nodes : []));
        const wanted = [...records].flatMap((record) =>
          replicasOf(record).map((node) => `${record} ${node}`),
        );
        expect([...run.fates].sort()).toEqual(wanted.sort().map((name) => [name, 1]));
      }),
      { numRuns: 300 },
    );
  });
});
