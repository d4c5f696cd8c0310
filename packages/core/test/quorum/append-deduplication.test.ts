import { expect, test } from 'vitest';
import { AppendDeduplication } from '../../src/quorum/writes/append-deduplication.js';

/** Looks up a trimmed append that one of three replicas remembers. The others may have held it, and cannot tell. */
function lookUpForgotten(completes, settles) {
  const trimmed = { version: { counter: 7, origin: 'a' }, attempt: 0, holders: 1, strangers: 1 };
  const levels = [];
  const reads = {
    submit({ levelOf }, respond) {
      levels.push(levelOf('p'));
      respond([{ ok: true, trimmed }]);
    },
  };
  const request = { groups: [{ partition: 'p' }], levelOf: () => 'QUORUM', settles };
  const appends = [{ question: { partition: 'p', key: new Uint8Array(1) }, completes }];
  let outcome = 'no response';
  new AppendDeduplication(reads, () => ['a', 'b', 'c']).lookUp(
    request,
    [{ group: 0, appends }],
    (outcomes) => {
      outcome = outcomes.get(0)?.error.code ?? 'written again';
    },
  );
  return { levels, outcome };
}

test.each([
  ['settling', 0, true, 'WRITE_TIMEOUT'],
  ['the first retry', 0, false, 'WRITE_TIMEOUT'],
  ['a later retry', undefined, false, 'written again'],
])('a trimmed append that too few replicas remember: %s', (_, completes, settles, outcome) => {
  expect(lookUpForgotten(completes, settles)).toEqual({ levels: ['QUORUM', 'ALL'], outcome });
});
