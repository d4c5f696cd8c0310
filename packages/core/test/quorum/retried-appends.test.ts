// The coordinator's handling of retried appends, for which it first looks up the earlier attempt with a key read, and
// then writes if necessary.
import { describe, expect, test } from 'vitest';
import { TAG_BYTES } from '../../src/digest/kernel.ts';
import type { KeyState } from '../../src/protocol/key-claims.ts';
import { type PackedGroup, packItems } from '../../src/protocol/packed.ts';
import type { Level } from '../../src/quorum/consistency-levels.ts';
import { KeyReadCoordinator } from '../../src/quorum/key-reads/read-and-repair-keys.ts';
import { AppendDeduplication } from '../../src/quorum/writes/append-deduplication.ts';
import { WriteCoordinator } from '../../src/quorum/writes/write-coordinator.ts';
import type { WriteOutcome } from '../../src/quorum/writes/write-request.ts';
import { encodeDraft, encodeFrame } from '../../src/record/record.ts';
import { utf8, version } from '../support/bytes.ts';
import { HeldReadPorts, ReadEvents } from './held-read-ports.ts';
import { HeldWritePorts, recordsOf, WriteEvents } from './held-write-ports.ts';

const id = new Uint8Array(16).fill(5);
const appendOf = (attempt: number, value = 'x') =>
  packItems('p', [encodeDraft({ value: utf8(value), append: { id, attempt } })]);
const plain = (...values: string[]) =>
  values.map((value) => packItems('p', [encodeDraft({ value: utf8(value) })]));

function coordinatorOn(ports: { writes: HeldWritePorts; reads: HeldReadPorts }) {
  const [writes, reads] = [new WriteCoordinator(ports.writes), new KeyReadCoordinator(ports.reads)];
  const appends = new AppendDeduplication(writes, reads, (partition) => ports.writes.replicaSet(partition));
  return { writes, reads, write: appends.write.bind(appends) };
}

function setUp() {
  const ports = { writes: new HeldWritePorts(), reads: new HeldReadPorts() };
  const coordinator = coordinatorOn(ports);
  const writes = new WriteEvents(ports.writes, coordinator.writes);
  const reads = new ReadEvents(ports.reads, coordinator.reads);
  const write = (groups: readonly PackedGroup[], level: Level = 'QUORUM') => {
    const outcomes: WriteOutcome[] = [];
    coordinator.write({ groups, levelOf: () => level }, (answered) => outcomes.push(...answered));
    writes.turn();
    reads.turn();
    return outcomes;
  };
  /** Responds to this node's oldest request with an attempt that it holds, or held before a trim. */
  const respondWithRecord = (node: string, counter: number, { attempt = 0, trimmedTo = 0 } = {}) => {
    const place = ports.reads.asks.findIndex((ask) => ask.node === node);
    const [ask] = ports.reads.asks.splice(place, 1);
    if (ask === undefined) throw new Error(`nothing is asked of ${node}`);
    const state: KeyState = { attempt, version: version(counter), tag: new Uint8Array(TAG_BYTES) };
    const frame = encodeFrame({
      version: version(counter),
      timeMs: 1,
      value: utf8('x'),
      append: { id, attempt },
    });
    coordinator.reads.onResponse(ask.id, {
      states: [state],
      trimmedTo: [trimmedTo],
      purgedTo: [0],
      frames: [ask.withRecords && counter > trimmedTo ? frame : undefined],
    });
  };
  const acknowledge = () => {
    writes.tell('b');
    for (const node of ['a', 'b', 'c']) writes.store(node);
  };
  return { ports, writes, reads, write, respondWithRecord, acknowledge };
}

describe('coordinator: retried appends', () => {
  test('coordinator: a first retry replicates the record it finds to as many replicas as its level requires', () => {
    const { ports, reads, write, respondWithRecord } = setUp();
    const outcomes = write([appendOf(1)]);
    expect(ports.writes.stores).toEqual([]);
    respondWithRecord('a', 4);
    reads.answer('b', 'absent');
    expect(outcomes).toEqual([]);
    expect(reads.accept('b').node).toBe('b');
    expect(outcomes).toMatchObject([{ ok: true, firstCounter: 4, origin: version(4).origin, acks: 2 }]);
    expect(ports.writes.isScheduled).toBe(false);
  });

  test('coordinator: a record found by a retry is copied to all replicas at ALL, and to a majority at ONE', () => {
    for (const [level, asked] of [
      ['ALL', 3],
      ['ONE', 2],
    ] as const) {
      const { ports, write } = setUp();
      write([appendOf(1)], level);
      expect(ports.reads.asks).toHaveLength(asked);
    }
  });

  test('coordinator: a first retry that finds nothing writes a new record', () => {
    const { writes, reads, write, acknowledge } = setUp();
    const outcomes = write([appendOf(1)]);
    for (const node of ['a', 'b']) reads.answer(node, 'absent');
    writes.turn();
    acknowledge();
    expect(outcomes).toMatchObject([{ ok: true, firstCounter: 1, acks: 2 }]);
  });

  test('coordinator: a retried group without its first record is rewritten after one look-up', () => {
    const { writes, reads, write, acknowledge } = setUp();
    const drafts = [1, 2, 3].map((byte) =>
      encodeDraft({ value: utf8('x'), append: { id: new Uint8Array(16).fill(byte), attempt: 1 } }),
    );
    const outcomes = write([packItems('p', drafts)]);
    for (const node of ['a', 'b']) expect(reads.answer(node, 'absent').questions).toHaveLength(1);
    writes.turn();
    acknowledge();
    expect(outcomes).toMatchObject([{ ok: true, firstCounter: 1 }]);
  });

  test('coordinator: a failed look-up is WRITE_TIMEOUT, because the previous attempt may have been written', () => {
    const { ports, reads, write } = setUp();
    const outcomes = write([appendOf(1)]);
    ports.reads.down.add('c');
    reads.failAsk('b');
    expect(outcomes).toMatchObject([{ ok: false, error: { code: 'WRITE_TIMEOUT' } }]);
    expect(ports.writes.isScheduled).toBe(false);
  });

  test('coordinator: a look-up that no replica can serve is also WRITE_TIMEOUT, and other groups are still written', () => {
    const { ports, writes, write } = setUp();
    ports.reads.down.add('b').add('c');
    const outcomes = write([appendOf(1), ...plain('y')]);
    writes.tell('b');
    for (const node of ['a', 'b', 'c']) writes.store(node);
    expect(outcomes).toMatchObject([
      { ok: false, error: { code: 'WRITE_TIMEOUT' } },
      { ok: true, firstCounter: 1 },
    ]);
  });

  test('coordinator: a first attempt is written without a look-up', () => {
    const { ports, write, acknowledge } = setUp();
    const outcomes = write([appendOf(0)]);
    expect(ports.reads.isScheduled).toBe(false);
    acknowledge();
    expect(outcomes).toMatchObject([{ ok: true, firstCounter: 1 }]);
  });

  test.each([2, 3])('coordinator: attempt %i always writes a new record, and repairs nothing', (attempt) => {
    const { ports, writes, reads, write, respondWithRecord, acknowledge } = setUp();
    const outcomes = write([appendOf(attempt)]);
    respondWithRecord('a', 4);
    reads.answer('b', 'absent');
    expect(ports.reads.repairs).toEqual([]);
    writes.turn();
    acknowledge();
    expect(outcomes).toMatchObject([{ ok: true, firstCounter: 1 }]);
  });
});

describe('coordinator: retries of trimmed appends', () => {
  const trimmedTo = 9;

  test.each([1, 2])(
    'coordinator: a retry returns the original version of a trimmed append that a majority had stored (attempt=%i)',
    (attempt) => {
      const { ports, write, respondWithRecord } = setUp();
      const outcomes = write([appendOf(attempt)]);
      respondWithRecord('a', 4, { trimmedTo });
      respondWithRecord('b', 4, { trimmedTo });
      expect(outcomes).toMatchObject([{ ok: true, firstCounter: 4, origin: version(4).origin, acks: 2 }]);
      expect(ports.writes.isScheduled).toBe(false);
    },
  );

  test('coordinator: a replica that missed the trim counts as having stored the append', () => {
    const { write, respondWithRecord } = setUp();
    const outcomes = write([appendOf(1)]);
    respondWithRecord('a', 4, { trimmedTo });
    respondWithRecord('b', 4);
    expect(outcomes).toMatchObject([{ ok: true, firstCounter: 4 }]);
  });

  test('coordinator: the third replica decides if only one of the first two had stored the append', () => {
    for (const isHeld of [true, false]) {
      const { reads, writes, write, respondWithRecord, acknowledge } = setUp();
      const outcomes = write([appendOf(1)]);
      respondWithRecord('a', 4, { trimmedTo });
      reads.answer('b', 'absent');
      reads.turn();
      respondWithRecord('a', 4, { trimmedTo });
      reads.answer('b', 'absent');
      if (isHeld) respondWithRecord('c', 4, { trimmedTo });
      else reads.answer('c', 'absent');
      writes.turn();
      if (!isHeld) acknowledge();
      expect(outcomes).toMatchObject([{ ok: true, firstCounter: isHeld ? 4 : 1 }]);
    }
  });

  test('coordinator: the outcome is unknown if the third replica is down or no longer remembers the append', () => {
    for (const isDown of [true, false]) {
      const { ports, reads, write, respondWithRecord } = setUp();
      const outcomes = write([appendOf(1)]);
      respondWithRecord('a', 4, { trimmedTo });
      reads.answer('b', 'absent');
      if (isDown) ports.reads.down.add('c');
      reads.turn();
      if (!isDown) {
        respondWithRecord('a', 4, { trimmedTo });
        reads.answer('b', 'absent');
        respondWithRecord('c', 0, { trimmedTo });
      }
      expect(outcomes).toMatchObject([{ ok: false, error: { code: 'WRITE_TIMEOUT' } }]);
      expect(ports.writes.isScheduled).toBe(false);
    }
  });
});

describe('coordinator: groups of one request', () => {
  test('coordinator: groups keep their order, and so do their outcomes', () => {
    const { ports, write, writes } = setUp();
    const outcomes = write(plain('1', '2', '3'));
    writes.tell('b');
    const [store] = ports.writes.stores;
    expect(recordsOf(store?.groups ?? [])).toEqual([
      ['p', 1, '1'],
      ['p', 2, '2'],
      ['p', 3, '3'],
    ]);
    for (const node of ['a', 'b', 'c']) writes.store(node);
    expect(outcomes).toMatchObject([1, 2, 3].map((firstCounter) => ({ ok: true, firstCounter })));
  });

  test('coordinator: an invalid draft is rejected on its own, before any request', () => {
    const { ports, write, acknowledge } = setUp();
    const stamped = packItems('p', [encodeFrame({ version: version(5), timeMs: 1, value: utf8('x') })]);
    const empty = packItems('p', []);
    const outcomes = write([stamped, ...plain('y'), empty]);
    acknowledge();
    expect(outcomes).toMatchObject([
      { ok: false, error: { code: 'MALFORMED' } },
      { ok: true, firstCounter: 1 },
      { ok: false, error: { code: 'BAD_REQUEST' } },
    ]);
    expect(ports.reads.isScheduled).toBe(false);
  });

  test('coordinator: a request with no groups or no keys returns immediately', () => {
    const { write } = setUp();
    const coordinator = coordinatorOn({ writes: new HeldWritePorts(), reads: new HeldReadPorts() });
    let answered = 0;
    coordinator.write({ groups: [], levelOf: () => 'ONE' }, (outcomes) => {
      answered += 1 + outcomes.length;
    });
    coordinator.reads.submit({ questions: [], levelOf: () => 'ONE', repair: 'off' }, (outcomes) => {
      answered += 1 + outcomes.length;
    });
    expect(answered).toBe(2);
    expect(write([])).toEqual([]);
  });
});
