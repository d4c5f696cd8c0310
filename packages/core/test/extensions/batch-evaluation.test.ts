// The judging of one batch of a serial partition, for the cases that a healthy cluster does not produce.
import { expect, test } from 'vitest';
import {
  BatchEvaluation,
  bytesInBatch,
  type ConditionalWrite,
  decodeBatchState,
  draftKeysOf,
  encodeBatchState,
  headAfter,
  type KeyState,
  keysToRead,
  type SerialRequest,
} from '../../src/extensions/index.ts';
import {
  decodePacked,
  draftOf,
  encodeDrafts,
  itemsOf,
  MendlogError,
  type PackedGroup,
  readFrame,
} from '../../src/index.ts';
import { NO_DEADLINE } from '../../src/quorum/index.ts';

const origin = '0000000000001';
const value = new Uint8Array([7]);
const put = (key: string) => draftOf({ key, value });
const append = (id: number, attempt = 0) =>
  draftOf({ value, append: { id: new Uint8Array(16).fill(id), attempt } });

function request(
  drafts: ReturnType<typeof put>[],
  how: Partial<ConditionalWrite> = {},
  more: Partial<SerialRequest> = {},
): SerialRequest {
  const [group] = decodePacked(encodeDrafts([{ partition: 'p@serial', drafts, floor: 0 }]));
  const write = { ...(group as PackedGroup), ...how };
  return { write, caller: NO_DEADLINE, keys: draftKeysOf(write), ...more };
}

/** Judges the requests at head 10. Returns the first counter or the error code of each. */
function judge(requests: SerialRequest[], read: KeyState = 'absent') {
  const evaluation = new BatchEvaluation({
    head: 10,
    origin,
    timeMs: 5,
    acks: 2,
    records: new Map(Array.from(keysToRead(requests).keys(), (id) => [id, read])),
    usedKeys: new Map(),
    spendJump: (jump) => jump <= 100,
    toBase64: (bytes) => Buffer.from(bytes).toString('base64'),
  });
  const results = requests
    .map((one) => evaluation.judge(one))
    .map((one) => (one.ok ? one.firstCounter : one.error.code));
  return { results, state: evaluation.finish() };
}

test('serial batch: an expired request writes nothing', () => {
  const expired = request([put('k')], {}, { caller: { isCancelled: true, deadlineMs: 0 } });
  expect(judge([expired])).toEqual({
    results: ['REQUEST_TIMEOUT'],
    state: { head: 10, runs: [], keys: [], origins: [] },
  });
});

test('serial batch: a first attempt that arrives after its retry stores nothing', () => {
  const requests = [
    request([append(1, 1)]),
    request([append(1)], { ifHead: 10 }),
    request([append(1), append(2)]),
  ];
  const { results, state } = judge(requests);
  expect([results, headAfter(state)]).toEqual([[11, 11, 'WRITE_TIMEOUT'], 11]);
});

test('serial batch: a forgotten append key leaves only a retry in doubt', () => {
  expect(judge([request([append(1)]), request([append(2, 1)])], 'forgotten').results).toEqual([
    11,
    'WRITE_TIMEOUT',
  ]);
});

test('serial batch: a key that cannot be read refuses only the writes that depend on it', () => {
  const requests = [
    request([put('a')], { conditions: [{ index: 0, expected: 'absent' }] }),
    request([put('b')]),
  ];
  expect(judge(requests, new MendlogError('READ_TIMEOUT', 'slow')).results).toEqual(['UNAVAILABLE', 11]);
});

test('serial batch: a condition can ask for any version, or for one of several', () => {
  const expecting = (expected: 'present' | string[]) =>
    request([put('k')], { conditions: [{ index: 0, expected }] });
  const requests = [
    expecting('present'),
    request([put('k')]),
    expecting('present'),
    expecting([`11-${origin}`, `12-${origin}`]),
    expecting([]),
  ];
  expect(judge(requests).results).toEqual(['CONFLICT', 11, 12, 13, 'CONFLICT']);
});

test('serial batch: floors and head limits apply, and the state survives its encoding within its size bound', () => {
  const floored = (counter: number, byToken: boolean, how = {}) =>
    request([put('k')], how, { floor: { counter, byToken } });
  const once = { name: 'n'.repeat(24), hash: 'h'.repeat(24), batchHash: 'b'.repeat(64) };
  const requests = [
    request([append(1), append(2)], { idempotencyKey: 'k' }, { once }),
    floored(50, true),
    request([put('k')], { headMax: 50 }),
    floored(5000, true, { headMax: 9000 }),
    floored(2 ** 40, false),
    floored(5000, false, { headMax: 9000 }),
  ];
  const { results, state } = judge(requests);
  expect(results).toEqual([11, 51, 'OVERLOADED', 'OVERLOADED', 'CLOCK_JUMP', 5001]);
  const encoded = encodeBatchState(state);
  expect(decodeBatchState(encoded)).toEqual(state);
  expect(encoded.length).toBeLessThan(requests.reduce((sum, { write }) => sum + bytesInBatch(write), 0));
  const counters = state.runs.map((run) =>
    Array.from(itemsOf(run), (frame) => readFrame(frame).version.counter),
  );
  expect(counters).toEqual([[11, 12], [51], [5001]]);
});
